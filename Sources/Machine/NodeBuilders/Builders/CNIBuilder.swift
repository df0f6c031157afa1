// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks

/// The CNI plugins, and the service that configures them unless a pod or the operator does; and the pods' name servers.
struct CNIBuilder: NodeBuilder {
    /// The plugins, and the directory of their configuration.
    static func plugins(_ context: NodeContext) throws -> [any NodeTask] {
        [
            Declare.directory(NodePaths.cniConfiguration, mode: 0o755),
            // A pod network installs its own plugin there, and only when its pod starts.
            Declare.archive(
                try context.asset("cni-plugins"),
                into: NodePaths.cniBinaries,
                stripComponents: 0,
                keepingAddedFiles: true
            ),
        ]
    }

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let plugins = try Self.plugins(context)
        var resolver: [any NodeTask] = []
        if let text = context.facts.podResolver?.text(for: context.inputs) {
            resolver = [Declare.file(PodResolver.path, text: text)]
        }
        guard context.config.hasNetworkService else { return resolver + plugins }
        // It needs kubelet's certificate. It also makes the node ready, and a pod that comes before its image waits 10 s or more.
        let needs =
            [.service(KubeletBuilder.service)]
            + ImagesBuilder.imports(ImagesBuilder.preloads(context), in: context)
        let service = Declare.service(
            "nodeup-network.service",
            definition: String(decoding: PackageResources.nodeup_network_service, as: UTF8.self),
            after: plugins.map(\.id) + [.package("iproute2"), .package("iptables")] + needs,
            restartOn: []
        )
        return resolver + plugins + [service]
    }
}

extension NodeConfig {
    /// Whether nodeup keeps up the pod network, or at least kube-proxy's hosts file.
    var hasNetworkService: Bool { network.hasExternalCNI != true || facts.apiAddress == .perMachine }
}
