// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords

/// What is recovered from a second store in which several lines of data have met.
@Suite(.tier(.integration)) struct LinesOfDataTests {
    private typealias Scene = RecoveryTests.Scene
    private static let name = "demo.example.com"
    private static let layout = ClusterLayout(clusterName: name)
    private static let recover = "recover cluster --from file:///second"

    /// Publishes a change, and copies the specs to the second store as control planes do.
    @discardableResult
    private func publish(_ field: String, in scene: Scene) async throws -> RecoveryCopyName {
        try await scene.bench.succeed("set cluster spec.\(field)", "update cluster --yes")
        let name = try #require(await RecoveryCopyName.all(of: Self.layout, in: scene.bench.store).last)
        let bytes = try #require(await scene.bench.store.read(Self.layout.recoveryCopy("\(name)"))).bytes
        let mirror = RecoveryMirror(in: SecondStore(in: scene.bench.secondStore), layout: Self.layout)
        #expect(try await mirror.add(bytes, named: name, of: "0123") == nil)
        return name
    }

    private func run(_ body: (inout Scene) async throws -> Void) async throws {
        try await Scene.run { scene in
            try await publish("etcdClusters[0].backups.backupStore=file:///second", in: scene)
            try await scene.bench.succeed("etcd export --out \(scene.file)")
            try await scene.mirror()
            try await body(&scene)
        }
    }

    /// The first option that a refusal tells the operator to add.
    private func option(in refusal: String) throws -> String {
        let rest = try #require(refusal.components(separatedBy: "add --").last)
        return "--" + rest.prefix { $0 != "," && $0 != "\n" }
    }

    @Test func linesWithoutANoteTakeAName() async throws {
        try await run { scene in
            let lines: [(age: Double, revision: Int64)] = [(50, 900), (10, 500)]
            for (age, revision) in lines {
                try await SampleBackup.upload(
                    taken: scene.bench.now - age,
                    epoch: 102,
                    revision: revision,
                    to: scene.second,
                    sealedTo: scene.keyring.backupRecipients()
                )
            }
            scene.loseEverything()
            let refused = await scene.bench.run("\(Self.recover) --yes").exited(1).notes
            #expect(refused.contains("-000900 (epoch 102") && refused.contains("-000500 (epoch 102"), "\(refused)")
            #expect(try option(in: refused).hasPrefix("--backup "))
            let output = try await scene.bench.succeed("\(Self.recover) --yes \(option(in: refused))")
            #expect(output.contains("import backup \(BackupName(taken: scene.bench.now - 50, revision: 900))"))
            #expect(try await scene.place.record().epoch > 200)
        }
    }

    @Test func theSpecsOfARecoveryComeAfterThoseOfAClockThatWasAhead() async throws {
        try await run { scene in
            scene.bench.now += 30 * 86_400
            let ahead = try await publish("kubelet.maxPods=77", in: scene)
            scene.bench.now -= 30 * 86_400
            scene.loseEverything()
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
            let later = try await publish("kubelet.maxPods=88", in: scene)
            #expect(later.time > ahead.time)
            scene.loseEverything()
            let plan = try await scene.bench.succeed(Self.recover)
            #expect(plan.contains("gets generation \(later.generation) ") && plan.contains("in the future"), "\(plan)")
        }
    }

    @Test func specsThatLeadByAFutureDateTakeAName() async throws {
        try await run { scene in
            scene.bench.now += 30 * 86_400
            let ahead = try await publish("kubelet.maxPods=77", in: scene)
            scene.bench.now -= 30 * 86_400 - 600
            // This recovery does not see the second store.
            let second = scene.bench.secondStore
            scene.loseEverything()
            scene.bench.secondStore = TestStore(url: second.url)
            try await scene.bench.succeed("\(scene.recover) --yes --accept-differences")
            scene.bench.secondStore = second
            let later = try await publish("kubelet.maxPods=88", in: scene)
            scene.loseEverything()
            let refused = await scene.bench.run(Self.recover).exited(1).notes
            #expect(refused.contains("--specs \(ahead), or --specs \(later)"), "\(refused)")
            let plan = try await scene.bench.succeed("\(Self.recover) \(option(in: refused))")
            #expect(plan.contains("gets generation \(ahead.generation) "), "\(plan)")
        }
    }
}
