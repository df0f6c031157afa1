// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials

/// Separates existing machines from deleted ones, whose reports and Nodes would otherwise count as failures for ever.
struct MachineRoster: Sendable {
    /// The machines that exist, or should.
    let existing: Set<String>
    /// The deleted machines that have left something behind, sorted by name.
    let gone: [(name: String, left: String)]

    /// A machine exists if it is in the cloud, if it is declared, or if its node is ready.
    init(cluster: ResolvedCluster, observation: ClusterObservation) {
        let board = observation.board
        let reporting = Set(board.reports.map(\.instance) + board.damaged.compactMap(StatusBoard.instance))
        let nodes = observation.observedNodes
        let registered = Set(nodes.map(\.row.name))
        let heard = reporting.union(registered)
        var existing = Set(cluster.machines.map(\.name)).union(observation.machines.map(\.name))
        let isKnown = observation.cloudFailure == nil && (observation.nodes != nil || !observation.machines.isEmpty)
        // If that cannot be determined, every machine counts as existing.
        existing.formUnion(isKnown ? Set(nodes.filter(\.isAlive).map(\.row.name)) : heard)
        self.existing = existing
        gone = heard.subtracting(existing).sorted().map { name in
            let left = [
                reporting.contains(name) ? "reports" : nil, registered.contains(name) ? "a Node" : nil,
            ]
            return (name, left.compactMap(\.self).joined(separator: " and "))
        }
    }
}

extension StatusBoard {
    /// The machine that wrote a report, from the report's key.
    static func instance(of key: String) -> String? { key.split(separator: "/").dropLast().last.map(String.init) }
}

extension ClusterObservation {
    var observedNodes: [ObservedNode] { (nodes ?? []).map { ObservedNode($0, in: self) } }

    /// How long a node has not renewed its Lease while others have, in seconds; `nil` if it has none.
    ///
    /// kubelets renew their Leases every ten seconds. Only the nodes' clocks are compared, not this machine's.
    func silence(of node: String) -> TimeInterval? {
        guard let own = renewals[node], let newest = newestRenewal else { return nil }
        return newest.timeIntervalSince(own)
    }

    /// Whether a machine was started after the given time; `false` if unknown.
    func hasStarted(_ machine: String, since time: Date?) -> Bool {
        guard let time, let launched = machinesByName[machine]?.launched else { return false }
        return time < launched
    }

    /// The observation without other machines.
    func limited(to machines: Set<String>) -> ClusterObservation {
        func concerns(_ name: String?) -> Bool { name.map(machines.contains) ?? true }
        var result = self
        result.nodes = nodes?.filter { concerns($0["metadata"]?["name"]?.string) }
        result.pods = pods.filter { concerns($0["spec"]?["nodeName"]?.string) }
        result.board.reports = board.reports.filter { concerns($0.instance) }
        result.board.damaged = board.damaged.filter { concerns(StatusBoard.instance(of: $0)) }
        return result
    }
}
