// SPDX-License-Identifier: Apache-2.0
// This module implements what those describe.
@_exported public import NodeProtocols
@_exported public import Processes
