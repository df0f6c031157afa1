// SPDX-License-Identifier: Apache-2.0
import Assets
package import ClusterAPI
package import ClusterState
import Core
import StateStore
import SystemPackage

/// Copies every file in a lock file to a directory or bucket, which then works as a file repository.
struct AssetMirror {
    /// Where files are downloaded to first, named by digest; cached files are not downloaded again.
    let cache: FilePath
    let world: any World
    /// The destination: a directory or a bucket.
    let target: any StateStore

    /// Copies missing files, then writes the lock file, whose presence means that the mirror is complete.
    func copy(_ lock: AssetLock, progress: @escaping @Sendable (String) -> Void) async throws {
        // Elsewhere a missing directory is an error, but a new mirror starts without one.
        try (target as? FileStore)?.createDirectory()
        var copied = lock
        for entry in lock.assets {
            let key = try StoreKey(entry.path)
            let mark = try StoreKey(entry.path + ".sha256")
            let line = Array("\(entry.sha256)\n".utf8)
            // Written after the file itself, so its presence means that the copy is complete.
            if try await target.read(mark)?.bytes == line {
                progress("\(entry.path)\tunchanged")
                continue
            }
            let bytes: [UInt8]
            do {
                bytes =
                    try await entry.isOfHelm ? entry.helmArchive(in: world) : entry.contents(cache: cache, in: world)
            } catch let failure as Failure where failure.code == "helm-missing" {
                // No machine needs it, and an operator may have a helm already.
                progress("\(entry.path)\tleft out, so operators have to install helm: \(failure.message)")
                copied.assets.removeAll { $0.path == entry.path }
                continue
            }
            try await target.write(bytes, to: key, when: .always)
            try await target.write(line, to: mark, when: .always)
            progress("\(entry.path)\tcopied, \(bytes.count) bytes")
        }
        try await target.write(try Self.repositoryLock(copied), to: StoreKey(AssetLock.objectName), when: .always)
    }

    /// The lock file in the format of a file repository.
    static func repositoryLock(_ lock: AssetLock) throws -> [UInt8] {
        // A release that knows only amd64 takes the first archive of an image.
        let ordered = Architecture.allCases.flatMap { kind in lock.assets.filter { $0.architecture == kind } }
        let entries = ordered.map(AssetResolver.LockEntry.init)
        return try ClusterSecrets.encoded(["assets": entries])
    }
}

extension AssetLock {
    /// Every file that machines download or add-ons are made from, as they are now; throws if an update would refuse any.
    package static func resolve(
        for cluster: ResolvedCluster,
        of repository: ClusterRepository,
        in world: any World
    ) async throws -> AssetLock {
        let inventory = AssetInventory(
            cluster: try await PublishedArchitectures(in: repository).withArchitectures(cluster),
            world: world
        )
        let lock = try await inventory.lock()
        let commands = UpdateCommands(clusterName: cluster.name, leavesMachines: true)
        _ = try await DigestCheck(lock: lock, inventory: inventory, commands: commands).run(in: repository)
        let addons = try await Entry.ofAddons(of: cluster, in: repository, world)
        return AssetLock(assets: lock.assets + addons + Entry.ofHelm(for: cluster, in: world))
    }

    /// Copies the files to the store at a URL, reporting each.
    package func mirror(
        to url: String,
        in world: any World,
        progress: @escaping @Sendable (String) -> Void
    ) async throws {
        let cache = world.cacheDirectory.appending("downloads")
        try await AssetMirror(cache: cache, world: world, target: world.store(at: url))
            .copy(self, progress: progress)
    }
}
