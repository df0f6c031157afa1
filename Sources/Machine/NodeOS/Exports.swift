// SPDX-License-Identifier: Apache-2.0

// These were parts of this module, whose users still get them.
@_exported public import NodeProtocols
@_exported public import Processes
