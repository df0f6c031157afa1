// SPDX-License-Identifier: Apache-2.0
import Assets
package import ClusterAPI
import Core
import Foundation
import StateStore

/// Refuses files that have changed under the same name, and new ones that only a mirror vouches for, because whoever
/// runs a mirror can change their `.sha256` too.
package struct DigestCheck {
    /// The downloads that are about to be published.
    let lock: AssetLock
    /// Where they were found.
    let inventory: AssetInventory
    let commands: UpdateCommands
    /// The files that the CLI has read, and that are new to the cluster.
    package var addonFiles: [AssetLock.Entry] = []
    /// Whether the new files of a bundle are read, which a command that copies them does anyway.
    package var readsBundle = true

    package init(lock: AssetLock, inventory: AssetInventory, commands: UpdateCommands) {
        self.lock = lock
        self.inventory = inventory
        self.commands = commands
    }

    /// Refuses the downloads that are in doubt; or, if the operator accepts them, returns a line for each.
    package func run(
        in repository: ClusterRepository,
        accepting isAccepted: Bool = false,
        expecting expected: String? = nil
    ) async throws -> [String] {
        let reasons = try await doubts(in: repository)
        // The mirror may answer the command that accepts these files with others.
        let digest = String(try encodeForStore(lock).sha256.prefix(32))
        let isAsShown = expected ?? digest == digest
        guard !reasons.isEmpty, !(isAccepted && isAsShown) else { return reasons }
        var again = commands
        again.overrides.removeAll { $0.contains("-digests") }
        throw CommandFailure(
            reasons: (isAsShown ? [] : ["the files have changed again since they were shown"]) + reasons,
            details: [
                "check who can write to the file repository; if you expect this, as after installing another release"
                    + " or with files that you have built: \(again.retry) --accept-new-digests --expect-digests \(digest)"
            ]
        )
    }

    /// Compares the downloads with those that were published before, and has the others confirmed.
    private func doubts(in repository: ClusterRepository) async throws -> [String] {
        let reader = try await repository.generations(of: commands.clusterName)
        var locks = try await self.locks(in: { [try await reader.current()] })
        // A file may come back from an earlier generation, as when a Kubernetes release is chosen again.
        if !Set(lock.assets.map(\.path)).isSubset(of: locks.joined().map(\.path)) {
            locks = try await self.locks(in: { try await reader.history(limit: 100) })
        }
        let published = locks.first ?? []
        let earlier = locks.dropFirst().joined().filter { !$0.isOptional }
        // With a registry of its own, a cluster no longer looks for images among the files.
        let gone = (ImageRewrite(inventory.cluster.cluster.spec) == nil ? published : []).filter { old in
            old.isOptional && !lock.assets.contains { $0.name == old.name }
                && lock.assets.contains { $0.architecture == old.architecture }
        }
        let used = published + earlier
        var reasons: [String] = []
        var new: [AssetLock.Entry] = []
        let bundle = BundleCheck(of: inventory)
        let bundled = lock.assets.filter { entry in bundle.covers(entry) && !used.contains(where: entry.isSameFile) }
        if readsBundle { try await bundle.requireContents(of: bundled) }
        reasons += try await bundle.objections(to: bundled + (bundle.keys.isEmpty ? [] : addonFiles))
        for entry in lock.assets where !bundled.contains(entry) {
            // The optional images come with their architecture, like those of a new cluster.
            let isExpected =
                entry.isOptional
                && !published.contains { $0.architecture == entry.architecture }
            let peers = used.filter { $0.architecture == entry.architecture }
            if !isExpected, let reason = change(to: entry, since: peers) {
                reasons.append(reason)
            } else if !used.contains(where: { entry.isSameFile(as: $0) }) {
                new.append(entry)
            }
        }
        reasons += gone.map { "\($0.path) is no longer in the file repository" }
        return reasons + (try await MirrorCheck(inventory: inventory).objections(to: new))
    }

    /// The downloads of the generations in which they can be verified, newest first.
    private func locks(in generations: () async throws -> [Generation]) async throws -> [[AssetLock.Entry]] {
        var seen: Set<String?> = []
        var locks: [[AssetLock.Entry]] = []
        // Most generations have the same lock as their neighbours.
        for generation in try await unlessDamaged(generations) ?? [] {
            let digest = generation.manifest.objects[AssetLock.objectName]
            guard !seen.contains(digest),
                let bytes = try await unlessDamaged({ try await generation.object(named: AssetLock.objectName) })
            else { continue }
            seen.insert(digest)
            locks.append(try JSONDecoder().decode(AssetLock.self, from: Data(bytes)).assets)
        }
        return locks
    }

    private func change(to new: AssetLock.Entry, since published: [AssetLock.Entry]) -> String? {
        // The repository itself chooses the paths of images, and whether it has the optional ones.
        let isOptional = new.isOptional
        let old = published.first { old in
            isOptional ? old.name == new.name : old.path == new.path || new.image != nil && old.image == new.image
        }
        guard let old else {
            return isOptional ? "\(new.path) is new in the file repository: its SHA-256 is \(new.sha256)" : nil
        }
        // The cluster chooses the names of those.
        let isNamedHere = new.isBundledImage || new.plainName == "kube-proxy"
        guard old.sha256 != new.sha256 || old.image != new.image && !isNamedHere else {
            // Machines would refuse the genuine file, from any source.
            guard let size = new.size, size != old.size ?? size else { return nil }
            return "\(new.path) has the same SHA-256 as before in the file repository, but another size"
        }
        return "\(new.path) has changed in the file repository: its SHA-256 was \(old.sha256), and is \(new.sha256)"
    }
}

extension AssetLock.Entry {
    /// Whether both are the same bytes for the same purpose; a repository chooses the paths of images.
    fileprivate func isSameFile(as other: AssetLock.Entry) -> Bool {
        guard sha256 == other.sha256 else { return false }
        if isBundledImage || plainName == "kube-proxy" { return path == other.path }
        return name == other.name && image == other.image && (image != nil || path == other.path)
    }
}
