// SPDX-License-Identifier: Apache-2.0
import Core
import SystemPackage
import TestSupport
import Testing

@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

@Suite struct KernelTests {
    @Test(.tier(.tasks)) func settingsAreReadAndWritten() async throws {
        let node = LiveNode()
        #expect(try await node.sysctl("kernel.ostype") == "Linux")
        #expect(try await node.sysctl("kernel/ostype") == "Linux")
        #expect(try await node.sysctl("no.such.setting") == nil)
        let range = try #require(try await node.sysctl("net.ipv4.ip_local_port_range"))
        #expect(range.split(separator: " ").count == 2 && !range.contains("\t"))
        // Writes the present value, so that nothing changes on the machine.
        try await node.setSysctl("net.ipv4.ip_local_port_range", to: range)
        #expect(try await node.sysctl("net.ipv4.ip_local_port_range") == range)
        #expect(await code { try await node.setSysctl("no.such.setting", to: "1") } == "not-found")
    }

    private struct NoPrograms: CommandRunner {
        func result(of command: Command) throws -> CommandResult {
            throw Failure(.permanent, code: "command-not-found", "there is no \(command.program)")
        }
    }

    @Test func modulesAreLookedForWithoutModprobe() async throws {
        #expect(try await !KernelModules(runner: NoPrograms()).has("no_such_module"))
    }

    @Test func whatTheKernelOnlyTakesIsNoSetting() async {
        #expect(await code { _ = try await LiveNode().sysctl("net.ipv4.route.flush") } == "sysctl-write-only")
    }

    @Test(arguments: ["", ".", "a..b", "net.ipv4.", "/etc/passwd", "net/../../etc/x", "../etc"])
    func keysThatAreNoneAreRefused(_ key: String) async {
        #expect(await code { _ = try await LiveNode().sysctl(key) } == "sysctl-key-invalid")
    }

    @Test(arguments: ["net/ipv4/conf/eth0.1/forwarding", "net.ipv4.conf.eth0/1.forwarding"])
    func aSlashMakesDotsPartOfNames(_ key: String) {
        #expect(SysctlKey(key).path == "/proc/sys/net/ipv4/conf/eth0.1/forwarding")
        #expect(SysctlKey(key).description == "net.ipv4.conf.eth0/1.forwarding")
    }

    @Test func modulesAreFoundByEitherSpelling() async throws {
        #expect(KernelModules.loaded(in: "br_netfilter 1 0 - Live 0x0\nbridge 2\n\n") == ["br_netfilter", "bridge"])
        #expect(
            KernelModules.builtIn(in: "kernel/net/br-netfilter.ko\nkernel/fs/fuse/fuse.ko.xz\n") == [
                "br_netfilter", "fuse",
            ]
        )
        let node = LiveNode()
        let built = try await node.list("/sys/module").map(\.legible)
        let name = try #require(built.first { $0.contains("_") })
        #expect(try await node.hasKernelModule(name))
        #expect(try await node.hasKernelModule(String(name.map { $0 == "_" ? "-" : $0 })))
        #expect(try await !node.hasKernelModule("no_such_module"))
        for bad in ["", "../x", "a/b", "-a", "a b"] {
            #expect(await code { _ = try await node.hasKernelModule(bad) } == "module-name-invalid")
            #expect(await code { try await node.loadKernelModule(bad) } == "module-name-invalid")
        }
    }

    @Test func theBootHasAnIdentifier() async throws {
        let id = try await LiveNode().bootID()
        #expect(id.count == 36)
        #expect(try await LiveNode().bootID() == id)
    }
}
