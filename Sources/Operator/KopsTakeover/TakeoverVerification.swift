// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation
import KubeAPI

/// Waits until our control planes serve the cluster's data, and kops' workers have found them.
struct TakeoverVerification {
    private static let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

    let journal: TakeoverJournal
    let site: TakeoverSite
    let cutover: TakeoverProgress.Cutover

    /// Returns the cutover with its outage.
    func awaitAPI() async throws -> TakeoverProgress.Cutover {
        try await journal.wait("the new control planes did not serve", within: .seconds(1200)) {
            if let reason = try await restoreObstacle() { return reason }
            // An API server that cannot decrypt a Secret lists none.
            return try await journal.asking { api in
                _ = try await api.get("/api/v1/secrets?limit=50")
                return nil
            }
        }
        let seconds = Int(journal.world.now.timeIntervalSince(cutover.frozen))
        journal.progress("the API serves the cluster's data again, after \(seconds) s")
        var done = cutover
        done.outage = seconds
        return done
    }

    func awaitWorkers() async throws {
        // The snapshot says that they are ready, so only a renewed lease proves that they are there.
        var first: [String: JSONValue]?
        try await journal.wait("kops' workers did not find the new control planes", within: .seconds(600)) {
            let existing = Set(try await site.cloud.machines(of: site.name).map(\.name))
            return try await journal.asking { api in
                let leases = try await api.items(at: Self.leases)
                let renewals = Dictionary(leases.map { ($0.objectName, $0["spec"]?["renewTime"] ?? .null) }) {
                    first,
                    _ in first
                }
                first = first ?? renewals
                let silent = cutover.hold.readyWorkers.filter { existing.contains($0) && renewals[$0] == first?[$0] }
                return silent.first.map {
                    "\(Count.of(silent.count, "worker")) of kops, such as \($0), has not reported since the switch"
                }
            }
        }
    }

    /// Why etcd does not serve the snapshot yet; `nil` once it does.
    private func restoreObstacle() async throws -> String? {
        let record = try await EtcdPlace(site.name, "main", in: journal.repository.store).record()
        if let refusal = record.refusal {
            throw TakeoverObstacle("a new control plane has refused the snapshot: \(refusal.reason.message)")
        }
        let controlPlanes = try await site.cloud.machines(of: site.name).filter { $0.role == .controlPlane }
        // One that was on its way from kops' template would keep ours from being launched; the old ones may wait at a hook.
        let strays = controlPlanes.filter(\.isLaunchedByKops).map(\.name)
        _ = try await site.cloud.terminate(Set(strays + cutover.attempt.controlPlanes).sorted(), of: site.name)
        if controlPlanes.count(where: { !$0.isLaunchedByKops && $0.state == "running" }) < site.members.count {
            try await site.cloud.resumeLaunches(of: site.name, for: [.controlPlane], before: cutover.hold.before)
        }
        guard record.voters.isEmpty || record.isRebuilt || record.operation.map(Self.isRestore) == true else {
            return nil
        }
        guard let machine = controlPlanes.first(where: { !strays.contains($0.name) })?.name else {
            let failures = try await site.cloud.groups(of: site.name).launchFailures
            return "no control plane has been launched" + (failures.values.min().map { "; \($0)" } ?? "")
        }
        let board = try await StatusBoard.read(of: site.name, in: journal.repository.store, machine: machine)
        return "\(machine) has not restored the snapshot yet; \(board.summary(of: machine) ?? "it has not reported")"
    }

    private static func isRestore(_ operation: EtcdRecords.Operation) -> Bool {
        if case .restore = operation { true } else { false }
    }
}
