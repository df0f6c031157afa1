// SPDX-License-Identifier: Apache-2.0

// The engine's types, such as `Plan` and `TaskID`, are part of this module for those who import only it.
@_exported public import Convergence

/// The former name of ``ContentSummary``.
@available(*, deprecated, renamed: "ContentSummary")
public typealias ShownContent = ContentSummary
