// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTasks
import SystemPackage

extension Baseline.Original {
    /// Whether everything below the path is the node's.
    var isExclusive: Bool { if case .emptyDirectory = self { true } else { self == .nothing } }

    /// What going back does to the path, for a plan; `nil` for a directory that stays.
    var verb: String? {
        switch self {
        case .nothing, .noLink, .noArchive: "remove"
        case .noDirectory: "remove if empty:"
        case .emptyDirectory: "empty"
        case .file, .link: "restore"
        case .directory: nil
        }
    }

    /// Puts back what was at a path; can be repeated, and never deletes anything in a file system mounted below it.
    func restore(_ path: FilePath, on node: any NodeWriter) async throws {
        let now = try await node.status(of: path)
        switch self {
        case .nothing, .emptyDirectory:
            // The administrator may have given the directory a disk of its own.
            let isMountPoint = try await node.mounts().contains { $0.path == path }
            guard self != .nothing || isMountPoint else { return try await node.remove(path) }
            for name in try await node.contents(of: path) { try await node.remove(path.appending(name)) }
            if case .emptyDirectory(let mode) = self { try await DirectoryTask(path, mode: mode).converge(on: node) }
        case .noLink:
            if now?.kind == .symlink { try await node.remove(path) }
        case .noArchive:
            try await ArchiveTask("/", sha256: "", path: path, ensure: .absent).converge(on: node)
        case .noDirectory:
            if now?.kind == .directory, try await node.list(path).isEmpty { try await node.remove(path) }
        case .directory(let mode):
            if let now, now.mode != mode { try await node.setAttributes(FileAttributes(mode: mode), of: path) }
        case .file(let digest, let mode, let uid, let gid):
            // An earlier attempt may have restored it, and deleted the copy.
            if (try? await node.sha256(of: path)) == digest, now?.mode == mode, now?.uid == uid, now?.gid == gid {
                return
            }
            let bytes = try await node.read(Baseline.copies.appending(digest))
            if now?.kind == .symlink { try await node.remove(path) }
            try await Self.restoreDirectory(of: path, on: node)
            try await node.write(bytes, to: path, attributes: FileAttributes(mode: mode, uid: uid, gid: gid))
        case .link(let target):
            try await Self.restoreDirectory(of: path, on: node)
            try await node.link(path, to: target)
        }
    }

    /// Purging a package deletes its configuration files, and then their directory.
    private static func restoreDirectory(of path: FilePath, on node: any NodeWriter) async throws {
        let directory = path.removingLastComponent()
        guard try await node.status(of: directory) == nil else { return }
        try await restoreDirectory(of: directory, on: node)
        try await node.makeDirectory(directory, attributes: FileAttributes(mode: 0o755))
    }
}
