// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import NodeBuilders
import NodeOS
import NodeTasks

/// Gives the first node of a cluster its pod network, so that it is ready by the time the controllers start.
///
/// It runs before ``ManifestsStep``: while the only controller manager has not started, nobody else hands out pod CIDRs.
struct FirstNodeStep: Step {
    let nodeState: NodeState
    let api: any ControlPlaneAPI
    let pods: StaticPods

    let name = "first-node"
    let activity = "setting up the first node's pod network"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(3600)
    /// Without it the node only becomes ready later.
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        let inputs = try await nodeState.inputs()
        guard let podCIDR = Self.podCIDR(in: inputs.config),
            try await pods.standing(of: NodePaths.controllerManagerManifest) == .absent,
            try await isFirst(inputs.boot.instance)
        else { return }
        // First, because kubelet asks the runtime for its network once as soon as it sees the CIDR, and then every 5 s.
        try await CNIConfiguration.file(for: podCIDR).converge(on: pods.node)
        do {
            // Creates the node if kubelet is between two attempts to register it.
            _ = try await api.apply([
                "apiVersion": "v1", "kind": "Node", "metadata": ["name": .string(inputs.boot.instance)],
                "spec": ["podCIDR": .string("\(podCIDR)"), "podCIDRs": [.string("\(podCIDR)")]],
            ])
        } catch {
            try await pods.node.remove(CNIConfiguration.path)
            throw error
        }
    }

    private func isFirst(_ instance: String) async throws -> Bool {
        try await api.nodes().allSatisfy {
            $0["metadata"]?["name"]?.string == instance && $0["spec"]?["podCIDR"] == nil
        }
    }

    /// The CIDR that the controller manager would hand out first; `nil` if the node has to wait for it.
    ///
    /// With several control planes another controller manager may be running, and on AWS the tunnel decides the MTU.
    private static func podCIDR(in config: NodeConfig) -> IPv4CIDR? {
        let flags = config.flags["kube-controller-manager"] ?? [:]
        guard config.controlPlane?.etcdClusters.first?.members.count == 1, flags["controllers"] == nil,
            config.network.hasExternalCNI != true, !config.isAWS,
            let all = IPv4CIDR(config.network.podCIDR), let size = Int(flags["node-cidr-mask-size"] ?? "24")
        else { return nil }
        return all.subnet(addingBits: size - all.prefix, number: 0)
    }
}
