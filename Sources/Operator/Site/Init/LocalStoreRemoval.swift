// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import NodeProtocols
package import StateStore
import SystemPackage

/// Deletes the directory of the ``LocalStore``, apart from what is not the store's: other file systems, and second stores.
package struct LocalStoreRemoval {
    private let shell: RootShell
    /// Without symbolic links, like all paths here.
    private let root: FilePath
    private let isMountPoint: Bool
    /// The directories below the store that stay as they are, sorted.
    private let foreign: [FilePath]

    /// Looks at the directory, which has to exist; `secondStores` are URLs.
    package init(of directory: String, beside secondStores: [String], _ shell: RootShell) async throws {
        func real(_ path: String) async throws -> FilePath {
            FilePath(try await shell.run(["realpath", "--canonicalize-missing", "--", path]))
        }
        let root = try await real(directory)
        let table = try await shell.run(["findmnt", "--json", "--list", "--output", "TARGET"], from: "util-linux")
        guard let mounts = try JSONValue(parsing: Array(table.utf8))["filesystems"]?.array else {
            throw CommandFailure("findmnt lists no file systems, so \(directory) is not deleted")
        }
        let mountPoints = mounts.compactMap { $0["target"]?.string.map { FilePath($0) } }
        var kept = mountPoints
        for url in secondStores where url.hasPrefix("file://") {
            let place = try await real(String(url.trimmingPrefix("file://")))
            if try await shell.has(place.string) { kept.append(place) }
        }
        // No spec names a former second store, or any after an interruption, but its folder tells.
        let search = ["find", root.string, "-xdev", "-type", "d", "-name", SecondStore.folder, "-prune", "-print"]
        for folder in try await shell.run(search, from: "findutils").split(separator: "\n").map({ FilePath(String($0)) }
        ) {
            kept.append(folder.removingLastComponent() == root ? folder : folder.removingLastComponent())
        }
        let below = Set(kept.filter { $0 != root && $0.isWithin(root) })
        foreign = below.filter { path in !below.contains { $0 != path && path.isWithin($0) } }
            .sorted { $0.string < $1.string }
        (self.shell, self.root, isMountPoint) = (shell, root, mountPoints.contains(root))
    }

    /// What stays, a line each.
    package var leftovers: [String] { foreign.map { "\($0), which is another file system or a second store" } }

    package func spares(_ key: StoreKey) -> Bool {
        let path = key.parts.reduce(root) { $0.appending($1) }
        return foreign.contains { path.isWithin($0) }
    }

    package func run() async throws {
        try await empty(root)
        if !isMountPoint, foreign.isEmpty { try await shell.run(["rmdir", "--", root.string]) }
    }

    private func empty(_ directory: FilePath) async throws {
        let ways = foreign.filter { $0.isWithin(directory) }.compactMap {
            $0.components.dropFirst(directory.components.count).first.map { directory.appending($0) }
        }
        let others = ways.flatMap { ["!", "-samefile", $0.string] }
        let removal = ["-exec", "rm", "-rf", "--one-file-system", "--", "{}", "+"]
        try await shell.run(
            ["find", directory.string, "-mindepth", "1", "-maxdepth", "1"] + others + removal,
            from: "findutils"
        )
        for way in Set(ways) where !foreign.contains(way) { try await empty(way) }
    }
}
