// SPDX-License-Identifier: Apache-2.0
import SystemPackage

/// Looks up single values in the database of a snapshot, which no program of etcd before 3.6 prints.
///
/// All positions are offsets in the file, and all numbers are little-endian.
///
/// - Source: bbolt's `page.go`, `bucket.go` and `Tx.WriteTo`, which puts the current meta page first.
struct BoltReader {
    private static let magic = 0xED0C_DAED
    /// The size of a page's header, of each of its elements, and of a bucket's header.
    private static let unit = 16
    /// Nothing that is looked up here is longer.
    private static let longest = 256
    /// No tree is deeper, unless its pages form a loop.
    private static let deepest = 16
    private static let damage = BackupDamage("backup-snapshot-unreadable", "it holds no database of etcd")

    let file: FileDescriptor

    /// The beginning of a value; `nil` if the bucket or the key does not exist.
    ///
    /// - Throws: ``BackupDamage`` `backup-snapshot-unreadable`; `Errno`.
    func text(_ key: String, in bucket: String) throws -> String? {
        guard try number(at: 16) == Self.magic else { throw Self.damage }
        guard let header = try find(bucket, below: page(namedAt: 32))?.start else { return nil }
        // A small bucket has no page of its own, but follows its header.
        let root = try number(at: header) == 0 ? header + Self.unit : page(namedAt: header)
        return try find(key, below: root).map { String(decoding: try bytes($0.size, at: $0.start), as: UTF8.self) }
    }

    /// Where the value of a key is.
    private func find(_ key: String, below root: Int) throws -> (start: Int, size: Int)? {
        var current = root
        for _ in 0..<Self.deepest {
            let kind = try number(at: current + 8, size: 2)
            guard kind == 1 || kind == 2 else { break }
            let isLeaf = kind == 2
            var child: Int?
            for index in 0..<(try number(at: current + 10, size: 2)) {
                let element = current + Self.unit * (index + 1)
                // The element of a leaf begins with flags.
                let fields = isLeaf ? element + 4 : element
                let (start, size) = (try element + number(at: fields), try number(at: fields + 4))
                let name = try bytes(size, at: start)
                if key.utf8.lexicographicallyPrecedes(name) { break }
                if isLeaf, key.utf8.elementsEqual(name) { return (start + size, try number(at: fields + 8)) }
                if !isLeaf { child = try page(namedAt: fields + 8) }
            }
            guard let child else { return nil }
            current = child
        }
        throw Self.damage
    }

    private func page(namedAt position: Int) throws -> Int {
        let size = try number(at: 24)
        guard (512...65_536).contains(size) else { throw Self.damage }
        // The upper half of a page's number would be beyond any quota.
        return try number(at: position) * size
    }

    private func number(at position: Int, size: Int = 4) throws -> Int {
        try bytes(size, at: position).reversed().reduce(0) { $0 << 8 | Int($1) }
    }

    private func bytes(_ size: Int, at position: Int) throws -> [UInt8] {
        let count = min(size, Self.longest)
        try file.seek(offset: Int64(position), from: .start)
        let found = try SnapshotFile.read(file, count)
        guard found.count == count else { throw Self.damage }
        return found
    }
}
