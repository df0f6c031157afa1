// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import Testing

@testable import Nodeup

@Suite("the package that enforces policies") struct PolicyPackageTests {
    /// Answers for systemd-run.
    private actor Starter: CommandRunner {
        private(set) var units: [String] = []

        func result(of command: Command) async throws -> CommandResult {
            units += command.arguments.filter { $0.hasPrefix("--unit=") }
            return CommandResult(code: 0, output: [], errors: [])
        }
    }

    private let node = FakeNode(Fixture.machine)
    private var inputs = Fixture.inputs("nodes-1", "10.0.0.20")

    init() { inputs.config.enforcesPolicies = true }

    private func started(for config: NodeConfig) async -> [String] {
        let starter = Starter()
        await PolicyPackage.request(for: config, on: node, with: starter)
        return await starter.units
    }

    @Test("a machine whose mirror lacks it converges, and leaves it to the unit until it is there")
    func missing() async throws {
        let run = try await NodeTaskGraph(NodeGraph.tasks(for: inputs)).converge(on: node, reader: node)
        #expect(!run.failed, "\(run.text)")
        #expect(await started(for: inputs.config) == ["--unit=nodeup-nftables.service"])
        await node.change { $0.repository["nftables"] = "1" }
        let report = try await DeferredPackages.install([PolicyPackage.task], on: node, clock: SimulatedClock())
        #expect(!report.failed, "\(report.text)")
        #expect(await started(for: inputs.config).isEmpty)
        #expect(await node.effects.allSatisfy { !$0.contains("nftables.service") })
    }

    @Test("an installation that is under way is left alone")
    func underWay() async {
        await node.change { machine in
            machine.units[PolicyPackage.unit] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
            machine.units[PolicyPackage.unit]?.isActive = true
        }
        #expect(await started(for: inputs.config).isEmpty)
        #expect(await node.effects.isEmpty)
    }

    @Test("it is not installed without the feature, or if the operator has a say about it")
    func unwanted() async {
        var (off, pinned, banned) = (inputs.config, inputs.config, inputs.config)
        off.enforcesPolicies = nil
        pinned.packages = ["nftables=1.0.6-2"]
        let absent: JSONValue = ["package": ["name": "nftables", "ensure": "absent"]]
        banned.tasks = [
            OperatorTask(name: "package:nftables", field: "spec.tasks", task: absent, stage: .beforeRuntime)
        ]
        for config in [off, pinned, banned] { #expect(await started(for: config).isEmpty) }
    }
}
