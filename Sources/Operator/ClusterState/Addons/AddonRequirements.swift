// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
package import ClusterAPI
import Core
import KubeAPI

extension Addon {
    /// Throws if one of its Secrets asks for a sealed secret that control planes do not get.
    package func requireSecrets(among sealed: [String], of cluster: String) throws {
        for object in objects {
            guard let missing = SecretSource.sealedSecrets(of: object).values.filter({ !sealed.contains($0) }).min()
            else { continue }
            throw CommandFailure(
                "\(try ObjectReference(object)) of the add-on \(name) needs the secret \(missing), which control planes do not have",
                remedy: "run kopslite create secret \(missing) --name \(cluster) --for control-plane -f FILE"
            )
        }
    }
}

extension AssetLock.Entry {
    /// The files of a cluster's add-ons, with those of their sources that have them.
    package static func ofAddons(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [Self] {
        let earlier = try await PublishedAddons.latest(
            of: cluster.name,
            at: repository.standing(of: cluster.name),
            in: repository
        )
        let resolver = AddonResolver(cluster: cluster, earlier: earlier, world: world)
        let files = resolver.files
        var entries: [Self] = []
        for addon in try await resolver.available().addons where addon.isManaged {
            let locked = earlier?.index.addons[Addon.Origin.catalogue.key(of: addon.name)]?.files ?? []
            for file in addon.files {
                var entry = locked.first { $0.path == file.path && $0.sha256 == file.sha256 ?? $0.sha256 }
                do {
                    if entry == nil { entry = try await files.fetch(file, of: addon.name, locked: nil).entry }
                } catch let failure as Failure where AddonFiles.isUnread(failure) {
                    // The list is also what somebody needs to fill a mirror.
                    guard let digest = file.sha256 else { throw failure }
                    entry = Self(
                        name: "addon:\(addon.name)",
                        sha256: digest,
                        size: nil,
                        path: file.path,
                        sources: [],
                        roles: []
                    )
                }
                entry?.sources = files.sources(of: file)
                entries += entry.map { [$0] } ?? []
            }
        }
        return entries
    }

    /// Whether the CLI reads the file, instead of machines.
    package var isOfAddon: Bool { name.hasPrefix("addon:") }
}
