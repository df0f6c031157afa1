// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Keys

struct ToolboxMoveKeyring: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-keyring",
        abstract: "Move a keyring to the place where operators share it, or to a file on this machine.",
        discussion: """
            The shared place is the command in KOPSLITE_KEYRING_HELPER, or else the secret manager of the cloud that \
            has the bucket. Without --to, a keyring that an older release has put into the state store moves to a file. \
            Other operators then need a copy of that file. Backups and older versions of the store still contain the \
            keyring.
            """
    )

    enum Destination: String, ExpressibleByArgument, CaseIterable {
        case shared
        case file
    }

    @OptionGroup var target: ClusterArguments
    @Option(help: "Where the keyring goes.")
    var to: Destination?
    @Flag(name: [.short, .long], help: "Move the keyring.")
    var yes = false

    func run(in context: CommandContext) async throws {
        let name = try target.name(in: context)
        guard yes else {
            let goal = to == .shared ? "share the keyring" : "move the keyring to this machine"
            return context.console.line("Must specify --yes to \(goal)")
        }
        let repository = try target.repository(in: context)
        let lines =
            switch to {
            case .shared: try await KeyringMove(of: name, in: repository).share()
            case .file: try await KeyringMove(of: name, in: repository).withdraw()
            case nil: try await repository.keyringPlace(of: name).moveOutOfStore()
            }
        for line in lines { context.console.line(line) }
        guard to == .shared, let cluster = try await ClusterResolver(in: repository).resolvedIfUsable(name),
            let exposure = await repository.keyringExposure(of: cluster.cluster, cluster.groups + cluster.bastions)
        else { return }
        context.console.note("warning: \(exposure)")
    }
}
