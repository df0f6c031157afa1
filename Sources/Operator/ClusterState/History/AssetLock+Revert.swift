// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

extension AssetLock {
    /// nodeup and protokube for every architecture, by their names.
    var agents: [String: Entry] {
        let entries = assets.filter { ["nodeup", "protokube"].contains($0.name.split(separator: "/").last) }
        return Dictionary(entries.map { ($0.name, $0) }) { first, _ in first }
    }

    /// Whether another lock has the same agents, for the architectures that both have.
    package func hasAgents(of other: AssetLock) -> Bool {
        other.agents.allSatisfy { name, entry in agents[name]?.sha256 ?? entry.sha256 == entry.sha256 }
    }

    /// This lock of an earlier generation, with the current files for the architectures that machines have got since.
    ///
    /// - Throws: ``CommandFailure`` if those are of other releases.
    package func completed(from current: AssetLock, for inventory: AssetInventory) throws -> AssetLock {
        let needed = inventory.cluster.architectures
        guard (needed + assets.map(\.architecture)).contains(.arm64) else { return self }
        var entries: [Entry] = []
        for architecture in needed {
            guard let lock = try [self, current].first(where: { try inventory.isComplete($0, for: architecture) })
            else {
                throw CommandFailure(
                    "that generation has no files of its releases for the machines that are \(architecture) now",
                    remedy: "edit the specs instead"
                )
            }
            entries += lock.assets.filter { $0.architecture == architecture }
        }
        return AssetLock(assets: entries.sorted { $0.name < $1.name })
    }
}
