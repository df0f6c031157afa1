// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Etcd
import EtcdRecords
import StateStore

/// Control planes that lose their machines, while their members stay in etcd and their data on its volumes.
struct Parking: Sendable, Equatable {
    /// Their machines, sorted; empty if the update parks none.
    private(set) var controlPlanes: [String] = []
    /// Those and the workers that go with them, whether this update deletes them or a template does.
    private(set) var machines: [String] = []
    private var stopsAPI = false

    /// A backup of a large database may take minutes.
    private static let backupLimit = Duration.seconds(300)

    init() {}

    init(of cluster: ResolvedCluster, among launched: [CloudInventory.Machine]) {
        let parked = cluster.parkedGroups
        controlPlanes = launched.filter { parked.contains($0.instanceGroup) }.map(\.name).sorted()
        guard !controlPlanes.isEmpty else { return }
        stopsAPI = cluster.isParked
        let empty = cluster.groups.filter { $0.spec.maxSize == 0 }.map(\.metadata.name)
        machines = launched.filter { empty.contains($0.instanceGroup) }.map(\.name).sorted()
    }

    /// Its steps in a plan.
    var order: [String] {
        guard !controlPlanes.isEmpty else { return [] }
        let names = controlPlanes.map { "machine/\($0)" }.joined(separator: ", ")
        let effect = (stopsAPI ? "stops the API, and " : "") + "keeps etcd's members and volumes"
        return ["etcd main is backed up", "\(names): parked, which \(effect)"]
    }

    /// Throws if members are to leave or join an etcd cluster whose majority is parked, since only a running one can do that.
    static func refuseMemberChanges(
        of cluster: ResolvedCluster,
        from records: [String: ClusterRecord],
        _ inForce: CurrentConfiguration?,
        in store: any StateStore
    ) async throws {
        let parked = cluster.parkedGroups
        guard !parked.isEmpty else { return }
        for etcd in cluster.cluster.spec.etcdClusters {
            var existing: [String] = records[etcd.name]?.members.keys.sorted() ?? []
            // The record may be lost, although the volumes have the data of the published members.
            if existing.isEmpty, try await EtcdPlace(cluster.name, etcd.name, in: store).isThere() {
                existing = inForce?.members(of: etcd.name) ?? []
            }
            let declared: [String] = etcd.etcdMembers.map(\.name)
            let asleep = etcd.etcdMembers.count { existing.contains($0.name) && parked.contains($0.instanceGroup) }
            let lacksQuorum = asleep > 0 && existing.count - asleep < EtcdQuorum.majority(of: existing.count)
            guard cluster.isParked || lacksQuorum else { continue }
            let subject = "etcd \(etcd.name) of \(cluster.name)"
            let leaving = existing.filter { !declared.contains($0) }
            guard leaving.isEmpty else {
                throw CommandFailure(
                    "members cannot leave \(subject) while it is parked: \(leaving.joined(separator: ", "))",
                    remedy: "declare them again with their groups, and remove them while the cluster runs"
                )
            }
            guard cluster.isParked else {
                throw CommandFailure(
                    "new members cannot join \(subject) while those with its data are parked",
                    remedy: "give \(parked.joined(separator: ", ")) the size 1"
                )
            }
        }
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
