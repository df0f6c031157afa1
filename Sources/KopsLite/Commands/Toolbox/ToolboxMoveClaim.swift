// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Machines

struct ToolboxMoveClaim: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-claim",
        abstract: "Move a local claim with its data to another machine; without --yes, only show the steps.",
        discussion: """
            Stop the claim's pods first. The data passes through this computer, which has to reach both machines over \
            ssh, and the source stays until the copy has been compared. If the move was interrupted, run it again, or \
            give it up by naming the claim's former machine in --to.
            """
    )

    @Argument(help: "The name of the PersistentVolumeClaim.") var claim: String
    @Option(help: "The claim's namespace.") var namespace = "default"
    @Option(help: ArgumentHelp("The machine that gets the claim.", valueName: "machine")) var to: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var api: APIOptions
    @Flag(name: [.short, .long], help: "Move the claim.") var yes = false

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = try state.repository(in: context)
        let name = try ClaimName(claim, in: namespace, of: nameOption.resolve(nil, in: context))
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name.cluster)
        let console = context.console
        guard let move = try await MovePlanner(of: name, to: to, in: cluster, repository, context.world).plan() else {
            return console.line("\(name) is on \(to) already.")
        }
        func warn(_ text: String) { console.note("warning: \(text)") }
        for warning in move.warnings { warn(warning) }
        guard yes else {
            for step in move.steps { console.line(step) }
            return console.line("\nMust specify --yes to take these steps")
        }
        try await move.apply(progress: console.line, warn: warn)
    }
}
