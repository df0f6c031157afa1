// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import Nodeup

@Suite("registry credentials") struct RegistryLoginRunTests {
    @Test("they reach kubelet, are replaced, and leave the machine, and no plan shows them", .tier(.integration))
    func life() async throws {
        let node = FakeNode(Fixture.machine)
        var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
        inputs.config.containerd = ContainerdSpec()
        inputs.config.containerd?.sandboxImage = "a.io/pause:1"
        let words = ["sesame-1", "sesame-2"]
        var starts = 0
        for word in ["", words[0], words[1], ""] {
            let login = #"{"auths": {"a.io": {"auth": "\#(word)"}}}"#
            inputs.secrets = word.isEmpty ? [:] : ["dockerconfig": Array(login.utf8)]
            let tasks = try NodeGraph.tasks(for: inputs)
            let run = try await ListRun(list: "list", tasks: tasks, on: node).tidying(NodeRun.tidied)
            let plan = try await run.plan()
            #expect(!"\(plan.entries)".contains("sesame"))
            let report = try await run.converge(pid: 1)
            try #require(!report.failed, "\(report.text)")

            let machine = await node.machine
            starts += 1
            #expect(machine.units["kubelet.service"]?.starts == starts)
            #expect(
                machine.text(at: "/var/lib/kubelet/config.json")?.contains(
                    word.isEmpty ? "KubeletConfiguration" : login
                ) == true
            )
            for other in words where other != word {
                let holders = machine.files.keys.filter { machine.text(at: $0)?.contains(other) == true }
                #expect(holders.isEmpty, "\(holders)")
            }
        }
    }
}
