// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import SystemPackage
import Testing

@testable import NodeAPI
@testable import NodeBuilders
@testable import Nodeup

struct WorkerReservationTests {
    private func reserved(_ change: (inout NodeInputs) -> Void) throws -> String? {
        var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
        (inputs.config.reservesMemory, inputs.facts.memoryGiB) = (true, 4)
        change(&inputs)
        return try KubeletFlags(NodeContext(inputs)).list["system-reserved"]
    }

    @Test(arguments: [(720, 128), (1900, 256), (3800, 512), (7900, 512), (24101, 1024), (257_000, 2048)])
    func itGrowsWithTheMachine(total: Int, expected: Int) async throws {
        var machine = Fixture.machine
        machine.put("MemTotal: \(total << 10) kB\n", at: "/proc/meminfo")
        let facts = try await NodeFactsProbe.observe(FakeNode(machine))
        #expect(try reserved { $0.facts = facts } == "memory=\(expected)Mi")
    }

    @Test func anEarlierClusterHasNone() throws {
        #expect(try reserved { $0.config.reservesMemory = nil } == nil)
    }

    @Test func theOperatorDecides() throws {
        let cases: [(flags: [String: String], reserved: String?)] = [
            (["system-reserved": "cpu=1"], "cpu=1"), (["kube-reserved": "memory=1Gi"], nil),
            (["kube-reserved": "cpu=1"], "memory=512Mi"), (["system-reserved-cgroup": "/system.slice"], nil),
            (["reserved-memory": "0:memory=100Mi"], nil),
        ]
        for (flags, expected) in cases { #expect(try reserved { $0.config.flags["kubelet"] = flags } == expected) }
        for key in ["systemReserved", "kubeReserved"] {
            let document = JSONValue.object([key: ["memory": "1Gi"]])
            #expect(try reserved { $0.config.kubeletConfiguration = document } == nil)
        }
    }
}
