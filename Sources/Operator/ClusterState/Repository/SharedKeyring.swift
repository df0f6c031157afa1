// SPDX-License-Identifier: Apache-2.0
package import Clouds
import Core
package import StateStore

/// One cluster's keyring in a vault, which counts before the copies that operators have in files.
package struct SharedKeyring {
    private let keyrings: SharedKeyrings
    private let cluster: String
    private let vault: any KeyringVault

    init(of cluster: String, among keyrings: SharedKeyrings) {
        self.cluster = cluster
        self.keyrings = keyrings
        vault = keyrings.vault(cluster)
    }

    /// Whether a command of the operator's keeps it.
    package var isHelper: Bool { keyrings.cloud == nil }

    /// The place, for messages.
    package func place() async -> String { await forHint { try await vault.place() } ?? "the secret manager" }

    /// What the vault has, even if it is no keyring.
    func entry() async throws -> VaultEntry? { try await keyrings.entry(of: cluster) }

    /// The keyring; `nil` if the vault has none.
    package func read() async throws -> KeyringLocation.Found? {
        guard let entry = try await keyrings.entry(of: cluster), !entry.isEmpty else { return nil }
        try StoredFormat.check(entry.bytes, of: await place())
        do {
            return KeyringLocation.Found(keyring: try Keyring(decoding: entry.bytes, for: cluster), entry: entry)
        } catch {
            throw CommandFailure("\(await place()): \(error)", remedy: "restore an earlier version of it")
        }
    }

    /// The shared keyring if there is one, or else the operator's copy.
    ///
    /// Reading needs no permission for the vault. But without a copy, one that does not answer is an error.
    package func read(insteadOf local: KeyringLocation.Found?) async throws -> KeyringLocation.Found? {
        let shared: KeyringLocation.Found?
        do {
            shared = try await read()
        } catch let error where !(error is CancellationError) {
            if let path = local?.path {
                await warn("\(path) is used, because \(Self.refusal(error))", about: "refusal")
            } else if local == nil, let failure = error as? Failure, failure.kind != .permanent {
                throw Failure(
                    .transient,
                    code: failure.code,
                    Self.refusal(error),
                    hint: "try again, or pass a copy with --keyring FILE"
                )
            }
            return local
        }
        guard var shared else { return local }
        guard let local, let path = local.path else { return shared }
        if local.keyring.hasKeys(of: shared.keyring) {
            shared.path = path
        } else if local.keyring.succeeds(shared.keyring) {
            await warn("\(path) is used, because it is newer than the keyring in \(await place()); \(catchingUp)")
            return local
        } else {
            await warn(
                "\(path) differs from the keyring in \(await place()), and is not used; keep it under"
                    + " another name, since it may have keys that nobody else has"
            )
        }
        return shared
    }

    /// What to do about a vault that is behind the operator's copy; a secret manager may show a write only after minutes.
    var catchingUp: String {
        "if that lasts for minutes, share the file again: kopslite toolbox move-keyring \(cluster) --to shared --yes"
    }

    /// Why the keyring cannot be read; `nil` if it can, or if there is none.
    func problem() async -> String? {
        do { _ = try await read() } catch { return Self.refusal(error) }
        return nil
    }

    static func refusal(_ error: any Error) -> String {
        "the shared keyring cannot be read: \(CommandFailure.reason(of: error))"
    }

    /// Writes a keyring in place of the one that was read, and returns it as copies have to be; `nil` after a lost race.
    package func write(_ keyring: Keyring, replacing entry: VaultEntry?) async throws -> Keyring? {
        var keyring = keyring
        keyring.isShared = isHelper ? nil : true
        var former = entry
        // A secret without a keyring has a version too.
        if former == nil, let left = try await keyrings.entry(of: cluster), left.isEmpty { former = left }
        do {
            let isWritten = try await vault.write(keyring.encoded(), replacing: former)
            await forget()
            return isWritten ? keyring : nil
        } catch {
            await forget()
            throw error
        }
    }

    /// Removes it from a cloud, unless it has changed since it was read.
    package func remove(_ entry: VaultEntry) async throws {
        guard let vault = vault as? any CloudVault else { return }
        guard try await vault.write(VaultEntry.placeholder, replacing: entry) else { throw await lostRace() }
        try await vault.remove()
        await forget()
    }

    /// Makes way for a new cluster of the same name, and says where the keyring is kept for its backups.
    func retire(_ entry: VaultEntry) async throws -> String? {
        // An interrupted retirement has only that left to do.
        guard !entry.isEmpty else {
            try await remove(entry)
            return nil
        }
        let start = "The keyring, which opens copies of the cluster's backups,"
        guard let former = (vault as? any CloudVault)?.sibling("former-\(entry.bytes.sha256.prefix(8))") else {
            return "\(start) stays in \(await place())"
        }
        let found = try await former.read()
        if found?.bytes != entry.bytes, try await !former.write(entry.bytes, replacing: found) {
            throw await lostRace()
        }
        try await remove(entry)
        return "\(start) is kept in \(try await former.place()); to read it: \(try await former.readCommand())"
    }

    package func lostRace() async -> CommandFailure {
        CommandFailure(
            "somebody else has just changed the keyring in \(await place()), so your change was not made",
            remedy: "see the keys with kopslite get keypairs \(cluster), and run the command again"
        )
    }

    func isExpected() async -> Bool { await keyrings.isExpected(cluster) }
    func expect() async { await keyrings.expect(cluster) }
    func forget() async {
        await keyrings.expect(cluster)
        await keyrings.forget(cluster)
    }
    func warn(_ line: String, about topic: String? = nil) async { await keyrings.warnOnce(line, about: topic) }
}

extension Keyring {
    /// Whether two keyrings differ at most in where they are kept.
    package func hasKeys(of other: Keyring) -> Bool {
        var other = other
        other.isShared = isShared
        return self == other
    }

    /// Whether this is a later state of another keyring.
    package func succeeds(_ other: Keyring) -> Bool {
        let own = Set((readers + (retired ?? [])).map(\.id))
        return revision ?? 0 > other.revision ?? 0 && other.keys(of: .admin).allSatisfy { own.contains($0.id) }
    }
}
