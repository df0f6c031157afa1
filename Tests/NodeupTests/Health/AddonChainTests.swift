// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Testing

@testable import Nodeup

/// A pod network's agent that writes its chain only when it starts.
struct AddonChainTests {
    private actor Agent: CommandRunner {
        /// What its hook jumps to.
        private var jump: String?
        /// The last one runs.
        private(set) var containers = ["first"]
        private let obeys: Bool

        init(obeys: Bool = true) { self.obeys = obeys }

        func set(jump: String?) { self.jump = jump }

        func result(of command: Command) -> CommandResult {
            var lines: [String] = []
            if command.program == "iptables" {
                if let jump { lines = ["-A POSTROUTING -j \(jump)"] }
            } else if command.arguments.contains("kill") {
                if obeys { containers.append("after-\(command.arguments.last ?? "")") }
            } else if command.arguments.contains("containers") {
                lines = containers
            } else {
                lines = ["bystander", containers[containers.count - 1]]
            }
            return CommandResult(output: Array(lines.joined(separator: "\n").utf8))
        }
    }

    private let fixture: Fixture

    init() async throws { fixture = try await Fixture() }

    /// Looks and repairs three times, and returns the code of each loss.
    private func losses(beside agent: Agent) async throws -> [String] {
        let document: JSONValue = [
            "name": "OWN", "table": "nat", "hook": "POSTROUTING", "namespace": "a", "container": "agent",
        ]
        let chain = try #require(AddonChain(document: document))
        var inputs = fixture.inputs
        inputs.config.addonChains = [chain]
        var context = ProbeContext(required: try NodeRequirements(inputs), node: fixture.node)
        context.runner = agent
        var codes: [String] = []
        for _ in 0..<3 {
            for symptom in try await AddonChainProbe(context: context).symptoms() {
                if symptom.kind != .maintenance { codes.append(symptom.failure.code) }
                try await symptom.repair?(fixture.node)
            }
        }
        return codes
    }

    @Test func aChainThatWasNeverSeenOrIsBeingRenewedIsNoLoss() async throws {
        let agent = Agent()
        let jumps: [String?] = [nil, "OWN", "OLD_OWN"]
        for jump in jumps {
            await agent.set(jump: jump)
            let codes = try await losses(beside: agent)
            #expect(codes.isEmpty)
        }
        let containers = await agent.containers
        #expect(containers == ["first"])
    }

    @Test func eachLossRestartsTheAgentOnceAndNothingElse() async throws {
        let agent = Agent()
        for _ in 0..<2 {
            await agent.set(jump: "OWN")
            _ = try await losses(beside: agent)
            await agent.set(jump: nil)
            let codes = try await losses(beside: agent)
            #expect(codes == ["rules-lost"])
        }
        let containers = await agent.containers
        #expect(containers == ["first", "after-first", "after-after-first"])
    }

    @Test func theLossStaysWhileTheAgentDoesNotRestart() async throws {
        let agent = Agent(obeys: false)
        await agent.set(jump: "OWN")
        _ = try await losses(beside: agent)
        await agent.set(jump: nil)
        let codes = try await losses(beside: agent)
        #expect(codes == ["rules-lost", "rules-lost", "rules-lost"])
    }
}
