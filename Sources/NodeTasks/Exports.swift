// SPDX-License-Identifier: Apache-2.0

// The engine's types, such as `Plan` and `TaskID`, are part of this module for those who import only it.
@_exported public import Convergence
