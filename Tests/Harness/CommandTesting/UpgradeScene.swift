// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import KopsLite
@testable import Machines
@testable import Update

/// A cluster of two machines that run its first generation; the tests play the machines' part.
struct UpgradeScene {
    static let cluster = "demo.example.com"
    static let controlPlane = "control-plane-local-a-1"
    static let upgrade = "upgrade cluster \(cluster)"
    static let update = "update cluster \(cluster) --yes"
    var bench = Bench()

    init(_ version: String, _ options: String = "") async throws {
        try await bench.succeed(
            "create cluster \(Self.cluster) --zones local-a --node-count 1 --kubernetes-version \(version)"
                + " --file-repository \(RepositoryHTTP.url) \(options)",
            Self.update
        )
        try await follow()
    }

    /// Lets machines report that they run the current generation.
    func follow(_ machines: [String] = [UpgradeScene.controlPlane, "nodes-1"]) async throws {
        let head = try await bench.repository.generations(of: Self.cluster).current().number
        for machine in machines {
            for agent in machine == Self.controlPlane ? ["nodeup", "protokube"] : ["nodeup"] {
                var status = AgentStatus.sample(machine, .converged, agent: agent)
                status.generation = head
                try await bench.report(status)
            }
        }
    }

    /// Edits the spec by hand.
    mutating func declare(_ version: String) async throws {
        let old = try await declared().kubernetes
        try await bench.edit("all", "kubernetesVersion: \(old)", "kubernetesVersion: \(version)")
    }

    func declared() async throws -> ClusterVersions {
        ClusterVersions(try await bench.repository.resolved(Self.cluster))
    }

    func published() async throws -> CurrentConfiguration {
        try #require(try await CurrentConfiguration(of: Self.cluster, in: bench.repository))
    }

    /// Plans a walk as the command does.
    func walk(to target: String) async throws -> UpgradeWalk {
        let channels = ChannelReader(in: bench, readFile: { _ in [] }, parse: { _, _ in .disabled })
        let upgrade = try await ClusterUpgrade(
            of: Self.cluster,
            in: bench.repository,
            channel: nil,
            channels: channels,
            world: bench
        )
        return try await upgrade.walk(to: UpgradeTarget(target, of: "--to"), finishing: false)
    }

    /// Runs a command that has to be refused without a write, and returns its complaint.
    @discardableResult
    func refused(_ line: String, saying words: String, at source: SourceLocation = #_sourceLocation) async -> String {
        await bench.refuse(line, saying: words, at: source)
    }

    /// The output of commands, for a golden file.
    func transcript(_ lines: String...) async -> String {
        var text = ""
        for line in lines { text += "$ kopslite \(line)\n" + (await bench.run(line).text) }
        return text
    }
}
