// SPDX-License-Identifier: Apache-2.0
import Assets
package import ClusterAPI
package import ClusterState
import Core
import Foundation
import StateStore
import SystemPackage

/// Copies files to a directory or bucket, which then works as a file repository, also for those who use it already.
package struct AssetMirror {
    let world: any World
    let target: any StateStore
    let progress: @Sendable (String) -> Void

    package init(at url: String, in world: any World, progress: @escaping @Sendable (String) -> Void) throws {
        (self.world, self.progress) = (world, progress)
        target = try world.store(at: url)
        // Elsewhere a missing directory is an error, but a new mirror starts without one.
        try (target as? FileStore)?.createDirectory()
    }

    /// Copies the files that are missing, and then lists them.
    package func copy(_ entries: [AssetLock.Entry]) async throws { try await list(write(entries)) }

    /// Copies the files that are missing, and returns all that the mirror has of them.
    func write(_ entries: [AssetLock.Entry]) async throws -> [AssetLock.Entry] {
        var copied: [AssetLock.Entry] = []
        for entry in entries {
            let former = try await digest(of: entry.path)
            if former == entry.sha256 {
                progress("\(entry.path)\tunchanged")
                copied.append(entry)
                continue
            }
            let bytes: [UInt8]
            do {
                let cache = world.userCache.appending("downloads")
                bytes =
                    try await entry.isOfHelm ? entry.helmArchive(in: world) : entry.contents(cache: cache, in: world)
            } catch let failure as Failure where failure.code == "helm-missing" {
                // No machine needs it, and an operator may have a helm already.
                progress("\(entry.path)\tleft out, so operators have to install helm: \(failure.message)")
                continue
            }
            try await target.write(bytes, to: StoreKey(entry.path), when: .always)
            try await mark(entry)
            let note = former == nil ? "" : "; it replaces another file, so update every cluster that uses this mirror"
            progress("\(entry.path)\tcopied, \(bytes.count) bytes\(note)")
            copied.append(entry)
        }
        return copied
    }

    /// The digest of a file whose copy is complete; in a directory, only if the file still has it.
    func digest(of path: String) async throws -> String? {
        guard let line = try await target.read(StoreKey(path + ".sha256"))?.bytes else { return nil }
        let digest = String(decoding: line.prefix(64), as: UTF8.self)
        guard let file = file(at: path) else { return digest }
        return FileManager.default.contents(atPath: file)?.sha256 == digest ? digest : nil
    }

    /// Where a directory has a file.
    func file(at path: String) -> String? { (target as? FileStore).map { "\($0.directory)/\(path)" } }

    /// Says that a file is complete.
    func mark(_ entry: AssetLock.Entry) async throws {
        try await target.write(Array("\(entry.sha256)\n".utf8), to: StoreKey(entry.path + ".sha256"), when: .always)
    }

    /// Adds files to the repository's lock file; of two archives for one purpose, clusters keep taking the first.
    func list(_ entries: [AssetLock.Entry]) async throws {
        let key = try StoreKey(AssetLock.objectName)
        let found = try await target.read(key)
        guard var document = try? JSONValue(parsing: found?.bytes ?? Array(#"{"assets": []}"#.utf8)),
            var listed = document["assets"]?.array
        else {
            throw CommandFailure(
                "\(key) of the mirror is not a valid lock file",
                remedy: "put it back, or delete it and copy every cluster's files again"
            )
        }
        // A release that knows only amd64 takes the first archive of an image.
        for entry in Architecture.allCases.flatMap({ kind in entries.filter { $0.architecture == kind } }) {
            let new = try JSONValue(parsing: ClusterSecrets.encoded(AssetResolver.LockEntry(entry)))
            if let place = listed.firstIndex(where: { $0["path"] == new["path"] }) {
                listed[place] = listed[place]["sha256"] == new["sha256"] ? new.overlaid(with: listed[place]) : new
            } else {
                listed.append(new)
            }
        }
        document["assets"] = .array(listed)
        try await target.write(document.encoded(), to: key, when: found.map { .version($0.version) } ?? .absent)
    }
}
