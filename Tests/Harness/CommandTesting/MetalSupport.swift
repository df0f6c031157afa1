// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore

@testable import ClusterState

/// A machine called rack7 behind ssh.
struct TestShell: RemoteShell {
    var commands = Bench.Recorder()
    /// What `nodeup join` does with its input.
    var join: @Sendable ([UInt8]) async throws -> Execution = { _ in Execution(status: 0) }
    var architecture = "x86_64"
    var bits = 64

    func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
        let line = arguments.joined(separator: " ")
        commands.add("\(login.user ?? "")@\(login.address) \(line)")
        if line.hasPrefix("nodeup join") { return try await join(input) }
        if line == "uname -m" { return Execution(status: 0, standardOutput: Array("\(architecture)\n".utf8)) }
        if line == "getconf LONG_BIT" { return Execution(status: 0, standardOutput: Array("\(bits)\n".utf8)) }
        let output = ["uname -n": "Rack7.example.com\n", "nodeup --version": Release.version + "\n"][line] ?? ""
        return Execution(status: 0, standardOutput: Array(output.utf8))
    }
}

extension Bench {
    static let createMetal = "create cluster demo.example.com --cloud metal --network-cidr 10.0.0.0/24 --node-count 1"

    /// A bare-metal cluster without machines, whose first generation is published.
    static func withMetal() async throws -> Bench {
        let bench = Bench()
        try await bench.succeed("\(createMetal) --file-repository \(RepositoryHTTP.url) --yes")
        return bench
    }

    @discardableResult
    func exportJoin(_ options: String = "--instance-group nodes --host 10.0.0.7") async throws -> JoinDocument {
        try await JoinDocument(verifying: Array(succeed("export join demo.example.com \(options)").utf8), now: now)
    }

    var hostNames: [String] { get async throws { try await repository.hosts(of: "demo.example.com").map(\.name) } }
}

/// The code of the failure that something ends with; `nil` if it succeeds.
func refusalCode(_ body: () async throws -> Void) async -> String? {
    do { try await body() } catch { return (error as? Failure)?.code ?? "\(error)" }
    return nil
}
