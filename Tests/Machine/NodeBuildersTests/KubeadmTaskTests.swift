// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders

@Suite struct KubeadmTaskTests {
    private static let output: FilePath = "/var/lib/kubelet/config.yaml"
    private let task = KubeadmTask(phase: "kubelet-start", outputs: [output], follows: [])

    private func steps(on node: FakeNode) async throws -> [KubeadmTask.Step] {
        task.plan(from: try await task.find(on: node))
    }

    @Test func runsAgainOnlyForChangedInputsOrOutputs() async throws {
        var machine = FakeMachine()
        machine.put("[Service]\n", at: "/etc/systemd/system/kubeadm-kubelet-start.service")
        machine.put("written", at: Self.output)
        let node = FakeNode(machine)
        #expect(try await steps(on: node) == [.configured])
        try await task.converge(on: node)
        #expect(try await steps(on: node) == [])

        await node.change { $0.put("edited", at: Self.output) }
        #expect(try await steps(on: node) == [.altered(Self.output)])
        try await node.remove(Self.output)
        #expect(try await steps(on: node) == [.altered(Self.output)])

        await node.change { $0.put("written", at: Self.output) }
        try await task.recordChange(of: "file:/etc/kubernetes/kubeadm/kubelet.yaml", on: node)
        #expect(try await steps(on: node) == [.configured])
    }

    /// The current certificate is missing while the authority is rotated.
    @Test func joinsOnlyOnce() async throws {
        let (join, node) = (KubeadmJoinTask(after: []), FakeNode())
        #expect(join.plan(from: try await join.find(on: node)).count == 1)
        await node.change { $0.put("former", at: "/var/lib/kubelet/pki/kubelet-client-2026-01-01-00-00-00.pem") }
        #expect(join.plan(from: try await join.find(on: node)).isEmpty)
    }
}
