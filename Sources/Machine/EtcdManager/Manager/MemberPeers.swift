// SPDX-License-Identifier: Apache-2.0
package import EtcdRecords

/// What a machine tells its peers about its member, so that they can start without the store.
package struct PeerAnswer: Codable, Sendable, Equatable {
    package var note: VolumeNote
    /// Whether an operator has ordered this member to start without the word of every voter.
    package var isForced: Bool

    package init(note: VolumeNote, isForced: Bool) {
        self.note = note
        self.isForced = isForced
    }
}

/// The machines of the other members, which answer even while their etcd is stopped.
package protocol MemberPeers: Sendable {
    /// The authentic answers from these addresses; a machine that is silent has none.
    func answers(from addresses: [String]) async -> [PeerAnswer]
    /// Whether an operator has ordered this machine's member to start without the word of every voter.
    func isForced() async throws -> Bool
    /// Passes such an order on to those who ask this machine, or ends it.
    func setForced(_ isForced: Bool) async throws
}

extension OperatorCommands {
    /// Starts the members that wait for the store and for a silent voter; it is run on one of their machines.
    package static let forcedStart = "protokube etcd start --without-store --yes"
    /// What that command can cost.
    package static let forcedStartRisk =
        "if a backup was restored while these machines were down, this brings the replaced cluster back, and whatever"
        + " is written to it is lost when the store returns"
}
