// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders

@Suite("kubelet's start beside the first imports") struct KubeletHeadStartTests {
    private static let names = ["pause", "kube-proxy"]
    private let clock = SimulatedClock()

    private func tasks(release: String = "1.30.6", baked: [String] = []) throws -> [any NodeTask] {
        var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
        inputs.config.kubernetesVersion = release
        for name in Self.names {
            inputs.config.assets[name] = Asset(sha256: name.utf8.sha256, sources: [], image: "example.com/\(name):1")
        }
        let digests = Dictionary(uniqueKeysWithValues: baked.map { ($0, $0.utf8.sha256) })
        let ordered = FirstImages.ordering(try NodeGraph.tasks(for: inputs), of: inputs.config, baked: digests)
        return try FirstImages.addingHeadStart(to: ordered, of: inputs.config, clock: clock)
    }

    @Test("kubelet keeps running only if both images have come in time", arguments: [0, 1, 2])
    func lateImports(imported: Int) async throws {
        let tasks = try tasks()
        let start = try #require(tasks.compactMap { $0 as? KubeletHeadStart }.first)
        var machine = Fixture.machine
        machine.images["containerd"] = []
        machine.units[KubeletBuilder.service] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
        for name in Self.names { machine.put(name, at: NodeInputs.cache.appending(name.utf8.sha256)) }
        let node = FakeNode(machine)
        for image in tasks.compactMap({ $0 as? ImageTask }).prefix(imported) { try await image.converge(on: node) }
        try await start.converge(on: node)
        let isInTime = imported == Self.names.count
        #expect(await node.machine.units[KubeletBuilder.service]?.isActive == isInTime)
        #expect(clock.now.offset == (isInTime ? Duration.zero : KubeletHeadStart.timeout))
    }

    @Test("it waits for all that kubelet needs except the images, and kubelet's own task follows")
    func order() throws {
        let tasks = try tasks()
        let start = try #require(tasks.compactMap { $0 as? KubeletHeadStart }.first)
        let graph = try NodeTaskGraph(tasks)
        let ofKubelet = Set(graph.dependencies(of: .service(KubeletBuilder.service)))
        let rest = ofKubelet.subtracting(graph.dependencies(of: start.id))
        #expect(rest == Set(Self.names.map(TaskID.image) + [start.id]))
    }

    @Test("there is none on a baked image, or for a kubelet that asks for its pods at once")
    func needless() throws {
        #expect(try !tasks(baked: Self.names).contains { $0 is KubeletHeadStart })
        #expect(try !tasks(release: "1.20.3").contains { $0 is KubeletHeadStart })
    }
}
