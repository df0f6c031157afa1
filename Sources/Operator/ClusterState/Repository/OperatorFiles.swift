// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
package import StateStore

/// What an operator's own machine keeps about a cluster, out of reach of whoever can read or write the store.
///
/// - Shape: `<directory>/<cluster>/<digest of the store's URL>.keyring.json`, since clusters in different stores may have
///   the same name; and `<ID of the operators' first key>.seen.json` and `.sightings.json`, which stay valid if the store moves.
package struct OperatorFiles: Sendable {
    private let directory: String
    private let store: Substring

    init(in directory: String, cluster: String, store url: String) {
        self.directory = "\(directory)/\(cluster)"
        store = url.utf8.sha256.prefix(8)
    }

    var keyring: String { "\(directory)/\(store).keyring.json" }

    /// Whether the keyring was meant for the secret manager, which has refused it; an empty file beside it says so.
    package var awaitsSharing: Bool { FileManager.default.fileExists(atPath: "\(keyring).unshared") }

    package func set(awaitsSharing: Bool) throws {
        guard awaitsSharing != self.awaitsSharing else { return }
        guard awaitsSharing else { return try FileManager.default.removeItem(atPath: "\(keyring).unshared") }
        try PrivateFile("\(keyring).unshared").write([], isNew: true)
    }

    /// The keyrings of existing clusters with this name, one of which fits if the store has moved.
    var otherKeyrings: [String] { allKeyrings.filter { !formerKeyrings.contains($0) } }
    /// The keyrings of earlier clusters with this name.
    var formerKeyrings: [String] { allKeyrings.filter { $0.hasPrefix("\(directory)/former-") } }

    /// Makes another store's keyring this one's too; a link, since a copy would miss changes of keys.
    func link(to path: String) { Self.link(keyring, to: path) }

    private static func link(_ path: String, to target: String) {
        let name = URL(fileURLWithPath: target).lastPathComponent
        try? FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: name)
    }

    private var allKeyrings: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).sorted()
            .filter { $0.hasSuffix(".keyring.json") }.map { "\(directory)/\($0)" }
    }

    /// Creates the directory; if that fails, writing a file there tells why.
    package func prepare() {
        try? FileManager.default.createDirectory(
            atPath: directory,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
    }

    /// What has been seen of a store, by which old copies are recognized.
    package struct Memory: Codable, Equatable, Sendable {
        /// The newest generation that was verified.
        var newest: GenerationManifest?
        /// The digests of the sealed objects that were replaced or deleted from this machine.
        package var superseded: Set<String> = []
    }

    func memory(for keyring: Keyring) throws -> Memory { try load(file("seen", keyring)) ?? Memory() }

    func remember(for keyring: Keyring, _ change: (inout Memory) -> Void) throws {
        try save(memory(for: keyring), to: file("seen", keyring), after: change)
    }

    func sightings(for keyring: Keyring) throws -> Sightings { try load(file("sightings", keyring)) ?? Sightings() }

    /// They have a file of their own, because a rolling update changes them all the time beside other commands.
    func changeSightings(for keyring: Keyring, _ change: (inout Sightings) -> Void) throws {
        try save(sightings(for: keyring), to: file("sightings", keyring), after: change)
    }

    private func load<Value: Decodable>(_ file: PrivateFile) throws -> Value? {
        guard let bytes = try file.read() else { return nil }
        try StoredFormat.check(bytes, of: file.path)
        guard let value = try? JSONDecoder().decode(Value.self, from: Data(bytes)) else {
            throw CommandFailure(
                "\(file.path) is damaged, so an old copy of the store would not be recognized",
                remedy: "restore it from a backup; or delete it, and read the next plan with care"
            )
        }
        return value
    }

    /// Commands also work where nothing can be written.
    private func save<Value: Encodable & Equatable>(
        _ before: Value,
        to file: PrivateFile,
        after change: (inout Value) -> Void
    ) {
        var value = before
        change(&value)
        guard value != before else { return }
        prepare()
        try? file.write(encodeForStore(value), isNew: false)
    }

    private func file(_ kind: String, _ keyring: Keyring) throws -> PrivateFile {
        PrivateFile("\(directory)/\(try keyring.key(of: .admin).lineage[0].id).\(kind).json")
    }

    /// Makes way for a new cluster of the same name, and returns where the keyring is kept for copies of the store.
    @discardableResult
    func retire() throws -> String? {
        try set(awaitsSharing: false)
        guard let bytes = try PrivateFile(keyring).read() else { return nil }
        let former = "\(directory)/former-\(bytes.sha256.prefix(8)).keyring.json"
        try PrivateFile(former).write(bytes, isNew: false)
        // The cluster may live on in the store that it was moved to.
        for other in otherKeyrings
        where (try? FileManager.default.destinationOfSymbolicLink(atPath: other)) == "\(store).keyring.json" {
            try FileManager.default.removeItem(atPath: other)
            Self.link(other, to: former)
        }
        try FileManager.default.removeItem(atPath: keyring)
        return former
    }
}

extension OperatorFiles {
    /// Makes a keyring the one for this store; another one that is there is kept as a former one.
    package func adopt(_ other: Keyring) throws {
        guard try PrivateFile(keyring).read() != other.encoded() else { return }
        try retire()
        prepare()
        try PrivateFile(keyring).write(other.encoded(), isNew: false)
    }
}
