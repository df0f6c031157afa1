// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import EtcdManager
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import Etcd
@testable import KopsLite

/// A cluster with three control planes in a working test cloud; the tests play the machines' part.
struct EtcdScene {
    static let cluster = "demo.example.com"
    static let controlPlanes = ["a", "b", "c"].map { "control-plane-local-\($0)" }
    var bench: Bench

    /// Creates both etcd clusters with three running members, and one worker.
    init() async throws {
        bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        for line in [
            "create cluster \(Self.cluster) --control-plane-count 3 --node-count 1 --kubernetes-version 1.20.2"
                + " --file-repository \(RepositoryHTTP.url)",
            "update cluster \(Self.cluster) --yes",
        ] {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        for name in EtcdClusterConfig.names { try await Self.begin(place(name)) }
        let agents = Self.controlPlanes.flatMap { [("\($0)-1", "nodeup"), ("\($0)-1", "protokube")] }
        for (machine, agent) in agents + [("nodes-1", "nodeup")] {
            try await bench.report(.sample(machine, .converged, agent: agent))
        }
    }

    func place(_ etcdCluster: String) -> EtcdPlace { EtcdPlace(Self.cluster, etcdCluster, in: bench.authenticated) }

    static func begin(
        _ place: EtcdPlace,
        members: [String] = ["a", "b", "c"],
        at time: String = "2023-11-14T22:00:00Z"
    ) async throws {
        var record = ClusterRecord(
            clusterName: Self.cluster,
            etcdCluster: place.etcdCluster,
            id: "0123",
            founder: "a",
            begun: time
        )
        for (number, name) in members.enumerated() {
            record.members[name] = MemberRecord(incarnation: number + 1, state: .voter, etcdID: UInt64(number + 1))
            let report = MemberReport(
                machine: "control-plane-local-\(name)-1",
                address: "10.64.0.\(number + 10)",
                clientURL: "https://10.64.0.\(number + 10):2379",
                data: .good,
                incarnation: number + 1,
                isRunning: true
            )
            try await place.registers.write(report, to: .report(of: name), replacing: nil)
        }
        try await place.registers.write(record, to: .record, replacing: nil)
    }

    /// The etcd cluster `events` of a single control plane, as declared.
    static let events =
        "  - etcdMembers:\n    - instanceGroup: control-plane-local-a\n      name: a\n    name: events\n"

    static func members(_ place: EtcdPlace) async throws -> [String] {
        try await place.registers.read(.record)?.value.members.keys.sorted() ?? []
    }

    /// Removes the last undeclared member, as the leader would.
    static func leave(_ place: EtcdPlace, declared: [String] = ["a"]) async throws {
        guard let held = try await place.registers.read(.record) else { return }
        var record = held.value
        guard let last = record.members.keys.sorted().last(where: { !declared.contains($0) }) else { return }
        record.members[last] = nil
        try await place.registers.write(record, to: .record, replacing: held.version)
    }

    /// Declares a single control plane: the other groups have no machines, and by default no members.
    ///
    /// `events` tells whether the etcd cluster `events` is still declared.
    mutating func shrink(members: Bool = true, events: Bool = true) async throws {
        var text = await bench.run("get all \(Self.cluster) -o yaml").exited(0).output
        for name in ["b", "c"] {
            let member = "    - instanceGroup: control-plane-local-\(name)\n      name: \(name)\n"
            try #require(text.contains(member), "\(text)")
            if members { text = text.replacing(member, with: "") }
            let start = try #require(text.range(of: "  name: control-plane-local-\(name)\n"))
            let size = try #require(
                text.range(of: "  maxSize: 1\n  minSize: 1\n", range: start.upperBound..<text.endIndex)
            )
            text.replaceSubrange(size, with: "  maxSize: 0\n  minSize: 0\n")
        }
        if !events {
            try #require(text.contains(Self.events), "\(text)")
            text = text.replacing(Self.events, with: "")
        }
        bench.files["one.yaml"] = text
        let result = await bench.run("replace -f one.yaml")
        try #require(result.code == 0, "\(result.text)")
    }
}
