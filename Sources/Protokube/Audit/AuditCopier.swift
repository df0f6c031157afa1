// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import StateStore
import SystemPackage

/// Copies what the store lacks of this machine's audit log, which it finds out from the store alone.
struct AuditCopier {
    /// The most bytes of the log in one segment.
    var segmentSize = 8 << 20
    /// The current file, beside which the API server keeps the full ones under names that sort before it.
    let log: FilePath
    let machine: String
    let archive: AuditArchive
    /// The most that the store should keep, given what it has.
    let room: (_ used: Int) throws -> Int

    /// Returns whether the log has begun.
    func copy(with key: ReaderKey, at now: Date) async throws -> Bool {
        let folder = log.removingLastComponent()
        guard FileManager.default.fileExists(atPath: log.string) else { return false }
        // All are opened at once, so that a rotation cannot hide one.
        var files: [(id: String, descriptor: FileDescriptor)] = []
        defer { for file in files { try? file.descriptor.close() } }
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.string).sorted()
        where name.hasSuffix(".log") {
            let descriptor = try FileDescriptor.open(folder.appending(name), .readOnly, options: .closeOnExec)
            files.append(("", descriptor))
            files[files.count - 1].id = try String(read(descriptor, at: 0, count: 256).sha256.prefix(16))
        }
        var segments = try await archive.segments()
        let own = segments.filter { $0.machine == machine }
        // Earlier files may only be missing because the store had no room for them.
        let first = files.lastIndex { file in own.contains { $0.file == file.id } } ?? 0
        let limit = try room(segments.reduce(0) { $0 + $1.size })
        // Also before, since a full disk would take nothing.
        segments = try await archive.prune(segments, to: limit, at: now)
        for (id, descriptor) in files[first...] {
            var offset = own.filter { $0.file == id }.map(\.end).max() ?? 0
            // A busy server would never let it reach the end.
            let size = Int(try descriptor.seek(offset: 0, from: .end))
            while offset < size {
                var lines = try read(descriptor, at: offset, count: min(segmentSize, size - offset))
                // A line that is longer than a segment is split.
                let whole =
                    lines.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 }
                    ?? (lines.count == segmentSize ? segmentSize : 0)
                guard whole > 0 else { break }
                lines.removeLast(lines.count - whole)
                offset += whole
                segments.append(try await archive.add(lines, of: id, endingAt: offset, on: machine, with: key))
            }
        }
        return try await archive.prune(segments, to: limit, at: now).contains { $0.machine == machine }
    }

    private func read(_ descriptor: FileDescriptor, at offset: Int, count: Int) throws -> [UInt8] {
        try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            filled = try descriptor.read(fromAbsoluteOffset: Int64(offset), into: UnsafeMutableRawBufferPointer(buffer))
        }
    }

    /// The most that a store keeps.
    ///
    /// A directory or a server may share a disk with kubelet, which evicts below 15 %, and with the backups. Where that
    /// disk can be measured, the log leaves a fifth of it and 2 GiB free, and shrinks to 16 MiB for that.
    static func room(in store: String, used: Int) throws -> Int {
        guard store.hasPrefix("file:") || store.hasPrefix("http") else { return AuditArchive.limit }
        guard let url = URL(string: store), url.isFileURL else { return AuditArchive.limit / 8 }
        let disk = try FileManager.default.attributesOfFileSystem(forPath: url.path)
        let size = (disk[.systemSize] as? UInt64).map { Int($0) } ?? 0
        let spare = Int(try FreeSpace.available(in: FilePath(url.path))) - size / 5 - (2 << 30)
        return min(max(used + spare, 16 << 20), AuditArchive.limit / 8)
    }
}
