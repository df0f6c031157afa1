// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
import StateStore
package import SystemPackage

/// A snapshot on this machine's disk, read and written in chunks to save memory.
package struct SnapshotFile {
    /// In bytes; it leaves room for a seal below the size that stores read.
    static let chunkSize = StoredObject.sizeLimit - (1 << 20)

    let path: FilePath

    package init(path: FilePath) {
        self.path = path
    }

    package func size() throws -> Int64 { try opened { try $0.seek(offset: 0, from: .end) } }

    package func sha256() throws -> String {
        var hash = SHA256()
        try opened { file in
            while case let piece = try Self.read(file, 1 << 20), !piece.isEmpty { hash.update(data: piece) }
        }
        return hash.finalize().hex
    }

    /// The minor release that has written it, as in `3.6.0`; `nil` if that etcd had only just been founded.
    ///
    /// From 3.6 on, etcd marks its data. 3.5 ignores such a mark and keeps it, and the next minor then does not start.
    ///
    /// - Throws: ``BackupDamage`` `backup-snapshot-unreadable`; ``Failure`` if the file cannot be read.
    func origin() throws -> EtcdVersion? {
        try opened { file in
            let database = BoltReader(file: file)
            let marks = [
                try database.text("storageVersion", in: "meta"), try database.text("clusterVersion", in: "cluster"),
            ]
            // A cluster has the version 3.0.0 until its members have agreed on one.
            return marks.compactMap { $0.flatMap { EtcdVersion($0) } }.first { $0.description != "3.0.0" }
        }
    }

    /// Passes the file's chunks to `body` in order; the last may be shorter.
    ///
    /// - Throws: ``Failure`` if the file cannot be read, and the errors of `body`.
    func forEachChunk(of size: Int, _ body: (Int, [UInt8]) async throws -> Void) async throws {
        let open = { try FileDescriptor.open(path, .readOnly, options: .closeOnExec) }
        try await closing("cannot read", open) { file in
            var index = 0
            while case let piece = try Self.read(file, size), !piece.isEmpty {
                try await body(index, piece)
                index += 1
            }
        }
    }

    /// Creates the file, readable by its owner only, and fills it with what `body` appends.
    ///
    /// - Throws: ``Failure`` if the file exists or cannot be written, such as `backup-disk-full`, and the errors of
    ///   `body`.
    func write(_ body: (_ append: ([UInt8]) throws -> Void) async throws -> Void) async throws {
        let open = {
            try FileDescriptor.open(
                path,
                .writeOnly,
                options: [.create, .exclusiveCreate, .closeOnExec],
                permissions: .ownerReadWrite
            )
        }
        try await closing("cannot write", open) { file in
            try await body { piece in _ = try piece.withUnsafeBytes { try file.writeAll($0) } }
        }
    }

    private func closing(
        _ attempt: String,
        _ open: () throws -> FileDescriptor,
        _ body: (FileDescriptor) async throws -> Void
    ) async throws {
        do {
            let file = try open()
            do {
                try await body(file)
            } catch {
                try? file.close()
                throw error
            }
            try file.close()
        } catch let error as Errno {
            throw Failure.file(error, attempt, path)
        }
    }

    private func opened<Value>(_ body: (FileDescriptor) throws -> Value) throws -> Value {
        do {
            let file = try FileDescriptor.open(path, .readOnly, options: .closeOnExec)
            return try file.closeAfter { try body(file) }
        } catch let error as Errno {
            throw Failure.file(error, "cannot read", path)
        }
    }

    /// Reads exactly `count` bytes, or fewer at the end of the file.
    package static func read(_ file: FileDescriptor, _ count: Int) throws -> [UInt8] {
        try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            let all = UnsafeMutableRawBufferPointer(buffer)
            while filled < count {
                let found = try file.read(into: UnsafeMutableRawBufferPointer(rebasing: all[filled...]))
                if found == 0 { break }
                filled += found
            }
        }
    }
}
