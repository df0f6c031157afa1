// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

/// What counts as a program's answer; the case `settings-check` runs the real programs.
@Suite struct ProgramSandboxTests {
    /// Ends each sandbox with the next of some results, and leaves the folder on which the image was mounted.
    private actor Starts: CommandRunner {
        let node = FakeNode(FakeMachine())
        private var results: [(code: Int32, output: String)]
        private(set) var commands: [Command] = []

        init(_ results: (code: Int32, output: String)...) { self.results = results }

        func result(of command: Command) async throws -> CommandResult {
            commands.append(command)
            guard command.program == "unshare", !results.isEmpty else { return CommandResult() }
            let root = try #require(command.arguments.first { $0.hasPrefix("/run/kopslite/settings-check/") })
            try await node.makeDirectory(FilePath("\(root).image"), attributes: FileAttributes(mode: 0o700))
            let (code, output) = results.removeFirst()
            return CommandResult(code: code, output: Array(output.utf8))
        }

        func refusal() async throws -> String? {
            let start = try #require(try ProgramStart.all(for: Fixture.inputs("nodes-1", "10.0.0.20")).first)
            return try await ProgramSandbox(node: node, runner: self).refusal(of: start)
        }
    }

    private static let ready = "sha256:1\nthe sandbox is ready\n"

    @Test(arguments: [
        (127, ready + "chroot: failed to run command 'kube-apiserver': No such file or directory\n"),
        (126, ready + "chroot: failed to run command 'kubelet': Permission denied\n"),
        (125, ready + "chroot: cannot change root directory: Operation not permitted\n"),
        (1, ready + "setpriv: unknown capability\n"),
        (1, ready + "kubelet: /lib/libc.so.6: version `GLIBC_2.38' not found (required by kubelet)\n"),
        (2, ready + "fatal error: runtime: out of memory\n"),
        (137, ready + "I0104 16:07:02.737058 7 server.go:150] Version: v1.34.3\nKilled\n"),
        (1, "ctr: failed to dial: context deadline exceeded\n"),
    ])
    func aProgramThatHasNotRunHasNotPassed(code: Int, output: String) async throws {
        let failure = await #expect(throws: Failure.self) { try await Starts((Int32(code), output)).refusal() }
        let last = try #require(output.split(separator: "\n").last)
        #expect(failure?.message.hasSuffix(last) == true)
    }

    @Test func aProgramThatHasRunWithoutARefusalHasPassed() async throws {
        #expect(try await Starts((124, Self.ready + "Version: v1.34.3\n")).refusal() == nil)
        #expect(try await Starts((1, Self.ready + "Error: failed to run Kubelet: no such file\n")).refusal() == nil)
    }

    @Test func aSilentProgramGetsMoreTimeOnce() async throws {
        let slow = Starts((124, Self.ready), (1, Self.ready + "Error: unknown flag: --x\n"))
        #expect(try await slow.refusal() == "unknown flag: --x")
        await #expect(throws: Failure.self) { try await Starts((124, Self.ready), (124, Self.ready)).refusal() }
    }

    @Test func theDaemonsMountComesInAndIsGoneAfterwards() async throws {
        let starts = Starts((124, Self.ready + "Version: v1.34.3\n"))
        _ = try await starts.refusal()
        let lines = await starts.commands.map { $0.arguments.joined(separator: " ") }
        #expect(lines.first?.hasPrefix("--mount --propagation slave ") == true)
        #expect(lines.last?.hasPrefix("--namespace k8s.io leases delete --sync /run/") == true)
    }
}
