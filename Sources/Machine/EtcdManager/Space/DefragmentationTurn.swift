// SPDX-License-Identifier: Apache-2.0
package import EtcdRecords

/// Whatever else has to agree before a member stops serving for its defragmentation.
package struct DefragmentationTurn: Sendable {
    package var take: @Sendable (MemberReport) async -> Bool = { _ in true }
    package var giveBack: @Sendable (MemberReport) async -> Void = { _ in }

    package init() {}
}
