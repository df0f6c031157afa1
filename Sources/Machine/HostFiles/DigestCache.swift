// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import Synchronization

/// The SHA-256 of large files, so that one that is checked again and again is read only once.
final class DigestCache: Sendable {
    /// What the kernel changes along with a file's content.
    private struct Version: Equatable {
        let file: File
        private let size: Int64
        private let modified: [Int]
        private let changed: [Int]

        /// Smaller files are read faster than it is worth to remember them, in bytes.
        private static let least: Int64 = 1 << 20
        /// Two changes within this many seconds may get the same timestamp: a few ticks of the kernel's clock, or more
        /// on a file system that keeps whole seconds.
        private static func grain(of time: timespec) -> Double { time.tv_nsec == 0 ? 3 : 0.03 }

        /// Returns `nil` if the file is small, or changed so recently that its next change might not be seen.
        init?(of descriptor: CInt, at now: Double) {
            var status = stat()
            guard fstat(descriptor, &status) == 0, status.st_size >= Self.least,
                now - status.st_ctim.seconds > Self.grain(of: status.st_ctim)
            else { return nil }
            file = File(device: UInt64(status.st_dev), inode: UInt64(status.st_ino))
            size = Int64(status.st_size)
            modified = [status.st_mtim.tv_sec, status.st_mtim.tv_nsec]
            changed = [status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
        }
    }

    private struct File: Hashable {
        let device: UInt64
        let inode: UInt64
    }

    /// The wall clock, in seconds.
    private let now: @Sendable () -> Double
    private let known = Mutex<[File: (version: Version, digest: String)]>([:])

    init(now: @escaping @Sendable () -> Double = { timespec.now.seconds }) { self.now = now }

    /// Notes the digest of a file that has just been written, once the clock has moved far enough to show its next change.
    func remember(_ digest: String, of descriptor: CInt) async throws {
        guard let version = Version(of: descriptor, at: .infinity) else { return }
        if Version(of: descriptor, at: now()) == nil { try await Task.sleep(for: .milliseconds(31)) }
        guard Version(of: descriptor, at: now()) == version else { return }
        known.withLock { $0[version.file] = (version, digest) }
    }

    /// The digest of an open file: the remembered one if the file has not changed since, otherwise that of `hash`.
    func digest(of descriptor: CInt, _ hash: () throws(Failure) -> String) throws(Failure) -> String {
        let version = Version(of: descriptor, at: now())
        if let version, let found = known.withLock({ $0[version.file] }), found.version == version {
            return found.digest
        }
        let digest = try hash()
        if let version, version == Version(of: descriptor, at: now()) {
            known.withLock { $0[version.file] = (version, digest) }
        }
        return digest
    }
}

extension timespec {
    static var now: timespec {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return time
    }

    var seconds: Double { Double(tv_sec) + Double(tv_nsec) / 1e9 }
}
