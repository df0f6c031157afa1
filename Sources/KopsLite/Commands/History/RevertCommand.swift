// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import StateStore
import Update

struct RevertCommand: PlanningCommand {
    static let configuration = CommandConfiguration(
        commandName: "revert",
        abstract: "Go back to an earlier generation; without --yes, only show what would change.",
        discussion: """
            The specs and files of that generation are published as a new one. Keys and secrets are not reverted. \
            Instance groups that were never published stay, unless they are not valid together with that generation.
            """
    )

    @Argument(help: "The number of the generation, as shown by log.")
    var generation: Int
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @OptionGroup var scope: TargetOption
    @OptionGroup var rollback: RollbackOption
    @OptionGroup var settingsCheck: SettingsCheckOptions
    @OptionGroup var urgency: UrgencyOption
    @OptionGroup var deletion: CloudOnlyOption
    @OptionGroup var detail: DetailOption

    func run(in context: CommandContext) async throws {
        let stored = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let repository = yes ? stored : try await stored.snapshot(of: name)
        var options = UpdateOptions()
        options.leavesMachines = scope.leavesMachines
        rollback.apply(to: &options)
        settingsCheck.apply(to: &options)
        options.isUrgent = urgency.urgent
        options.isCloudOnly = deletion.cloudonly
        var planned: [String: [UInt8]]?
        try await context.planning(for: name, in: repository, isConfirmed: yes, isUrgent: urgency.urgent) { lease in
            let specs = try await repository.declared(name).mapValues(\.bytes)
            guard specs == planned ?? specs else {
                throw CommandFailure(
                    "nothing was reverted, because the specs of \(name) were edited after the revert was planned",
                    remedy: "see what it would discard with kopslite revert \(generation) --name \(name)"
                )
            }
            planned = specs
            let request = try await UpdateRequest(reverting: name, to: generation, in: repository, options: options)
            if !request.discardedChanges.isEmpty {
                context.console.note("warning: going back discards these changes, which were never published:")
                for line in request.discardedChanges { context.console.note("  \(line)") }
            }
            try await context.update(request, under: lease)
        }
    }
}
