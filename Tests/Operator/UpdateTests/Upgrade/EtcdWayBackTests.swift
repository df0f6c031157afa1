// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords

/// `update` accepts the releases of etcd that the machines advise.
@Suite struct EtcdWayBackTests {
    private let update = UpgradeScene.update

    /// A cluster that has published one release and declares another; `cluster` and `data` are what its member has.
    private func scene(
        published: String,
        declared: String,
        cluster: String,
        data: ReleaseRange
    ) async throws -> UpgradeScene {
        var scene = try await UpgradeScene("1.30.1", "--etcd-version \(published)")
        for etcd in ["main", "events"] {
            let place = EtcdPlace(UpgradeScene.cluster, etcd, in: scene.bench.authenticated)
            var record = ClusterRecord(clusterName: UpgradeScene.cluster, etcdCluster: etcd, id: "0123", founder: "a")
            record.release = cluster
            try await place.registers.write(record, to: .record, replacing: nil)
            let report = MemberReport(machine: "m", address: "a", clientURL: "a", data: .good, releases: data)
            try await place.registers.write(report, to: .report(of: "a"), replacing: nil)
        }
        try await scene.bench.edit("all", "version: \(published)", "version: \(declared)")
        return scene
    }

    @Test func aReleaseThatHasNeverServedIsTakenBack() async throws {
        var data = ReleaseRange("3.5.32")
        data.add("3.6.16")
        let scene = try await scene(published: "3.6.16", declared: "3.5.32", cluster: "3.5.32", data: data)
        let result = await scene.bench.run(update)
        #expect(result.code == 0 && !result.text.contains("etcd restore"), "\(result.text)")
    }

    @Test func soIsAnUnfinishedUpgradeWithAWarning() async throws {
        let data = ReleaseRange("3.6.16")
        let scene = try await scene(published: "3.6.16", declared: "3.5.32", cluster: "3.5.32", data: data)
        let result = await scene.bench.run(update)
        #expect(result.code == 0 && result.text.contains("have served with 3.6.16 keep it"), "\(result.text)")
    }

    @Test func aFinishedOneNeedsTheOptionOnce() async throws {
        let data = ReleaseRange("3.6.16")
        let scene = try await scene(published: "3.6.16", declared: "3.5.32", cluster: "3.6.16", data: data)
        await scene.refused(update, saying: "add --allow-downgrade")
        try await scene.bench.succeed("\(update) --allow-downgrade", update)
    }

    @Test func anEarly37IsRefusedOnlyAsAStep() async throws {
        let (old, new) = (ReleaseRange("3.6.16"), ReleaseRange("3.7.3"))
        let step = try await scene(published: "3.6.16", declared: "3.7.3", cluster: "3.6.16", data: old)
        await step.refused(update, saying: "use 3.7.4 or a later release")
        let running = try await scene(published: "3.7.3", declared: "3.7.3", cluster: "3.6.16", data: new)
        try await running.bench.succeed(update)
    }
}
