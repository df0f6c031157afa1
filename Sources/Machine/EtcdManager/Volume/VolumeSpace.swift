// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
public import SystemPackage

/// The space on a member's volume, and how much of it the database may use.
public struct VolumeSpace: Sendable, Equatable {
    /// The size of the file system, in bytes.
    public var size: Int64
    /// The space that etcd can still use, in bytes.
    public var free: Int64
    /// The largest size of the database, in bytes: `--quota-backend-bytes`.
    public let quota: Int64

    /// The space for etcd's log in bytes: the five files of 64 MB that it keeps, and a preallocated one.
    static let log: Int64 = 384 << 20
    /// The space that must stay free, in bytes.
    static let reserve: Int64 = 256 << 20
    /// The largest quota that etcd recommends, in bytes.
    ///
    /// - Source: etcd's documentation of system limits.
    static let largestQuota: Int64 = 8 << 30
    /// Quotas are multiples of this many bytes, so that small differences between file systems do not restart etcd.
    private static let grain: Int64 = 64 << 20

    /// Calculates the quota as a third of the space besides the log and the reserve.
    ///
    /// The other thirds are for a backup and a test restore of it; a defragmentation takes the place of either.
    ///
    /// - Parameters:
    ///   - size: The size of the file system, in bytes.
    ///   - free: The space that etcd can still use, in bytes.
    ///   - database: The size of the database. If it is older than quotas and larger than this one, it may use all of
    ///     the space, since a restarted etcd must not reject what it accepted before.
    ///   - declaredQuota: It counts as far as the volume has room for it, unless the database is larger already.
    public init(size: Int64, free: Int64, database: Int64 = 0, declaredQuota: Int64? = nil) {
        self.size = size
        self.free = free
        // Most file systems reserve 5% for root.
        let rest = size - size / 20 - Self.log - Self.reserve
        let third = max(Self.grain, rest / 3 / Self.grain * Self.grain)
        if let declaredQuota, database <= min(declaredQuota, third) + Self.grain {
            quota = min(declaredQuota, third)
            return
        }
        let regular = Self.quota(rest / 3)
        // Under a declared quota, the database may have outgrown the largest one.
        let all = database > Self.largestQuota + Self.grain ? rest / Self.grain * Self.grain : Self.quota(rest)
        quota = database > regular + Self.grain ? max(regular, all) : regular
    }

    private static func quota(_ bytes: Int64) -> Int64 {
        min(largestQuota, max(grain, bytes / grain * grain))
    }

    /// Whether etcd cannot even create another log file, which makes it exit.
    var isFull: Bool { free < 64 << 20 }

    /// The space needed for a copy of this size, in bytes, such as a backup or a defragmented database.
    func needed(for copy: Int64) -> Int64 { max(copy + Self.reserve, min(size / 10, Self.largestQuota)) }

    /// Measures the size and free space of a directory's file system with statvfs(3).
    ///
    /// A missing directory counts as part of its parent.
    ///
    /// - Throws: ``Failure`` `backup-file-failed` (transient).
    public static func measure(_ directory: FilePath) throws -> (size: Int64, free: Int64) {
        var path = directory
        while true {
            var found = statvfs()
            if path.withPlatformString({ statvfs($0, &found) }) == 0 {
                return (Int64(found.f_blocks) * Int64(found.f_frsize), Int64(found.f_bavail) * Int64(found.f_frsize))
            }
            let error = Errno(rawValue: errno)
            guard error == .noSuchFileOrDirectory, path.removeLastComponent() else {
                throw Failure.file(error, "cannot measure", directory)
            }
        }
    }
}

/// Measures the size and free space of a directory's file system, in bytes.
public typealias VolumeSpaceProbe = @Sendable (FilePath) throws -> (size: Int64, free: Int64)
