// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import NodeTasks

/// The CNI plugins, and the service that configures them unless a pod does.
struct CNIBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let plugins = [
            Declare.directory(NodePaths.cniConfiguration, mode: 0o755),
            Declare.archive(try context.asset("cni-plugins"), into: NodePaths.cniBinaries, stripComponents: 0),
        ]
        guard !context.config.hasPodNetworkImage else { return plugins }
        let service = Declare.service(
            "nodeup-network.service",
            definition: String(decoding: PackageResources.nodeup_network_service, as: UTF8.self),
            after: plugins.map(\.id) + [.package("iproute2"), .package("iptables")],
            restartOn: []
        )
        return plugins + [service]
    }
}

extension NodeConfig {
    /// Whether a pod keeps up the pod network; otherwise nodeup does.
    var hasPodNetworkImage: Bool { assets["pod-network"] != nil }
}
