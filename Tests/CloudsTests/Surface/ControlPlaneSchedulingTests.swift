// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import Core
import Testing

@testable import AWSProvider
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import Rollout
@testable import Update

/// `spec.allowSchedulingOnControlPlanes`, on the model.
struct ControlPlaneSchedulingTests {
    private let label = "node.kubernetes.io/exclude-from-external-load-balancers"

    private func output(allowing: Bool?, _ others: [String: JSONValue] = [:]) throws -> ClusterOutput {
        var fields = others
        fields["allowSchedulingOnControlPlanes"] = allowing.map(JSONValue.bool)
        let cluster = CloudSurface.setting(fields, in: CloudSurface.cluster(in: AWSProvider()))
        return try ClusterOutput(cluster, CloudSurface.groups(in: AWSProvider()))
    }

    private func config(of role: InstanceRole, in output: ClusterOutput) throws -> NodeConfig {
        let group = try #require(output.resolved.groups.first { $0.spec.role.role == role })
        let lock = AssetLock(assets: [])
        return try GenerationRenderer(cluster: output.resolved, declared: [:], keys: PublishedKeys(), lock: lock)
            .config(of: group)
    }

    @Test func falseChangesNothing() throws {
        #expect(try output(allowing: false).lines() == output(allowing: nil).lines())
    }

    @Test func controlPlanesTakePodsAndBalancersInPlace() throws {
        // The label comes with the cloud's controller, which older releases lack.
        let closed = try output(allowing: nil, ["kubernetesVersion": "1.34.3"])
        let open = try output(allowing: true, ["kubernetesVersion": "1.34.3"])
        let before = try config(of: .controlPlane, in: closed)
        let after = try config(of: .controlPlane, in: open)
        let old = try #require(before.controlPlane?.nodeMarks?[before.instanceGroup])
        let new = try #require(after.controlPlane?.nodeMarks?[after.instanceGroup])
        #expect(!old.taints.isEmpty && old.labels[label] == "")
        #expect(new.taints.isEmpty && after.taints.isEmpty && new.labels == old.labels.filter { $0.key != label })
        #expect(after.controlPlane?.etcdClusters.allSatisfy { $0.memoryBytes != nil } == true)
        #expect(MachineChange(from: before, to: after).cost == .restart)
        #expect(MachineChange(from: after, to: before).cost == .restart)
        #expect(try config(of: .node, in: closed) == config(of: .node, in: open))
    }

    @Test(arguments: [("", "30s"), (", kubeControllerManager: {nodeMonitorGracePeriod: 55s}", "55s")])
    func aSiteNoticesADeadNodeWithinAMinute(stated: String, period: String) throws {
        let fields = "allowSchedulingOnControlPlanes: true, nodeLoadBalancer: {enabled: true}\(stated)"
        let cluster = try SampleSpecs.resolved(fields, in: "metal")
        let renderer = GenerationRenderer(
            cluster: cluster,
            declared: [:],
            keys: PublishedKeys(),
            lock: AssetLock(assets: [])
        )
        let flags = try renderer.config(of: cluster.groups[0]).flags["kube-controller-manager"]
        #expect(flags?["node-monitor-grace-period"] == period)
    }

    @Test func theOperatorsReservationsStay() throws {
        let cases: [(kubelet: JSONValue, reserved: String)] = [
            (["anonymousAuth": false], "cpu=100m,memory=384Mi"),
            (["systemReserved": ["memory": "1Gi"]], "cpu=100m,memory=1Gi"),
            (["kubeReserved": ["cpu": "1"]], "memory=384Mi"),
            (["extraArgs": ["system-reserved": "cpu=2,pid=100"]], "cpu=2,memory=384Mi,pid=100"),
            (["extraConfig": ["systemReserved": ["cpu": "2"]]], "cpu=2,memory=384Mi"),
        ]
        for (kubelet, reserved) in cases {
            let flags = try config(of: .controlPlane, in: output(allowing: true, ["kubelet": kubelet])).flags
            #expect(flags["kubelet"]?["system-reserved"] == reserved)
        }
    }

    @Test(arguments: [false, true])
    func nodePortsAndTheWarningFollowTheField(allowing: Bool) throws {
        let output = try output(allowing: allowing, ["nodePortAccess": ["192.0.2.0/24"]])
        let admitting = try output.awsModel().resources().filter { "\($0.attributes)".contains("192.0.2.0/24") }
        #expect(admitting.count == (allowing ? 2 : 1))
        let check = ClusterCheck(cluster: output.resolved.cluster, groups: output.resolved.groups, store: nil)
        #expect("\(check.warnings())".contains("get the control plane") == allowing)
    }

    @Test(arguments: [
        ("--node-count 0", true), ("--node-count 1", false),
        ("--node-count 0 --set spec.allowSchedulingOnControlPlanes=true", false),
    ])
    func aClusterWithoutWorkersGetsTheOffer(options: String, isOffered: Bool) async throws {
        let bench = try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url) \(options)")
        let plan = await bench.run("update cluster demo.example.com")
        #expect(plan.code == 0 && plan.notes.contains("has no workers") == isOffered, "\(plan.text)")
    }
}
