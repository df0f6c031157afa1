// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdManager
import FoundationEssentials
import Logging
import NodeBuilders
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import Protokube

/// protokube as a whole, with a fake machine, control plane and store.
@Suite struct RunTests {
    let fixture = Fixture()
    let plane: FakeControlPlane
    let clock = SimulatedClock()

    init() {
        plane = FakeControlPlane(serves: { [node = fixture.node] in
            let wal = FilePath("/mnt/kopslite/etcd-main").appending("data/member/wal/0.wal")
            await node.change { if $0.files[wal] == nil { $0.put("wal", at: wal) } }
        })
    }

    struct Clean: FilesystemTools {
        func check(_ device: FilePath, filesystem: String) {}
        func grow(_ device: FilePath, filesystem: String, mountPoint: FilePath) {}

        func growsMounted(_ filesystem: String) -> Bool { true }
        func growUnmounted(_ device: FilePath) {}
        func zeroEnds(of device: FilePath, size: Int64) {}
    }

    /// Reports the contents of etcd's file as its version.
    struct Installed: CommandRunner {
        let node: FakeNode

        func result(of command: Command) async throws -> CommandResult {
            CommandResult(output: Array("etcd Version: ".utf8) + (try await node.read(FilePath(command.program))))
        }
    }

    /// A machine without any device events.
    struct Silent: DeviceEvents {
        func events() -> AsyncStream<DeviceEvent> { AsyncStream { $0.finish() } }
    }

    var run: Run { run(with: fixture.store) }

    func run(with store: any StateStore) -> Run {
        Run(
            node: fixture.node,
            boot: Bench.boot,
            http: plane,
            clock: clock,
            log: Logger(label: "test", factory: { _ in SwiftLogNoOpLogHandler() }),
            tools: Clean(),
            probe: { _ in (20 << 30, 10 << 30) },
            runner: Installed(node: fixture.node),
            devices: Silent(),
            open: { [outage = fixture.outage] _ in
                if outage.value == true { throw StoreError.unavailable(url: "memory://", reason: "unplugged") }
                return store
            }
        )
    }

    /// Prepares what nodeup leaves behind, and a blank volume.
    func provision() async throws {
        try await fixture.seal()
        try await fixture.publish(addons: ["bootstrap", "kube-dns"])
        plane.put(["kind": "Node", "metadata": ["name": "cp-1"]], at: "/api/v1/nodes/cp-1")
        await fixture.node.change { machine in
            for path in ["server", "peer", "client"].map({ NodePaths.etcdPKI(of: "main").appending($0) })
                + [NodePaths.adminPKI.appending("admin")]
            {
                machine.put("certificate", at: FilePath(path.string + ".crt"))
                machine.put("key", at: FilePath(path.string + ".key"))
            }
            for name in ["ca.crt", "peer-ca.crt"] {
                machine.put("authority", at: NodePaths.etcdPKI(of: "main").appending(name))
            }
            machine.put("authority", at: NodePaths.authority)
            machine.put("3.4.23", at: NodePaths.etcd.appending("etcd"))
            for name in ["kube-apiserver", "kube-scheduler"] {
                machine.put("{}", at: NodePaths.deferredManifests.appending(name + ".json"))
            }
            machine.putDirectory(NodePaths.manifests)
            machine.putDirectory("/etc/systemd/system")
            machine.put("", at: "/dev/loop7")
            machine.devices["/dev/loop7"] = BlockDeviceStatus(signature: nil, endsAreZero: true, size: 1 << 30)
            machine.put(
                #"{"volumes":[{"name":"a.etcd-main","device":"/dev/loop7","exclusive":true,"labels":{"k8s.io/etcd/main":"a/a"}}]}"#,
                at: AnnouncementFile.path
            )
            machine.put(Self.nodeupStatus, at: NodePaths.nodeupStatus)
        }
    }

    /// The report of a nodeup that has applied the first generation.
    private static let nodeupStatus: String = {
        let time = Date(timeIntervalSince1970: 0)
        let status = AgentStatus(
            agent: "nodeup",
            instance: "a",
            instanceGroup: "g",
            generation: 1,
            phase: .converged,
            started: time,
            updated: time
        )
        return String(decoding: (try? status.encoded()) ?? [], as: UTF8.self)
    }()

    func status() async throws -> AgentStatus {
        try AgentStatus(parsing: try await fixture.node.read(StatusPublisher.journal))
    }

    @Test func aMachineWithABlankVolumeBecomesAControlPlane() async throws {
        try await provision()
        #expect(try await run.run(once: true) == .converged)
        #expect(clock.now.offset < .seconds(5), "only etcd had to be waited for")
        let status = try await status()
        #expect(status.phase == .converged)
        #expect(status.failure == nil)
        #expect(status.generation == 1)
        #expect(
            status.spans.map(\.name) == [
                "inputs", "etcd-peers", "discovery", "idle-pods", "volume", "volume-size", "api-server-early", "etcd",
                "space",
                "etcd-program",
                "backup-main",
                "backup-request-main", "backup-copy", "recovery-copy",
                "handover", "api-server", "turns", "api-server-restart", "first-node", "manifests",
                "controller-restart",
                "renewals", "pod-routes", "network-policies", "serving-certificates", "node-labels",
                "addons:bootstrap",
                "addons:kube-dns",
                "addons",
            ]
        )
        #expect(
            plane.paths == [
                "/api/v1/namespaces/default/configmaps/bootstrap", "/api/v1/namespaces/default/configmaps/kube-dns",
                "/api/v1/namespaces/kube-system/configmaps/kopslite-addons",
                "/api/v1/nodes/cp-1", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kopslite-turn",
            ]
        )
        #expect(
            plane.object("/api/v1/nodes/cp-1")?["metadata"]?["labels"]?["node-role.kubernetes.io/control-plane"] == ""
        )
        #expect(try await fixture.node.list(NodePaths.manifests) == ["kube-apiserver.json", "kube-scheduler.json"])
        let written = try #require(await fixture.store.read(try fixture.layout.status(of: "protokube", on: "cp-1")))
        #expect(try AgentStatus(parsing: written.bytes) == status)
    }

    @Test func aSecondRunChangesNothing() async throws {
        try await provision()
        _ = try await run.run(once: true)
        #expect(
            try await fixture.node.read("/run/kopslite/etcd-main/environment")
                .split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }.first
                == "ETCD_INITIAL_CLUSTER=a=https://a.etcd-main.internal.demo.example.com:2380"
        )
        // Files that etcd would write as its own user are root's in the fake; the second run changes their owner.
        _ = try await run.run(once: true)
        await fixture.node.forgetEffects()
        _ = try await run.run(once: true)
        let changes = await fixture.node.effects.filter { !$0.contains("/var/lib/kopslite/protokube-status.json") }
        #expect(changes.filter { !$0.hasPrefix("makeDirectory") } == [])
    }

    @Test func aControlPlaneThatRanRunsWithoutItsStore() async throws {
        try await provision()
        _ = try await run.run(once: true)
        fixture.outage.value = true
        await fixture.node.reboot()
        #expect(try await run.run(once: true) == .converged)
        let status = try await status()
        #expect(status.phase == .converged)
        #expect(status.failure?.code == "store-unreadable", "it is reported")
    }

    @Test func aStoreThatIsNotFollowedIsToldByAControlPlaneThatIsUp() async throws {
        try await provision()
        _ = try await run.run(once: true)
        let head = try fixture.layout.head()
        let genuine = try #require(await fixture.store.read(head))
        try await fixture.store.write(Array("{}".utf8), to: head, when: .always)
        #expect(try await run.run(once: true) == .converged)
        let status = try await status()
        #expect(status.phase == .converged && status.generation == 1)
        #expect(status.failure?.code == "generation-head-unreadable" && status.failure?.hint.isEmpty == false)
        try await fixture.store.write(genuine.bytes, to: head, when: .always)
        #expect(try await run.run(once: true) == .converged)
        #expect(try await self.status().failure == nil)
    }

    @Test func etcdDataThatIsGoneStopsTheRunWithOneLine() async throws {
        try await provision()
        _ = try await run.run(once: true)
        await fixture.node.reboot()
        await fixture.node.change {
            $0.devices["/dev/loop7"] = BlockDeviceStatus(signature: nil, endsAreZero: true, size: 1 << 30)
        }
        await fixture.node.forgetEffects()
        #expect(try await run.run(once: true) == .failed)
        let status = try await status()
        #expect(status.phase == .failed)
        #expect(status.failure?.code == "etcd-data-missing")
        #expect(status.failure?.hint.isEmpty == false)
        #expect(await fixture.node.effects.filter { $0.contains("mkfs") || $0.contains("Filesystem") }.isEmpty)
    }

    @Test(.tier(.integration)) func anAPIServerThatNeverAnswersFailsByNameAfterItsDeadline() async throws {
        try await provision()
        plane.setAPIReady(false)
        #expect(try await run.run(once: true) == .failed)
        let status = try await status()
        #expect(status.activity == "waiting for the API server")
        #expect(status.failure?.code == "api-server-not-ready")
        #expect(clock.now.offset >= .seconds(300) && clock.now.offset < .seconds(310))
        #expect(
            try await fixture.node.list(NodePaths.manifests) == ["kube-apiserver.json"],
            "the other pods wait for the API server"
        )
        plane.setAPIReady(true)
        #expect(try await run.run(once: true) == .converged)
    }

    @Test func theAddressIsPublishedBeforeAnythingIsUp() async throws {
        try await provision()
        await fixture.node.change { $0.files[AnnouncementFile.path] = nil }
        #expect(try await run.run(once: true) == .failed)
        #expect(try await APIEndpoints(store: fixture.store, layout: fixture.layout).records()["cp-1"] != nil)
        #expect(try await status().failure?.code == "volume-not-found")
    }
}
