// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Crypto
package import EtcdRecords
package import Foundation
package import StateStore
import SystemPackage

/// A cluster's specs and keys, and perhaps a backup of etcd, which only its operators' keyring opens.
///
/// - Shape: one line of JSON, ``Header``, and then frames: a length of four bytes, big-endian, and that many bytes of
///   ChaCha20-Poly1305. The first frame has the ``SavedState``, and each other one a chunk of the snapshot.
package struct BackupFile {
    /// Fills as much of a number of bytes as is left.
    private typealias Reader = (Int) throws -> [UInt8]

    private struct Header: Codable {
        static let ownKind = "kopslite-backup"

        var kind = ownKind
        var format = StoredFormat.current
        let cluster: String
        /// The ID of the operators' key from which the file's key is derived.
        let key: String
        let salt: String
    }

    /// The same for all frames, with their number as the nonce.
    private struct Seal {
        let key: SymmetricKey
        let header: [UInt8]

        init(_ header: Header, line: [UInt8], with reader: ReaderKey) {
            key = SymmetricKey(data: reader.derivedKey(for: "backup file \(header.salt)"))
            self.header = line
        }

        func write(_ bytes: [UInt8], at index: Int, to append: (Data) throws -> Void) throws {
            let box = try ChaChaPoly.seal(bytes, using: key, nonce: Self.nonce(index), authenticating: header)
            try append(withUnsafeBytes(of: UInt32(bytes.count + Self.tagLength).bigEndian) { Data($0) })
            try append(box.ciphertext)
            try append(box.tag)
        }

        func open(_ bytes: [UInt8], at index: Int) -> [UInt8]? {
            try? [UInt8](
                ChaChaPoly.open(
                    .init(
                        nonce: Self.nonce(index),
                        ciphertext: bytes.dropLast(Self.tagLength),
                        tag: bytes.suffix(Self.tagLength)
                    ),
                    using: key,
                    authenticating: header
                )
            )
        }

        static let tagLength = 16

        private static func nonce(_ index: Int) throws -> ChaChaPoly.Nonce {
            try ChaChaPoly.Nonce(data: [0, 0, 0, 0] + withUnsafeBytes(of: UInt64(index).bigEndian) { [UInt8]($0) })
        }
    }

    private static let frameLimit = 128 << 20
    private static let headerLimit = 1024

    /// A path or an object's URL, for messages.
    private let name: String
    private let cluster: String
    private let keyring: Keyring

    package init(_ name: String, with keyring: Keyring) {
        self.name = name
        cluster = keyring.cluster
        self.keyring = keyring
    }

    /// Whether a file begins as one of these does.
    package static func isAt(_ path: String) throws -> Bool {
        let file = try open(path)
        defer { try? file.close() }
        return try SnapshotFile.read(file, headerLimit).prefix { $0 != 10 }.firstRange(of: Array(Header.ownKind.utf8))
            != nil
    }

    /// Writes a state, followed by the pieces of the backup that it names.
    package func write(
        _ state: SavedState,
        pieces: @escaping SnapshotPieces,
        to append: (Data) throws -> Void
    ) async throws {
        let reader = try keyring.key(of: .admin)
        let header = Header(cluster: cluster, key: reader.id, salt: UUID().uuidString)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        let line = try [UInt8](encoder.encode(header))
        try append(Data(line + [10]))
        let seal = Seal(header, line: line, with: reader)
        try seal.write([UInt8](encoder.encode(state)), at: 0, to: append)
        var index = 0
        try await pieces { piece in
            index += 1
            try seal.write(piece, at: index, to: append)
        }
    }

    /// Reads the file with that name, passes on the pieces of its snapshot, and returns its state once all is verified.
    @discardableResult
    package func read(_ take: ([UInt8]) async throws -> Void = { _ in }) async throws -> SavedState {
        let file = try Self.open(name)
        defer { try? file.close() }
        return try await read(from: { try SnapshotFile.read(file, $0) }, take)
    }

    /// The key to which the file with that name is sealed, if that has been distrusted since.
    package func distrustedKey() throws -> String? {
        let file = try Self.open(name)
        defer { try? file.close() }
        return try distrustedKey(of: SnapshotFile.read(file, Self.headerLimit))
    }

    /// The same for an object of a store that has been opened.
    package func distrustedKey(of bytes: [UInt8]) throws -> String? {
        let line = bytes.prefix(Self.headerLimit).prefix { $0 != 10 }
        let key = try JSONDecoder().decode(Header.self, from: Data(line)).key
        return keyring.keys(of: .admin).contains { $0.id == key } ? nil : key
    }

    /// Why an operator has to confirm a source that is sealed with a distrusted key.
    package static func doubt(about source: String, sealedWith key: String) -> String {
        "\(source) is sealed with the key \(key), which has been distrusted, so whoever had that key may have written it"
    }

    /// Reads an object of a store.
    package func read(_ bytes: [UInt8]) async throws -> SavedState {
        var rest = bytes[...]
        return try await read(
            from: { count in
                defer { rest = rest.dropFirst(count) }
                return Array(rest.prefix(count))
            },
            { _ in }
        )
    }

    private func read(from next: Reader, _ take: ([UInt8]) async throws -> Void) async throws -> SavedState {
        let seal = try seal(from: next)
        let first = try frame(0, from: next, seal)
        guard let state = try? JSONDecoder().decode(SavedState.self, from: Data(first)) else {
            throw damage("its list of contents cannot be read")
        }
        for index in 0..<(state.backup?.chunks.count ?? 0) { try await take(frame(index + 1, from: next, seal)) }
        guard try next(1).isEmpty else { throw damage("something has been appended to it") }
        return state
    }

    private func seal(from next: Reader) throws -> Seal {
        var line: [UInt8] = []
        while line.count < Self.headerLimit, let byte = try next(1).first, byte != 10 { line.append(byte) }
        try StoredFormat.check(line, of: name)
        guard let header = try? JSONDecoder().decode(Header.self, from: Data(line)), header.kind == Header.ownKind
        else {
            throw CommandFailure(
                "\(name) is not a sealed backup, or its beginning is damaged",
                remedy: "use a file that etcd export has written without --plain"
            )
        }
        guard header.cluster == cluster else {
            throw CommandFailure(
                "\(name) is a backup of the cluster \(header.cluster.onOneLine), not of \(cluster)",
                remedy: "name that cluster, or use a backup of this one"
            )
        }
        guard let reader = try keyring.key(of: .admin).lineage.first(where: { $0.id == header.key }) else {
            throw Failure(
                .permanent,
                code: "keyring-foreign",
                "\(name) is sealed to the operators' key \(header.key.onOneLine), which this keyring does not have",
                hint: "pass that cluster's newest keyring, or its recovery keyring, with --keyring FILE"
            )
        }
        return Seal(header, line: line, with: reader)
    }

    private func frame(_ index: Int, from next: Reader, _ seal: Seal) throws -> [UInt8] {
        let start = try next(4)
        let length = start.reduce(0) { $0 << 8 | Int($1) }
        guard start.count == 4 else { throw damage("it is cut off") }
        guard (Seal.tagLength...Self.frameLimit).contains(length) else { throw damage("it has been altered") }
        let bytes = try next(length)
        guard bytes.count == length else { throw damage("it is cut off") }
        guard let opened = seal.open(bytes, at: index) else { throw damage("it has been altered") }
        return opened
    }

    private func damage(_ reason: String) -> CommandFailure {
        CommandFailure("\(name) cannot be used: \(reason)", remedy: "copy it again, or use another backup")
    }

    /// It is read twice, so that nothing is written before all of it has been verified.
    private static func open(_ path: String) throws -> FileDescriptor {
        do {
            guard try FilePath(path).stat().type == .regular else {
                let isDirectory = try FilePath(path).stat().type == .directory
                throw CommandFailure(
                    "\(path) is not a regular file",
                    remedy: isDirectory
                        ? "name a file; recover takes a second store as file://\(URL(fileURLWithPath: path).path)"
                        : "save the backup to a file first"
                )
            }
            return try FileDescriptor.open(path, .readOnly, options: .closeOnExec)
        } catch let error as Errno {
            throw CommandFailure("\(path) cannot be read: \(error)", remedy: "check the path")
        }
    }
}
