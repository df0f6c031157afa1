// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import NodeProtocols
import Processes
import SystemPackage

extension FileTree {
    /// The host's files, by absolute paths.
    static let host = FileTree(root: "/")
}

/// What the local cloud needs besides a node's `FileTree`, mostly for the kernel's files and for disk images.
extension FilePath {
    /// Whether the path exists, including dangling links.
    var exists: Bool { hostStatus(of: self, followingLinks: false) != nil }
    var isDirectory: Bool { hostStatus(of: self).map { $0.st_mode & S_IFMT == S_IFDIR } ?? false }
    var fileSize: Int64? { hostStatus(of: self).map { Int64($0.st_size) } }
    var identity: FileIdentity? {
        hostStatus(of: self).map { FileIdentity(device: UInt64($0.st_dev), inode: UInt64($0.st_ino)) }
    }

    /// The names in a directory, sorted; empty if it does not exist.
    var entries: [String] {
        get throws { try FileTree.host.list(self).map(\.legible) }
    }

    /// The text without the final newline; `nil` if it cannot be read, for example because the process just ended.
    var kernelText: String? {
        guard let bytes = try? FileTree.host.read(self) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self)
        return text.hasSuffix("\n") ? String(text.dropLast()) : text
    }

    /// The file's bytes; `nil` if it does not exist.
    func contents() throws -> [UInt8]? {
        do {
            return try FileTree.host.read(self)
        } catch {
            if error.code == "not-found" { return nil }
            throw error
        }
    }

    /// Writes to the file in place, as required for kernel files.
    func overwrite(with text: String) throws {
        do {
            let file = try FileDescriptor.open(self, .writeOnly, options: .closeOnExec)
            _ = try file.closeAfter { try file.writeAll(text.utf8) }
        } catch let number as Errno {
            throw Failure.system(number.rawValue, "cannot write \"\(text)\" to", self)
        }
    }

    /// Sets the length of a sparse file, creating it if necessary.
    func setSize(_ size: Int64) throws {
        let file = Glibc.open(string, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        defer { if file >= 0 { _ = Glibc.close(file) } }
        if file < 0 || ftruncate(file, off_t(size)) != 0 { throw Failure.system(errno, "cannot set the size of", self) }
    }

    /// Creates the directory and its missing parents; `mode` applies to the last one if it is new.
    ///
    /// Nothing is synced, which the file system of control groups would refuse.
    func makeDirectory(mode: UInt16 = 0o755) throws {
        if isDirectory { return }
        let above = removingLastComponent()
        if above != self, !above.isEmpty { try above.makeDirectory() }
        guard mkdir(string, mode_t(mode)) == 0 || errno == EEXIST else {
            throw Failure.system(errno, "cannot create the directory", self)
        }
    }

    /// Removes an empty directory; `false` if it is not empty or in use.
    @discardableResult
    func removeIfEmpty() -> Bool { rmdir(string) == 0 || errno == ENOENT }
}

private func hostStatus(of path: FilePath, followingLinks: Bool = true) -> stat? {
    var status = stat()
    let result = followingLinks ? stat(path.string, &status) : lstat(path.string, &status)
    return result == 0 ? status : nil
}
