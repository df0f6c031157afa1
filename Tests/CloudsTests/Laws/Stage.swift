// SPDX-License-Identifier: Apache-2.0
import Clouds
import Foundation
import HTTP
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// A cloud with its Kubernetes, in one state.
struct Outside: Sendable {
    typealias Use = @Sendable (Outside) async throws -> Void

    var storeURL = "memory://store"
    var variables: [String: String] = [:]
    /// Names a call to the cloud's server.
    var identify: @Sendable (HTTPRequest) -> (call: String, isWrite: Bool) = TicketJudge.byPath
    var cloud: any MachineControl = TestCloud()
    var kube = TestKube()
    /// Simulated machines, with the bench whose store they follow.
    var fleet: FleetWorld?
    /// What is there, by the cloud's own account.
    var facts: @Sendable () async throws -> [String] = { [] }
    /// Returns a way to use copies of the present state; `nil` if a state has to be built anew for each use.
    var save: (@Sendable () async throws -> @Sendable (Use) async throws -> Void)?
}

/// Everything that a command reads and changes: a store, a cloud, and the folder of a runner.
struct Stage: Sendable {
    typealias Use = @Sendable (Stage) async throws -> Void
    /// Runs its argument on a further stage in the same state.
    typealias Copies = @Sendable (@escaping Use) async throws -> Void

    static let cluster = "demo.example.com"
    static let update = "update cluster --yes"

    var outside: Outside
    var store: TestStore
    var folder: String
    var keepsKeyringInStore = false
    /// Whether a command that has failed is repeated with an empty folder.
    var isDisposable = false
    var files = ["key": TicketBench.publicKey, "one": "first value", "two": "second value", "three": "third value"]
    var variables: [String: String] = [:]
    /// What machines do while a command sleeps.
    var meanwhile: @Sendable (Stage) async throws -> Void = { _ in }

    var now: Date { outside.fleet?.now ?? Date() }
    var keyringDirectory: String? { keepsKeyringInStore ? nil : folder }
    /// For what machines write.
    var bench: Bench { Bench(store: store, keyringDirectory: keyringDirectory) }

    /// Runs a command line, in which `FOLDER` stands for the runner's folder.
    func run(
        _ line: String,
        through gate: any Gate = OpenGate(),
        transcript: Transcript = Transcript()
    ) async
        -> Bench.Result
    {
        let world = GatedWorld(on: self, through: gate)
        let context = CommandContext(world: world, console: transcript.console()) { path in
            try files[path].map { Array($0.utf8) } ?? InputFile.read(path)
        }
        let words = DefaultAddons.leavingOut(in: line).map { $0.replacing("FOLDER", with: folder) }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(words)
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    /// Runs commands that have to succeed, and returns the output of the last.
    @discardableResult
    func succeed(_ lines: String...) async throws -> String {
        var output = ""
        for line in lines {
            let result = await run(line)
            guard result.code == 0 else { throw CommandFailure("\(line): \(result.notes)") }
            output = result.output
        }
        return output
    }

    /// Runs the body as another runner, which has a copy of this one's folder.
    func onAnotherRunner<Result>(_ body: (Stage) async throws -> Result) async throws -> Result {
        var other = self
        other.folder = Self.newFolder()
        try FileManager.default.copyItem(atPath: folder, toPath: other.folder)
        defer { try? FileManager.default.removeItem(atPath: other.folder) }
        return try await body(other)
    }

    func prepareRepetition() {
        if isDisposable { try? FileManager.default.removeItem(atPath: "\(folder)/\(Self.cluster)") }
    }

    private static func newFolder() -> String { NSTemporaryDirectory() + "runner-\(UUID())" }

    /// Prepares a stage, and gives the body copies of it.
    static func copies(
        on ground: Ground,
        preparedBy prepare: @escaping @Sendable (inout Stage) async throws -> Void,
        _ body: @escaping @Sendable (Copies) async throws -> Void
    ) async throws {
        let build: Copies = { use in
            try await ground.open { outside in
                let store = outside.fleet?.bench.store ?? TestStore(url: outside.storeURL)
                var stage = Stage(outside: outside, store: store, folder: newFolder())
                stage.keepsKeyringInStore = outside.fleet != nil
                try FileManager.default.createDirectory(
                    atPath: stage.folder,
                    withIntermediateDirectories: true,
                    attributes: [.posixPermissions: 0o700]
                )
                defer { try? FileManager.default.removeItem(atPath: stage.folder) }
                try await prepare(&stage)
                try await use(stage)
            }
        }
        guard ground.canBeCopied else { return try await body(build) }
        try await build { original in
            let save = try #require(original.outside.save)
            let (objects, restore) = try await (original.store.objects, save())
            try await body { use in
                try await restore { outside in
                    var copy = original
                    (copy.outside, copy.store) = (outside, TestStore(url: original.store.url))
                    await copy.store.restore(objects)
                    try await copy.onAnotherRunner(use)
                }
            }
        }
    }
}

extension Bench.Result {
    /// The beginning of its complaint.
    var complaint: String {
        let lines = notes.split(separator: "\n")
        return String((lines.first { $0.lowercased().hasPrefix("error") } ?? lines.last ?? "").prefix(150))
    }

    var warnings: Int { text.ranges(of: "warning:").count }
    /// Whether it takes what it has found for somebody's old copy.
    var suspectsAttack: Bool { notes.contains("--accept-rollback") }
}
