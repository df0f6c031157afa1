// SPDX-License-Identifier: Apache-2.0
// The specs are made of the types that machines read.
@_exported public import NodeAPI
