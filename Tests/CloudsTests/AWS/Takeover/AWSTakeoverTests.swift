// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover

/// Takeovers of the clusters that kops' own Terraform builds in moto. A build takes two minutes, so one serves many trials.
@Suite(.tier(.takeover), .enabled(if: KopsAccount.isAvailable, KopsAccount.remedy))
struct AWSTakeoverTests {
    @Test func aPlainClusterIsTakenOver() async throws {
        try await KopsAccount.with("minimal-dns-none") { account in
            try await account.trying { try await $0.takeOverAndDelete() }
            try await account.trying { try await $0.abandon(killedBefore: "record switched") }
        }
    }

    @Test(.tier(.soak)) func soIsOneWithAddonsAndRolesForPods() async throws {
        try await KopsAccount.with("many-addons-ccm-irsa") { account in
            try await account.trying { try await $0.takeOverAndDelete() }
            try await account.trying { try await $0.abandon(killedBefore: nil) }
        }
    }

    /// `KOPS_BUILT_CASES` names further folders of the corpus.
    @Test(
        .tier(.soak),
        arguments: ProcessInfo.processInfo.environment["KOPS_BUILT_CASES"]?.split(separator: " ").map(String.init) ?? [
            "privatecilium+nlb"
        ]
    )
    func soIsOneWithAZoneAndABastion(name: String) async throws {
        try await KopsAccount.with(name) { account in
            try await account.trying { try await $0.takeOverAndDelete() }
        }
    }

    @Test(.tier(.soak)) func aClassicLoadBalancerIsRefused() async throws {
        try await KopsAccount.with("privatecilium") { account in
            try await account.trying { try await $0.expectRefusal(["its API has a classic load balancer"]) }
        }
    }

    @Test(.tier(.soak)) func killedBeforeEachWriteItResumes() async throws {
        try await KopsAccount.with("minimal-dns-none") { account in
            try await account.trying { scene in
                #expect(try await scene.killBeforeEachWrite(of: "\(scene.adopt) --yes") > 50)
                #expect(try await scene.record?.step == .switched)
                #expect(try await scene.killBeforeEachWrite(of: "adopt cluster --commit --yes") > 20)
                try await scene.expectCommitted()
            }
        }
    }

    @Test(.tier(.soak)) func soDoesGivingItBack() async throws {
        try await KopsAccount.with("minimal-dns-none") { account in
            try await account.trying { scene in
                let before = try await scene.account.state()
                try await scene.succeed("\(scene.adopt) --yes")
                #expect(try await scene.killBeforeEachWrite(of: "adopt cluster --abandon --yes") > 20)
                try await scene.expectBack(to: before)
            }
        }
    }

    @Test(.tier(.soak)) func fromEachStepItIsGivenBack() async throws {
        try await KopsAccount.with("minimal-dns-none") { account in
            for step in TakeoverProgress.Step.allCases where step > .planned && step < .switched {
                try await account.trying { try await $0.abandon(killedBefore: "record \(step)") }
            }
            try await account.trying { try await $0.abandon(killedBefore: nil) }
        }
    }

    @Test(.tier(.soak)) func badInputLeavesKopsServing() async throws {
        try await KopsAccount.with("minimal-dns-none") { account in
            try await account.trying { try await damagedStoresAreRefused($0) }
            try await account.trying { try await aPendingRollingUpdateIsRefused($0) }
            try await account.trying { try await whatWouldStrandPodsIsRefused($0) }
            try await account.trying { try await blankVolumesOfKopsStopTheSwitch($0) }
            try await account.trying { try await aSnapshotThatDoesNotVerifyEndsTheFreeze($0) }
            try await account.trying { try await anUpdateByKopsStopsTheSwitch($0) }
            try await account.trying { try await aVanishedOperatorEndsTheFreeze($0) }
        }
    }

    private func damagedStoresAreRefused(_ scene: KopsScene) async throws {
        #expect(
            await scene.run("adopt cluster --from s3://discovery").exited(1).text.contains(
                "kops does not keep a cluster"
            )
        )
        let edited = await scene.run("\(scene.adopt) --unset spec.kubeAPIServer.apiAudiences").exited(1)
        #expect(
            edited.text.contains("the running cluster depends on spec.kubeAPIServer.apiAudiences"),
            "\(edited.text)"
        )
        let (keyset, backup) = (
            scene.kops["pki/private/kubernetes-ca/keyset.yaml"],
            scene.kops["backups/etcd/main/2026-01-01T00:00:00Z-000001/etcd.backup.gz"]
        )
        let text = try await String(decoding: keyset.bytes() ?? [], as: UTF8.self)
        try await keyset.write(Array(text.replacing(/[ ]*privateMaterial.*\n/, with: "").utf8))
        try await backup.write(Array((backup.bytes() ?? []).dropLast(20)))
        try await scene.kops["pki/private/service-account"].clear()
        try await scene.expectRefusal([
            "lacks the private key", "cannot be restored", "service-account/keyset.yaml is missing",
        ])
        try await scene.kops["config"].write(Array("kind: Clu".utf8))
        try await scene.expectRefusal(["config is damaged"])
        try await scene.kops.store.remove(scene.kops["cluster-completed.spec"].key, when: .always)
        try await scene.expectRefusal(["cluster-completed.spec, which kops writes"])
    }

    private func aPendingRollingUpdateIsRefused(_ scene: KopsScene) async throws {
        let name = JSONValue.string("nodes.\(scene.account.cluster)")
        let version: JSONValue = [
            "LaunchTemplateName": name, "SourceVersion": "1", "LaunchTemplateData": ["InstanceType": "t3.large"],
        ]
        try await scene.bench.client.call(.ec2, "CreateLaunchTemplateVersion", version)
        try await scene.bench.client.call(
            .autoscaling,
            "UpdateAutoScalingGroup",
            ["AutoScalingGroupName": name, "LaunchTemplate": ["LaunchTemplateName": name, "Version": "2"]]
        )
        try await scene.expectRefusal(["a rolling update of the group nodes."])
    }

    @discardableResult
    private func createVolume(tags: [String: String], in scene: KopsScene) async throws -> String {
        let cluster = scene.account.cluster
        let all = Tags(tags).adding(["KubernetesCluster": cluster, "kubernetes.io/cluster/\(cluster)": "owned"])
        let volume: JSONValue = [
            "AvailabilityZone": "us-east-1a", "Size": 1,
            "TagSpecification": [["ResourceType": "volume", "Tag": all.list()]],
        ]
        return try await scene.bench.client.call(.ec2, "CreateVolume", volume)["volumeId"]
    }

    private func whatWouldStrandPodsIsRefused(_ scene: KopsScene) async throws {
        let volume = try await createVolume(tags: ["kubernetes.io/created-for/pv/name": "old"], in: scene)
        try await createVolume(tags: ["ebs.csi.aws.com/cluster": "true"], in: scene)
        let group: JSONValue = [
            "AutoScalingGroupName": "nodes.\(scene.account.cluster)", "MaxSize": 2, "DesiredCapacity": 2,
        ]
        try await scene.bench.client.call(.autoscaling, "UpdateAutoScalingGroup", group)
        try await scene.kops["clusteraddons/default"].write(Array("kind: KubeSchedulerConfiguration".utf8))
        try await scene.expectRefusal([
            "--resources \(volume)\n", "no room for the machines", "KubeSchedulerConfiguration",
        ])
    }

    private func blankVolumesOfKopsStopTheSwitch(_ scene: KopsScene) async throws {
        let tags = [
            "Name": "a.etcd-main.\(scene.account.cluster)", "k8s.io/etcd/main": "a/a", "k8s.io/role/master": "1",
        ]
        let result = await scene.run("\(scene.adopt) --yes") {
            if $0 == "record parked" { try await createVolume(tags: tags, in: scene) }
        }
        #expect(result.code != 0 && result.text.contains("kops has made the volumes"), "\(result.text)")
        try await scene.succeed("adopt cluster --abandon --yes")
        #expect(try await scene.account.state().count { $0.hasSuffix(" k8s.io/etcd/main=a/a") } == 1)
    }

    private func aSnapshotThatDoesNotVerifyEndsTheFreeze(_ scene: KopsScene) async throws {
        var damaged = scene.account.snapshot
        damaged[damaged.count / 2] ^= 1
        await scene.machines.replaceSnapshot(with: damaged)
        let result = await scene.run("\(scene.adopt) --yes")
        #expect(
            result.code != 0 && result.text.contains("the snapshot does not verify")
                && result.text.contains("to go on:"),
            "\(result.text)"
        )
        try await scene.wait(.seconds(1))
        #expect(await scene.machines.kopsServes)
        await scene.machines.replaceSnapshot(with: scene.account.snapshot)
        try await scene.succeed("\(scene.adopt) --yes")
    }

    private func anUpdateByKopsStopsTheSwitch(_ scene: KopsScene) async throws {
        let result = await scene.run("\(scene.adopt) --yes") { write in
            if write == "record snapshotted" { try await scene.kops["kops-version.txt"].write(Array("1.36.2".utf8)) }
        }
        #expect(
            result.code != 0 && result.text.contains("has changed") && result.text.contains("--abandon"),
            "\(result.text)"
        )
        try await scene.wait(.seconds(1))
        #expect(await scene.machines.kopsServes)
        try await scene.succeed("adopt cluster --abandon --yes")
    }

    private func aVanishedOperatorEndsTheFreeze(_ scene: KopsScene) async throws {
        _ = await scene.run("\(scene.adopt) --yes") { _ in
            if try await scene.record?.step == .snapshotted { throw CancellationError() }
        }
        #expect(await !scene.machines.kopsServes)
        try await scene.wait(.seconds(Freeze.patience + 1))
        #expect(await scene.machines.kopsServes)
        try await aSecondOperatorIsTurnedAway(scene)
        try await scene.succeed("\(scene.adopt) --yes")
        #expect(await scene.machines.snapshots == 2)
    }

    private func aSecondOperatorIsTurnedAway(_ scene: KopsScene) async throws {
        let key = try ClusterLayout(clusterName: scene.account.cluster).rollout()
        let renew: @Sendable () async throws -> Void = {
            var record = RolloutRecord()
            record.holder = .init(author: "other@host", id: "other", renewed: scene.now, isTakeover: true)
            try await ClusterRepository(store: scene.bench.store).store.write(
                encodeForStore(record),
                to: key,
                when: .always
            )
        }
        try await renew()
        await scene.machines.atEachTick(renew)
        for line in ["\(scene.adopt) --yes", "adopt cluster --abandon --yes"] {
            let result = await scene.run(line)
            #expect(result.code != 0 && result.text.contains("other@host is taking"), "\(result.text)")
        }
        await scene.machines.atEachTick {}
    }
}
