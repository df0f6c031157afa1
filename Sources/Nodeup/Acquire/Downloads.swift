// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import NodeBuilders
import StateStore

/// Fills the machine's cache of assets.
struct Downloads {
    let http: any HTTPClient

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
