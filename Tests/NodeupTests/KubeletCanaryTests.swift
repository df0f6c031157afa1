// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

/// How machines agree on which of them tries new kubelet settings.
@Suite struct KubeletCanaryTests {
    private actor Cluster {
        var annotations: [String: String] = [:]
        var unready: Set<String> = []
        var isDown = false
        var held = JSONValue.null

        /// What this machine's Node says at each look.
        private(set) var conditions: [(status: String, heartbeat: String)] = []

        func report(_ conditions: [(String, String)]) { self.conditions = conditions }
        func own() -> JSONValue? {
            guard !conditions.isEmpty else { return .none }
            let (status, time) = conditions.removeFirst()
            return [
                "status": [
                    "conditions": [["type": "Ready", "status": .string(status), "lastHeartbeatTime": .string(time)]]
                ]
            ]
        }
        private(set) var labels: [String: String] = [:]
        private(set) var lists = 0

        func label(_ machine: String, _ value: String) { labels[machine] = value }
        func list() throws -> [JSONValue] {
            lists += 1
            return try nodes()
        }
        func hold(_ settings: String) { held = .string(settings) }
        func set(unready: Set<String> = [], isDown: Bool = false) { (self.unready, self.isDown) = (unready, isDown) }
        func annotate(_ machine: String, _ value: String) throws {
            _ = try nodes()
            annotations[machine] = value
        }

        func nodes() throws -> [JSONValue] {
            if isDown { throw Failure(.transient, code: "down", "no answer") }
            return annotations.map { name, value in
                [
                    "metadata": [
                        "name": .string(name),
                        "annotations": .object([CanaryAnnotation.name: .string(value), CanaryAnnotation.hold: held]),
                    ],
                    "status": ["conditions": [["type": "Ready", "status": unready.contains(name) ? "False" : "True"]]],
                ]
            }
        }
    }

    private struct Registry: NodeRegistry {
        let cluster: Cluster
        let machine: String
        /// What happens between this machine's first look and its announcement.
        var meanwhile: @Sendable () async throws -> Void = {}

        func nodes() async throws -> [JSONValue] { try await cluster.list() }
        func nodes(labelled name: String, _ value: String) async throws -> [JSONValue] {
            let labels = await cluster.labels
            return try await cluster.nodes().filter { labels[$0["metadata"]?["name"]?.string ?? ""] == value }
        }
        func label(_ name: String, _ value: String) async { await cluster.label(machine, value) }
        func own() async throws -> JSONValue? {
            if let reported = await cluster.own() { return reported }
            return try await cluster.nodes().first { $0["metadata"]?["name"]?.string == machine }
        }
        func annotate(_ name: String, _ value: String) async throws {
            try await meanwhile()
            try await cluster.annotate(machine, value)
        }
    }

    private let cluster = Cluster()
    private let inputs: NodeInputs
    private var old: NodeConfig { inputs.config }
    private var new: NodeConfig { config(maxPods: 50) }

    init() async throws { inputs = try await Fixture().inputs }

    private func config(maxPods: Int) -> NodeConfig {
        var config = old
        config.flags["kubelet"] = ["max-pods": "\(maxPods)"]
        return config
    }

    private func machine(
        _ name: String,
        meanwhile: @escaping @Sendable () async throws -> Void = {}
    ) async -> KubeletCanary {
        let node = FakeNode()
        await node.change { $0.putDirectory("/var/lib/kopslite") }
        var boot = inputs.boot
        boot.instance = name
        let registry = Registry(cluster: cluster, machine: name, meanwhile: meanwhile)
        return KubeletCanary(boot: boot, node: node, registry: registry)
    }

    @Test func othersWaitUntilTheFirstIsReady() async throws {
        let (a, b, c) = await (machine("a"), machine("b"), machine("c"))
        #expect(try await a.admit(from: old, to: new, isUrged: false) == nil)
        #expect(try await b.admit(from: old, to: new, isUrged: false)?.message.contains("a tries them first") == true)
        #expect(try await b.pass(old) == nil)
        #expect(try await a.pass(new) == nil)
        await cluster.set(unready: ["a"])
        #expect(try await b.admit(from: old, to: new, isUrged: false)?.message.contains("a is not ready") == true)
        await cluster.set()
        for other in [b, c] { #expect(try await other.admit(from: old, to: new, isUrged: false) == nil) }
    }

    @Test func onlyTheCanaryListsAllNodes() async throws {
        let (a, b) = await (machine("a"), machine("b"))
        #expect(try await a.admit(from: old, to: new, isUrged: false) == nil)
        let lists = await cluster.lists
        #expect(try await b.admit(from: old, to: new, isUrged: false) != nil)
        #expect(try await a.pass(new) == nil)
        #expect(try await b.admit(from: old, to: new, isUrged: false) == nil)
        #expect(await cluster.lists == lists)
    }

    @Test func aRollingUpdateHoldsOnlyTheSettingsThatItNames() async throws {
        let a = await machine("a")
        #expect(try await a.pass(old) == nil)
        await cluster.hold(new.kubeletSettings)
        #expect(try await a.admit(from: old, to: new, isUrged: false)?.message.contains("its turn") == true)
        #expect(try await a.admit(from: old, to: config(maxPods: 60), isUrged: false) == nil)
    }

    @Test func theFormerKubeletsStatusDoesNotCount() async throws {
        let (before, after) = ("1970-01-01T00:00:09Z", "1970-01-01T00:00:10Z")
        await cluster.report([("True", before), ("False", after), ("True", after), ("True", after)])
        let (a, clock) = (await machine("a"), SimulatedClock())
        try await a.awaitReady(since: Date(timeIntervalSince1970: 10.5), clock: clock)
        #expect(await cluster.conditions.count == 1)
    }

    @Test func aBrokenMachineBlocksAnySettingsAndHealsWithoutKubernetes() async throws {
        let (a, b) = await (machine("a"), machine("b"))
        #expect(try await a.admit(from: old, to: new, isUrged: false) == nil)
        #expect(try await b.admit(from: old, to: config(maxPods: 60), isUrged: false)?.code == "waits-for-canary")
        await cluster.set(isDown: true)
        #expect(try await b.admit(from: old, to: new, isUrged: false) != nil)
        #expect(try await b.admit(from: old, to: new, isUrged: true) == nil)
        #expect(try await a.admit(from: new, to: old, isUrged: false) == nil)
        // It works again, even if it cannot say so.
        #expect(try await a.pass(old) != nil)
        #expect(try await a.admit(from: old, to: new, isUrged: false) != nil)
    }

    @Test func ofTwoAtTheSameTimeOnlyOneGoesAhead() async throws {
        let a = await machine("a")
        let b = await machine("b") { [old, new] in
            let objection = try await a.admit(from: old, to: new, isUrged: false)
            #expect(objection == nil)
        }
        #expect(try await b.admit(from: old, to: new, isUrged: false) != nil)
    }

    @Test func filesAndSysctlsAreTriedFirstToo() async throws {
        var (file, sysctl) = (old, old)
        file.files = [NodeFile(path: "/etc/systemd/system/kubelet.service.d/a.conf", mode: 0o644, contents: Data())]
        sysctl.sysctls["net.ipv4.ip_default_ttl"] = "1"
        let (a, b) = await (machine("a"), machine("b"))
        for changed in [file, sysctl] {
            #expect(try await a.admit(from: old, to: changed, isUrged: false) == nil)
            #expect(try await b.admit(from: old, to: changed, isUrged: false)?.code == "waits-for-canary")
        }
    }

    @Test func aChangeThatTakesTheAPIDownCanBeReverted() async throws {
        let a = await machine("a")
        #expect(try await a.admit(from: old, to: new, isUrged: false) == nil)
        #expect(try await a.pass(new) == nil)
        await cluster.set(isDown: true)
        #expect(try await a.admit(from: new, to: config(maxPods: 60), isUrged: false) != nil)
        #expect(try await a.admit(from: new, to: old, isUrged: false) == nil)
    }

    @Test func otherChangesNeedNoKubernetes() async throws {
        var other = old
        other.packages = ["jq"]
        other.flags["kube-apiserver"] = ["audit-policy-file": "/srv/audit.yaml"]
        other.files = [NodeFile(path: "/srv/audit.yaml", mode: 0o644, contents: Data())]
        await cluster.set(isDown: true)
        let a = await machine("a")
        #expect(try await a.admit(from: old, to: other, isUrged: false) == nil)
        #expect(try await !a.isOnTrial())
    }
}
