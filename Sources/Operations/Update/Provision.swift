// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import NodeOS
import PKI
import StateStore

/// Creates the keys and secrets that every cluster needs, each only once.
struct Provision {
    let repository: ClusterRepository
    let layout: ClusterLayout
    let now: Date

    private var store: any StateStore { repository.store }
    private var place: KeyringLocation { repository.keyringPlace(of: layout.clusterName) }

    /// The keyring; `nil` before it is created.
    func keyring() async throws -> Keyring? { try await place.load()?.keyring }

    /// The names of everything still to create, such as `keyset/etcd-clients-ca`, sorted.
    ///
    /// - Throws: ``Failure`` `keyset-lost` if the store has lost a keyset, or has only an older copy.
    func missing() async throws -> [String] {
        guard let keyring = try await keyring() else {
            return (["keyring", "secret/\(Self.bootstrapToken)"] + KeysetName.controlPlane.map { "keyset/\($0)" })
                .sorted()
        }
        let mine = try await secrets(keyring)
        let keysets = try await mine.keysets()
        var names = Self.missing(from: keysets).map { "keyset/\($0)" }
        names += try await unpublished(keysets).map { "keyset/\($0.name) certificates" }
        if try await trust() != keyring.trust { names.append("keyset/signing certificates") }
        if try await !tokenless(mine).isEmpty { names.append("secret/\(Self.bootstrapToken)") }
        if try await !endpoints().isPrepared() { names.append("discovery") }
        if keyring.requiresCodes != true { names.append("authentication codes") }
        return names.sorted()
    }

    /// Creates what is missing; keys are only written where none exist, so that concurrent updates end up with the
    /// same.
    ///
    /// - Throws: As ``missing()``.
    func create() async throws -> Keyring {
        let keyring = try await place.create(now: now)
        let mine = try await secrets(keyring)
        let missing = Self.missing(from: try await mine.keysets())
        try await publishTrust(mine)
        try await Self.once { try await repository.requireCodes(of: layout.clusterName) }
        for name in missing { try await Self.once { try await mine.write(try generate(name), when: .absent) } }
        // An interrupted run may have written only the sealed part of a keyset.
        for keyset in try await unpublished(mine.keysets()) { try await mine.publish(keyset) }
        try await createBootstrapToken(mine)
        try await endpoints().prepare()
        return keyring
    }

    private static let bootstrapToken = "bootstrap-token"
    private var sealed: SecretStore { SecretStore(store: store, layout: layout) }
    private func endpoints() throws -> APIEndpoints { try APIEndpoints(store: store, layout: layout) }
    private func secrets(_ keyring: Keyring) async throws -> ClusterSecrets {
        try await ClusterSecrets(store: store, layout: layout, keyring: keyring)
    }

    /// The names of the keysets that are still to create.
    private static func missing(from keysets: [String: Keyset]) -> [String] {
        KeysetName.controlPlane.filter { keysets[$0] == nil }
    }

    /// The keysets whose public part is missing or outdated; it is never newer, because an older keyset counts as lost.
    private func unpublished(_ keysets: [String: Keyset]) async throws -> [Keyset] {
        var unpublished: [Keyset] = []
        for (name, keyset) in keysets.sorted(by: { $0.key < $1.key }) {
            let wanted = try ClusterSecrets.encoded(keyset.publicPart)
            if try await store.read(layout.keyset(name))?.bytes != wanted { unpublished.append(keyset) }
        }
        return unpublished
    }

    /// The roles whose bootstrap token is missing or damaged, each with the condition for writing it.
    ///
    /// Nodes join with the token, and the control plane registers it with the API server.
    private func tokenless(_ mine: ClusterSecrets) async throws -> [(reader: SecretReader, found: WriteCondition)] {
        var readers: [(SecretReader, WriteCondition)] = []
        for reader in [SecretReader.controlPlane, .node] where try await token(of: reader, mine) == nil {
            let there = try await store.read(layout.secret(Self.bootstrapToken, for: reader))
            readers.append((reader, there.map { .version($0.version) } ?? .absent))
        }
        return readers
    }

    /// A role's token; `nil` if it is missing or damaged, but not if the store cannot be reached.
    private func token(of reader: SecretReader, _ mine: ClusterSecrets) async throws -> BootstrapToken? {
        do {
            let found = try await sealed.read(Self.bootstrapToken, of: reader, with: mine.keyring.key(of: .admin))
            let token = found.flatMap { try? JSONDecoder().decode(BootstrapToken.self, from: Data($0.bytes)) }
            return token?.token.wholeMatch(of: /[a-z0-9]{6}\.[a-z0-9]{16}/) == nil ? nil : token
        } catch StoreError.corrupt {
            return nil
        } catch is KeyringError {
            return nil
        }
    }

    /// Copies the token from the other role if it has one; a new token does not affect machines that have joined.
    private func createBootstrapToken(_ mine: ClusterSecrets) async throws {
        for (reader, found) in try await tokenless(mine) {
            var known = try await token(of: .controlPlane, mine)
            if known == nil { known = try await token(of: .node, mine) }
            let token = known ?? BootstrapToken(token: Self.newToken())
            try await Self.once { try await mine.write(token, as: Self.bootstrapToken, for: reader, when: found) }
        }
    }

    /// The published trusted keys, for commands without the keyring; `nil` if they are missing or damaged.
    private func trust() async throws -> [TrustedKey]? {
        try await store.read(layout.trust()).flatMap {
            try? JSONDecoder().decode([TrustedKey].self, from: Data($0.bytes))
        }
    }

    /// Publishes the trusted keys, for commands without the keyring.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)`` if the cluster uses a different keyring.
    private func publishTrust(_ mine: ClusterSecrets) async throws {
        let trusted = mine.keyring.trust
        guard try await trust() != trusted else { return }
        guard try await !mine.isForeign() else {
            throw KeyringError.damaged(reason: "the secrets of \(layout.clusterName) are sealed to a different keyring")
        }
        let condition = try await store.read(layout.trust()).map { WriteCondition.version($0.version) } ?? .absent
        let bytes = try ClusterSecrets.encoded(trusted)
        try await Self.once { try await store.write(bytes, to: layout.trust(), when: condition) }
    }

    private static func once(_ write: () async throws -> Void) async throws {
        do { try await write() } catch StoreError.conflict {}
    }

    private func generate(_ name: String) throws -> Keyset {
        name == KeysetName.serviceAccount
            ? KeysetGenerator.bareKey(name: name, now: now)
            : try KeysetGenerator.certificateAuthority(name: name, commonName: name, now: now, years: 10)
    }

    /// A bootstrap token as Kubernetes requires it, `<id>.<secret>`: 6 and 16 characters of a-z and 0-9.
    private static func newToken() -> String {
        var generator = SystemRandomNumberGenerator()
        let letters = Array("abcdefghijklmnopqrstuvwxyz0123456789")
        let random = { (count: Int) in
            String((0..<count).map { _ in letters[Int.random(in: letters.indices, using: &generator)] })
        }
        return "\(random(6)).\(random(16))"
    }
}
