// SPDX-License-Identifier: Apache-2.0
import CoreFoundation
import Glibc
import NodeOS
import SystemPackage

extension RunLock {
    /// The state of the lock, seen without taking it; two equal values mean that no run began in between.
    struct Snapshot: Sendable, Equatable {
        /// Whether a run is under way.
        var isHeld: Bool
        /// ` (pid 42)` for the current or last run; empty if unknown.
        var owner: String
        /// When the last run began, in nanoseconds.
        var began: Int64
    }

    /// Whether this process is converging the tree now; the process ID alone may have been reused.
    static func isHeld(below root: FilePath, by pid: Int32) throws -> Bool {
        let snapshot = try look(below: root)
        return snapshot.isHeld && snapshot.owner == " (pid \(pid))"
    }

    /// Looks at the lock without writing anything.
    static func look(below root: FilePath) throws -> Snapshot {
        let path = path(below: root)
        let descriptor: FileDescriptor
        do {
            descriptor = try FileDescriptor.open(path, .readOnly, options: [.closeOnExec, .noFollow])
        } catch Errno.noSuchFileOrDirectory {
            return Snapshot(isHeld: false, owner: "", began: 0)
        }
        return try descriptor.closeAfter {
            let began = try descriptor.modificationTime()
            let isFree = flock(descriptor.rawValue, LOCK_SH | LOCK_NB) == 0
            if isFree { flock(descriptor.rawValue, LOCK_UN) }
            return Snapshot(
                isHeld: !isFree,
                owner: owner(of: descriptor),
                began: began
            )
        }
    }
}
