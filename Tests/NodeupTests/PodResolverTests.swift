// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import Nodeup

@Suite("the pods' name servers") struct PodResolverTests {
    /// The file that kubelet reads on a converged machine with these files, and the code of its warning.
    private func outcome(
        _ files: [String: String],
        upstreams: [String]? = nil
    ) async throws -> (text: String?, warning: String?) {
        var machine = Fixture.machine
        for (path, text) in files { machine.put(text, at: FilePath(path)) }
        let node = FakeNode(machine)
        var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
        inputs.config.upstreamNameservers = upstreams
        let facts = try await NodeFactsProbe.observe(node)
        inputs.facts.resolverFile = facts.resolverFile
        inputs.facts.podResolver = facts.podResolver
        let context = try NodeContext(inputs)
        for case let file as FileTask in try CNIBuilder().tasks(for: context) { try await file.converge(on: node) }
        let path = try KubeletConfiguration(context).document["resolvConf"]?.string ?? "/etc/resolv.conf"
        let text = await node.machine.text(at: FilePath(path))
        return (text, facts.podResolver?.warning(in: inputs.config)?.code)
    }

    @Test(
        "no address that leads back to the pod reaches it, and without another the operator is told",
        arguments: [
            "127.0.0.1", "127.0.1.1", "127.0.0.53", "::1", "0:0::1%lo", "::ffff:127.0.0.1", "0.0.0.0", "::", "",
        ]
    )
    func loopback(server: String) async throws {
        let own = "nameserver \(server)\nsearch example.com\n"
        let mixed = try await outcome(["/etc/resolv.conf": own + "nameserver 10.0.0.1\n"])
        #expect(mixed.text?.table.filter { $0.count > 1 && $0[0] == "nameserver" } == [["nameserver", "10.0.0.1"]])
        #expect(mixed.text?.contains("search example.com\n") == true && mixed.warning == nil)
        let alone = try await outcome(["/etc/resolv.conf": own])
        #expect(alone.text == "nameserver 10.0.0.20\n" && alone.warning == PodResolver.code)
        let declared = try await outcome(["/etc/resolv.conf": own], upstreams: ["10.0.0.53"])
        #expect(declared.text?.hasPrefix("nameserver 10.0.0.53\n") == true && declared.warning == nil)
    }

    @Test(
        "pods get the name servers behind the machine's resolver",
        arguments: [
            ("/run/systemd/resolve/resolv.conf", "nameserver 10.0.0.1\n"),
            ("/run/systemd/resolve/resolv.conf", "nameserver 127.0.0.1\nnameserver 10.0.0.1\n"),
            ("/run/NetworkManager/no-stub-resolv.conf", "nameserver 10.0.0.1\n"),
            ("/etc/dnsmasq.d/a", "#server=10.0.0.2\nserver=/lan/10.0.0.3\nserver=10.0.0.4#5353\nserver=10.0.0.1\n"),
            ("/etc/unbound/unbound.conf", "name: lan\nforward-addr: 10.0.0.2\nname: \".\"\nforward-addr: 10.0.0.1\n"),
        ]
    )
    func upstream(path: String, text: String) async throws {
        let found = try await outcome(["/etc/resolv.conf": "nameserver 127.0.0.53\n", path: text])
        #expect(found.text == "nameserver 10.0.0.1\n" && found.warning == nil)
    }

    @Test("a fit file stays in use, and a missing one is replaced")
    func fit() async throws {
        let text = "# by hand\nnameserver 10.0.0.1\nnameserver fd00::1\n"
        #expect(try await outcome(["/etc/resolv.conf": text]).text == text)
        #expect(try await outcome([:]).text == "nameserver 10.0.0.20\n")
    }
}
