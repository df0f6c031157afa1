// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import StateStore

struct DeleteInstanceCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "instance",
        abstract: "Delete a machine; without --yes, only show what would be deleted.",
        discussion: """
            If the machine is part of the cluster's spec, the next update cluster --yes creates it again. If it no \
            longer exists, its reports and its Node are cleaned up. A machine whose etcd members are needed for a \
            quorum is not deleted.
            """
    )

    @OptionGroup var argument: MachineArgument
    @Flag(name: [.short, .long], help: "Delete the machine.")
    var yes = false

    func run(in session: Session) async throws {
        let repository = try argument.state.repository(in: session)
        let (cloud, cluster) = try await argument.cloud(in: session)
        let launched = try await cloud.inventory(of: cluster).machines
        let remains = MachineLeftovers(
            clusterName: cluster,
            store: repository.store,
            kubeAPI: { try await session.kubeAPI(repository, repository.resolved(cluster)) },
            clock: session.clock
        )
        let machine = argument.machine
        let isThere = launched.contains { $0.name == machine }
        let isKnown = if isThere { true } else { try await remains.exist(of: machine) }
        guard isKnown else {
            throw argument.missing(among: launched.map(\.name), of: cluster)
        }
        // If the spec cannot be read, assume that the machine is declared.
        let isDeclared = (try? await repository.resolved(cluster))?.machines.contains { $0.name == machine } ?? true
        let duties =
            isThere
            ? try await duties(of: machine, isDeclared: isDeclared, launched, cluster, in: repository, session) : []
        guard yes else {
            session.console.line(
                isThere ? "machine/\(machine)" : "leftovers of machine/\(machine), which no longer exists"
            )
            for duty in duties { session.console.line("  \(duty)") }
            session.console.line()
            return session.console.line("Must specify --yes to delete instance")
        }
        if isThere { try await cloud.deleteMachine(machine, of: cluster) }
        // A machine can be deleted while no API server answers.
        let left = try await remains.remove(of: [machine])
        // A declared machine is created again with the same name, and takes over its Node.
        for line in isDeclared ? [] : left { session.console.note("warning: \(line)") }
        session.console.line("Deleted machine/\(machine)")
    }

    /// What deleting a machine means for etcd, one line for each of its members.
    ///
    /// - Throws: ``CommandFailure`` if the other members would have no quorum, or if the machine's members are leaving.
    private func duties(
        of machine: String,
        isDeclared: Bool,
        _ launched: [CloudInventory.Machine],
        _ cluster: String,
        in repository: ClusterRepository,
        _ session: Session
    ) async throws -> [String] {
        guard launched.first(where: { $0.name == machine })?.role == .controlPlane else { return [] }
        // Its disk may have the last copy of private keys.
        try await repository.refuseLostKeysets(of: cluster)
        let board = try await StatusBoard.read(of: cluster, in: repository.store)
        let facts = MachineHealth(launched: launched, board: board, now: session.now())
        // Others have left a record, but no machine runs them any more.
        let running = await CurrentConfiguration(of: cluster, in: repository)?.etcdClusters ?? EtcdClusterConfig.names
        var duties: [String] = []
        for name in running {
            guard let sight = try await EtcdClusterState(of: EtcdPlace(cluster, name, in: repository.store), facts),
                let member = sight.members.first(where: { $0.machine == machine })
            else { continue }
            guard isDeclared else {
                throw CommandFailure(
                    "machine \(machine) is no longer declared, but still runs member \(member.name) of etcd \(name)",
                    remedy: "to remove the member, then the machine: kopslite update cluster \(cluster) --yes"
                )
            }
            if let objection = sight.objection(toLosing: machine) { throw objection }
            duties.append(
                sight.voters.count > 1
                    ? "etcd \(name) runs without member \(member.name) until the machine is back"
                    : "etcd \(name) has no other member and is down until update cluster --yes creates the machine"
                        + " again"
            )
        }
        return duties
    }
}
