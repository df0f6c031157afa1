// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import FoundationEssentials
import HostFiles
import NodeAPI
import NodeBuilders
import NodeOS
import ObjectStores
import StateStore
import SystemPackage

/// `join` makes a bare-metal machine a node.
struct JoinCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join",
        abstract: "Join a bare-metal cluster, and wait until this machine is set up.",
        discussion: "Checks the document and the machine before it changes anything. `nodeup reset` undoes it."
    )

    @Argument(help: "The join document, or - for standard input.")
    var file: String
    @OptionGroup var ignored: IgnoreOption
    @Flag(help: "Only run the checks; the document stays valid.")
    var dryRun = false

    func run() async throws {
        try Nodeup.requireRoot()
        let document = try JoinDocument(verifying: read(), now: Date())
        let (node, runner, boot) = (LiveNode(), SubprocessRunner(), document.boot)
        EgressProxy.current = boot.egressProxy
        try await MachineTrust(node: node).start(with: boot.trustBundle)
        let run = JoinRun(document: document, store: try store(of: document), node: node, runner: runner, now: Date())
        let start = Command("systemctl", ["start", "--no-block", NodeupService.name])
        if document.isForLaunchedMachine, !dryRun {
            try await LaunchedJoin(run: run, clock: ContinuousClock(), show: Console.print).apply()
            try await runner.run(start)
            return Console.print("\(boot.instance) has its keys; `nodeup status` shows how it is doing.")
        }
        try await run.check().require(ignoring: ignored.codes, show: Console.print)
        if dryRun { return Console.print("This machine can join \(boot.clusterName) as \(boot.instance).") }
        do {
            let lock = try RunLock.acquire(below: "/")
            defer { lock.release() }
            try await JoinRun.refuseMember(node)
            try await run.apply()
        }
        // The service goes on if this session ends.
        try await runner.run(start)
        try await FirstRun(node: node, clock: ContinuousClock()).wait(show: Console.print)
        Console.print("\(boot.instance) has joined \(boot.clusterName).")
    }

    private func read() throws -> [UInt8] {
        do {
            let input =
                file == "-" ? try FileDescriptor.standardInput.duplicate() : try .open(FilePath(file), .readOnly)
            return try input.closeAfter { try input.read(beyond: 1 << 20) }
        } catch {
            throw Failure(.permanent, code: "join-document-unreadable", "\(file) cannot be read", cause: error)
        }
    }

    /// The store as nodeup.service will see it: without this session's environment, and with credentials that are not on
    /// the disk yet.
    private func store(of document: JoinDocument) throws -> any StateStore {
        var context = StoreContext.live
        context.environment = [:]
        if let credentials = document.credentials {
            context.environment["KOPSLITE_CREDENTIALS"] =
                "/proc/self/fd/\(try FileDescriptor.memory(credentials).rawValue)"
        }
        return try openStore(document.boot.store, context: context)
    }
}
