// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Keys
import StateStore

/// The options of all keypair commands.
struct KeypairOptions: ParsableArguments {
    @Argument(
        help:
            "The keyset: \(KeysetChange.names.joined(separator: ", ")); or all, for the CAs and \(KeysetName.serviceAccount).",
        transform: { KopsKeypair.keysets[$0] ?? $0 }
    )
    var keyset: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(help: "Continue even if machines or pods have not picked up the last change of keys.")
    var force = false
    @Option(help: ArgumentHelp("The recovery keyring, which a change to admin-reader updates too.", valueName: "file"))
    var recovery: String?

    func validate() throws {
        guard recovery != nil, keyset != SecretReader.admin.keyset else { return }
        throw ValidationError("--recovery is valid only for \(SecretReader.admin.keyset); leave it out")
    }

    var isAll: Bool { keyset == "all" }

    typealias Outcome = (done: [String], consequence: String?)

    /// Opens the keysets, of which there is at least one, and checks that machines have applied their last changes.
    ///
    /// `body` changes them, and returns what to say once that is complete.
    func change(
        _ verb: String,
        _ arguments: [String],
        in context: CommandContext,
        _ body: ([KeysetChange]) async throws -> Outcome?
    ) async throws {
        guard isAll || KeysetChange.names.contains(keyset) else {
            throw CommandFailure(
                "there is no keyset \(keyset)",
                remedy:
                    "existing keysets: \(KeysetChange.names.joined(separator: ", "))"
            )
        }
        let stored = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let repository = try await stored.pinned(name)
        let cluster = try await ClusterResolver(in: repository).resolvedToUpdate(name, isBetweenEdits: true)
        let command = try await KeyCommand(
            [verb, "keypair", keyset] + arguments,
            isForced: force,
            of: name,
            in: repository
        )
        let all = (isAll ? KeysetName.controlPlane : [keyset]).map { keyset in
            var work = KeysetChange(keyset, of: cluster, in: repository, now: context.world.now)
            work.isForced = command.isForced
            work.recoveryFile = recovery
            work.command = command
            return work
        }
        let progress = try await all[0].progress()
        if let progress { context.console.note(progress.text) }
        for work in all { try await work.checkFollowed(progress) }
        var result: Outcome?
        try await command.run(on: all) { result = try await body(all) }
        guard let result else { return }
        for line in result.done { context.console.line(line) }
        all[0].tell(consequence: result.consequence, context.console)
    }

    func refuseAll(beside ids: [String]) throws {
        if isAll, !ids.isEmpty { throw ValidationError("an ID belongs to one keyset, so name that instead of all") }
    }
}

extension KeysetChange {
    /// Prints the consequence of a change, and the next steps.
    fileprivate func tell(consequence: String?, _ console: Console) {
        console.line()
        if isSigning || reader != nil { console.line("The keyring has changed: replace your other copies of it.") }
        if recoveryFile != nil { console.line("So has the recovery keyring: replace its copies, and move it offline.") }
        if let consequence { console.line(consequence) }
        console.line("To apply the change, run: kopslite update cluster \(cluster.name) --yes")
        console.line(
            "To see which machines have applied it, run: kopslite get keypairs \(cluster.name)"
        )
    }
}
