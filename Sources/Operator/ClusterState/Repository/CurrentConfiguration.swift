// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Foundation
package import StateStore

/// The configuration that machines currently have, by instance group.
///
/// If the store has lost it, older generations are used, because an update that knows nothing of existing machines
/// could break them.
package struct CurrentConfiguration: Sendable {
    /// The current generation; `nil` if it cannot be verified, and only remains of it were read.
    package let number: Int?
    package let nodes: [String: NodeConfig]
    /// The generation from which each group's configuration was read; an older one where the current one has lost it.
    package let sources: [String: Int]

    init(number: Int?, nodes: [String: NodeConfig], sources: [String: Int] = [:]) {
        self.number = number
        self.nodes = nodes
        self.sources = sources
    }

    /// Reads the current configuration; `nil` if there is none.
    package init?(of cluster: String, in repository: ClusterRepository) async throws {
        let reader = try await unlessDamaged { try await repository.generations(of: cluster) }
        guard let reader, let current = try await unlessDamaged({ try await reader.current() }) else {
            let layout = ClusterLayout(clusterName: cluster)
            let left = try await PublishedNodeConfigs(store: repository.store, layout: layout).newest()
            guard !left.isEmpty else { return nil }
            self.init(number: nil, nodes: left)
            return
        }
        var (nodes, sources) = ([String: NodeConfig](), [String: Int]())
        let found = try await current.manifest.objects.keys.filter { $0.hasPrefix("nodes/") }
            .concurrentMap(width: repository.store.width) { try await Self.node($0, in: current, reader) }
        for case (let config, let source)? in found {
            (nodes[config.instanceGroup], sources[config.instanceGroup]) = (config, source)
        }
        self.init(number: current.number, nodes: nodes, sources: sources)
    }

    /// The configuration of one group, or the newest earlier one that can be read.
    private static func node(
        _ name: String,
        in current: Generation,
        _ reader: GenerationReader
    ) async throws -> (config: NodeConfig, generation: Int)? {
        func config(in generation: Generation) async throws -> (NodeConfig, Int)? {
            try await unlessDamaged { (try await NodeConfig(name, in: generation), generation.number) }
        }
        if let found = try await config(in: current) { return found }
        for generation in try await reader.intactHistory() {
            if let found = try await config(in: generation) { return found }
        }
        return nil
    }

    /// The shared address of several API servers; `nil` if there is only one, which uses its machine's address.
    package var apiAddress: String? { nodes.values.lazy.compactMap(\.network.apiAddress).first }

    /// The shared address to publish again; one that cannot be verified is only used if the cluster would choose the
    /// same.
    package func apiAddress(for cluster: ResolvedCluster) -> String? {
        guard number == nil else { return apiAddress }
        // On bare metal only the operator chooses it: the network's last address may be a router's.
        return cluster.facts.apiAddress == .floating && apiAddress == cluster.networkCIDR.lastUsable?.description
            ? apiAddress : nil
    }

    /// Whether a verified generation says that every machine has its own key.
    var hasMachineKeys: Bool { number != nil && nodes.values.contains { $0.hasMachineKeys == true } }

    /// The names of the operators' secrets that machines receive.
    package var secrets: Set<String> { Set(nodes.values.flatMap(\.secrets)) }

    /// The names of the etcd clusters that machines run; all possible ones if no control plane's configuration is left.
    package var etcdClusters: [String] {
        let names = Set(nodes.values.flatMap { $0.controlPlane?.etcdClusters.map(\.name) ?? [] })
        return EtcdClusterConfig.names.filter { names.isEmpty || names.contains($0) }
    }

    package func members(of etcdCluster: String) -> [String] {
        nodes.values.lazy.compactMap { $0.controlPlane?.etcd(etcdCluster)?.members }.first ?? []
    }
}

extension NodeConfig {
    package init(_ name: String, in generation: Generation) async throws {
        self = try JSONDecoder().decode(NodeConfig.self, from: Data(try await generation.object(named: name)))
    }
}
