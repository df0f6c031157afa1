// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Operations
import StateStore
import TestSupport
import Testing

@testable import ClusterOperations
@testable import ClusterState
@testable import CommandTesting

@Suite(.tier(.integration)) struct VolumeLossTests {
    private static func volume(annotations: JSONValue = [:]) -> JSONValue {
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": ["nodes-2"]]]
        ]
        return [
            "metadata": ["name": "pvc-1", "annotations": annotations],
            "spec": [
                "claimRef": ["namespace": "shop", "name": "data"],
                "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
            ],
        ]
    }

    @Test(arguments: [
        "rolling-update cluster --force --instance-group nodes", "delete instance nodes-2", "update cluster",
        "reconcile cluster", "delete ig nodes",
    ])
    func whateverDeletesAMachineNamesItsVolumesAndWaitsForConsent(command: String) async throws {
        var world = try await FleetWorld(workers: 2)
        world.bench.environment["KOPS_CLUSTER_NAME"] = Fleet.cluster
        try await world.declare(
            "localPathProvisioner: {enabled: true}\n  addonOverrides: [{name: local-path-provisioner, managed: false}]"
        )
        try await world.succeed("create ig others --subnet local-a")
        try await world.succeed("set ig others spec.minSize=0 spec.maxSize=0")
        try await world.succeed("update cluster --yes")
        await world.fleet.removePods()
        await world.fleet.pretend(volumes: [Self.volume()])
        if command.hasSuffix("cluster") { try await world.succeed("set ig nodes spec.minSize=1 spec.maxSize=1") }
        let preview = await world.run(command)
        #expect(preview.text.contains("pvc-1 (claim shop/data) on nodes-2"), "\(preview.text)")
        let refusal = await world.run("\(command) --yes")
        #expect(refusal.code == 1 && refusal.notes.contains("pvc-1 kopslite.io/discard=true"), "\(refusal.text)")
        #expect(await world.fleet.log == [])
        await world.fleet.pretend(volumes: [Self.volume(annotations: ["kopslite.io/discard": "true"])])
        let result = await world.run("\(command) --yes")
        #expect(await world.fleet.log.contains("delete nodes-2"), "\(result.text)")
    }

    @Test func unreadableSpecsDoNotPassForAMachineWithoutVolumes() async throws {
        let world = try await FleetWorld(workers: 2)
        let key = try ClusterLayout(clusterName: Fleet.cluster).instanceGroup("nodes")
        try await world.bench.store.write(Array("[".utf8), to: key, when: .always)
        let result = await world.run("delete instance nodes-2 --name \(Fleet.cluster)")
        #expect(result.code == 0 && result.notes.contains("are not checked"), "\(result.text)")
    }

    @Test(arguments: [
        StoreError.unavailable(url: "s3://b", reason: "it has timed out"),
        .refused(StoreRefusal(code: "credentials-expired", url: "s3://b", reason: "it has timed out", hint: "log in")),
    ])
    func aFailingStoreDeletesNoMachine(error: StoreError) async throws {
        var world = try await FleetWorld(workers: 2)
        await world.fleet.pretend(volumes: [Self.volume()])
        let key = try ClusterLayout(clusterName: Fleet.cluster).instanceGroup("nodes")
        world.unreadable = (key, error)
        let result = await world.run("delete instance nodes-2 --name \(Fleet.cluster) --cloudonly --yes")
        #expect(result.code != 0 && result.notes.contains("it has timed out"), "\(result.text)")
        #expect(await world.fleet.machines["nodes-2"] != nil)
    }

    @Test func aClusterWithoutTheFieldOnlyWarns() async throws {
        let world = try await FleetWorld(workers: 2)
        await world.fleet.pretend(volumes: [Self.volume()])
        let result = await world.run("delete instance nodes-2 --name \(Fleet.cluster) --yes")
        #expect(result.code == 0 && result.notes.contains("warning: the local volume pvc-1"), "\(result.text)")
    }
}
