// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

@Suite("preflight on the machine") struct MachinePreflightTests {
    private func findings(_ files: [FilePath: String], _ answers: [String: String?]) async throws -> [Finding] {
        var machine = FakeMachine()
        for (path, text) in files { machine.put(text, at: path) }
        let node = FakeNode(machine)
        let found = try await MachinePreflight(node: node, runner: TestPrograms(answers), role: .controlPlane)
            .findings()
        #expect(await node.effects.isEmpty)
        return found
    }

    static let fitFiles: [FilePath: String] = [
        "/etc/os-release": "ID=ubuntu\nVERSION_ID=\"24.04\"\n", "/run/systemd/system/x": "", "/usr/bin/nodeup": "",
        "/proc/meminfo": "MemTotal: 2000000 kB\n", "/proc/swaps": "Filename Type\n",
        "/etc/fstab": "#/swap none swap sw 0 0\n", "/var/lib/kubelet/lost+found/x": "",
        "/proc/cgroups": "cpu 1 1 1\ncpuset 2 1 1\nmemory 3 1 1\npids 4 1 1\n",
        "/proc/net/tcp": "0: 0200000A:01BB 0300000A:9000 01\n",
    ]
    static let fitAnswers: [String: String?] = ["df": "Avail\n9000\n", "timedatectl": "yes\n"]

    @Test("a fit machine has no findings")
    func fit() async throws {
        #expect(try await findings(Self.fitFiles, Self.fitAnswers) == [])
    }

    @Test("everything that is wrong is found at once, and only what destroys nothing can be ignored")
    func unfit() async throws {
        let files: [FilePath: String] = [
            "/etc/os-release": "ID=debian\nVERSION_ID=11\n", "/run/systemd/system/x": "",
            "/proc/meminfo": "MemTotal: 1000000 kB\n", "/etc/fstab": "/swap none swap sw 0 0\n",
            "/proc/cgroups": "cpu 1 1 1\ncpuset 2 1 1\nmemory 3 1 0\npids 4 1 1\n",
            "/proc/net/tcp6": "0: 00000000:01BB 00000000:0000 0A\n", "/var/lib/rancher/k3s/x": "",
        ]
        let found = try await findings(files, ["df": "Avail\n900\n", "modprobe": nil, "iptables": "-P INPUT DROP\n"])
        let codes = [
            "distribution-unsupported", "nodeup-not-installed", "memory-low", "disk-low", "cgroups-missing",
            "swap-enabled",
            "kernel-modules-missing", "clock-unsynchronized", "ports-in-use", "other-kubernetes", "firewall-active",
        ]
        #expect(found.map(\.code) == codes)
        #expect(throws: Failure.self) { try found.require(ignoring: codes) { _ in } }
        try found.filter { $0.code != "other-kubernetes" }.require(ignoring: codes) { _ in }
    }

    @Test("another architecture is named and cannot be ignored, also under emulation")
    func architecture() async throws {
        let native = try await findings([:], ["uname -m": "aarch64\n"])
        let emulated = try await findings(["/proc/sys/kernel/arch": "aarch64\n"], ["uname -m": "x86_64\n"])
        for found in [native, emulated] {
            #expect(found.first?.severity == .fatal && found.first?.message.contains("arm64") == true)
        }
    }

    @Test("only Docker's own packages are in the way", arguments: ["containerd.io", "docker-ce", "containerd"])
    func rivals(package: String) async throws {
        var machine = FakeMachine()
        machine.packages[package] = PackageStatus(version: "1")
        let found = try await MachinePreflight(node: FakeNode(machine), runner: TestPrograms(), role: .node).findings()
        #expect(found.map(\.code).contains("runtime-conflict") == (package != "containerd"))
    }

    /// Answers with a status; 0 for no answer.
    private struct Repository: HTTPClient {
        let status: Int

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            guard status > 0 else { throw FetchError(.transient, code: "connection-refused", "refused") }
            return HTTPResponse(status: status)
        }
    }

    @Test("a file repository has to answer, unless the machine has its files", arguments: [0, 200, 404])
    func repository(status: Int) async throws {
        var config = Fixture.inputs("nodes-1", "10.0.0.20").config
        config.assets = config.assets.mapValues { Asset(sha256: $0.sha256, sources: ["http://10.0.0.1/file"]) }
        func code(on machine: FakeMachine) async throws -> String? {
            try await MachinePreflight(node: FakeNode(machine), runner: TestPrograms(), role: .node)
                .downloads(config, http: Repository(status: status))?.code
        }
        let expected: String? = status == 200 ? nil : "repository-unreachable"
        #expect(try await code(on: FakeMachine()) == expected)
        #expect(try await code(on: Fixture.machine) == nil)
    }

    @Test("pods do not get systemd-resolved's stub as their name server")
    func resolver() async throws {
        var machine = FakeMachine()
        #expect(try await NodeFactsProbe.observe(FakeNode(machine)).resolverFile == nil)
        machine.put("nameserver 127.0.0.53\n", at: "/etc/resolv.conf")
        machine.put("nameserver 10.0.0.1\n", at: "/run/systemd/resolve/resolv.conf")
        #expect(try await NodeFactsProbe.observe(FakeNode(machine)).resolverFile == "/run/systemd/resolve/resolv.conf")
    }
}
