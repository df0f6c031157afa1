// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// The CNI plugins, and the service that configures them unless a pod or the operator does; and the pods' name servers.
struct CNIBuilder: NodeBuilder {
    /// Removing a pod does not depend on nodeup.
    private static let policyPlugin = """
        #!/bin/sh
        PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
        case $CNI_COMMAND in
        ADD) exec nodeup network --add-pod ;;
        DEL) exec rm -f "\(CNIConfiguration.policyFolder)/kopslite-$CNI_CONTAINERID-$CNI_IFNAME" ;;
        VERSION) echo '{"cniVersion": "0.4.0", "supportedVersions": ["0.4.0"]}' ;;
        esac

        """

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
        var plugins = try Self.plugins(context)
        if context.config.network.hasExternalCNI != true {
            // It stays while enforcement is off, since the runtime may still have a configuration that names it.
            let path = NodePaths.cniBinaries.appending(CNIConfiguration.policyPlugin)
            plugins.append(Declare.file(path, text: Self.policyPlugin, mode: 0o755, after: plugins.map(\.id)))
        }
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
