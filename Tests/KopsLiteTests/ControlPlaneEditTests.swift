// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Control planes and etcd's members change one edit at a time, and only the update needs them to match.
@Suite struct ControlPlaneEditTests {
    private static let name = "demo.example.com"
    private static let update = "update cluster \(name)"
    private static let warning = "warning: before the next update: "

    @Test("one control plane becomes three in the order of kops' guide")
    func grows() async throws {
        var bench = try await Bench.withCluster()
        var file = try await bench.succeed("get cluster \(Self.name) -o yaml")
        let member = "    - instanceGroup: control-plane-local-a\n      name: a\n"
        try #require(file.contains(member) && file.contains("  subnets:\n"), "\(file)")
        for letter in ["c", "b"] {
            let zone = "local-\(letter)"
            file = file.replacing("  subnets:\n", with: "  subnets:\n  - name: \(zone)\n    zone: \(zone)\n")
            file = file.replacing(member, with: member + "    - instanceGroup: master-\(zone)\n      name: \(letter)\n")
            let created = await bench.run("create ig master-\(zone) --subnet \(zone) --role Master --name \(Self.name)")
            #expect(created.code == 0 && created.notes.contains(Self.warning), "\(created.text)")
            let refused = await bench.run(Self.update)
            #expect(refused.code == 1 && refused.notes.contains("has no member for"), "\(refused.text)")
            try await bench.succeed("get cluster \(Self.name) --full -o yaml")
        }
        bench.files["cluster.yaml"] = file
        let replaced = await bench.run("replace -f cluster.yaml")
        #expect(replaced.code == 0 && !replaced.notes.contains(Self.warning), "\(replaced.text)")
        let resolved = try await bench.repository.resolved(Self.name)
        #expect(resolved.machines.count { $0.role == .controlPlane } == 3)
    }

    @Test("a control plane that is neither parked nor woken gets a warning")
    func halfWoken() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.succeed("set ig control-plane-local-a spec.minSize=0 --name \(Self.name)")
        let result = await bench.run(Self.update).exited(0)
        #expect(result.notes.contains("no control-plane machine is launched"), "\(result.text)")
    }

    @Test("the last group of workers can go once control planes run pods")
    func withoutWorkers() async throws {
        let bench = try await Bench.withCluster()
        let deletion = "delete ig nodes --name \(Self.name) --yes"
        #expect(await bench.run(deletion).code == 1)
        try await bench.succeed("set cluster \(Self.name) spec.allowSchedulingOnControlPlanes=true", deletion)
        #expect(try await bench.repository.resolved(Self.name).groups.count == 1)
    }

    @Test(
        "every size is accepted by an edit; the cluster resolves with all control planes, a majority or none",
        arguments: 0...3
    )
    func sizes(parked: Int) async throws {
        let bench = try await Bench.withCluster("--control-plane-count 3 --node-count 1")
        var notes = ""
        for group in EtcdScene.controlPlanes.prefix(parked) {
            let result = await bench.run("set ig \(group) spec.minSize=0 spec.maxSize=0 --name \(Self.name)")
            #expect(result.code == 0, "\(result.text)")
            notes = result.notes
        }
        #expect(notes.contains(Self.warning) == (parked == 2), "\(notes)")
        let strict = try? await bench.repository.resolved(Self.name)
        #expect((strict == nil) == (parked == 2))
        let cluster = try await ClusterResolver(in: bench.repository).resolvedToInspect(Self.name)
        #expect(cluster.isParked == (parked == 3))
        #expect(cluster.parkedGroups.count == parked)
        #expect(cluster.etcd.etcdMembers.count == 3)
    }
}
