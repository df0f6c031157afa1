// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import NodeOS
import SystemPackage

/// The host's files, by absolute paths.
enum LocalFiles {
    private static let host = FileTree(root: "/")

    /// Identifies a file independently of its path.
    struct Identity: Hashable, Sendable {
        var device: UInt64
        var inode: UInt64

        /// The device as `major:minor`, in the format of losetup(8).
        var deviceNumbers: String {
            // See makedev(3) for the layout.
            let major = (device >> 8 & 0xFFF) | (device >> 32 & ~0xFFF)
            let minor = (device & 0xFF) | (device >> 12 & 0xFFFF_FF00)
            return "\(major):\(minor)"
        }
    }

    /// Whether the path exists, including dangling links.
    static func exists(_ path: FilePath) -> Bool {
        var status = stat()
        return lstat(path.string, &status) == 0
    }

    static func isDirectory(_ path: FilePath) -> Bool {
        var status = stat()
        return stat(path.string, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    }

    static func identity(of path: FilePath) -> Identity? {
        var status = stat()
        guard stat(path.string, &status) == 0 else { return nil }
        return Identity(device: UInt64(status.st_dev), inode: UInt64(status.st_ino))
    }

    static func size(of path: FilePath) -> Int64? {
        var status = stat()
        return stat(path.string, &status) == 0 ? Int64(status.st_size) : nil
    }

    static func read(_ path: FilePath) throws -> [UInt8]? {
        do {
            return try host.read(path)
        } catch {
            if error.code == "not-found" { return nil }
            throw failure("read", path, error)
        }
    }

    /// The text of a kernel file without the final newline; `nil` if it cannot be read, for example because the process
    /// just ended.
    static func text(_ path: FilePath) -> String? {
        guard let bytes = try? read(path) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self)
        return text.hasSuffix("\n") ? String(text.dropLast()) : text
    }

    /// The names in a directory, sorted; empty if it does not exist.
    static func list(_ path: FilePath) -> [String] {
        guard let names = try? host.list(path) else { return [] }
        return names.map(\.legible)
    }

    /// Writes a file atomically.
    static func write(
        _ bytes: [UInt8],
        to path: FilePath,
        mode: FilePermissions = [.ownerReadWrite, .groupRead, .otherRead]
    )
        throws
    {
        do {
            try host.write(bytes, to: path, FileAttributes(mode: UInt16(mode.rawValue)))
        } catch {
            throw failure("write", path, error)
        }
    }

    /// Writes to a file in place, as required for kernel files.
    static func overwrite(_ path: FilePath, _ text: String) throws {
        do {
            let file = try FileDescriptor.open(path, .writeOnly, options: .closeOnExec)
            _ = try file.closeAfter { try file.writeAll(text.utf8) }
        } catch {
            throw failure("write \"\(text)\" to", path, error)
        }
    }

    /// Sets the length of a sparse file, creating it if necessary.
    static func setSize(_ size: Int64, of path: FilePath) throws {
        do {
            let file = try FileDescriptor.open(
                path,
                .writeOnly,
                options: [.create, .closeOnExec],
                permissions: .ownerReadWrite
            )
            try file.closeAfter { try check(ftruncate(file.rawValue, off_t(size))) }
        } catch {
            throw failure("set the size of", path, error)
        }
    }

    /// Creates a directory and its missing parents; `mode` applies to the last one if it is new.
    static func makeDirectory(
        _ path: FilePath,
        mode: FilePermissions = [.ownerReadWriteExecute, .groupReadExecute, .otherReadExecute]
    )
        throws
    {
        if isDirectory(path) { return }
        let parent = path.removingLastComponent()
        if parent != path, !parent.isEmpty { try makeDirectory(parent) }
        guard mkdir(path.string, mode.rawValue) == 0 || errno == EEXIST else {
            throw failure("create directory", path, Errno(rawValue: errno))
        }
    }

    static func link(_ path: FilePath, to target: String) throws {
        do {
            try host.link(path, to: target)
        } catch {
            throw failure("link", path, error)
        }
    }

    static func remove(_ path: FilePath) throws {
        guard unlink(path.string) == 0 || errno == ENOENT else { throw failure("remove", path, Errno(rawValue: errno)) }
    }

    /// Removes an empty directory; `false` if it is not empty or in use.
    @discardableResult
    static func removeDirectory(_ path: FilePath) -> Bool { rmdir(path.string) == 0 || errno == ENOENT }

    static func rename(_ path: FilePath, to target: FilePath) throws {
        guard Glibc.rename(path.string, target.string) == 0 else {
            throw failure("rename to \(target)", path, Errno(rawValue: errno))
        }
    }

    private static func check(_ result: CInt) throws {
        if result != 0 { throw Errno(rawValue: errno) }
    }

    private static func failure(_ verb: String, _ path: FilePath, _ error: any Error) -> Failure {
        // NodeOS has already named the attempt and the path, which would otherwise be printed twice.
        let cause: any Error = (error as? Failure)?.cause ?? error
        let hint = (cause as? Errno) == .permissionDenied || (cause as? Errno) == .notPermitted ? "run as root" : nil
        return Failure(.permanent, code: "local-file", "cannot \(verb) \(path)", hint: hint, cause: cause)
    }
}
