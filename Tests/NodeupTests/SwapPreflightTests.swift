// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

@Suite("swap in the preflight") struct SwapPreflightTests {
    private func swap(on node: FakeNode) async throws -> Finding? {
        try await MachinePreflight(node: node, runner: TestPrograms(), role: .node).swap()
    }

    @Test(
        "whatever turns on swap at the next boot is found, and the hint is the whole remedy",
        arguments: [
            "/etc/fstab", "/run/systemd/generator.late/swap.target.wants/dev-sda3.swap",
            "/run/systemd/generator/swap.target.wants/dev-zram0.swap",
            "/run/systemd/generator/swap.target.requires/dev-sda3.swap",
            "/etc/systemd/system/swap.target.wants/swapfile.swap",
            "/etc/systemd/system/multi-user.target.wants/swapfile.swap",
            "/etc/systemd/system/multi-user.target.wants/zramswap.service",
        ]
    )
    func remedy(path: String) async throws {
        var machine = FakeMachine()
        machine.putDirectory("/etc/systemd/system")
        machine.put("/dev/sda3 none swap sw 0 0\n", at: FilePath(path))
        let node = FakeNode(machine)
        let finding = try #require(try await swap(on: node))
        for unit in finding.hint.split(separator: " ").drop(while: { $0 != "mask" }).dropFirst() {
            try await node.link(FilePath("/etc/systemd/system/\(unit)"), to: "/dev/null")
        }
        #expect(try await swap(on: node) == nil)
    }

    @Test("a swap file that has left fstab does not come back")
    func file() async throws {
        var machine = FakeMachine()
        machine.put("", at: "/run/systemd/generator/swap.target.requires/swap.img.swap")
        #expect(try await swap(on: FakeNode(machine)) == nil)
    }
}
