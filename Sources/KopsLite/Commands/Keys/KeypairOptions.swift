// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Operations

/// The options of all keypair commands.
struct KeypairOptions: ParsableArguments {
    @Argument(help: "The keyset: \(KeysetChange.names.joined(separator: ", ")).")
    var keyset: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(help: "Continue even if machines or pods have not picked up the last change of keys.")
    var force = false

    /// Opens the keyset, and checks that machines have applied its last change.
    func open(in context: CommandContext) async throws -> KeysetChange {
        guard KeysetChange.names.contains(keyset) else {
            throw CommandFailure(
                "there is no keyset \(keyset)",
                remedy:
                    "existing keysets: \(KeysetChange.names.joined(separator: ", "))"
            )
        }
        let repository = try state.repository(in: context)
        let cluster = try await repository.resolved(try nameOption.resolve(nil, in: context))
        var work = KeysetChange(keyset, of: cluster, in: repository, now: context.world.now)
        work.isForced = force
        let progress = try await work.progress()
        if let progress { context.console.note(progress.text) }
        try await work.checkFollowed(progress)
        return work
    }
}

extension KeysetChange {
    /// Prints what was done, its consequence and the next steps.
    func tell(_ done: String, consequence: String? = nil, _ console: Console) {
        console.line(done)
        console.line()
        if isSigning || isNodeReader { console.line("The keyring has changed: replace your other copies of it.") }
        if let consequence { console.line(consequence) }
        console.line("To apply the change, run: kopslite update cluster \(cluster.name) --yes")
        console.line(
            "To see which machines have applied it, run: kopslite get keypairs \(cluster.name)"
        )
    }
}
