// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import SystemPackage

/// Prevents two runs from converging the same tree at once; the kernel releases the lock when the process ends.
struct RunLock {
    private let descriptor: FileDescriptor
    static let name = "nodeup.lock"

    /// Takes the lock.
    ///
    /// - Parameters:
    ///   - root: The tree to converge.
    ///   - wait: Receives a message before the call waits for another run; `nil` to fail instead of waiting.
    /// - Returns: The lock, held until ``release()``.
    /// - Throws: ``Failure`` `already-running` with the process ID of the other run.
    static func acquire(below root: FilePath, waiting wait: ((String) -> Void)? = nil) throws -> RunLock {
        let directory = try openDirectory(below: root)
        defer { try? directory.close() }
        let number = openat(directory.rawValue, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard number >= 0 else { throw failed("opening the run lock \(path(below: root))", errno) }
        let descriptor = FileDescriptor(rawValue: number)
        guard take(descriptor) || wait.map({ outlast(descriptor, telling: $0) }) == true else {
            let owner = owner(of: descriptor)
            try? descriptor.close()
            throw Failure(
                .transient,
                code: "already-running",
                "another nodeup\(owner) is already converging \(root)",
                hint: "wait for it to finish; `nodeup status` shows its progress"
            )
        }
        do {
            try descriptor.resize(to: 0)
            _ = try descriptor.writeAll(toAbsoluteOffset: 0, "\(getpid())\n".utf8)
        } catch {
            try? descriptor.close()
            let full = (error as? Errno) == .noSpace
            throw Failure(
                .permanent,
                code: full ? "disk-full" : "lock-failed",
                "writing the run lock \(path(below: root)) failed",
                hint: full ? "free space below \(root) (df -h)" : "make run/kopslite below \(root) writable",
                cause: error
            )
        }
        return RunLock(descriptor: descriptor)
    }

    /// Opens `run/kopslite`, and creates it if necessary; links are not followed, because they could lead out of the
    /// root.
    private static func openDirectory(below root: FilePath) throws -> FileDescriptor {
        var current = open(root.string, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard current >= 0 else { throw failed("opening \(root)", errno) }
        var path = root
        for component in ["run", "kopslite"] {
            let above = current
            path.append(component)
            defer { close(above) }
            guard mkdirat(current, component, 0o755) == 0 || errno == EEXIST else {
                throw failed("creating \(path) for the run lock", errno)
            }
            let next = openat(current, component, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW)
            guard next >= 0 else { throw failed("opening \(path) for the run lock", errno) }
            current = next
        }
        return FileDescriptor(rawValue: current)
    }

    static func path(below root: FilePath) -> FilePath { root.appending("run/kopslite").appending(name) }

    private static func failed(_ what: String, _ number: Int32) -> Failure {
        Failure(
            .permanent,
            code: "lock-failed",
            "\(what) failed",
            hint: "run nodeup as root, and make sure that run and run/kopslite are directories",
            cause: Errno(rawValue: number)
        )
    }

    /// Releases the lock.
    func release() { try? descriptor.close() }

    /// Takes the lock unless another run has it.
    ///
    /// Someone who only looks holds a shared lock for an instant, which blocks an exclusive lock but not another shared
    /// one.
    private static func take(_ descriptor: FileDescriptor) -> Bool {
        for _ in 0..<100 {
            if flock(descriptor.rawValue, LOCK_EX | LOCK_NB) == 0 { return true }
            guard flock(descriptor.rawValue, LOCK_SH | LOCK_NB) == 0 else { return false }
        }
        return false
    }

    /// Waits until the other run ends, however long that takes.
    private static func outlast(_ descriptor: FileDescriptor, telling wait: (String) -> Void) -> Bool {
        wait("waiting for another nodeup\(owner(of: descriptor)) on this machine to finish")
        while flock(descriptor.rawValue, LOCK_EX) != 0 { guard errno == EINTR else { return false } }
        return true
    }

    static func owner(of descriptor: FileDescriptor) -> String {
        var bytes = [UInt8](repeating: 0, count: 32)
        let count = bytes.withUnsafeMutableBytes { (try? descriptor.read(fromAbsoluteOffset: 0, into: $0)) ?? 0 }
        let text = String(decoding: bytes[..<count], as: UTF8.self).prefix { $0.isNumber }
        return text.isEmpty ? "" : " (pid \(text))"
    }
}
