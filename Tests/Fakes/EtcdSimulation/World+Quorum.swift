// SPDX-License-Identifier: Apache-2.0

/// Tracks which faults the manager can know about, to tell its own mistakes from theirs.
extension World {
    /// For how many turns the manager may be unaware of a fault.
    static let grace = 100
    /// For how many turns a backup counts as recent.
    static let fresh = 600

    /// Whether the lawful cluster has a quorum.
    var isAvailable: Bool {
        guard let lawful = etcd.lawful else { return false }
        return machines.indices.contains { candidate(at: $0, cluster: lawful) != nil }
    }

    /// Whether the quorum came back so recently that the manager may not know.
    var hasJustRecovered: Bool { availableSince.map { turn - $0 < Self.grace } ?? false }

    /// Whether the manager may believe that there is a quorum, disregarding faults that it may not know about.
    func isAvailableToItsKnowledge() -> Bool {
        guard let lawful = etcd.lawful else { return false }
        let log = etcd.logs[lawful]
        guard let configuration = log.configuration(at: log.entries.count) else { return false }
        let serving = machines.indices.filter { number in
            guard let volume = machines[number].volume, let data = volumes[volume].data, data.cluster == lawful,
                configuration.voters.contains(data.memberID)
            else { return false }
            let isFine =
                machines[number].isUp && !machines[number].isPaused && machines[number].process != nil
                && machines[number].troubledSince == nil
            let isForgiven = machines[number].troubledSince.map { turn - $0 < Self.grace } ?? false
            return isFine || isForgiven
        }
        return serving.count >= configuration.quorum
    }

    /// Carries out an action of the manager, which must not be what ends the quorum.
    mutating func acting(_ what: String, isCommanded: Bool = false, _ body: (inout World) throws -> Void) rethrows {
        let before = isAvailable
        try body(&self)
        if isCommanded || !before || isAvailable { return }
        if !isAvailableToItsKnowledge() { violate("\(what) broke the quorum") }
    }
}
