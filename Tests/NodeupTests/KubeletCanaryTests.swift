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
            try await cluster.nodes().first { $0["metadata"]?["name"]?.string == machine }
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

    @Test func aRollbackHoldsUpItsGenerationAndItsSettings() async throws {
        var (a, b, c) = await (machine("a"), machine("b"), machine("c"))
        #expect(try await a.admit(from: old, to: new, isUrged: false) == nil)
        #expect(try await a.pass(new) == nil)
        a.generation = 5
        b.generation = 5
        try await b.fail(new.kubeletSettings)
        #expect(try await a.admit(from: new, to: config(maxPods: 60), isUrged: false) != nil)
        c.generation = 6
        #expect(try await c.admit(from: old, to: new, isUrged: false)?.message.contains("b has tried them") == true)
        #expect(try await c.admit(from: old, to: config(maxPods: 60), isUrged: false) == nil)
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
