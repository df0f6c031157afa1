// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import Platform
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

/// Single machines: what a rolling update does with them, and what they may do themselves.
@Suite(.tier(.gce))
struct GCEMachineTests {
    private let cluster = CloudWorld.cluster

    @Test("a machine gets exactly one successor, wherever the process ends", arguments: [false, true])
    func succession(surging: Bool) async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            try await bench.fake("save", [:])
            let (cloud, old) = (
                try bench.cloud(),
                try #require(await bench.all("instances").keys.filter { $0.hasPrefix("nodes") }.min())
            )
            func leave() async throws {
                if surging {
                    try await cloud.detach(machine: old, of: cluster)
                } else {
                    try await cloud.deleteMachine(old, of: cluster)
                }
            }
            for writes in 1...4 {
                try await bench.fake("restore", [:])
                bench.world.wire.begin(with: .killed(after: writes))
                try? await leave()
                bench.world.wire.begin(with: nil)
                try await bench.fake("settle", [:])
                try await leave()
                try await bench.fake("settle", [:])
                let groups = try await cloud.groups(of: cluster)
                #expect(
                    groups.capacities["nodes"] == 2 && groups.members(of: "nodes").count == 2,
                    "after \(writes) writes"
                )
                #expect(groups.machines.filter { $0.name == old }.map(\.isDetached) == (surging ? [true] : []))
                #expect(
                    groups.members(of: "nodes").allSatisfy {
                        $0.launchDigest == groups.launchDigests["nodes"] && $0.launchDigest[.image] != nil
                    }
                )
            }
            #expect(try await bench.world.run("update cluster") == GCEBench.unchanged)
            try await bench.world.run("delete cluster --yes")
            #expect(try await bench.objects().keys.sorted() == [])
        }
    }

    @Test("a zone that is down is not an empty one, and one in another region does not matter") func outage()
        async throws
    {
        try await GCEBench.run { bench in
            try await bench.create()
            let (before, plane) = (try await bench.objects(), try await machine(of: "control-plane", in: bench))
            try await bench.fake("settings", ["unreachableZones": ["europe-west1-b"]])
            #expect(try await bench.world.run("update cluster") == GCEBench.unchanged)
            try await bench.fake("settings", ["unreachableZones": ["us-central1-b"]])
            for command in ["update", "delete"] {
                #expect(
                    await bench.world.refusal(of: "\(command) cluster --yes").contains(
                        "us-central1-b cannot be reached"
                    )
                )
            }
            #expect(try await bench.objects() == before)
            let partial = await #expect(throws: PartialListing.self) { try await plane.services.instances() }
            #expect(partial?.instances.count == 3)
        }
    }

    @Test func aControlPlaneReplacesOnlyTheWorkersOfAGroupThatAsksForIt() async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            let plane = try await machine(of: "control-plane", in: bench).services
            let before = try await plane.instances()
            let worker = try #require(before.first { $0.role == .node })
            let own = try #require(before.first { $0.role == .controlPlane })
            await #expect(throws: Failure.self) { try await plane.replace(worker) }
            try await bench.world.run("set ig nodes spec.repair.after=5m")
            try await bench.world.run("update cluster --yes")
            try await bench.fake("settle", [:])
            await #expect(throws: Failure.self) { try await plane.replace(own) }
            try await plane.replace(worker)
            try await bench.fake("settle", [:])
            let after = try await plane.instances()
            #expect(after.count == before.count && !after.contains { $0.id == worker.id })
            #expect(try await bench.world.run("update cluster") == GCEBench.unchanged)
            try await bench.world.run("delete cluster --yes")
            #expect(try await bench.objects().keys.sorted() == [])
        }
    }

    @Test("a group that cannot launch says why") func launchFailure() async throws {
        try await GCEBench.run { bench in
            try await bench.fake("settings", ["stockout": true])
            try await bench.create()
            #expect(try await bench.cloud().groups(of: cluster).launchFailures["nodes"]?.contains("resources") == true)
        }
    }

    /// A machine of a group, with nothing but its metadata server to sign in.
    private func machine(
        of group: String,
        in bench: GCEBench,
        number: Int = 0
    ) async throws -> (services: GCEMachine, name: String, context: StoreContext) {
        let found = GCEInstance(
            try await bench.all("instances").sorted { $0.key < $1.key }.filter { $0.key.hasPrefix(group) }[number].value
        )
        var context = bench.context
        context.environment["CLOUDSDK_AUTH_ACCESS_TOKEN"] = nil
        context.environment["CLOUDSDK_CONFIG"] = "/nonexistent"
        context.environment["GCE_METADATA_HOST"] =
            "\(bench.endpoint.dropFirst("http://".count))/metadata/\(found.address)"
        var boot = BootConfig(
            store: "",
            clusterName: cluster,
            instanceGroup: found.group,
            instance: found.name,
            address: found.address
        )
        boot.placement = MachinePlacement(project: "demo-project", zone: found.zone)
        return (GCEMachine(boot: boot, context: context), found.name, context)
    }

    @Test(
        "a control plane attaches its disks, reads the keys and knows who asks; a worker can do none of it",
        arguments: ["", "--set spec.cloudConfig.gceServiceAccount=default"]
    )
    func rights(options: String) async throws {
        try await GCEBench.run { bench in
            try await bench.create(options)
            let (plane, worker) = (
                try await machine(of: "control-plane", in: bench), try await machine(of: "nodes", in: bench)
            )
            let volumes = try await plane.services.volumes()
            #expect(
                volumes.flatMap(\.announced.labels).map { "\($0)=\($1)" }.sorted() == [
                    "k8s.io/etcd/events=a/a", "k8s.io/etcd/main=a/a",
                ]
            )
            for volume in volumes { try await plane.services.attach(volume) }
            #expect(try await plane.services.volumes().map(\.holder) == [plane.name, plane.name])
            _ = try await plane.services.roleKeys()

            let (proof, listed) = (try await worker.services.proof(of: "key"), try await plane.services.instances())
            for instance in listed where instance.role == .node {
                #expect(
                    try await plane.services.verify(proof, of: "key", by: instance) == (instance.name == worker.name)
                        && instance.created != nil
                )
                #expect(try await !plane.services.verify(proof, of: "another", by: instance))
            }
            let asking = try #require(listed.first { $0.name == worker.name })
            let forged = ["identity": "\(proof["identity", default: ""].dropLast(4))AAAA"]
            #expect(try await !plane.services.verify(forged, of: "key", by: asking))
            #expect(try await !plane.services.verify([:], of: "key", by: asking))
            #expect(try await bench.fake("denials") == [])

            try await bench.client.change(
                "POST",
                "projects/demo-project/zones/us-central1-a/disks",
                body: ["name": "theirs", "sizeGb": "10"]
            )
            let theirs = CloudVolume(id: "theirs", holder: nil, announced: volumes[0].announced)
            let refusals = [
                await #expect(throws: Failure.self) { try await plane.services.attach(theirs) },
                await #expect(throws: Failure.self) { try await worker.services.roleKeys() },
                await #expect(throws: Failure.self) { try await worker.services.instances() },
            ]
            #expect(refusals.allSatisfy { $0?.code == "cloud-denied" }, "\(refusals)")
        }
    }

    @Test("Cloud DNS keeps the contract of zones, and only a control plane may change the cluster's zone") func zones()
        async throws
    {
        try await GCEBench.run { bench in
            for name in ["com", "org"] {
                try await bench.client.call(
                    .dns,
                    "POST",
                    "projects/demo-project/managedZones",
                    body: ["name": .string(name), "dnsName": "example.\(name).", "description": "a"]
                )
            }
            let before = try await bench.objects().keys.sorted()
            try await bench.create("--dns-zone example.com")
            func zone(_ id: String, for group: String) async throws -> CloudDNSZone {
                CloudDNSZone(
                    id: id,
                    name: "example.\(id)",
                    client: try await machine(of: group, in: bench).services.client
                )
            }
            for zone in [try await zone("org", for: "control-plane"), try await zone("com", for: "nodes")] {
                await #expect(throws: Failure.self) {
                    try await zone.replace(
                        [],
                        with: [RecordSet(name: "a.\(zone.name)", type: "A", values: ["192.0.2.1"])]
                    )
                }
            }
            let contract = DNSZoneContract(zone: try await zone("com", for: "control-plane"))
            try await contract.checkChanges()
            try await contract.checkOwnership()
            try await bench.world.run("delete cluster --yes")
            #expect(try await bench.objects().keys.filter { !$0.contains("law.example.com") }.sorted() == before)
        }
    }

    @Test("the bucket gives each role what the list of access says, and nothing else", arguments: InstanceRole.allCases)
    func storeAccess(role: InstanceRole) async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            let url = bench.world.store.url
            let own = try openStore(url, context: await machine(of: role.rawValue, in: bench).context)
            var access = BucketLocation.access(ofAutoscaled: role, in: ClusterLayout(clusterName: cluster), at: url)
            if role == .node { access = access.excluding(configurations: ["control-plane-*"]) }
            let names = [
                "status/a/nodeup.json", "status/a/protokube.json", "admission/a.json", "etcd/main/record.json",
                "etcd/main/backups/a", "discovery/api.json",
            ]
            for key in try await bench.world.store.list(StoreKey(cluster))
                + names.map({ try StoreKey("\(cluster)/\($0)") }) + [StoreKey("other.example.com/head")]
            {
                let mayWrite = access.allows(.write, key) || access.allows(.remove, key)
                // No role of Google's writes without reading.
                #expect(
                    ((try? await own.read(key) == nil) != nil) == (access.allows(.read, key) || mayWrite),
                    "reading \(key)"
                )
                #expect(((try? await own.write([1], to: key, when: .always)) != nil) == mayWrite, "writing \(key)")
            }
            #expect(((try? await own.list(StoreKey("\(cluster)/status"))) != nil) == (role == .controlPlane))
        }
    }
}
