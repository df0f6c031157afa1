// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import StateStore

/// Launches nothing: an operator enrolls machines that exist already, and resets them when they leave.
struct EnrollmentLauncher: Launcher {
    let comeback = "a machine with its data is enrolled"

    func machines(_ machines: [ResolvedMachine], from renderer: MachineRenderer) -> [DesiredMachine] { [] }

    func requireReplaceable(_ machine: String, of cluster: String, reason: String) throws {
        throw CommandFailure(
            "\(machine) has to be replaced (\(reason)), which only you can do on bare metal",
            remedy: "drain it; then kopslite delete instance \(machine) --name \(cluster); then run nodeup"
                + " reset on it, and enroll it again"
        )
    }

    func advice(afterDeleting machine: String, of cluster: String, store: String) -> String? {
        TokenAdvice.revoking(machine, of: cluster, store: store)
    }

    func remedy(forShortGroup group: String, of cluster: String, hasMachines: Bool) -> String? {
        "add one with \(MachineAdvice(for: cluster, nil).enrolling(into: group))"
    }

    /// Kubernetes cannot revoke a certificate, so a deleted machine that still runs can register again.
    func problem(ofNodeWithoutMachine node: String, of cluster: String) -> String? {
        "node \"\(node)\" is not an enrolled machine; run nodeup reset on it, or if you cannot, rotate"
            + " kubernetes-ca and node-reader; then kopslite delete instance \(node) --name \(cluster)"
    }

    func remedy(forLostAddressesOf cluster: String) -> String? {
        "restore it, or list each machine again with kopslite export join \(cluster) --instance-group GROUP"
            + " --machine MACHINE --host ADDRESS"
    }

    func audit(_ cluster: ResolvedCluster, in store: any StateStore) async throws -> [String] {
        let audit = EnrollmentAudit(cluster: cluster, store: store)
        return try await audit.unlistedMachines() + audit.alteredTickets()
    }
}
