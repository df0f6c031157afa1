// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Eviction
import Foundation
import KubeAPI
import Machines

extension ClusterValidation {
    func rebootWarnings() -> [ValidationReport.Problem] {
        let names = (observation.nodes ?? []).filter(\.needsReboot).map(\.objectName).sorted()
        guard !names.isEmpty else { return [] }
        let unattended =
            cluster.maintenance?.reboots == nil
            ? "name a window in spec.reboots" : "wait for the window of spec.reboots"
        let message =
            "a reboot is pending; \(unattended), or run kopslite rolling-update cluster \(cluster.name) --reboot --yes"
        return [.init(kind: "Reboot", name: TrafficCheck.listing(names), message: message)]
    }

    /// An enrolled machine gets a taint that evicts pods only after a drain, which nobody begins but the operator.
    func taintWarnings() -> [ValidationReport.Problem] {
        guard cluster.launching.roster == .enrollment else { return [] }
        return (observation.nodes ?? []).compactMap { node in
            let name = observation.machinesByName[node.objectName]?.instanceGroup
            guard let group = cluster.groups.first(where: { $0.metadata.name == name }) else { return nil }
            let taints = NodeMarking.evictingTaints(among: cluster.nodeAttributes(of: group).taints, missingOn: node)
            guard !taints.isEmpty else { return nil }
            let message =
                "lacks \(taints.joined(separator: ", ")) of its group, since a taint that evicts pods waits for a drain;"
                + " run kopslite reconcile cluster \(cluster.name)"
            return .init(kind: "Node", name: node.objectName, message: message)
        }
    }

    /// Where no group launches machines, the operator has to do what a repair would.
    func repairWarnings() -> [ValidationReport.Problem] {
        guard !cluster.launching.launchesSuccessors else { return [] }
        let delays = cluster.repairDelays
        return (observation.nodes ?? []).filter { !$0.isReady }.compactMap { node in
            let name = node.objectName
            guard let group = observation.machinesByName[name]?.instanceGroup, let delay = delays[group],
                let since = node.readinessChanged,
                observation.taken.timeIntervalSince(since) >= TimeInterval(delay)
            else { return nil }
            let next =
                cluster.launching.providesMachines
                ? "kopslite update cluster \(cluster.name) --yes" : cluster.advice.enrolling(into: group)
            let commands = "kopslite delete instance \(name) --name \(cluster.name), and then \(next)"
            return .init(
                kind: "Repair",
                name: name,
                message: "is dead, and nothing replaces it by itself on \(cluster.rules.title); run \(commands)"
            )
        }
    }
}
