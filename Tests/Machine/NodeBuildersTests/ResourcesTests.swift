// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import SystemPackage
import TestSupport
import Testing

@testable import NodeTasks

/// The requests and limits of the control plane's static pods.
@Suite struct ResourcesTests {
    private static let defaults = [
        "kube-apiserver": "250m", "kube-controller-manager": "200m", "kube-scheduler": "100m",
    ]

    private func resources(of pod: String, in inputs: NodeInputs) throws -> JSONValue? {
        let name = pod + (inputs.config.bootstrapper == .kubeadm ? ".patch.json" : ".json")
        let files = try NodeGraph.tasks(for: inputs).compactMap { $0 as? FileTask }
        let file = try #require(files.first { $0.path.lastComponent?.string == name })
        let bytes: [UInt8] = if case .bytes(let bytes) = file.content { bytes } else { [] }
        return try JSONValue(parsing: bytes)["spec"]?["containers"]?[0]?["resources"]
    }

    @Test(.tier(.integration), arguments: [false, true]) func eachPodGetsItsOwnAndKeepsItsDefault(
        usesKubeadm: Bool
    ) throws {
        let sample = Samples.inputs("1.34.0", .controlPlane)
        let plain = usesKubeadm ? Samples.withKubeadm(sample) : sample
        for (pod, cpu) in Self.defaults {
            var inputs = plain
            inputs.config.controlPlane?.resources = [
                pod: PodResources(requests: ["memory": "1Gi"], limits: ["cpu": "2"])
            ]
            let expected: JSONValue = ["requests": ["cpu": .string(cpu), "memory": "1Gi"], "limits": ["cpu": "2"]]
            #expect(try resources(of: pod, in: inputs) == expected)
            for other in Self.defaults.keys where other != pod {
                #expect(try resources(of: other, in: inputs) == resources(of: other, in: plain))
            }
        }
    }
}
