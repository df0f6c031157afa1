// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import Processes
public import SystemPackage

/// Read-only access to the files of a machine or of an image.
public protocol FileSystemReader: Sendable {
    /// The status of a path, without following a final symbolic link (lstat(2)); `nil` if it does not exist.
    func status(of path: FilePath) async throws -> FileStatus?
    /// Reads a file, following symbolic links.
    func read(_ path: FilePath) async throws -> [UInt8]
    /// The SHA-256 of a file as 64 hex digits, read in pieces.
    func sha256(of path: FilePath) async throws -> String
    /// The names in a directory, sorted; empty if it does not exist.
    func list(_ path: FilePath) async throws -> [ByteString]
    /// A symbolic link's target; `nil` if the path is not a link.
    func target(of path: FilePath) async throws -> ByteString?
}

extension FileSystemReader {
    /// A file's bytes; `nil` if the path does not exist or, with `onlyRegular`, is anything else, even a link.
    package func readIfPresent(_ path: FilePath, onlyRegular: Bool = false) async throws -> [UInt8]? {
        guard let status = try await status(of: path), status.kind == .regular || !onlyRegular else { return nil }
        return try await read(path)
    }

    /// The same as text for people.
    package func text(at path: FilePath, onlyRegular: Bool = false) async throws -> String? {
        try await readIfPresent(path, onlyRegular: onlyRegular).map { ByteString(bytes: $0).legible }
    }

    /// The text of the regular file to which a path leads; `nil` if there is none, as behind a dangling link.
    package func text(behind path: FilePath) async throws -> String? {
        try await text(at: destination(of: path), onlyRegular: true)
    }

    /// The file that a symbolic link leads to; the path itself if it is not a link, or a dangling one.
    package func destination(of path: FilePath) async throws -> FilePath {
        guard try await status(of: path)?.kind == .symlink, let real = try await resolveIfPossible(path) else {
            return path
        }
        return try await status(of: real) == nil ? path : real
    }

    /// As ``resolve(_:)``; `nil` for a path that can lead nowhere, such as a circle of links.
    package func resolveIfPossible(_ path: FilePath) async throws -> FilePath? {
        let codes = ["symlink-loop", "name-too-long", "path-escapes-root"]
        do { return try await resolve(path) } catch let failure as Failure where codes.contains(failure.code) {
            return nil
        }
    }

    /// Resolves a path to the form the kernel's tables use, following every link, including the last
    /// (path_resolution(7)).
    ///
    /// Components that do not exist stay as written. Only a resolved path may be compared with one from a table.
    ///
    /// - Throws: ``Failure`` `symlink-loop`, or the reason why a link cannot be read.
    public func resolve(_ path: FilePath) async throws -> FilePath {
        var names = Array(path.components.reversed())
        var resolved: FilePath = "/"
        var linksFollowed = 0
        while let name = names.popLast() {
            if name.kind == .currentDirectory { continue }
            if name.kind == .parentDirectory {
                resolved.removeLastComponent()
                continue
            }
            let next = resolved.appending(name)
            guard let target = try await target(of: next).map({ FilePath($0) }) else {
                resolved = next
                continue
            }
            linksFollowed += 1
            // The kernel's limit.
            if linksFollowed > 40 { throw Failure.system(ELOOP, "cannot follow the symbolic links in the path", path) }
            if target.isAbsolute { resolved = "/" }
            names += target.components.reversed()
        }
        return resolved
    }
}
