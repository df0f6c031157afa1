// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import ObjectStores
@testable import Site

@Suite struct AccessTests {
    let layout = ClusterLayout(clusterName: "demo.example.com")

    @Test("policies grant exactly a role's access", arguments: InstanceRole.allCases)
    func policies(_ role: InstanceRole) throws {
        let access = StoreAccess(of: role, in: layout, group: "nodes", instance: "nodes-1")
        for (url, name) in [("s3://state/team?region=eu-west-1", "aws"), ("gs://state", "gcs")] {
            let location = try #require(BucketLocation(url: url))
            let document =
                name == "aws"
                ? AWSPolicy(access: access, location: location).document
                : GCSPolicy(access: access, location: location).document
            try expectGolden(
                String(decoding: document.encoded(), as: UTF8.self),
                "policy-\(name)-\(role.rawValue).json"
            )
        }
    }

    @Test("only buckets have a location")
    func locations() {
        #expect(BucketLocation(url: "s3://b/p/q/?x=y")?.prefix == "p/q")
        #expect(BucketLocation(url: "gs://b")?.prefix == "")
        for url in ["file:///b/p", "https://b/p", "s3://", "b/p", ""] { #expect(BucketLocation(url: url) == nil) }
    }

    @Test("preflight finds missing objects and reports their codes")
    func preflight() async throws {
        let bench = try await Bench.withGeneration()
        let secrets =
            "control-plane (\(TestMachine.name)), with your credentials restricted to the role's access: reads its secrets: "
        let untouched = await bench.store.keys
        let whole = await bench.run("preflight demo.example.com").exited(2).output
        #expect(await bench.store.keys == untouched, "what preflight has written is deleted")
        #expect(!whole.contains(secrets), "\(whole)")
        try await bench.store.remove(layout.secret("kubernetes-ca", for: .controlPlane), when: .always)
        try await bench.store.write([1], to: layout.object("nodes/nodes.json", in: 1), when: .always)
        let keys = await bench.store.keys
        let broken = await bench.run("preflight demo.example.com")
        #expect(broken.code == 2)
        #expect(broken.output.contains("FAILED\t\(secrets)"))
        #expect(broken.output.contains("[generation-object-altered]"))
        #expect(await bench.store.keys == keys, "what preflight has written is deleted")
    }

    @Test("what preflight suggests before the first update creates no machines")
    func beforeMachines() async throws {
        var bench = try await Bench.withCluster("--node-count 1 --file-repository \(RepositoryHTTP.url)")
        bench.cloud = TestCloud(isReal: true)
        let first = await bench.run("preflight demo.example.com").exited(2)
        let hints = Set(Remedy.commands(in: first.output))
        #expect(hints == ["update cluster demo.example.com --target store --yes"], "\(first.text)")
        for hint in hints { #expect(await bench.run(hint).code == 0) }
        #expect(await bench.cloud.log.isEmpty)
        let second = await bench.run("preflight demo.example.com").exited(2).output
        #expect(!second.contains("reads its generation: ") && !second.contains("reads its secrets: "), "\(second)")
    }

    @Test("missing permission to delete backups is detected without leaving anything in the store")
    func removal() async throws {
        let bench = try await Bench.withGeneration()
        let cluster = try await ClusterRepository(store: bench.store).resolved("demo.example.com")
        let machine = try #require(cluster.machines.first { $0.role == .controlPlane })
        func trial(_ store: any StateStore) throws -> () async throws -> Void {
            let trial = RoleAccessCheck(store: store, machine: machine, layout: layout, trust: [], readerKey: nil)
            return try #require(trial.attempts.first { $0.name == "deletes old etcd backups" }).attempt
        }
        let keys = await bench.store.keys
        try await trial(bench.store)()
        let access = StoreAccess(of: .node, in: layout)
        await #expect(throws: StoreError.self) { try await trial(RestrictedStore(bench.store, to: access))() }
        #expect(await bench.store.keys == keys)
    }

    @Test("a role's access is enough for its checks", arguments: InstanceRole.allCases)
    func trialsFitTheAccess(_ role: InstanceRole) async throws {
        let bench = try await Bench.withGeneration()
        let repository = ClusterRepository(store: bench.store)
        let cluster = try await repository.resolved("demo.example.com")
        let machine = try #require(cluster.machines.first { $0.role == role })
        let keyring = try await repository.keyringPlace(of: cluster.name).existing()
        let access = StoreAccess(of: role, in: layout, group: machine.group, instance: machine.name)
        let trial = RoleAccessCheck(
            store: RestrictedStore(bench.store, to: access),
            machine: machine,
            layout: layout,
            trust: keyring.trust,
            readerKey: try keyring.key(of: SecretReader(role))
        )
        for (name, attempt) in trial.attempts {
            await #expect(throws: Never.self, "\(name)") { try await attempt() }
        }
    }
}
