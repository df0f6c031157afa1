// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks

/// Gives the first node of a cluster its pod network, so that it is ready by the time the controllers start.
///
/// It runs before ``ManifestsStep``: while the only controller manager has not started, nobody else hands out pod CIDRs.
/// Where ``APIServerStep`` has started the controllers already, they are as fast, and it does nothing.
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
            try await pods.podState(of: NodePaths.controllerManagerManifest) == .absent,
            try await isFirst(inputs.boot.instance)
        else { return }
        // First, because kubelet asks the runtime for its network once as soon as it sees the CIDR, and then every 5 s.
        let link = try await LinkMTU.of(inputs.boot.address, on: pods.node)
        let (mtu, enforces) = (inputs.config.podMTU ?? link, inputs.config.enforcesPolicies == true)
        try await CNIConfiguration.file(for: podCIDR, mtu: mtu, enforcesPolicies: enforces).converge(on: pods.node)
        do {
            let spec: JSONValue = ["podCIDR": .string("\(podCIDR)"), "podCIDRs": [.string("\(podCIDR)")]]
            try await api.change(node: inputs.boot.instance, by: ["spec": spec])
        } catch {
            try await pods.node.remove(CNIConfiguration.path)
            throw error
        }
    }

    /// A node that has not registered yet is left to the controller manager: kubelet 1.20 crashes on a node that
    /// somebody else has created.
    private func isFirst(_ instance: String) async throws -> Bool {
        let nodes = try await api.nodes()
        return nodes.map { $0["metadata"]?["name"]?.string } == [instance] && nodes[0]["spec"]?["podCIDR"] == nil
    }

    /// The CIDR that the controller manager would hand out first; `nil` if the node has to wait for it.
    ///
    /// With several control planes another controller manager may be running, and on AWS the tunnel decides the MTU.
    private static func podCIDR(in config: NodeConfig) -> IPv4CIDR? {
        let flags = config.flags["kube-controller-manager"] ?? [:]
        guard config.controlPlane?.etcdClusters.first?.members.count == 1, flags["controllers"] == nil,
            config.network.hasExternalCNI != true, config.facts.podRouting == .link,
            let all = IPv4CIDR(config.network.podCIDR), let size = Int(flags["node-cidr-mask-size"] ?? "24")
        else { return nil }
        return all.subnet(addingBits: size - all.prefix, number: 0)
    }
}
