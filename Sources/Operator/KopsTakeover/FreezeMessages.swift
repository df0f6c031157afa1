// SPDX-License-Identifier: Apache-2.0

/// What the helpers on kops' control planes are to do; `freeze.py` reads it.
struct FreezeOrder: Codable {
    enum Action: String, Codable {
        case prepare, freeze, snapshot, fence, thaw
    }

    /// Helpers of any other attempt end.
    let attempt: String
    /// Rises with each repetition, which tells a helper that the operator is still there.
    let serial: Int
    let action: Action
    /// The one that takes the snapshot.
    let machine: String
}

/// What a helper has done; `freeze.py` writes it.
struct FreezeAnswer: Codable {
    struct Snapshot: Codable {
        /// What etcd had reached before the snapshot was begun.
        let revision: Int
        let sha256: String
        let pieces: UInt16
    }

    /// That of the last order that it has carried out.
    var serial: Int?
    var fenced: Bool?
    var snapshot: Snapshot?
    var error: String?
}
