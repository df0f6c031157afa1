// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import EtcdRecords
import FoundationEssentials
import StateStore

/// Control planes that lose their machines, while their members stay in etcd and their data on its volumes.
struct Parking: Sendable, Equatable {
    /// Their machines, sorted; empty if the update parks none.
    private(set) var controlPlanes: [String] = []
    /// Those and the workers that go with them, whether this update deletes them or a template does.
    private(set) var machines: [String] = []

    /// A backup of a large database may take minutes.
    private static let backupLimit = Duration.seconds(300)

    init() {}

    init(of cluster: ResolvedCluster, among launched: [CloudInventory.Machine]) {
        let parked = cluster.parkedGroups
        controlPlanes = launched.filter { parked.contains($0.instanceGroup) }.map(\.name).sorted()
        guard !controlPlanes.isEmpty else { return }
        let empty = cluster.groups.filter { $0.spec.maxSize == 0 }.map(\.metadata.name)
        machines = launched.filter { empty.contains($0.instanceGroup) }.map(\.name).sorted()
    }

    /// Its steps in a plan.
    var order: [String] {
        guard !controlPlanes.isEmpty else { return [] }
        let names = controlPlanes.map { "machine/\($0)" }.joined(separator: ", ")
        return ["etcd main is backed up", "\(names): parked, which keeps etcd's members and volumes"]
    }

    /// Throws if a cluster that is to keep running would lose its quorum, because those that stay do not serve.
    func requireQuorum(of etcdState: EtcdClusterState, in cluster: ResolvedCluster) throws {
        let parked = etcdState.voters.filter { controlPlanes.contains($0.machine ?? "") }
        let staying = etcdState.voters.filter { !parked.contains($0) }
        guard !parked.isEmpty,
            staying.count(where: { $0.trouble == nil }) < EtcdQuorum.majority(of: etcdState.voters.count)
        else { return }
        let names = parked.compactMap(\.machine).joined(separator: ", ")
        let complaints = staying.compactMap { etcdState.complaint(of: $0, back: "give it a machine first") }
        throw CommandFailure(
            reasons: ["without \(names), etcd \(etcdState.etcdCluster) of \(cluster.name) would have no quorum"],
            details: complaints + ["keep the size 1 until the other members serve, or park all control planes"]
        )
    }

    /// Backs up etcd `main`, or warns: the volumes keep the data either way, and a broken cluster costs money too.
    func backUp(
        _ cluster: String,
        beside board: StatusBoard,
        in store: any StateStore,
        _ world: any World,
        progress: (String) -> Void
    ) async throws {
        guard !controlPlanes.isEmpty else { return }
        let place = EtcdPlace(cluster, EtcdClusterConfig.names[0], in: store)
        var reason = "no control plane reports"
        let now = world.now
        if board.reports.contains(where: { $0.agent == "protokube" && !$0.isStale(at: now) }) {
            do {
                _ = try await place.backUp(within: Self.backupLimit, in: world, note: progress)
                return progress("back up etcd \(place.etcdCluster)")
            } catch let error as CancellationError {
                throw error
            } catch {
                reason = CommandFailure.lines(of: error).first ?? "\(error)"
            }
        }
        progress("warning: parking without a new backup, so only etcd's volumes have the latest data: \(reason)")
    }
}
