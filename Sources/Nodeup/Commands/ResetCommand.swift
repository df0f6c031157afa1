// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import NodeBuilders
import NodeOS
import SystemPackage

/// `reset` undoes `join` and everything that followed.
struct ResetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset",
        abstract: "Restore this machine to its state before it joined; without --yes, only show the steps.",
        discussion: """
            Drain the node and delete the machine from its cluster first, which also checks that etcd keeps its quorum. \
            Needs no network, and can be run again after an interruption.
            """
    )

    @Flag(name: [.short, .long], help: "Reset the machine.")
    var yes = false
    @Flag(help: "Also delete etcd's directories; disks are never erased.")
    var deleteEtcdData = false

    func run() async throws {
        try Nodeup.requireRoot()
        if yes, try await Self.discardsReceipt(on: LiveNode()) {
            return Console.print("Discarded the receipt of this machine's altered image; it counts as not baked.")
        }
        let preview = try await plan()
        guard yes else {
            for line in preview.steps.compactMap(\.text) + preview.leftovers.map({ "leave \($0)" }) {
                Console.print(line)
            }
            Console.print("\nMust specify --yes to reset this machine")
            throw ExitCode(2)
        }
        // A run that is under way holds the lock, and may still add to the baseline.
        for step in preview.agents { try await step.apply() }
        let lock = try RunLock.acquire(below: "/")
        defer { lock.release() }
        try await PodRemoval(node: LiveNode(), runner: SubprocessRunner()).startRuntimes()
        let run = try await plan()
        for step in run.steps {
            if let text = step.text { Console.print(text) }
            try await step.apply()
        }
        Console.print("\nThis machine is no longer a node. Left in place:")
        for line in run.leftovers { Console.print(" * \(line)") }
    }

    /// An altered image is all there is to undo on a machine that it has kept from joining.
    static func discardsReceipt(on node: any NodeWriter) async throws -> Bool {
        do { try await JoinRun.refuseMember(node) } catch let failure as Failure where failure.code == "already-joined"
        { return false }
        return try await ImageReceipt.discardIfAltered(on: node)
    }

    private func plan() async throws -> ResetRun {
        try await ResetRun(on: LiveNode(), runner: SubprocessRunner(), deletesEtcdData: deleteEtcdData)
    }
}
