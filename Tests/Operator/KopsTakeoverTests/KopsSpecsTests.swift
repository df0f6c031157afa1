// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover

@Suite("the specs that are imported from kops")
struct KopsSpecsTests {
    private func kops(_ spec: String, group: String = "{role: Node}") async throws -> KopsCluster {
        let bench = Bench()
        let folder = KopsFolder(store: bench.store, parts: ["old.example.com"])
        let cluster = Array("kind: Cluster\nmetadata: {name: old.example.com}\nspec: \(spec)\n".utf8)
        try await folder["config"].write(cluster)
        try await folder["cluster-completed.spec"].write(cluster)
        try await folder["instancegroup/nodes"].write(
            Array("kind: InstanceGroup\nmetadata: {name: nodes}\nspec: \(group)\n".utf8)
        )
        return try await KopsCluster("old.example.com", in: bench.store.url, bench)
    }

    @Test(
        "Calico keeps the mode that it has under kops",
        arguments: [
            ("{}", "ipipMode", "CrossSubnet"), ("{encapsulationMode: vxlan}", "vxlanMode", "CrossSubnet"),
            ("{ipipMode: Always}", "ipipMode", "Always"),
        ]
    )
    func calico(settings: String, field: String, mode: String) async throws {
        let specs = try await KopsSpecs(kops("{networking: {calico: \(settings)}}"))
        #expect(specs.cluster.member(at: "spec.networking.calico.\(field)")?.string == mode)
    }

    @Test(
        "a group gets no more pods than its Nodes have room for",
        arguments: [("{role: Node}", 17), ("{kubelet: {maxPods: 50}}", 17), ("{kubelet: {maxPods: 10}}", 10)]
    )
    func maxPods(group: String, imported: Int) async throws {
        var specs = try await KopsSpecs(kops("{networking: {amazonvpc: {}}}", group: group))
        specs.keep(podCapacities: ["nodes": 17, "other": 4])
        #expect(specs.documents[1].member(at: "spec.kubelet.maxPods")?.wholeNumber == imported)
    }

    @Test(
        "what no takeover can keep is named, and nothing else",
        arguments: [
            ("{networking: {kubenet: {}}}", "{role: Node}", "kubenet"),
            ("{authentication: {aws: {}}}", "{role: Node}", "spec.authentication"),
            ("{target: {terraform: {}}}", "{role: Node}", "Terraform manages it"),
            ("{api: {loadBalancer: {type: Public}}}", "{role: Node}", "classic load balancer"),
            ("{networking: {cni: {}}}", "{iam: {profile: own}}", "the group nodes has a role of your own"),
            (
                "{nodeTerminationHandler: {enabled: true, enableSQSTerminationDraining: false}}", "{role: Node}",
                "its termination handler has no queue"
            ),
        ]
    )
    func limits(spec: String, group: String, reason: String) async throws {
        let cluster = try await kops(spec, group: group)
        let lines = cluster.limits(asImported: KopsSpecs(cluster).cluster)
        #expect(lines.count == 1 && lines[0].contains(reason), "\(lines)")
    }
}
