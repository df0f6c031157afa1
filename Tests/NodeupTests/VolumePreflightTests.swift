// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import Nodeup

@Suite("preflight of etcd's volumes") struct VolumePreflightTests {
    private let cluster = "a.example.com"

    private func findings(
        on machine: FakeMachine,
        device: String? = nil,
        directory: String? = nil,
        store: MemoryStore = MemoryStore()
    ) async throws -> [Finding] {
        var config = Fixture.inputs("nodes-1", "10.0.0.20").config
        config.clusterName = cluster
        config.assets = [:]
        var volume = AnnouncedVolume(name: "a.etcd-main", device: device, labels: [:])
        volume.directory = directory
        let node = FakeNode(machine)
        let found = try await MachinePreflight(node: node, runner: TestPrograms(), role: .controlPlane)
            .findings(for: config, volumes: [volume], in: store)
        #expect(await node.effects.isEmpty)
        return found
    }

    @Test("a disk has to exist, and be blank or this member's") func disk() async throws {
        let disks: [(BlockDeviceStatus?, [String])] = [
            (nil, ["volume-missing"]),
            (.init(signature: nil, endsAreZero: true, size: 1 << 30), []),
            (.init(signature: "ext4", label: "etcd-main", endsAreZero: false, size: 1 << 30), []),
            (.init(signature: "ext4", label: "etcd-events", endsAreZero: false, size: 1 << 30), ["volume-occupied"]),
            (.init(signature: nil, partitionTable: "gpt", endsAreZero: false, size: 1 << 30), ["volume-occupied"]),
            (.init(signature: nil, endsAreZero: false, size: 1 << 30), ["volume-occupied"]),
        ]
        for (status, codes) in disks {
            var machine = FakeMachine()
            machine.devices["/dev/sdb"] = status
            #expect(try await findings(on: machine, device: "/dev/sdb").map(\.code) == codes)
        }
    }

    @Test("a directory with other files is refused, and that cannot be ignored") func occupied() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/srv/etcd")
        #expect(try await findings(on: machine, directory: "/srv/etcd") == [])
        machine.put("precious", at: "/srv/etcd/photo")
        let found = try await findings(on: machine, directory: "/srv/etcd")
        #expect(found.map(\.code) == ["volume-occupied"])
        #expect(throws: Failure.self) { try found.require(ignoring: ["volume-occupied"]) { _ in } }
    }

    @Test("etcd's data has to be this member's, and known to the store") func data() async throws {
        let cases: [(cluster: String, member: String, recorded: String?, codes: [String])] = [
            (cluster, "a", "1", []),
            (cluster, "a", nil, ["volume-unknown"]),
            (cluster, "a", "2", ["volume-unknown"]),
            (cluster, "b", "1", ["volume-occupied"]),
            ("b.example.com", "a", "1", ["volume-occupied"]),
        ]
        for (owner, member, recorded, codes) in cases {
            var machine = FakeMachine()
            let note = #"{"clusterName": "\#(owner)", "etcdCluster": "main", "member": "\#(member)", "id": "1"}"#
            machine.put(note, at: "/srv/etcd/identity.json")
            let store = MemoryStore()
            if let recorded {
                let key = try ClusterLayout(clusterName: cluster).etcdIdentity("main")
                _ = try await store.write(Array(#"{"id": "\#(recorded)"}"#.utf8), to: key, when: .always)
            }
            #expect(try await findings(on: machine, directory: "/srv/etcd", store: store).map(\.code) == codes)
        }
    }
}
