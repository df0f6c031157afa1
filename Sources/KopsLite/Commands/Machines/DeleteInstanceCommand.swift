// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Etcd
import Machines
import StateStore

struct DeleteInstanceCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instance",
        abstract: "Drain and delete a machine; without --yes, only show what would be deleted.",
        discussion: """
            If the machine is part of the cluster's spec, the next update cluster --yes creates it again, or its \
            group launches a successor. If it no longer exists, its reports and its Node are cleaned up. A control plane \
            waits for its turn, and is not deleted while the others cannot do without it. A bare-metal machine only leaves the cluster, \
            and keeps the directories of its claims: clean it up with nodeup reset.
            """
    )

    @OptionGroup var argument: MachineArgument
    @OptionGroup var api: APIOptions
    @OptionGroup var draining: DrainOptions
    @Flag(name: [.short, .long], help: "Delete the machine.")
    var yes = false

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = try argument.state.repository(in: context)
        let cluster = try argument.nameOption.resolve(nil, in: context)
        let cloud = try await context.world.cloud(
            named: repository.existing(cluster).spec.cloudProvider,
            deletingFor: repository
        )
        let launched = try await cloud.inventory(of: cluster).machines
        let machine = argument.machine
        func checked(among launched: [CloudInventory.Machine]) async throws -> MachineDeletion {
            let deletion = try await MachineDeletion(
                of: machine,
                among: launched,
                of: cloud,
                cluster,
                in: repository,
                context.world
            )
            guard let deletion else { throw argument.missing(among: launched.map(\.name), of: cluster) }
            return deletion
        }
        let deletion = try await checked(among: launched)
        let host = try await repository.hosts(of: cluster).first { $0.name == machine }
        var hadToken = false
        let server = host == nil ? nil : try await ServerRecord(in: repository.store)
        let serving = host?.storeAdvice(servedAt: server?.url ?? repository.store.url)
        if server != nil {
            hadToken = try await repository.store.read(ClusterLayout(clusterName: cluster).token(of: machine)) != nil
        }
        let found = launched.first { $0.name == machine }
        let guarded = try await guarded(found, of: cluster, in: repository, context)
        guard yes else {
            for line in try await guarded?.rule.warnings() ?? [] { context.console.note("warning: \(line)") }
            context.console.line(
                deletion.isThere ? "machine/\(machine)" : "leftovers of machine/\(machine), which no longer exists"
            )
            for duty in deletion.duties { context.console.line("  \(duty)") }
            if let serving { context.console.line("  \(serving)") }
            if deletion.isThere, !draining.cloudonly {
                context.console.note("It is drained first; --cloudonly skips that.")
            }
            context.console.line()
            return context.console.line("Must specify --yes to delete instance")
        }
        if let found, let (resolved, rule) = guarded {
            for line in try await rule.require(progress: context.console.note) {
                context.console.note("warning: \(line)")
            }
            try await draining.drain(found, of: resolved, guardedBy: rule, in: repository, context)
        }
        do {
            let lease = try ClusterLease(of: cluster, in: repository, context.world, note: context.console.note)
            let warnings = try await lease.hold {
                guard found?.role == .controlPlane else {
                    return try await deletion.apply(
                        in: cloud,
                        isCordoned: found?.isStopped == false && !draining.cloudonly
                    )
                }
                try await AuditHandover(of: cluster, in: repository, context.world)
                    .run(for: found?.isStopped == false ? [machine] : [], progress: context.console.note)
                // etcd may have lost another member meanwhile.
                return try await checked(among: cloud.inventory(of: cluster).machines).apply(in: cloud)
            }
            for line in warnings { context.console.note("warning: \(line)") }
        } catch let error where deletion.isThere && !draining.cloudonly {
            // The cloud may be deleting it all the same.
            context.console.note("warning: \(machine) stays drained; to keep it, run kubectl uncordon \(machine)")
            throw error
        }
        context.console.line("Deleted machine/\(machine)")
        try await draining.awaitSuccessor(in: cluster, in: repository, context)
        guard let host else { return }
        if let warning = await RecoveryCopy(of: cluster, in: repository).renew(now: context.world.now) {
            context.console.note("warning: \(warning)")
        }
        context.console.line(host.resetAdvice)
        if let serving { context.console.note("warning: \(serving)") }
        if hadToken {
            context.console.line("Its token for the state store is revoked.")
        } else if let advice = TokenAdvice.revoking(host.name, of: cluster, store: repository.store.url) {
            context.console.line(advice)
        }
    }

    /// The rule for a machine that exists; `nil` also if the specs cannot be read, which only `--cloudonly` gets past.
    private func guarded(
        _ machine: CloudInventory.Machine?,
        of cluster: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> (cluster: ResolvedCluster, rule: DeletionGuard)? {
        guard let machine else { return nil }
        guard let resolved = try await ClusterResolver(in: repository).resolvedIfUsable(cluster) else {
            if draining.cloudonly { return nil }
            throw CommandFailure(
                reasons: [
                    "\(machine.name) can be neither drained nor checked for local volumes, because the specs cannot be read"
                ],
                details: [
                    "to see why: kopslite update cluster \(cluster)", "to delete it without either, add --cloudonly",
                ]
            )
        }
        let rule = DeletionGuard(
            of: [machine],
            in: resolved,
            isCloudOnly: draining.cloudonly,
            command: "kopslite delete instance \(machine.name) --name \(cluster)",
            repository,
            context.world
        )
        return (resolved, rule)
    }
}
