// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core

/// Our control planes, which boot while those of kops still serve.
///
/// That proves the account's capacity, the image, the role, the secret, the volumes and every download.
struct Successors {
    let journal: TakeoverJournal
    let site: TakeoverSite

    /// Returns once they lack nothing but the snapshot.
    func launch(before: JSONValue) async throws {
        journal.progress("launching the new control planes beside those of kops")
        try await site.cloud.launchSuccessors(of: site.name, before: before)
        try await journal.wait(
            "the new control planes did not get ready",
            within: .seconds(1200),
            every: .seconds(5),
            obstacle
        )
        // Otherwise the groups would replace kops' control planes once more.
        try await site.cloud.suspendLaunches(of: site.name)
    }

    /// Why they could not take over now; `nil` if they could.
    func obstacle() async throws -> String? {
        let groups = try await site.cloud.groups(of: site.name)
        let own = groups.machines.filter { $0.role == .controlPlane && !$0.isLaunchedByKops }
        for group in site.cluster.spec.etcdClusters.prefix(1).flatMap(\.etcdMembers).map(\.instanceGroup) {
            let machines = own.filter { $0.instanceGroup == group }
            guard let machine = machines.first else {
                return "the group \(group) has launched none" + (groups.launchFailures[group].map { "; \($0)" } ?? "")
            }
            guard machines.count == 1 else {
                throw TakeoverObstacle("kops' control plane in the group \(group) has gone")
            }
            if let reason = try await obstacle(of: machine) { return "\(machine.name): \(reason)" }
        }
        return nil
    }

    private func obstacle(of machine: CloudInventory.Machine) async throws -> String? {
        guard machine.state == "running" else { return "it is \(machine.state)" }
        let board = try await StatusBoard.read(of: site.name, in: journal.repository.store, machine: machine.name)
        guard let report = board.report(of: "protokube", on: machine.name), report.isStandingBy == true,
            board.report(of: "nodeup", on: machine.name)?.phase == .converged
        else {
            let failure = board.decisive(of: machine.name).flatMap { $0.phase == .failed ? $0.failure : nil }
            return (board.summary(of: machine.name) ?? "it has not reported")
                + (failure.map { "; \($0.message)" } ?? "")
        }
        return report.age(at: journal.world.now) > 3 * AgentStatus.heartbeat ? "it has stopped reporting" : nil
    }
}
