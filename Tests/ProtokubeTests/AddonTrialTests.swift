// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeTesting
import StateStore
import Testing

@testable import Addons
@testable import Protokube

/// A change of kube-proxy or of DNS, from the store to the pods.
@Suite struct AddonTrialTests {
    private final class Cluster {
        let fixture = Fixture()
        let api: RollingAPI
        /// `nil` for a DaemonSet.
        private let replicas: Int?
        private var head: PublishedHead?
        private var steps: [AddonsStep] = []
        private let time = SharedValue<Int>()

        /// A cluster with two control planes, whose first installation has run for a while.
        init(nodes: Int = 4, replicas: Int? = nil) async throws {
            (api, self.replicas) = (RollingAPI(nodes: nodes), replicas)
            try await fixture.seal()
            restart()
            try await publish("first")
            try await run(for: 60)
            #expect(try await trial == nil)
            #expect(await api.made.map(\.created).count == replicas ?? nodes)
            await api.forget()
        }

        var trial: AddonTrial? {
            get async throws {
                try AddonInventory(await api.find(AddonInventory.reference)).addons["kube-proxy"]?.trial
            }
        }

        /// Both protokubes lose their memory.
        func restart() {
            steps = (1...2).map { _ in
                var step = AddonsStep(isEssential: true, source: fixture.source, cluster: api, clock: SimulatedClock())
                step.now = { [time] in Date(timeIntervalSince1970: Double(time.value ?? 0)) }
                return step
            }
        }

        /// All settings but the first come with a mark and a copy of the ConfigMap, as `update` makes them.
        func publish(
            _ setting: String,
            isRevert: Bool = false,
            isUrgent: Bool = false,
            edit: (JSONValue) -> JSONValue = { $0 }
        ) async throws {
            let map: JSONValue = [
                "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "map"], "data": ["a": .string(setting)],
            ]
            let isMarked = setting != "first" || isRevert
            var marks: JSONValue = ["setting": .string(setting)]
            if isMarked { marks[Addon.markAnnotation] = .string(setting) }
            let pod: JSONValue = ["containers": [["image": "proxy:1"]], "volumes": [["configMap": ["name": "map"]]]]
            var spec: JSONValue = ["template": ["metadata": ["annotations": marks], "spec": pod]]
            spec["replicas"] = replicas.map(JSONValue.int)
            let workload: JSONValue = [
                "apiVersion": "apps/v1", "kind": replicas == nil ? "DaemonSet" : "Deployment",
                "metadata": ["name": "workload"], "spec": spec,
            ]
            var addon = Addon(name: "kube-proxy", objects: [map, edit(workload)])
            if isMarked { addon = addon.copying(map, digest: setting, original: "first") }
            var writer = GenerationWriter(
                store: fixture.store,
                layout: fixture.layout,
                signers: [Fixture.signingKey],
                author: "test@host"
            )
            writer.urgency = isUrgent ? Urgency(order: []) : nil
            let config = try [UInt8](JSONEncoder().encode(Fixture.config(addons: ["kube-proxy"])))
            let objects = [
                "nodes/\(Bench.boot.instanceGroup).json": config,
                "addons/kube-proxy.json": try JSONValue.array(addon.objects).encoded(),
            ]
            head = try await writer.publish(objects: objects, previous: head, message: "test", now: .distantPast)
        }

        func run(for seconds: Int, restarting: Bool = false) async throws {
            for _ in 0..<seconds / 5 {
                if restarting { restart() }
                try await look()
                try await api.tick()
            }
        }

        func look() async throws {
            time.value = await api.time
            for step in steps { try await step.converge(SilentObserver()) }
        }

        func count(_ setting: String) async -> Int { await api.made.count { $0.setting == setting } }
    }

    @Test(arguments: [false, true]) func onePodGoesFirstAndATenthFollowsItsTrial(restarting: Bool) async throws {
        let cluster = try await Cluster(nodes: 30)
        try await cluster.publish("good")
        try await cluster.run(for: 300, restarting: restarting)
        let waves = Dictionary(grouping: await cluster.api.made, by: \.created).sorted { $0.key < $1.key }
        #expect(waves.map(\.value.count) == [1] + Array(repeating: 3, count: 9) + [2])
        #expect(waves[1].key - waves[0].key >= AddonTrial.length)
        #expect(try await cluster.trial == nil)
        #expect(await cluster.api.workload.member(at: "spec.updateStrategy")?.object == nil, "it is as declared")
    }

    @Test func oldPodsKeepTheirConfigMapUntilTheLastIsGone() async throws {
        let cluster = try await Cluster()
        try await cluster.publish("good")
        try await cluster.run(for: 45)
        #expect(await cluster.api.stored["map"]?["data"] == ["a": "first"])
        try await cluster.run(for: 100)
        #expect(await cluster.api.stored["map"]?["data"] == ["a": "good"])
        try await cluster.publish("better")
        try await cluster.run(for: 45)
        #expect(await cluster.api.stored.keys.count { $0.hasPrefix("map-") } == 2)
        try await cluster.run(for: 100)
        #expect(await cluster.api.stored.keys.filter { $0.hasPrefix("map-") } == ["map-better"])
    }

    @Test(arguments: [nil, 1, 2] as [Int?], [false, true])
    func aBadChangeReachesOnePodAndIsTakenBack(replicas: Int?, restarting: Bool) async throws {
        let cluster = try await Cluster(replicas: replicas)
        try await cluster.publish("first")
        try await cluster.publish("bad")
        try await cluster.run(for: 120, restarting: restarting)
        let wanted = replicas ?? 4
        #expect(await cluster.count("bad") == 1)
        #expect(await cluster.api.settings == Array(repeating: "first", count: wanted))
        #expect(await cluster.api.fewestReady == max(1, wanted - 1))
        let verdict = try #require(await cluster.trial?.verdict)
        #expect(verdict.isTakenBack && verdict.workingGeneration == 2 && verdict.log.last == "fatal: no such setting")
    }

    @Test func goingBackDoesNotNeedTheStoreAndLastsWithoutIt() async throws {
        let cluster = try await Cluster()
        try await cluster.publish("bad")
        try await cluster.run(for: 10)
        cluster.fixture.outage.value = true
        try await cluster.run(for: 60)
        try await cluster.run(for: 30, restarting: true)
        #expect(await cluster.api.workload.member(at: "spec.template")?.annotation("setting") == "first")
        #expect(await cluster.api.settings == Array(repeating: "first", count: 4))
    }

    @Test(arguments: [nil, 2] as [Int?]) func aBadReleaseOnlyStops(replicas: Int?) async throws {
        let cluster = try await Cluster(replicas: replicas)
        try await cluster.publish("bad") { $0.setting("spec.template.spec.containers", to: [["image": "proxy:2"]]) }
        try await cluster.run(for: 120)
        #expect(try await cluster.trial?.verdict?.isTakenBack == false)
        #expect(await cluster.api.settings == ["bad"] + Array(repeating: "first", count: (replicas ?? 4) - 1))
    }

    @Test func aRevertAndAnUrgentChangeSkipTheTrial() async throws {
        let cluster = try await Cluster()
        try await cluster.publish("bad")
        try await cluster.run(for: 90)
        for (setting, isUrgent) in [("first", false), ("good", true)] {
            try await cluster.publish(setting, isRevert: true, isUrgent: isUrgent)
            try await cluster.run(for: 5)
            #expect(try await cluster.trial?.stage == .trusted)
            try await cluster.run(for: 100)
            #expect(try await cluster.trial == nil)
            #expect(await cluster.api.settings == Array(repeating: setting, count: 4))
        }
    }

    @Test(arguments: [RollingAPI.Trouble.dead, .slow, .broken], [false, true])
    func aNodeInTroubleNeitherCondemnsNorHoldsAChange(trouble: RollingAPI.Trouble, isLate: Bool) async throws {
        let cluster = try await Cluster()
        // A node that breaks just when its pod is replaced cannot be told from a bad change.
        let isAfterChoice = isLate && trouble != .broken
        if !isAfterChoice { await cluster.api.afflict("n10", with: trouble) }
        try await cluster.publish("good")
        try await cluster.run(for: 10)
        await cluster.api.afflict("n10", with: trouble)
        try await cluster.run(for: trouble == .slow ? 500 : 150)
        #expect(try await cluster.trial == nil)
        #expect(await cluster.api.pods.filter { $0.node != "n10" }.map(\.setting) == ["good", "good", "good"])
    }

    @Test func theTimeWithoutAControllerDoesNotCountAgainstAChange() async throws {
        let cluster = try await Cluster(replicas: 2)
        try await cluster.publish("good")
        try await cluster.look()
        await cluster.api.stall(for: AddonTrial.deadline + 1)
        try await cluster.run(for: 150)
        #expect(await cluster.api.settings == ["good", "good"])
    }

    @Test func aCorrectionGoesToThePodThatIsOnTrial() async throws {
        let cluster = try await Cluster()
        try await cluster.publish("bad")
        try await cluster.run(for: 15)
        try await cluster.publish("good")
        try await cluster.run(for: 150)
        #expect(await cluster.api.made.prefix(2).map(\.node) == ["n10", "n10"])
        #expect(await cluster.api.fewestReady == 3)
        #expect(await cluster.api.settings == Array(repeating: "good", count: 4))
    }

    @Test func theOperatorsStrategyAndChartsAreLeftAlone() async throws {
        let cluster = try await Cluster()
        let strategy: JSONValue = ["rollingUpdate": ["maxUnavailable": 3]]
        try await cluster.publish("good") {
            $0.setting("spec.updateStrategy", to: strategy)
                .setting("metadata.annotations", to: .object([Addon.ownStrategyAnnotation: "true"]))
        }
        try await cluster.run(for: 10)
        #expect(await cluster.api.workload.member(at: "spec.updateStrategy") == strategy)
        #expect(await cluster.count("good") == 3)
        #expect(!Addon(name: "cilium", objects: []).isCarrier)
    }
}
