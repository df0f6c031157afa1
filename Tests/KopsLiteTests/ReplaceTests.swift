// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Objects that depend on each other are declared together.
@Suite struct ReplaceTests {
    private static let members = "    - instanceGroup: control-plane-local-a\n      name: a\n"

    /// An instance group for one control-plane machine.
    private static func group(_ letter: String) -> String {
        """
        apiVersion: kops.k8s.io/v1alpha2
        kind: InstanceGroup
        metadata:
          labels:
            kops.k8s.io/cluster: demo.example.com
          name: control-plane-local-\(letter)
        spec:
          maxSize: 1
          minSize: 1
          role: ControlPlane
          subnets:
          - local-\(letter)

        """
    }

    /// A cluster with one control plane, and its spec with members for two more.
    private func grown() async throws -> (bench: Bench, cluster: String) {
        let bench = try await Bench.withCluster("--node-count 1")
        let shown = await bench.run("get clusters demo.example.com -o yaml").exited(0).output
        try #require(shown.contains(Self.members), "\(shown)")
        let more = ["b", "c"].map { "    - instanceGroup: control-plane-local-\($0)\n      name: \($0)\n" }.joined()
        return (bench, shown.replacing(Self.members, with: Self.members + more))
    }

    @Test("one control plane becomes three with one file or with several", arguments: [false, true])
    func grows(inSeveralFiles: Bool) async throws {
        let (first, cluster) = try await grown()
        var bench = first
        let groups = [Self.group("b"), Self.group("c")].joined(separator: "---\n")
        bench.files = inSeveralFiles ? ["a": cluster, "-": groups] : ["a": cluster + "---\n" + groups]
        let result = await bench.run("replace -f a" + (inSeveralFiles ? " -f -" : "")).exited(0)
        #expect(
            result.text == """
                Created instancegroup/control-plane-local-b
                Created instancegroup/control-plane-local-c
                Replaced cluster/demo.example.com
                  + spec.etcdClusters[0].etcdMembers[1].instanceGroup: "control-plane-local-b"
                  + spec.etcdClusters[0].etcdMembers[1].name: "b"
                  + spec.etcdClusters[0].etcdMembers[2].instanceGroup: "control-plane-local-c"
                  + spec.etcdClusters[0].etcdMembers[2].name: "c"
                  + spec.etcdClusters[1].etcdMembers[1].instanceGroup: "control-plane-local-b"
                  + spec.etcdClusters[1].etcdMembers[1].name: "b"
                  + spec.etcdClusters[1].etcdMembers[2].instanceGroup: "control-plane-local-c"
                  + spec.etcdClusters[1].etcdMembers[2].name: "c"
                [exit 0]

                """
        )
        let resolved = try await ClusterRepository(store: bench.store).resolved("demo.example.com")
        #expect(resolved.machines.count { $0.role == .controlPlane } == 3)
    }

    @Test("whichever object is changed first, a warning names the other", arguments: [false, true])
    func everyHintLeadsOn(beginsWithGroup: Bool) async throws {
        let (first, cluster) = try await grown()
        var bench = first
        bench.files["one"] = beginsWithGroup ? Self.group("b") : cluster
        let step = beginsWithGroup ? "add a member with instanceGroup control-plane-local-b" : "create the group"
        let alone = await bench.run("replace -f one")
        #expect(alone.code == 0 && alone.notes.contains(step), "\(alone.text)")
        let refused = await bench.run("update cluster demo.example.com")
        #expect(refused.code == 1 && refused.notes.contains(step), "\(refused.text)")
        bench.files["all"] = [cluster, Self.group("b"), Self.group("c")].joined(separator: "---\n")
        let again = await bench.run("create -f all")
        #expect(again.code == 1 && Remedy.commands(in: again.notes) == ["replace -f all"], "\(again.text)")
        // The first file has outdated this one's resourceVersion.
        #expect(await bench.run("replace --force -f all").code == 0)
        #expect(try await bench.repository.resolved("demo.example.com").etcd.etcdMembers.count == 3)
    }

    @Test("replace writes all objects or none, and can be repeated", arguments: 0..<7)
    func allOrNothing(writes: Int) async throws {
        let (first, cluster) = try await grown()
        var bench = first
        bench.files["all"] = [cluster, Self.group("b"), Self.group("c")].joined(separator: "---\n")
        let keys = await bench.store.keys
        await bench.store.failAfter(writes: writes, isOnlyFull: true)
        #expect(await bench.run("replace -f all").code == 1)
        // A full store does not take the Cluster back, so from then on the mark stays.
        #expect(await bench.store.keys.filter { writes < 4 || !$0.contains("/jobs/") } == keys)
        await bench.store.failAfter(writes: .max)
        #expect(await bench.run("replace -f all").code == 0)
        #expect(await bench.store.keys.count == keys.count + 5)
    }

    @Test("replace creates a missing cluster only with --force")
    func unknownCluster() async throws {
        for line in ["create -f demo.yaml", "replace --force -f demo.yaml"] {
            var bench = Bench()
            bench.files["demo.yaml"] = FileTests.good
            let refused = await bench.run("replace -f demo.yaml")
            #expect(refused.code == 1 && Remedy.commands(in: refused.notes) == ["create -f demo.yaml"])
            #expect(await bench.run(line).code == 0)
        }
    }

    @Test("a file with one cluster that exists and one that does not can be applied as suggested")
    func halfKnown() async throws {
        var bench = Bench()
        bench.files["one"] = FileTests.good
        bench.files["both"] = FileTests.good + "\n---\n" + FileTests.good.replacing("demo", with: "two")
        #expect(await bench.run("create -f one").code == 0)
        let refused = await bench.run("create -f both").exited(1)
        let hint = try #require(Remedy.commands(in: refused.notes).first, "\(refused.text)")
        #expect(try await bench.obey(hint) == ["replace --force -f both"])
        #expect(await bench.run("get clusters").exited(0).output.contains("two.example.com"))
    }
}

@Suite struct DeleteInstanceGroupTests {
    @Test("groups that a cluster needs are refused")
    func refusals() async throws {
        let scene = try await EtcdScene()
        let names = EtcdScene.controlPlanes
        func delete(_ groups: [String]) async -> Bench.Result {
            await scene.bench.run("delete ig \(groups.joined(separator: " ")) --name demo.example.com")
        }
        let writes = await scene.bench.store.count
        await delete(names).expectRefusal("would have no control plane")
        await delete(["nodes"]).expectRefusal("no instance group for nodes")
        await delete(["node"]).expectRefusal("there is no instance group node in demo.example.com")
        #expect(await delete([names[1], names[2]]).code == 0)
        #expect(await scene.bench.store.count == writes)
    }

    @Test("deleting a group also deletes its machines; an unpublished group has only its spec")
    func nodes() async throws {
        var bench = try await Bench.withCluster("--node-count 1")
        bench.files["more"] = FileTests.good.split(separator: "---").last.map {
            String($0).replacing("name: nodes", with: "name: more")
        }
        #expect(await bench.run("replace -f more").code == 0)
        #expect(
            await bench.run("delete ig more --name demo.example.com").exited(0).output.contains("Must specify --yes")
        )
        let result = await bench.run("delete ig more --name demo.example.com --yes").exited(0)
        #expect(result.text == "Deleted instancegroup/more\n[exit 0]\n")
        // The record of the deletion stays, so that nobody else's file brings the group back.
        let left = await bench.store.keys.map { "\($0)" }.filter { $0.contains("more") }
        #expect(left == ["demo.example.com/applied/instancegroups/more.json"])
    }
}
