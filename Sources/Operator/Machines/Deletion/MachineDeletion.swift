// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
package import ClusterState
import Core
import Etcd
import StateStore

/// The deletion of one machine, or of what it has left behind, at an operator's request.
package struct MachineDeletion {
    /// Whether the cloud still has the machine.
    package let isThere: Bool
    /// What the deletion means for etcd.
    package let duties: [String]
    private let machine: String
    private let isDeclared: Bool
    /// Whether its twin has its place, so that it will not be created again.
    private let isTwin: Bool
    private let remains: MachineLeftovers
    private let launching: Launching

    /// Checks that a machine may be deleted; `nil` if there is no trace of it.
    package init?(
        of machine: String,
        among launched: [CloudInventory.Machine],
        of cloud: any Cloud,
        _ cluster: String,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        remains = MachineLeftovers(
            clusterName: cluster,
            store: repository.store,
            kubeAPI: {
                try await world.kubeAPI(of: ClusterResolver(in: repository).resolvedToInspect(cluster), in: repository)
            },
            clock: world.clock,
            now: world.now
        )
        self.machine = machine
        let facts = (repository.providers.named(cloud.name) ?? repository.providers.embedded).facts
        launching = facts.launching
        isThere = launched.contains { $0.name == machine }
        let isKnown = if isThere { true } else { try await remains.exist(of: machine) }
        guard isKnown else { return nil }
        // If the spec cannot be read, assume that the machine is declared.
        let resolved = try await ClusterResolver(in: repository).resolvedIfUsable(cluster)?.naming(launched)
        let others = Set(launched.map(\.name)).subtracting([machine])
        isTwin = resolved?.absentTwins(beside: others).contains(machine) ?? false
        isDeclared = !isTwin && resolved?.machines.contains { $0.names.contains(machine) } ?? true
        duties = try await Self.duties(
            of: machine,
            isDeclared: isDeclared,
            until: facts.launcher.comeback,
            launched,
            cluster,
            in: repository,
            world
        )
    }

    /// Deletes the machine, and returns warnings about what is left of it; throws if that is a Node which `isCordoned`.
    package func apply(in cloud: any MachineDeleting, isCordoned: Bool = false) async throws -> [String] {
        if isThere { try await cloud.deleteMachine(machine, of: remains.clusterName) }
        if isTwin {
            let layout = ClusterLayout(clusterName: remains.clusterName)
            try await MachineAddresses(store: remains.store, layout: layout).change { $0[machine] = nil }
        }
        // A machine can be deleted while no API server answers.
        let left = try await remains.remove(of: [machine], tries: isCordoned ? 3 : 1)
        if isCordoned, !left.isEmpty { throw CommandFailure(reasons: left) }
        // A declared machine is created again with the same name, and takes over its Node.
        return isDeclared && launching.providesMachines ? [] : left
    }

    /// What deleting a machine means for etcd, one line for each of its members.
    ///
    /// - Throws: ``CommandFailure`` if the other members would have no quorum, or if the machine's members are leaving.
    private static func duties(
        of machine: String,
        isDeclared: Bool,
        until comeback: String,
        _ launched: [CloudInventory.Machine],
        _ cluster: String,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [String] {
        guard launched.first(where: { $0.name == machine })?.role == .controlPlane else { return [] }
        // Its disk may have the last copy of private keys.
        try await repository.refuseLostKeysets(of: cluster)
        let board = try await StatusBoard.read(of: cluster, in: repository.store)
        let cloud = try await unlessDamaged { try await repository.cluster(cluster) }.flatMap(repository.providers.of)?
            .facts
        let facts = MachineHealth(launched: launched, board: board, now: world.now, cloud: cloud)
        // Others have left a record, but no machine runs them any more.
        let running =
            try await CurrentConfiguration(of: cluster, in: repository)?.etcdClusters ?? EtcdClusterConfig.names
        var duties: [String] = []
        for name in running {
            guard let etcdState = try await EtcdClusterState(of: EtcdPlace(cluster, name, in: repository.store), facts),
                let member = etcdState.members.first(where: { $0.machine == machine })
            else { continue }
            guard isDeclared else {
                throw CommandFailure(
                    "machine \(machine) is no longer declared, but still runs member \(member.name) of etcd \(name)",
                    remedy: "to remove the member, then the machine: kopslite update cluster \(cluster)"
                )
            }
            if let objection = etcdState.objection(toLosing: machine) { throw objection }
            duties.append(
                etcdState.voters.count > 1
                    ? "etcd \(name) runs without member \(member.name) until the machine is back"
                    : "etcd \(name) has no other member and is down until \(comeback)"
            )
        }
        return duties
    }
}
