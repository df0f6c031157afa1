// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeAPI
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import Nodeup

@Suite("what a first boot leaves for later") struct DeferredPackagesTests {
    /// Answers for systemd-run.
    private struct Starter: CommandRunner {
        let code: Int32

        func result(of command: Command) async throws -> CommandResult {
            CommandResult(code: code, output: [], errors: [])
        }
    }

    private let inputs = Fixture.inputs("nodes-1", "10.0.0.20")
    private let clock = SimulatedClock()

    /// A machine whose first run has ended its tasks.
    private func booted() async throws -> FakeNode {
        let node = FakeNode(Fixture.machine)
        let tasks = try DeferredPackages.removed(from: NodeGraph.tasks(for: inputs), of: inputs.config)
        let report = try await NodeTaskGraph(tasks).converge(on: node, reader: node)
        try #require(!report.failed, "\(report.text)")
        let socat = try await node.package(named: "socat")
        try #require(socat == nil)
        return node
    }

    @Test("the packages wait for the Node, but not for ever, and complete the machine", arguments: [0, 7, 1000])
    func readiness(after seconds: Int) async throws {
        let node = try await booted()
        let report = try await DeferredPackages(of: inputs, on: node, clock: clock).install {
            if clock.now.offset == .seconds(1) { throw Failure(.transient, code: "timeout", "no answer") }
            return clock.now.offset >= .seconds(seconds)
        }
        #expect(!report.failed, "\(report.text)")
        #expect(clock.now.offset == min(Duration.seconds(seconds), DeferredPackages.readinessTimeout))
        let plan = try await NodeTaskGraph(NodeGraph.tasks(for: inputs)).plan(on: node)
        #expect(plan.isEmpty)
    }

    @Test("a run waits for the unit no longer than it may", arguments: [-5, 0, 2])
    func slowUnit(limit: Int) async throws {
        let node = try await booted()
        await node.change { machine in
            machine.units[DeferredPackages.unit] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
            machine.units[DeferredPackages.unit]?.isActive = true
        }
        let packages = try DeferredPackages(of: inputs, on: node, clock: clock)
        let isUnderWay = try await packages.delegate(with: Starter(code: 0), waitingUpTo: .seconds(limit))
        #expect(isUnderWay)
        #expect(clock.now.offset == Duration.seconds(max(0, limit)))
    }

    @Test("a unit that fails or does not start leaves the packages to the run", arguments: [0, 1])
    func failedUnit(code: Int) async throws {
        let packages = try DeferredPackages(of: inputs, on: try await booted(), clock: clock)
        let starter = Starter(code: Int32(code))
        let isDoneAtFirst = try await packages.delegate(with: starter, waitingUpTo: .seconds(60))
        _ = try await packages.install { true }
        let isDoneAtLast = try await packages.delegate(with: starter, waitingUpTo: .seconds(60))
        #expect(!isDoneAtFirst && isDoneAtLast)
        #expect(clock.sleeps.isEmpty)
    }

    @Test("a package that the operator or a task asks for is not left for later")
    func demanded() throws {
        var inputs = inputs
        inputs.config.packages = ["socat"]
        let user = Declare.file("/etc/a", text: "", after: [TaskID.package("ethtool")])
        let tasks: [any NodeTask] = try NodeGraph.tasks(for: inputs) + [user]
        let names = try DeferredTasks.lastPackages(among: tasks, of: inputs.config).map(\.name)
        #expect(names.contains("conntrack") && !names.contains("socat") && !names.contains("ethtool"), "\(names)")
    }

    @Test(
        "the images of kube-proxy's pod come before kubelet and other unpacking, unless baked",
        arguments: [false, true]
    )
    func images(areBaked: Bool) throws {
        var inputs = inputs
        var baked: [String: String] = [:]
        for name in ["pause", "kube-proxy", "kube-dns"] {
            inputs.config.assets[name] = Asset(sha256: name.utf8.sha256, sources: [], image: "example.com/\(name):1")
            if areBaked { baked[name] = name.utf8.sha256 }
        }
        let tasks = FirstImages.ordering(try NodeGraph.tasks(for: inputs), of: inputs.config, baked: baked)
        let expected: [String] = areBaked ? [] : ["image:kube-proxy", "image:pause"]
        let later: [TaskID] = [.service(KubeletBuilder.service), .image("kube-dns"), .archive(NodePaths.cniBinaries)]
        for task in later {
            let needs = try NodeTaskGraph(tasks).dependencies(of: task)
            let images: [String] = needs.map(\.name).filter { $0.hasPrefix("image:") }.sorted()
            #expect(images == expected, "\(task)")
        }
    }

    @Test("a file among the CNI plugins may come before the runtime")
    func pluginBeforeRuntime() throws {
        var inputs = inputs
        inputs.config.assets["kube-proxy"] = Asset(sha256: "a".utf8.sha256, sources: [], image: "example.com/proxy:1")
        let path = NodePaths.cniBinaries.appending("own").string
        let file: JSONValue = ["file": ["path": .string(path), "contents": "x"]]
        inputs.config.tasks = [
            OperatorTask(name: "file:\(path)", field: "spec.tasks", task: file, stage: .beforeRuntime)
        ]
        let tasks = FirstImages.ordering(try NodeGraph.tasks(for: inputs), of: inputs.config, baked: [:])
        let needs = try NodeTaskGraph(tasks).dependencies(of: TaskID("file:\(path)"))
        #expect(needs.contains(.archive(NodePaths.cniBinaries)))
    }
}
