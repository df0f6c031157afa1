// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines

/// Which of kubelet's settings wins, and what it costs.
struct KubeletSettingTests {
    private func node(_ cluster: String, _ group: String = "") throws -> SampleNode {
        try SampleNode(.node, of: SampleSpecs.resolved("kubelet: {\(cluster)}", workers: "kubelet: {\(group)}"))
    }

    private static let spellings = ["maxPods: N", "extraArgs: {max_pods: 'N'}", "extraConfig: {maxPods: N}"]

    @Test(arguments: spellings, spellings)
    func theGroupWinsHoweverEitherIsWritten(cluster: String, group: String) throws {
        let config = try node(cluster.replacing("N", with: "50"), group.replacing("N", with: "17")).inputs.config
        #expect(config.flags["kubelet"]?["max-pods"] ?? config.kubeletConfiguration?["maxPods"]?.scalarText == "17")
    }

    @Test func mapsAreMergedAcrossSpellings() throws {
        let config = try node("extraArgs: {feature-gates: 'A=true,B=true'}", "featureGates: {B: 'false'}").inputs.config
        #expect(config.flags["kubelet"]?["feature-gates"] == "A=true,B=false")
    }

    @Test func relationsAreCheckedOnTheMergedFlags() throws {
        _ = try node("cpuManagerPolicy: static, extraArgs: {reserved-cpus: '0'}")
        let error = #expect(throws: (any Error).self) { try node("extraArgs: {image-gc-low-threshold: '90'}") }
        #expect(error.map { CommandFailure.lines(of: $0).joined().contains("image-gc-low-threshold") } == true)
    }

    @Test(arguments: [
        ("", "cpuManagerPolicy: static, kubeReserved: {cpu: '1'}", true),
        (
            "cpuManagerPolicy: static, kubeReserved: {cpu: '1'}", "cpuManagerPolicy: static, kubeReserved: {cpu: '2'}",
            true
        ),
        ("", "extraConfig: {memoryManagerPolicy: Static}", true),
        ("", "extraArgs: {topology-manager-scope: pod}", true),
        ("", "cpuManagerPolicy: none, kubeReserved: {cpu: '1'}", false),
        ("topologyManagerPolicy: restricted", "extraConfig: {topologyManagerPolicy: restricted}", false),
    ])
    func stateIsClearedJustWhenTheNodeIsDrained(old: String, new: String, drains: Bool) throws {
        let nodes = try [node(old), node(new)]
        #expect((DisruptiveChange(from: nodes[0].inputs.config, to: nodes[1].inputs.config) != nil) == drains)
        let lines = try nodes.map {
            try $0.texts()["file:/etc/systemd/system/kubelet.service"]?.split(separator: "\n").filter {
                $0.contains("manager_state")
            }
        }
        #expect((lines[0] != lines[1]) == drains)
    }

    @Test func whatTheNextReleaseHasRemovedIsNamed() throws {
        let cluster = try SampleSpecs.resolved(
            "kubeScheduler: {featureGates: {SidecarContainers: 'true'}}",
            workers: "kubelet: {extraArgs: {boot-id-file: /a}}"
        )
        #expect(RemovedSettings.warnings(for: cluster, in: KubernetesVersion(major: 1, minor: 36, patch: 0)) == [])
        let text = RemovedSettings.warnings(for: cluster, in: KubernetesVersion(major: 1, minor: 37, patch: 0)).joined()
        #expect(text.contains("SidecarContainers, so kube-scheduler") && text.contains("--boot-id-file, so kubelet"))
    }
}
