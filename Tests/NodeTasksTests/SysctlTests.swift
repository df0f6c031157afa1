// SPDX-License-Identifier: Apache-2.0
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// Kernel settings in every notation that people and the kernel use.
struct SysctlTests {
    @Test(
        "the same value in another notation",
        arguments: [
            ("0x3", "3"), ("0X1f", "31"), ("010", "8"), ("-1", "-1"), ("-0", "0"), ("1024  65535", "1024\t65535\n"),
            ("18446744073692774399", "0xfffffffffeffffff"), ("8001,8002,8003", "8001-8003"), ("9,7-8", "7-9"),
            ("|/bin/core  %p", "|/bin/core %p"), ("cubic", "cubic"),
            ("fe80::1", "fe80:0000:0000:0000:0000:0000:0000:0001"),
        ]
    )
    func sameValue(_ declared: String, _ live: String) { #expect(SysctlValue(declared) == SysctlValue(live)) }

    @Test(
        "another value",
        arguments: [("1", "2"), ("1 2", "12"), ("1", "-1"), ("7-9", "7-8"), ("1,2", "1 2"), ("a", "A"), ("08", "10")]
    )
    func otherValue(_ declared: String, _ live: String) { #expect(SysctlValue(declared) != SysctlValue(live)) }

    @Test(
        "both notations name the same setting",
        arguments: ["net.ipv4.conf.v0/100.rp_filter", "net/ipv4/conf/v0.100/rp_filter"]
    )
    func spellings(_ key: String) async throws {
        var machine = FakeMachine()
        machine.sysctls["net.ipv4.conf.v0/100.rp_filter"] = "0"
        let node = FakeNode(machine)
        let text = "{\"tasks\": [{\"sysctl\": {\"key\": \"\(key)\", \"value\": 2}}]}"
        let graph = try NodeTaskGraph(TasksFile.parse([UInt8](text.utf8), name: "tasks.json"))
        #expect(graph.ids == ["sysctl:net.ipv4.conf.v0/100.rp_filter"])
        #expect(await graph.converge(on: node, reader: node).changedCount == 1)
        #expect(try await node.sysctl("net.ipv4.conf.v0/100.rp_filter") == "2")
        #expect(try await node.list("/etc/sysctl.d") == ["~kopslite~~~-net.ipv4.conf.v0:100.rp_filter.conf"])
    }

    @Test(
        "settings that would undo each other are refused",
        arguments: [
            ("net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding", "0", "1"),
            ("net.ipv4.conf.all.forwarding", "net.ipv4.ip_forward", "0", "0x1"),
            ("vm.dirty_ratio", "vm.dirty_bytes", "8192", "0"),
        ]
    )
    func rivals(_ first: String, _ second: String, _ against: String, _ along: String) throws {
        func graph(_ value: String) throws -> NodeTaskGraph {
            try NodeTaskGraph([SysctlTask(SysctlKey(first), value: "1"), SysctlTask(SysctlKey(second), value: value)])
        }
        #expect(throws: (any Error).self) { try graph(against) }
        _ = try graph(along)
    }

    @Test("a file that contradicts by a pattern is named, and a link that leads in circles is skipped")
    func patterns() async throws {
        var machine = FakeMachine()
        machine.put("net.ipv4.conf.*.rp_filter = 2\n", at: "/etc/sysctl.d/50-default.conf")
        let node = FakeNode(machine)
        try await SymlinkTask("/etc/sysctl.d/60-loop.conf", target: "60-loop.conf").converge(on: node)
        let note = try await SysctlFiles.note(on: "0", of: "net.ipv4.conf.eth0.rp_filter", on: node)
        #expect(note == "/etc/sysctl.d/50-default.conf says 2; this setting overrides it")
    }

    /// `ip_forward` resets what is set for interfaces, and a value for all of them replaces that of each.
    @Test("settings that change others come first, live and at boot")
    func order() async throws {
        let keys: [SysctlKey] = [
            "net.ipv4.conf.a0.forwarding", "net.ipv4.conf.all.accept_redirects", "net.ipv4.conf.all.forwarding",
            "net.ipv4.ip_forward", "vm.swappiness",
        ]
        var machine = FakeMachine()
        for key in keys { machine.sysctls[key.description] = "0" }
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph(keys.map { SysctlTask($0, value: "1") })
        #expect(await !graph.converge(on: node, reader: node).failed)
        let wanted = [
            "net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding", "net.ipv4.conf.all.accept_redirects",
            "net.ipv4.conf.a0.forwarding",
        ]
        #expect(
            graph.ids.map(\.name).filter { $0.contains("ipv4") }.prefix(2) == wanted.map { "sysctl:\($0)" }.prefix(2)
        )
        let files = try await node.list("/etc/sysctl.d").map(\.description).filter { $0.contains("ipv4") }
        #expect(files.map { $0.drop { "~kopslite-".contains($0) }.dropLast(".conf".count) }.map(String.init) == wanted)
    }

    /// systemd-sysctl(8) would otherwise apply a value in the place of the older file that sets it as well.
    @Test("a setting applies although another one changes it, live and after a boot")
    func afterThoseThatChangeIt() async throws {
        let settings: [(key: SysctlKey, value: String)] = [
            ("net.ipv6.conf.default.disable_ipv6", "0"), ("net.ipv6.conf.lo.disable_ipv6", "0"),
            ("net.ipv6.conf.all.disable_ipv6", "1"),
        ]
        var machine = FakeMachine()
        for (key, _) in settings { machine.sysctls[key.description] = "0" }
        machine.put(settings.map { "\($0.key) = 0\n" }.joined(), at: "/etc/sysctl.d/10-old.conf")
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph(settings.map { SysctlTask($0.key, value: $0.value) })
        #expect(await !graph.converge(on: node, reader: node, options: ConvergeOptions(width: 1)).failed)
        for moment in ["after the run", "after a boot"] {
            for (key, value) in settings {
                #expect(try await node.sysctl(key.description) == value, "\(key) \(moment)")
            }
            await node.reboot()
        }
    }

    @Test(
        "the declared value applies after a boot, whatever older files set",
        arguments: ["10-a.conf", "99-sysctl.conf", "99-zz.conf", "zzz.conf", "~.conf"]
    )
    func afterABoot(_ name: String) async throws {
        var machine = FakeMachine()
        machine.sysctls["net.ipv4.ip_forward"] = "0"
        machine.put("# mine\n-net/ipv4/ip_forward=0\n", at: "/etc/sysctl.conf")
        machine.putDirectory("/etc/sysctl.d")
        machine.files[FilePath("/etc/sysctl.d").appending(name)] = FakeMachine.Entry(
            .symlink,
            target: "../sysctl.conf",
            mode: 0o777
        )
        machine.put("old\n", at: "/etc/sysctl.d/99-kopslite-net.ipv4.ip_forward.conf")
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph([SysctlTask("net.ipv4.ip_forward", value: "1")])
        let plan = try await graph.plan(on: node)
        #expect(plan.text.contains("note: /etc/sysctl.conf says 0; this setting overrides it\n"), "\(plan.text)")
        #expect(await graph.converge(on: node, reader: node).changedCount == 1)
        await node.reboot()
        #expect(try await node.sysctl("net.ipv4.ip_forward") == "1")
        #expect(try await graph.plan(on: node).isEmpty)
        #expect(try await node.list("/etc/sysctl.d").count == 2)
    }

    private func plan(
        _ files: [(FilePath, String)]
    ) async throws -> (graph: NodeTaskGraph, node: FakeNode, text: String) {
        var machine = FakeMachine()
        machine.sysctls["net.ipv4.ip_forward"] = "0"
        for (path, text) in files { machine.put(text, at: path) }
        let node = FakeNode(machine)
        let graph = try NodeTaskGraph([SysctlTask("net.ipv4.ip_forward", value: "1")])
        return (graph, node, try await graph.plan(on: node).text)
    }

    /// systemd-sysctl(8) compares the bytes of names; those of other letters than ASCII's come after `~`.
    @Test(
        "the file that wins at boot is named, before the run and after a boot",
        arguments: [
            (ByteString("\u{E9}late.conf"), "/etc/sysctl.d/\u{E9}late.conf"),
            (ByteString(bytes: [0xE9] + Array("late.conf".utf8)), #"/etc/sysctl.d/\351late.conf"#),
            (ByteString("~~.conf"), "/etc/sysctl.d/~~.conf"),
        ]
    )
    func readLater(_ name: ByteString, _ shown: String) async throws {
        let path = FilePath("/etc/sysctl.d").appending(name)
        let (graph, node, text) = try await plan([(path, "net.ipv4.ip_forward=0\n")])
        let note = "note: \(shown) says 0; it is read later at boot and wins, so remove the setting there\n"
        #expect(text.contains(note), "\(text)")
        #expect(await graph.converge(on: node, reader: node).changedCount == 1)
        await node.reboot()
        #expect(try await node.sysctl("net.ipv4.ip_forward") == "0")
        let again = try await graph.plan(on: node).text
        #expect(again.contains(note), "\(again)")
    }

    @Test("ufw's file wins at boot if ufw is enabled, and otherwise does not count", arguments: [true, false])
    func firewall(isEnabled: Bool) async throws {
        let text = try await plan([
            ("/etc/ufw/sysctl.conf", "net/ipv4/ip_forward=0\n"),
            ("/etc/ufw/ufw.conf", "# ufw\nENABLED=\(isEnabled ? "yes" : "no")\n"),
        ]).text
        #expect(text.contains("/etc/ufw/sysctl.conf says 0; it is read later") == isEnabled, "\(text)")
        #expect(text.contains("note:") == isEnabled, "\(text)")
    }
}
