// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Site
import StateStore

struct ToolboxMoveStore: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-store",
        abstract: "Move a bare-metal cluster from a directory to another store; without --yes, only show the steps.",
        discussion: """
            Pods and the API keep running. If it was interrupted or has missed a machine, run it again. For a bucket, \
            machines get their keys from $KOPSLITE_MACHINE_CREDENTIALS.
            """
    )

    @OptionGroup var cluster: ClusterArguments
    @Option(help: ArgumentHelp("The URL of the new store.", valueName: "url"))
    var to: String
    @Option(
        help: ArgumentHelp(
            "Print a script for a machine that ssh does not reach, to run there as root.",
            valueName: "machine"
        )
    )
    var script: String?
    @Flag(name: [.short, .long], help: "Move the cluster.")
    var yes = false

    func validate() throws {
        if script != nil, yes { throw ValidationError("--script and --yes exclude each other") }
    }

    func run(in context: CommandContext) async throws {
        let name = try cluster.name(in: context)
        let source = try cluster.repository(in: context)
        var destination = cluster.state
        destination.state = to
        let target = try destination.repository(in: context)
        let move = try StoreMove(of: name, from: source, to: target, context.world)
        let console = context.console
        if let script { return console.output(try await move.script(for: script)) }
        let steps = try await move.plan()
        guard yes else {
            for step in steps { console.line(step) }
            return console.line(
                steps.isEmpty ? "No changes need to be applied" : "\nMust specify --yes to move the store"
            )
        }
        let missed = try await move.apply(progress: console.line)
        let url = target.store.url
        if context.ownCluster?.name == name, url != LocalStore.url,
            try await StoreServer(in: context.world).remove()
        {
            console.line("removed this machine's own server")
        }
        guard missed.isEmpty else {
            let again = CommandContext.commandLine(["toolbox", "move-store", name, "--state", url, "--to", url])
            throw CommandFailure(
                reasons: missed.sorted { $0.key < $1.key }.map { "\($0.key) has not followed to \(url): \($0.value)" },
                details: [
                    "the store has moved; such a machine keeps its pods, but takes no change until it follows",
                    "once ssh reaches it: \(again) --yes",
                    "or run what this prints as root on it: \(again) --script MACHINE",
                ]
            )
        }
        console.line("\(name) is now in \(url), and all its machines have followed.")
        console.line(" * on other computers: export KOPS_STATE_STORE=\(url)")
    }
}
