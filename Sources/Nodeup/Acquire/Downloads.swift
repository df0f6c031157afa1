// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// Fills the machine's cache of assets.
struct Downloads {
    let http: any HTTPClient

    static func path(of asset: Asset) -> FilePath { NodeInputs.cache.appending(asset.sha256) }

    /// The files of a node, apart from those that its image was baked with, which are given by name.
    ///
    /// What the image has installed needs its file no more. A task that does need it checks its digest, and if that
    /// fails, the next run looks at all files.
    static func needed(
        by config: NodeConfig,
        besides baked: [String: String],
        on node: any NodeReader
    ) async throws -> [String: Asset] {
        var assets = config.withoutSuccessor.assets
        for (name, asset) in assets where baked[name] == asset.sha256 {
            if try await node.status(of: path(of: asset)) != nil { assets[name] = nil }
        }
        return assets
    }

    /// Gets some files of a node, from their sources or from the state store.
    func fetch(
        _ assets: [String: Asset],
        for inputs: NodeInputs,
        from store: any StateStore,
        to node: any NodeWriter
    ) async throws {
        try await fetch(assets, allowedBy: inputs.lock)
        for asset in assets.values where !asset.isInStore {
            await (node as? LiveNode)?.remember(asset.sha256, of: Self.path(of: asset))
        }
        let agents = StoredAgents(store: store, layout: ClusterLayout(clusterName: inputs.config.clusterName))
        for agent in assets.values where agent.isInStore {
            guard try await node.sourceSHA256(of: Self.path(of: agent)) != agent.sha256 else { continue }
            do {
                try await node.write(
                    agents.read(agent),
                    to: Self.path(of: agent),
                    attributes: FileAttributes(mode: 0o600)
                )
            } catch {
                throw Failure(acquiringFrom: store.url, error)
            }
        }
    }

    /// Downloads those that are not in the state store; with a lock, only from the sources that it lists.
    func fetch(_ assets: [String: Asset], allowedBy lock: AssetLock? = nil) async throws {
        let files = assets.filter { !$1.isInStore }.sorted { $0.key < $1.key }.map { name, asset in
            RemoteFile(name: name, sha256: asset.sha256, sources: asset.sources, size: asset.size)
        }
        let allowed = lock.map { lock in
            AllowedAssets(lock.assets.map { RemoteFile(name: $0.name, sha256: $0.sha256, sources: $0.sources) })
        }
        do {
            try await AssetFetcher(cache: NodeInputs.cache, http: http, allowed: allowed).fetch(files)
        } catch let error as FetchError {
            throw Failure(
                error.isTransient ? .transient : .permanent,
                code: error.code,
                error.message,
                hint: error.hint
            )
        }
    }
}
