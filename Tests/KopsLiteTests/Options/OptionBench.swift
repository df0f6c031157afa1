// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import Synchronization

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Runs each command line on the same published cluster and an empty home directory, for which `TMP` stands.
///
/// The store, the cloud, the network and other programs are stand-ins, and only the bench's own files can be read.
struct OptionBench {
    /// All that can be seen of a run.
    struct Outcome {
        let result: Bench.Result
        /// What was printed, stored, written, asked of others and waited for.
        let traces: [String]
    }

    let folder = NSTemporaryDirectory() + "options-\(UUID())"
    private var bench: Bench
    private let objects: [StoreKey: StoredObject]

    private static let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl\n"

    /// The cluster has two generations, a secret, and a change that is not published.
    init(onMetal: Bool = false) async throws {
        var bench = try await onMetal ? Bench.withMetal() : Bench.withGeneration()
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        bench.files["key.pub"] = Self.key
        try await bench.succeed(
            "edit cluster --set spec.kubelet.maxPods=50",
            "create secret token -f key.pub",
            "update cluster --yes"
        )
        try await bench.succeed("edit cluster --set spec.kubelet.maxPods=60")
        let group = try await bench.succeed("create instancegroup more --dry-run")
        bench.files["new.yaml"] = group
        bench.files["odd.yaml"] = group.replacing("\nspec:\n", with: "\nspec:\n  bogus: 1\n")
        try await bench.succeed("create instancegroup spare")
        bench.files["spare.yaml"] = try await bench.succeed("get instancegroup spare -o yaml")
        self.bench = bench
        objects = await bench.store.objects
    }

    var cluster: ResolvedCluster {
        get async throws { try await bench.repository.resolved("demo.example.com") }
    }

    var repository: ClusterRepository { bench.repository }

    func run(_ words: [String], as program: String = "kopslite") async throws -> Outcome {
        let home = folder + "/home"
        try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        await bench.store.restore(objects)
        let clock = ImpatientClock()
        let start = clock.now
        let transcript = Transcript()
        var world = bench
        world.environment["HOME"] = home
        world.environment["TMPDIR"] = home
        world.environment["EDITOR"] = "false"
        world.cloud = TestCloud()
        world.kube = TestKube()
        world.fileRepository = RepositoryHTTP()
        let shell = TestShell()
        world.shell = shell
        world.clock = clock
        var context = CommandContext(world: world, console: transcript.console())
        context.readFile = { [files = bench.files] path in
            guard let text = files[path] else { throw CommandFailure("\(path) does not exist") }
            return Array(text.utf8)
        }
        context.readAnswer = { nil }
        context.runProgram = { _, _ in 1 }
        let runner = Runner(context: context, program: program, parse: ParsedCommands.parse)
        let code = await runner.run(words.map { $0.replacing("TMP", with: home) })
        let result = Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
        let stored = await bench.store.objects.sorted { $0.key < $1.key }
        let files = try FileManager.default.subpathsOfDirectory(atPath: home).sorted()
        let contents: [Data?] = files.map { FileManager.default.contents(atPath: "\(home)/\($0)") }
        let traces: [String] = [
            result.output,
            result.output.replacing(#/(?s)-----BEGIN.*?-----END|[A-Za-z0-9+/=\\]{16,}/#, with: "RANDOM"),
            result.notes,
            "\(code)",
            stored.map { $0.key.description }.joined(separator: " "),
            "\(stored.map { $0.value.bytes }.hashValue)",
            files.joined(separator: " "),
            "\(contents.hashValue)",
            world.fileRepository.requests.all.sorted().joined(separator: " "),
            shell.commands.all.joined(separator: "\n"),
            "\(start.duration(to: clock.now))",
        ]
        return Outcome(result: result, traces: traces)
    }
}

/// A clock that only advances when somebody sleeps, and fails after a few times, since some commands wait for ever.
private final class ImpatientClock: Clock, Sendable {
    typealias Instant = ContinuousClock.Instant
    private let state = Mutex((now: ContinuousClock.now, sleeps: 0))

    var now: Instant { state.withLock { $0.now } }
    var minimumResolution: Duration { .nanoseconds(1) }

    func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        let sleeps = state.withLock { state in
            state.now = max(state.now, deadline)
            state.sleeps += 1
            return state.sleeps
        }
        if sleeps > 5 { throw CancellationError() }
    }
}
