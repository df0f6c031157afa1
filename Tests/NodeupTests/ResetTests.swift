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

@Suite("reset") struct ResetTests {
    private static var fresh: FakeMachine {
        var machine = Fixture.machine
        machine.put("127.0.0.1 localhost\n", at: "/etc/hosts")
        machine.put("the administrator's", at: "/etc/containerd/config.toml", mode: 0o640)
        machine.put("another list's", at: "/var/lib/kopslite/lists/0.owned")
        for path: FilePath in ["/run", "/var/lib/kubelet"] { machine.putDirectory(path) }
        for target in ["multi-user", "timers"] {
            machine.putDirectory(FilePath("/etc/systemd/system/\(target).target.wants"))
        }
        return machine
    }

    func joined() async throws -> FakeNode {
        let node = FakeNode(Self.fresh)
        var volume = AnnouncedVolume(name: "a.etcd-main", labels: [:])
        volume.directory = "/srv/etcd"
        try await Baseline(of: node, joining: "demo.example.com", volumes: [volume]).write(on: node)
        let tasks = try NodeGraph.tasks(for: Fixture.inputs("nodes-1", "10.0.0.20"))
        // The second run must not take the work of the first for the original.
        for _ in 1...2 {
            let report = try await Baseline.keep(during: tasks, on: node) {
                try await ListRun(list: NodeRun.list(of: "demo.example.com"), tasks: tasks, on: node).converge(pid: 1)
            }
            try #require(!report.failed, "\(report.text)")
        }
        await node.change { machine in
            for path: FilePath in ["/var/lib/kubelet/pods/a/b", "/var/lib/containerd/c", "/srv/etcd/data/db"] {
                machine.put("x", at: path)
            }
        }
        return node
    }

    private func reset(
        _ node: FakeNode,
        _ programs: TestPrograms = TestPrograms(),
        deletesEtcdData: Bool = true
    ) async throws {
        for step in try await ResetRun(on: node, runner: programs, deletesEtcdData: deletesEtcdData).steps {
            try await step.apply()
        }
    }

    /// The paths that differ from the fresh machine, which has the downloads already.
    private func differences(_ node: FakeNode) async -> [String] {
        let (before, after) = await (Self.fresh.files, node.machine.files)
        return Set(before.keys).union(after.keys)
            .filter { before[$0] != after[$0] && !$0.isWithin(NodeInputs.cache) && $0 != "/var/lib/kopslite" }.map(
                \.string
            ).sorted()
    }

    @Test("a machine is as it was, wherever the first attempt was interrupted", .tier(.integration))
    func interrupted() async throws {
        let machine = try await joined().machine
        for writes in stride(from: 1, to: .max, by: Seeded.isThorough ? 1 : 11) {
            let node = FakeNode(machine)
            await node.crash(afterWrite: writes)
            try? await reset(node)
            let hasCrashed = await node.hasCrashed()
            await node.revive()
            if try await Baseline.read(on: node) != nil { try await reset(node) }
            let left = await differences(node)
            try #require(left == [], "after write \(writes)")
            #expect(await node.machine.sysctls == Self.fresh.sysctls)
            #expect(try await node.unit(named: "kubelet.service").active == "inactive")
            if !hasCrashed { break }
        }
    }

    @Test("a file comes back although a purged package has taken its directory along")
    func directoryPurged() async throws {
        let node = try await joined()
        try await node.remove("/etc/containerd")
        try await reset(node)
        #expect(await differences(node) == [])
    }

    @Test("what a run changes while the deferred packages are installed is undone too")
    func runBesidePackages() async throws {
        let node = try await joined()
        let tasks: [any NodeTask] = [FileTask("/etc/later.conf", contents: "x")]
        let graph = try NodeTaskGraph(tasks)
        let report = try await Baseline.keep(during: [], on: node) {
            try await Baseline.keep(during: tasks, on: node) { await graph.converge(on: node, reader: node) }
        }
        try #require(!report.failed, "\(report.text)")
        try await reset(node)
        #expect(await differences(node) == [])
    }

    @Test(
        "what protokube keeps to go back from a change or from damage is removed",
        arguments: [
            "/var/lib/kopslite/working-manifests/kube-apiserver.json",
            "/var/lib/kopslite/failed-manifests/kube-apiserver.json", "/srv/etcd/settings.json",
            "/srv/etcd/data.damaged/db",
        ]
    )
    func keptByProtokube(path: String) async throws {
        let node = try await joined()
        await node.change { $0.put("x", at: FilePath(path)) }
        try await reset(node)
        #expect(await differences(node) == [])
    }

    @Test("etcd's data, other people's containers and their files stay")
    func sparing() async throws {
        let node = try await joined()
        await node.change { $0.put("x", at: "/etc/sysctl.d/own.conf") }
        try await reset(node, TestPrograms(["ctr namespaces": "default\nk8s.io\n"]), deletesEtcdData: false)
        #expect(
            await Set(differences(node)).isSuperset(of: [
                "/etc/sysctl.d/own.conf", "/srv/etcd/data/db", "/var/lib/containerd/c",
            ])
        )
    }

    @Test("nothing is deleted while a pod's volume cannot be unmounted")
    func busy() async throws {
        let node = try await joined()
        await node.change {
            $0.mounts.append(MountEntry(source: "nas:/data", path: "/var/lib/kubelet/pods/a", filesystem: "nfs"))
        }
        await node.fail("unmount", with: [Failure(.transient, code: "mount-busy", "busy")])
        await #expect(throws: Failure.self) { try await reset(node) }
        #expect(await node.machine.text(at: "/var/lib/kubelet/pods/a/b") == "x")
    }

    @Test("only the node's firewall rules are deleted")
    func firewall() {
        let saved = """
            *raw
            :PREROUTING ACCEPT [0:0]
            COMMIT
            *filter
            :INPUT DROP [0:0]
            :KUBE-FIREWALL - [0:0]
            :MINE - [0:0]
            -A INPUT -j KUBE-FIREWALL
            -A INPUT -m comment --comment "before -j KUBE-FIREWALL" -j MINE
            -A FORWARD -m comment --comment "kopslite pod-network" -j ACCEPT
            -A KUBE-FIREWALL -j DROP
            COMMIT
            """
        let expected = """
            *filter
            :KUBE-FIREWALL - [0:0]
            -D INPUT -j KUBE-FIREWALL
            -D FORWARD -m comment --comment "kopslite pod-network" -j ACCEPT
            -X KUBE-FIREWALL
            COMMIT

            """
        #expect(NetworkRemoval.deletions(in: saved) == expected)
    }
}
