// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite(.tier(.integration)) struct DeletionGuardTests {
    /// Each deletes nodes-2.
    static let commands = [
        "update cluster", "reconcile cluster", "revert GENERATION", "delete instance nodes-2", "delete ig nodes",
        "delete -f nodes.yaml", "rolling-update cluster --force --instance-group nodes",
    ]

    enum Situation: CaseIterable {
        case apiAway, throttledOnce, unavailableOnce, budget, volume
        case stopped, notReady, stoppedWithVolume, notReadyWithVolume, stoppedAndAPIAway, cloudOnly

        /// What the refusal says; `nil` if the machine goes.
        var refusal: String? {
            switch self {
            case .apiAway, .stoppedAndAPIAway: "the API does not answer"
            case .budget: "disruption budget"
            case .volume, .stoppedWithVolume, .notReadyWithVolume: "pvc-1 (claim shop/data) on nodes-2 would be lost"
            case .throttledOnce, .unavailableOnce, .stopped, .notReady, .cloudOnly: nil
            }
        }

        func arrange(in fleet: Fleet) async {
            if "\(self)".hasPrefix("stopped") { await fleet.stop(machine: "nodes-2", of: Fleet.cluster) }
            if "\(self)".hasPrefix("notReady") { await fleet.crash("nodes-2") }
            switch self {
            case .apiAway, .stoppedAndAPIAway: await fleet.pretend(outage: .away)
            case .throttledOnce: await fleet.pretend(outage: .once(429))
            case .unavailableOnce: await fleet.pretend(outage: .once(503))
            case .budget, .stopped, .notReady: await fleet.require(available: 3)
            case .volume, .stoppedWithVolume, .notReadyWithVolume: await fleet.pretend(volumes: [volume()])
            case .cloudOnly:
                await fleet.pretend(outage: .away)
                await fleet.allowUndrainedDeletion()
            }
        }

        private func volume() -> JSONValue { DeletionGuardTests.volume() }
    }

    static func volume(annotations: JSONValue = [:]) -> JSONValue {
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": ["nodes-2"]]]
        ]
        return [
            "metadata": ["name": "pvc-1", "annotations": annotations],
            "spec": [
                "claimRef": ["namespace": "shop", "name": "data"], "storageClassName": "own",
                "local": ["path": "/srv/data"], "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
            ],
        ]
    }

    /// A cluster with nodes-1, nodes-2 and others-1, in which a command would delete nodes-2; the generation before lacks that.
    private func world(for command: String) async throws -> FleetWorld {
        var world = try await FleetWorld(workers: 1)
        world.bench.environment["KOPS_CLUSTER_NAME"] = Fleet.cluster
        try await world.succeed("create ig others --subnet local-a")
        try await world.succeed("set ig others spec.minSize=1 spec.maxSize=1")
        try await world.succeed("update cluster --yes")
        try await world.succeed("set ig nodes spec.minSize=2 spec.maxSize=2")
        try await world.succeed("update cluster --yes")
        try await world.fleet.spreadPods()
        try #require(await world.fleet.pods.contains("nodes-2"))
        world.bench.files["nodes.yaml"] = try await world.succeed("get ig nodes -o yaml")
        if command.hasSuffix("cluster") { try await world.succeed("set ig nodes spec.minSize=1 spec.maxSize=1") }
        await world.fleet.clearLog()
        return world
    }

    private func filled(_ command: String, in world: FleetWorld) async throws -> String {
        let current = try await world.bench.repository.generations(of: Fleet.cluster).current()
        return command.replacing("GENERATION", with: "\(current.number - 1)")
    }

    @Test(arguments: commands, Situation.allCases)
    func everyCommandKeepsTheRule(command: String, situation: Situation) async throws {
        let world = try await world(for: command)
        await situation.arrange(in: world.fleet)
        let before = await world.bench.store.objects
        let option = situation == .cloudOnly ? " --cloudonly" : ""
        let result = await world.run("\(try await filled(command, in: world))\(option) --yes")
        let isDeleted = await world.fleet.log.contains("delete nodes-2")
        guard let refusal = situation.refusal else {
            // The budget still holds for the other workers.
            let isAlone = !["ig", "-f", "rolling-update"].contains(
                where: command.split(separator: " ").map(String.init).contains
            )
            guard isAlone || ![.stopped, .notReady].contains(situation) else {
                return #expect(!result.text.contains("on nodes-2 cannot be evicted"), "\(result.text)")
            }
            return #expect(isDeleted && result.code == 0, "\(result.text)")
        }
        #expect(result.code == 1 && result.notes.contains(refusal) && !isDeleted, "\(result.text)")
        #expect(await world.fleet.nodes.values.allSatisfy { !$0.isCordoned }, "\(result.text)")
        guard situation != .budget else { return }
        let move = "kopslite toolbox move-claim data --namespace shop --to MACHINE --name \(Fleet.cluster)"
        #expect(result.notes.contains(move) == refusal.contains("would be lost"), "\(result.text)")
        #expect(await world.bench.store.objects == before, "the refusal comes after a write")
        #expect(await world.fleet.log == [])
        let safe = try #require(result.notes.firstRange(of: "kopslite "))
        let override = try #require(result.notes.firstRange(of: /--cloudonly|discard=true/))
        #expect(safe.lowerBound < override.lowerBound && !result.notes.contains("--yes"), "\(result.notes)")
        let preview = await world.run(try await filled(command, in: world))
        #expect(preview.code == 0 && preview.text.contains("with --yes, this is refused"), "\(preview.text)")
    }

    @Test(arguments: [true, false]) func aVolumeOrItsClassCanBeGivenUp(isOnClass: Bool) async throws {
        let world = try await world(for: "update cluster")
        let consent: JSONValue = ["kopslite.io/discard": "true"]
        await world.fleet.pretend(volumes: [Self.volume(annotations: isOnClass ? [:] : consent)])
        await world.fleet.pretend(storageClasses: [
            ["metadata": ["name": isOnClass ? "own" : "other", "annotations": consent]]
        ])
        #expect(try await world.succeed("update cluster --yes").contains("is lost with its machine"))
        #expect(await world.fleet.log == ["delete nodes-2"])
    }

    @Test(arguments: ["update cluster", "revert GENERATION"], [nil, Fleet.Outage.away])
    func anUrgentUpdatePublishesAndDeletesNothing(command: String, outage: Fleet.Outage?) async throws {
        let world = try await world(for: command)
        await world.fleet.pretend(outage: outage)
        let result = await world.run("\(try await filled(command, in: world)) --urgent --yes")
        #expect(result.code == 0 && result.output.contains("publish generation"), "\(result.text)")
        #expect(await world.fleet.log == [] && result.notes.contains("deletes no machine"), "\(result.text)")
        await world.fleet.pretend(outage: nil)
        try await world.succeed("update cluster --yes")
        #expect(await world.fleet.log.contains("delete nodes-2"))
    }

    @Test func theOptionOfKopsGetsPastABudgetButNotPastTheVolumes() async throws {
        let world = try await world(for: "delete instance")
        let command = "delete instance nodes-2 --no-fail-on-drain-error --yes"
        await world.fleet.require(available: 3)
        await world.fleet.pretend(outage: .away)
        #expect(await world.run(command).code == 1)
        await world.fleet.pretend(outage: nil)
        await world.fleet.allowUndrainedDeletion()
        try await world.succeed(command)
        #expect(await world.fleet.log == ["delete nodes-2"])
    }

    @Test func aVolumeThatIsMadeDuringTheDrainKeepsItsMachine() async throws {
        var world = try await world(for: "update cluster")
        world.clock = TestClock { [fleet = world.fleet] _ in
            await fleet.pretend(volumes: [Self.volume()])
            try? await fleet.tick()
        }
        let result = await world.run("update cluster --yes")
        #expect(result.code == 1 && result.notes.contains("would be lost"), "\(result.text)")
        #expect(await world.fleet.nodes["nodes-2"]?.isCordoned == false)
    }

    @Test func unreadableSpecsDoNotPassForAMachineWithoutVolumes() async throws {
        let world = try await FleetWorld(workers: 2)
        let key = try ClusterLayout(clusterName: Fleet.cluster).instanceGroup("nodes")
        try await world.bench.store.write(Array("[".utf8), to: key, when: .always)
        let command = "delete instance nodes-2 --name \(Fleet.cluster) --yes"
        let result = await world.run(command)
        #expect(result.code == 1 && result.notes.contains("the specs cannot be read"), "\(result.text)")
        await world.fleet.allowUndrainedDeletion()
        try await world.succeed("\(command) --cloudonly")
    }

    @Test(arguments: [
        StoreError.unavailable(url: "s3://b", reason: "it has timed out"),
        .refused(StoreRefusal(code: "credentials-expired", url: "s3://b", reason: "it has timed out", hint: "log in")),
    ])
    func aFailingStoreDeletesNoMachine(error: StoreError) async throws {
        let world = try await FleetWorld(workers: 2)
        let key = try ClusterLayout(clusterName: Fleet.cluster).instanceGroup("nodes")
        await world.bench.store.hook(before: { if $0.kind == .read, $0.key == key { throw error } })
        let result = await world.run("delete instance nodes-2 --name \(Fleet.cluster) --cloudonly --yes")
        #expect(result.code != 0 && result.notes.contains("it has timed out"), "\(result.text)")
        #expect(await world.fleet.machines["nodes-2"] != nil)
    }
}
