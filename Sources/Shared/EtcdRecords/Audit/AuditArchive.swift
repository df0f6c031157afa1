// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
package import FoundationEssentials
import Processes
package import StateStore
import SystemPackage

/// The copies of the API servers' audit logs in a store.
///
/// - Shape: a segment is the line `kopslite-audit 1 KEY`, and then gzip's output, sealed with ChaCha20-Poly1305. The key
///   is derived from that of the control planes, so whoever can only write to the store neither reads nor forges one.
package struct AuditArchive: Sendable {
    /// The code with which protokube reports a store that denies it the copies.
    package static let deniedCode = "audit-copy-denied"
    /// The most that a bucket keeps, in bytes.
    package static let limit = 2 << 30

    private static let header = "kopslite-audit 1 "
    private let store: any StateStore
    private let layout: ClusterLayout

    package init(of cluster: String, in store: any StateStore) {
        self.store = store
        layout = ClusterLayout(clusterName: cluster)
    }

    /// All segments, oldest first.
    package func segments() async throws -> [AuditSegment] {
        try await store.list(layout.auditSegments()).compactMap { $0.parts.last.flatMap(AuditSegment.init(named:)) }
            .sorted { ($0.until, $0.from, $0.end) < ($1.until, $1.from, $1.end) }
    }

    /// Stores whole lines of a machine's file, which end at an offset.
    package func add(
        _ lines: [UInt8],
        of file: String,
        endingAt end: Int,
        on machine: String,
        with key: ReaderKey
    ) async throws -> AuditSegment {
        let packed = try await Self.gzip("--no-name", lines)
        let segment = AuditSegment(of: lines, in: file, endingAt: end, size: packed.count, on: machine)
        let box = try ChaChaPoly.seal(packed, using: Self.key(key), authenticating: Array(segment.name.utf8))
        try await store.write(
            Array("\(Self.header)\(key.id)\n".utf8) + box.combined,
            to: place(of: segment),
            when: .always
        )
        return segment
    }

    /// The lines of a segment; `nil` if it has expired meanwhile.
    ///
    /// - Throws: ``StoreError/corrupt(key:reason:)`` unless one of the keys has sealed it under that name.
    package func lines(of segment: AuditSegment, with keys: [ReaderKey]) async throws -> [UInt8]? {
        guard let bytes = try await store.read(place(of: segment))?.bytes else { return nil }
        for key in keys {
            let header = "\(Self.header)\(key.id)\n".utf8
            guard bytes.starts(with: header),
                let box = try? ChaChaPoly.SealedBox(combined: bytes.dropFirst(header.count)),
                let packed = try? ChaChaPoly.open(box, using: Self.key(key), authenticating: Array(segment.name.utf8))
            else { continue }
            return try await Self.gzip("--decompress", [UInt8](packed))
        }
        let reason = "it was altered, or sealed by a later release or with a key that the keyring lacks"
        throw StoreError.corrupt(key: "\(try place(of: segment))", reason: reason)
    }

    /// Deletes the oldest segments beyond a size, and those that have ended more than 30 days ago.
    ///
    /// As many as one machine writes in those days are never too old, since a clock may be wrong.
    ///
    /// - Returns: The others.
    @discardableResult
    package func prune(_ segments: [AuditSegment], to size: Int, at now: Date) async throws -> [AuditSegment] {
        var (total, kept) = (0, [AuditSegment]())
        for (newer, segment) in segments.reversed().enumerated() {
            total += segment.size
            let isOld = newer >= 30 * 24 && segment.until < Int(now.timeIntervalSince1970) - 30 * 86400
            if isOld || total > size {
                try await store.remove(place(of: segment), when: .always)
            } else {
                kept.append(segment)
            }
        }
        return kept.reversed()
    }

    /// The machines that have been asked for the rest of their logs, and have not answered.
    package func requested() async throws -> [String] {
        try await store.list(layout.auditRequests()).compactMap(\.parts.last)
    }

    /// Makes such a request, or takes it away.
    package func setRequested(_ isRequested: Bool, of machine: String) async throws {
        let key = try StoreKey(parts: layout.auditRequests().parts + [machine])
        guard isRequested else { return try await store.remove(key, when: .always) }
        try await store.write(Array("{}".utf8), to: key, when: .always)
    }

    private func place(of segment: AuditSegment) throws -> StoreKey {
        try StoreKey(parts: layout.auditSegments().parts + [segment.name])
    }

    private static func key(_ key: ReaderKey) -> SymmetricKey { SymmetricKey(data: key.derivedKey(for: "audit log")) }

    private static func gzip(_ option: String, _ bytes: [UInt8]) async throws -> [UInt8] {
        let path = FileManager.default.temporaryDirectory.appending(path: "kopslite-audit-\(UUID())").path
        let file = try FileDescriptor.open(
            path,
            .writeOnly,
            options: [.create, .exclusiveCreate, .closeOnExec],
            permissions: .ownerReadWrite
        )
        defer { try? FileManager.default.removeItem(atPath: path) }
        try file.closeAfter { _ = try file.writeAll(bytes) }
        let command = Command("gzip", [option, "--stdout", path], outputLimit: 64 << 20)
        let result = try await SubprocessRunner().result(of: command)
        guard result.code == 0 else {
            throw command.failure(result, code: "command-failed", .transient, hint: "check gzip")
        }
        return result.output
    }
}
