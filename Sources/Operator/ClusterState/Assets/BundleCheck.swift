// SPDX-License-Identifier: Apache-2.0
import Assets
import Catalogue
import ClusterAPI
import Core
import HTTP
import SystemPackage

/// Checks the files of a repository that bundles have filled, without asking any other host.
struct BundleCheck {
    let keys: [String]
    private let base: String
    private let world: any World

    init(of inventory: AssetInventory) {
        (base, world) = (inventory.repository().base, inventory.world)
        keys = base == AssetCatalogue.releaseSite ? [] : inventory.cluster.cluster.spec.assets?.bundleKeys ?? []
    }

    /// Whether a file has to be signed.
    func covers(_ entry: AssetLock.Entry) -> Bool { !keys.isEmpty && entry.sources.first == "\(base)/\(entry.path)" }

    /// One line for each file that none of the keys has signed.
    func objections(to entries: [AssetLock.Entry]) async throws -> [String] {
        var lines: [String] = []
        for entry in entries {
            let signature = try await AssetResolver.read("\(base)/\(entry.path).sig", http: world.downloads).body
            if keys.contains(where: { BundleKey.isValid(signature, of: entry, by: $0) }) { continue }
            lines.append(
                "\(entry.path) has the SHA-256 \(entry.sha256), which no key of spec.assets.bundleKeys has signed"
            )
        }
        return lines
    }

    /// Refuses files that are missing, or are not what their digests say.
    func requireContents(of entries: [AssetLock.Entry]) async throws {
        var faults: [String] = []
        for entry in entries {
            // An empty cache, since one that has the file would answer for the repository.
            let folder = try ScratchFolder()
            defer { folder.remove() }
            let file = RemoteFile(name: entry.name, sha256: entry.sha256, sources: [entry.sources[0]], size: entry.size)
            do {
                try await Activity.watching("\(entry.path) is being checked") {
                    _ = try await AssetFetcher(cache: FilePath(folder.path), http: world.http, rounds: 2).fetch([file])
                }
            } catch let error as FetchError {
                faults.append("\(entry.path) of the bundle cannot be used: \(error.message)")
            }
        }
        guard faults.isEmpty else {
            throw CommandFailure(
                reasons: faults,
                details: ["copy the bundle to \(FetchError.shown(base)) again, or make it anew"]
            )
        }
    }
}
