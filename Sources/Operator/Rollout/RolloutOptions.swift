// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import Machines

/// Which machines a rolling update covers, and how long it waits for them.
package struct RolloutOptions: Sendable {
    /// The instance groups to update; empty for all.
    package var groups: [String] = []
    /// The roles to update; empty for all.
    package var roles: [InstanceRole] = []
    /// Whether to replace machines even if they are up to date.
    package var isForced = false
    /// Whether to also drain and reboot the machines that need a reboot.
    package var reboots = false
    /// Whether to do without the Kubernetes API, so that nothing is drained and only machines' reports are awaited.
    package var isCloudOnly = false
    /// Whether to add and remove workers until each group has its size.
    package var resizes = false
    /// How long pods may take to leave a node.
    package var drainTimeout = NodeDrain.timeout
    /// How long a machine may take to become ready.
    package var validationTimeout = Duration.seconds(900)
    /// How long to wait between a drain and the update of the machine.
    package var postDrainDelay = Duration.zero
    /// How long a machine has to be ready before its turn is over, by role.
    package var intervals: [InstanceRole: Duration] = [:]
    /// Whether a worker's drain may begin while the last machine is on trial, unless workers have an interval.
    ///
    /// The observer then hears of a machine's turn before the last one has ended.
    package var overlapsTrials = false

    package init() {}

    /// The command that updates the same machines in the same way.
    package func command(for cluster: String) -> String { words(for: cluster, confirming: ["--yes"]) }

    /// The command that shows what that one would do.
    package func preview(for cluster: String) -> String { words(for: cluster, confirming: []) }

    private func words(for cluster: String, confirming: [String]) -> String {
        let filters = ["--instance-group": groups, "--instance-group-roles": roles.map(\.rawValue)]
            .filter { !$1.isEmpty }.map { "\($0) \($1.joined(separator: ","))" }.sorted()
        let flags = (isCloudOnly ? ["--cloudonly"] : []) + (reboots ? ["--reboot"] : [])
        let command = "kopslite \(resizes ? "reconcile" : "rolling-update") cluster \(cluster)"
        return ([command] + confirming + filters + flags).joined(separator: " ")
    }

    /// The groups to update, control planes first.
    ///
    /// - Throws: ``CommandFailure`` if a named group does not exist, or has bastions.
    func select(from cluster: ResolvedCluster) throws -> [InstanceGroup] {
        let names = cluster.groups.map(\.metadata.name)
        if let bastion = cluster.bastions.map(\.metadata.name).first(where: { groups.contains($0) }) {
            throw CommandFailure(
                "instance group \(bastion) has bastions, which rolling updates leave alone",
                remedy: "terminate a bastion in the cloud to get its successor"
            )
        }
        if let unknown = groups.first(where: { !names.contains($0) }) {
            throw CommandFailure(
                "\(cluster.name) has no published instance group \(unknown)",
                remedy: "existing instance groups: \(names.joined(separator: ", "))"
            )
        }
        return [InstanceRole.controlPlane, .node].filter { roles.isEmpty || roles.contains($0) }.flatMap { role in
            cluster.groups.filter { $0.spec.role.role == role && (groups.isEmpty || groups.contains($0.metadata.name)) }
        }
    }
}

/// Accompanies a rolling update; an error that it throws stops the update.
package protocol RolloutObserver {
    /// Tells what is happening, in one line.
    func progress(_ line: String)
    /// Called before a machine is disturbed; again if the update is resumed before the machine is done.
    func willUpdate(_ machine: RolloutPlan.Machine) async throws
    /// Called once such a machine is ready again, or its pods have left for its successor.
    func didUpdate(_ machine: RolloutPlan.Machine) async throws
    /// Whether to go on with the next machines; otherwise the update is paused.
    func shouldContinue() async throws -> Bool
}
