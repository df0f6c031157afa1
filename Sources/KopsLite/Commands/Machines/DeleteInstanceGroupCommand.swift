// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Update

struct DeleteInstanceGroupCommand: PlanningCommand {
    static let configuration = CommandConfiguration(
        commandName: "instancegroup",
        abstract: "Delete instance groups and their machines; without --yes, only show what would be deleted.",
        discussion: """
            etcd members on the machines leave first, one at a time, so that etcd keeps its quorum. Volumes are kept \
            until the cluster is deleted. A control plane that leaves etcd with two or four members keeps its machine \
            until the next update.
            """,
        aliases: ["ig", "instancegroups"]
    )

    @Argument(help: "The names of the instance groups.")
    var groups: [String]
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Delete the instance groups.")
    var yes = false
    @OptionGroup var deletion: CloudOnlyOption
    @OptionGroup var scope: TargetOption
    @OptionGroup var rollback: RollbackOption
    @OptionGroup var digests: DigestOption
    @OptionGroup var detail: DetailOption

    func run(in context: CommandContext) async throws {
        try await delete(in: context)
        guard !yes, context.dialect == .kops else { return }
        context.console.note("Delete \(groups.joined(separator: ", "))? (y/N)")
        guard ["y", "yes"].contains(context.readAnswer()?.lowercased()) else {
            throw CommandFailure("nothing was deleted", remedy: "pass --yes")
        }
        var confirmed = self
        confirmed.yes = true
        try await confirmed.delete(in: context)
    }

    private func delete(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        var options = UpdateOptions()
        options.leavesMachines = scope.leavesMachines
        options.isCloudOnly = deletion.cloudonly
        options.acceptsRollback = rollback.acceptRollback
        options.allowsDowngrade = rollback.allowDowngrade
        digests.apply(to: &options)
        try await context.planning(for: name, in: repository, isConfirmed: yes) { lease in
            switch try await GroupDeletion.plan(groups, of: name, in: repository, options: options, context.world) {
            case .specs(let changes, let view):
                try await undeclare(changes, in: view, context.console)
                guard yes else { return }
                try await AppliedRecords(in: repository).noteDeletion(
                    ofGroups: groups,
                    of: name,
                    by: context.world.author
                )
                await context.warnOfRemainingSteps(of: name, in: repository)
            case .update(let request):
                try await context.update(request, under: lease)
            }
        }
    }

    /// A cluster that was never published has no machines, only its spec.
    private func undeclare(_ changes: ObjectChanges, in repository: ClusterRepository, _ console: Console) async throws
    {
        let lines = groups.map { "instancegroup/\($0)" }
        guard yes else {
            for line in lines { console.line(line) }
            console.line()
            return console.line("Must specify --yes to delete instance groups")
        }
        try await changes.apply(in: repository.store)
        for line in lines { console.line("Deleted \(line)") }
    }
}
