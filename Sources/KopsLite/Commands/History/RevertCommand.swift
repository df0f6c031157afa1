// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import StateStore

struct RevertCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "revert",
        abstract: "Go back to an earlier generation; without --yes, only show what would change.",
        discussion: """
            The specs and files of that generation are published as a new one. Keys are not reverted. Instance groups \
            that were never published stay, unless they are not valid together with that generation.
            """
    )

    @Argument(help: "The number of the generation, as shown by log.")
    var generation: Int
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @OptionGroup var scope: TargetOption
    @OptionGroup var replacement: ReplacementOption

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let name = try nameOption.resolve(nil, in: session)
        let history = try await repository.generations(of: name).history()
        // A generation also brings back specs that the store has lost.
        if history.isEmpty { _ = try await repository.existing(name) }
        var past = try await PastGeneration(history.generation(generation, of: name))
        let cluster = try await past.resolved(name, store: repository.store.url)
        try await past.compare(with: repository, name, since: history)
        var request = UpdateRequest(repository: repository, cluster: cluster, isConfirmed: yes, past: past)
        request.leavesMachines = scope.leavesMachines
        request.isByReplacement = replacement.byReplacement
        try await session.update(request, session)
    }
}
