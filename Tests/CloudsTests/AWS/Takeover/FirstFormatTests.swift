// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import EtcdRecords
import Foundation
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover
@testable import Update

/// Takeovers that the release ed7ca625 has left at some step; it changed the cloud only after kops' control planes had gone.
@Suite(.tier(.soak), .enabled(if: KopsAccount.hasDirect, KopsAccount.directRemedy))
struct FirstFormatTests {
    @Test(arguments: [false, true]) func fromEachStepItEnds(abandons: Bool) async throws {
        try await KopsAccount.with("direct/default") { account in
            for step in TakeoverProgress.Step.allCases where step >= .held && step <= .launched {
                try await account.trying { scene in
                    let before = try await scene.account.state()
                    try await switchInTheFirstOrder(scene, until: step)
                    try await scene.succeed(abandons ? "adopt cluster --abandon --yes" : "\(scene.adopt) --yes")
                    if abandons {
                        return try await scene.expectBack(
                            to: before,
                            keepsVolumes: scene.machines.isRestored,
                            after: "\(step)"
                        )
                    }
                    #expect(try await scene.record?.step == .switched)
                    #expect(try await scene.succeed("update cluster") == "No changes need to be applied\n", "\(step)")
                }
            }
        }
    }

    private func switchInTheFirstOrder(_ scene: KopsScene, until step: TakeoverProgress.Step) async throws {
        _ = await scene.run("\(scene.adopt) --yes") { _ in
            if try await scene.record?.step == .held { throw CancellationError() }
        }
        let name = scene.account.cluster
        let repository = ClusterRepository(store: scene.bench.store)
        let journal = try await TakeoverJournal(of: name, in: repository, scene.world) { _ in }
        let site = try journal.site
        let before = try #require(journal.record.progress.hold?.before)
        func update(leavesMachines: Bool) async throws {
            let request = UpdateRequest(repository: repository, cluster: try await repository.resolved(name))
                .with { ($0.isOfTakeover, $0.leavesMachines) = (true, leavesMachines) }
            let lease = try ClusterLease(of: request.cluster.name, in: request.repository, scene.world) { _ in }
            try await UpdateApplier(of: UpdatePlanner(request, in: scene.world).plan()) { _ in }.apply(under: lease)
        }
        try await update(leavesMachines: true)
        let machines = try await site.controlPlanes().map(\.name)
        let attempt = try #require(TakeoverProgress.Attempt(id: "0a1b2c3d", controlPlanes: machines))
        let freeze = try await Freeze(attempt, of: KopsCluster(name, in: "s3://kops", scene.world), journal)
        try await freeze.prepare()
        let (taken, pieces) = try await freeze.snapshot()
        let tools = try await EtcdTools(for: site.cluster, in: scene.etcdBinaries, downloadingTo: "/", scene.world)
        let backup = try await journal.store.write(snapshot: taken, from: pieces, with: tools)
        if step >= .fenced { try await freeze.command(.fence, on: machines, within: .seconds(30)) }
        if step >= .terminated { _ = try await site.cloud.terminate(machines, of: name) }
        if step >= .parked {
            try await site.cloud.parkVolumes(of: name, before: before)
            try await journal.store.orderRestore(of: backup, members: site.members)
            try await journal.store.removePendingMark()
            try await scene.kops["backups/etcd/main/kopslite"].clear()
        }
        if step >= .claimed { try await update(leavesMachines: false) }
        if step >= .launched {
            try await site.cloud.resumeLaunches(of: name, for: InstanceRole.allCases, before: before)
        }
        try await journal.close()

        var record = try JSONValue(parsing: journal.record.encoded()).overlaid(with: [
            "step": .string(step.rawValue), "attempt": .string(attempt.id),
            "controlPlanes": .array(machines.map(JSONValue.string)),
            "frozen": .double(scene.now.timeIntervalSinceReferenceDate),
        ])
        if step > .held { record["backup"] = .string(backup) }
        for newer in ["format", "isPrepared"] { record[newer] = .none }
        try await repository.store.write(
            record.encoded(),
            to: ClusterLayout(clusterName: name).takeover(),
            when: .always
        )
    }
}
