// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import SystemPackage

/// A package manager's fcntl(2) lock, inspected from outside.
struct LockFile: Sendable {
    let path: FilePath

    /// The process that holds a lock.
    struct Owner: Sendable, Equatable, CustomStringConvertible {
        let pid: Int32
        /// Its command line, at most 80 characters; empty if it cannot be read.
        let command: String

        init(pid: Int32) {
            self.pid = pid
            let bytes = forHint { try FileTree(root: "/").read(FilePath("/proc/\(pid)/cmdline")) } ?? []
            let words = String(decoding: bytes.map { $0 == 0 ? 32 : $0 }, as: UTF8.self).split(separator: " ")
            command = String(words.joined(separator: " ").prefix(80))
        }

        var description: String {
            // The kernel reports no pid for a process in another PID namespace.
            guard pid > 0 else { return "a process in another PID namespace" }
            return "process \(pid)" + (command.isEmpty ? "" : " (\(command))")
        }
    }

    /// Throws if a process holds the lock.
    func requireUnlocked() throws(Failure) {
        if let owner = try owner() { throw .busy(path, heldBy: owner) }
    }

    /// The process that holds the lock, if any.
    func owner() throws(Failure) -> Owner? {
        let descriptor = open(path.string, O_RDWR | O_CLOEXEC | O_NOFOLLOW)
        if descriptor < 0 {
            if errno == ENOENT { return nil }
            throw .system(errno, "cannot open the lock", path)
        }
        defer { close(descriptor) }
        var lock = flock()
        lock.l_type = Int16(F_WRLCK)
        lock.l_whence = Int16(SEEK_SET)
        if fcntl(descriptor, F_GETLK, &lock) != 0 { throw .system(errno, "cannot check the lock", path) }
        guard lock.l_type != Int16(F_UNLCK) else { return nil }
        return Owner(pid: lock.l_pid)
    }
}
