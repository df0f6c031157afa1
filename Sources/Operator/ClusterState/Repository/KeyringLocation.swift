// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
import Core
package import Foundation
package import StateStore

/// Where operators keep a cluster's keyring: in a file, in a vault that they share, or in the store if they have no files.
///
/// With files, a keyring in the store counts only once it has been moved out, since any writer could have put it there.
package struct KeyringLocation: Sendable {
    /// A file, or a directory with one `<cluster>.keyring.json` per cluster; `nil` for the default.
    package let file: String?
    /// The default; `nil` for the store.
    package let own: OperatorFiles?
    let store: any StateStore
    let layout: ClusterLayout
    /// `nil` if the store has no vault beside it.
    package var shared: SharedKeyring?

    /// A keyring, and the version that a change replaces.
    package struct Found {
        package var keyring: Keyring
        var version: ObjectVersion?
        /// `nil` if no file has it.
        var path: String?
        /// `nil` unless it is shared.
        package var entry: VaultEntry?

        var isInStore: Bool { path == nil && entry == nil }
    }

    /// The location, for messages.
    package var description: String {
        get throws { try path ?? "\(store.url)/\(layout.keyring())" }
    }

    /// The keyring; `nil` if the cluster has none yet.
    ///
    /// - Throws: ``KeyringError/missing(cluster:place:)`` if the cluster has one that is not here;
    ///   ``CommandFailure`` if the store offers one.
    package func load() async throws -> Found? {
        if let found = try await read() { return found }
        if try await isBeforeFirstUpdate(), try await !hasAuthenticatedSpec() { return nil }
        // It may have been created since the first read.
        if let found = try await read() { return found }
        if file == nil, try await store.read(layout.keyring()) != nil { throw try refusalOfStoredKeyring() }
        if file == nil, let former = try await fitting(among: own?.formerKeyrings ?? [])?.path {
            throw refusal(ofFormer: former)
        }
        throw try await absence()
    }

    /// The error for a keyring that is not at hand, with the reason if the vault has refused.
    func absence() async throws -> KeyringError {
        guard file == nil, let shared else { return .missing(cluster: layout.clusterName, place: try description) }
        let rest =
            if let problem = await shared.problem() { ", and \(problem)" } else { " or in \(await shared.place())" }
        return .missing(cluster: layout.clusterName, place: try description + rest)
    }

    /// The keyring as it is now, for a change that must reach the vault if that has it.
    ///
    /// A file may be from before somebody has shared the keyring, so the vault is always asked.
    func loadToChange() async throws -> Found? {
        await shared?.forget()
        guard let shared, let local = try await readOwn(), let path = local.path else { return try await load() }
        guard !local.keyring.isRecovering else { return local }
        if let problem = await shared.problem() {
            guard local.keyring.isShared == true || shared.isHelper && file == nil else { return local }
            throw CommandFailure("the keyring is not changed, because \(problem)")
        }
        let other = try await shared.read()?.keyring
        // The change would reach the file alone.
        if file == nil, other.map(local.keyring.succeeds) ?? (local.keyring.isShared == true) {
            throw CommandFailure(
                "the keyring is not changed, because \(await shared.place()) lacks the keys of \(path)",
                remedy: "check the account and try again; \(shared.catchingUp)"
            )
        }
        guard file != nil, let other, !local.keyring.hasKeys(of: other) else {
            return try await shared.read(insteadOf: local)
        }
        guard local.keyring.succeeds(other) else {
            throw CommandFailure(
                "\(path) differs from the keyring in \(await shared.place()), so neither is changed",
                remedy: "leave out --keyring and KOPSLITE_KEYRING"
            )
        }
        await shared.warn(
            "the shared keyring is older than \(path); replace it: kopslite toolbox move-keyring \(layout.clusterName)"
                + " --to shared --keyring \(path) --yes"
        )
        return local
    }

    /// Whether the store has only the cluster's specs, and the records of their files.
    package func isBeforeFirstUpdate() async throws -> Bool {
        try await store.contents(of: layout).allSatisfy { ProtectedObject(at: $0) == .spec }
    }

    /// Whether this machine has the keyring of a cluster in this store that was not deleted from here.
    var isRemembered: Bool { file == nil && own.map { FileManager.default.fileExists(atPath: $0.keyring) } == true }

    /// Whether the operator has named a keyring, which may be that of any cluster.
    var isNamed: Bool { file != nil }

    /// Whether somebody has written the cluster's spec with a keyring, or what an interrupted command has left before it.
    func hasAuthenticatedSpec() async throws -> Bool {
        if let spec = try await store.read(layout.cluster()) { return ObjectAuthenticator.hasCode(spec.bytes) }
        return try await store.read(store.list(layout.declared()) + store.list(layout.applied())).values
            .contains { ObjectAuthenticator.hasCode($0.bytes) }
    }

    /// The keyring if it is at hand; commands that only show something work without it.
    package func available() async throws -> Keyring? {
        do {
            return try await read()?.keyring
        } catch is KeyringError {
            return nil
        } catch StoreError.refused(let refusal) where refusal.code == "store-denied" && file == nil && own == nil {
            // Not everybody may read a keyring that is kept in the store.
            return nil
        }
    }

    private func read() async throws -> Found? {
        let local = try await readOwn()
        guard file == nil, let shared, try await mayBeShared(local, in: shared) else { return local }
        return try await shared.read(insteadOf: local)
    }

    /// Whoever has never shared a keyring does not wait for a secret manager, or need access to it.
    private func mayBeShared(_ local: Found?, in shared: SharedKeyring) async throws -> Bool {
        if let local { return shared.isHelper || local.keyring.isShared == true }
        if await shared.isExpected() { return true }
        if try await !store.read([layout.cluster(), layout.head()]).isEmpty { return true }
        return try await !store.contents(of: layout).isEmpty
    }

    /// The keyring that the operator has without a vault.
    package func readOwn() async throws -> Found? {
        if let found = try path.flatMap(read(at:)) { return found }
        guard file == nil else { return nil }
        guard own == nil else { return try await ofMovedStore() }
        return try await store.read(layout.keyring()).map { object in
            Found(keyring: try decode(object.bytes, at: description), version: object.version)
        }
    }

    private func read(at path: String) throws -> Found? {
        try PrivateFile(path).read().map {
            Found(keyring: try decode($0, at: path), path: path)
        }
    }

    private func decode(_ bytes: [UInt8], at place: String) throws -> Keyring {
        try StoredFormat.check(bytes, of: place)
        return try Keyring(decoding: bytes, for: layout.clusterName)
    }

    /// The keyring that has written the cluster's specs while the store had another URL.
    ///
    /// It stays this URL's keyring, so that the store cannot choose another one later.
    private func ofMovedStore() async throws -> Found? {
        guard let found = try await fitting(among: own?.otherKeyrings ?? []) else { return nil }
        if let path = found.path { own?.link(to: path) }
        return found
    }

    private func fitting(among paths: [String]) async throws -> Found? {
        guard !paths.isEmpty else { return nil }
        let objects = try await store.read([layout.cluster(), layout.keyset(KeysetName.kubernetes)])
        return paths.compactMap { try? read(at: $0) }.first { found in
            objects.contains { found.keyring.authentication(by: .admin).accepts($1.bytes, at: $0) }
        }
    }

    /// The keyring of a cluster that must have one.
    ///
    /// - Throws: ``KeyringError/missing(cluster:place:)``, ``KeyringError/unmade(cluster:)``.
    package func existing() async throws -> Keyring {
        guard let found = try await load() else { throw KeyringError.unmade(cluster: layout.clusterName) }
        return found.keyring
    }

    /// The keyring of a cluster that the store does not have.
    package func existingWithoutCluster() async throws -> Keyring {
        await shared?.expect()
        if let found = try await read() { return found.keyring }
        let kept = file == nil ? (own?.formerKeyrings ?? []) + (own?.otherKeyrings ?? []) : []
        throw CommandFailure(
            reasons: ["\(try await absence()); pass it or the recovery keyring with --keyring FILE"],
            details: kept.map { "this machine has the keyring of a cluster of that name: \($0)" }
        )
    }

    /// Throws if all specs and certificates were written with another keyring, so that they are not taken for forgeries.
    package func refuseForeign(_ keyring: Keyring) async throws {
        guard keyring.requiresCodes == true else { return }
        let authentication = keyring.authentication(by: .admin)
        var hasOtherCodes = false
        for prefix in try [layout.declared(), layout.keysets()] {
            for key in try await store.list(prefix) {
                guard let bytes = try await store.read(key)?.bytes, ObjectAuthenticator.hasCode(bytes) else { continue }
                if authentication.accepts(bytes, at: key) { return }
                hasOtherCodes = true
            }
        }
        guard hasOtherCodes else { return }
        var place = try description
        if let shared, let found = try await read(), found.path == nil, found.entry != nil {
            place = "the one in \(await shared.place())"
        }
        throw Failure(
            .permanent,
            code: "keyring-foreign",
            "\(place) is not the keyring that \(store.url)/\(layout.clusterName) was written with",
            hint:
                "pass this cluster's keyring with --keyring FILE or KOPSLITE_KEYRING; if it is the right one, somebody"
                + " has replaced the whole cluster in the store, so restore it from a backup"
        )
    }

    /// Creates the keyring if there is none; if two operators do so at once, the first one's is used.
    package func create(now: Date, requiresCodes: Bool? = nil) async throws -> Keyring {
        if let found = try await load() { return found.keyring }
        let keyring = fresh(at: now, requiresCodes: requiresCodes)
        if let path { return try write(new: keyring, to: path) }
        do {
            try await save(keyring, over: nil)
        } catch StoreError.conflict {
            return try await existing()
        }
        return keyring
    }

    /// Creates the keyring of a cluster that is about to be declared, so that its first specs are authentic too.
    ///
    /// - Returns: What the operator has to know; nothing if the cluster exists, or its keyring is not a file.
    func begin(now: Date, isShared: Bool) async throws -> [String] {
        guard let path, try await store.contents(of: layout).isEmpty else { return [] }
        let former = try (file == nil ? own?.retire() : nil).map {
            ["The store had a cluster of this name that was not deleted from here; its keyring is now \($0)"]
        }
        let keyring = try read(at: path)?.keyring ?? write(new: fresh(at: now, requiresCodes: true), to: path)
        guard isShared, file == nil, let shared else {
            let sharing = [
                " * or keep it where they need no copy, as --share-keyring does: kopslite toolbox move-keyring"
                    + " \(layout.clusterName) --to shared --yes"
            ]
            return (former ?? []) + advice(for: keyring, at: path) + (shared == nil ? [] : sharing)
        }
        do {
            return (former ?? []) + (try await share(keyring, at: path, in: shared))
        } catch let error where !(error is CancellationError) {
            let reason = CommandFailure.reason(of: error)
            try own?.set(awaitsSharing: !shared.isHelper)
            let later = shared.isHelper ? "" : "; the next update that may do so moves it there"
            await shared.warn("the keyring is only in a file, because it cannot be shared: \(reason)\(later)")
            return (former ?? []) + advice(for: keyring, at: path)
        }
    }

    /// One that is there already is used, since it may be that of somebody who is creating the cluster too.
    private func share(_ keyring: Keyring, at path: String, in shared: SharedKeyring) async throws -> [String] {
        let written = try await shared.read() == nil ? try await shared.write(keyring, replacing: nil) : nil
        let found = if let written { written } else { try await shared.read()?.keyring }
        guard let used = found else { throw await shared.lostRace() }
        var lines = ["The cluster's keyring is in \(await shared.place())"]
        if shared.isHelper {
            try FileManager.default.removeItem(atPath: path)
        } else {
            try PrivateFile(path).write(used.encoded(), isNew: false)
            lines.append(" * whoever may read that secret controls the cluster; \(path) is a copy")
        }
        let recovery = Self.recoveryPath(of: keyring, at: path)
        guard written == nil else { return lines + [" * move the recovery keyring offline: \(recovery)"] }
        try FileManager.default.removeItem(atPath: recovery)
        return lines + [" * it was there already, so its recovery keyring is the one that was made with it"]
    }

    private func fresh(at now: Date, requiresCodes: Bool?) -> Keyring {
        var keyring = Keyring(cluster: layout.clusterName, notAfter: now.addingTimeInterval(Self.lifetime))
        keyring.requiresCodes = requiresCodes
        return keyring
    }

    /// Moves the keyring from the store to a file, and returns what the operator has to know.
    package func moveOutOfStore() async throws -> [String] {
        guard let path, let object = try await store.read(layout.keyring()) else {
            throw CommandFailure(
                "\(store.url) has no keyring of \(layout.clusterName)",
                remedy: "there is nothing to move" + (shared == nil ? "" : "; for the shared keyring, add --to")
            )
        }
        var stored = try decode(object.bytes, at: "\(store.url)/\(layout.keyring())")
        stored.revision = (stored.revision ?? 0) + 1
        let kept = try read(at: path)?.keyring ?? write(new: stored, to: path)
        guard kept.readers == stored.readers, kept.signing == stored.signing else {
            throw CommandFailure(
                "\(path) holds other keys",
                remedy:
                    "if those are this cluster's, delete \(store.url)/\(try layout.keyring()), and check who can write"
                    + " there; otherwise name a new file with --keyring FILE"
            )
        }
        try await store.remove(layout.keyring(), when: .version(object.version))
        return advice(for: kept, at: path)
    }

    private func write(new keyring: Keyring, to path: String) throws -> Keyring {
        if file == nil { own?.prepare() }
        var keyring = keyring
        let offline = keyring.makeRecoveryKeyring()
        // First, so that no keyring names a recovery key that nobody has.
        let recovery = Self.recoveryPath(of: keyring, at: path)
        try PrivateFile(recovery).write(offline.encoded(), isNew: true)
        do {
            try PrivateFile(path).write(keyring.encoded(), isNew: true)
        } catch {
            try? FileManager.default.removeItem(atPath: recovery)
            throw error
        }
        return keyring
    }

    private static func recoveryPath(of keyring: Keyring, at path: String) -> String {
        "\(path).recovery-\(keyring.recovery?.id.prefix(8) ?? "")"
    }

    private func advice(for keyring: Keyring, at path: String) -> [String] {
        let recovery = Self.recoveryPath(of: keyring, at: path)
        return [
            "The cluster's keyring is \(path)",
            " * keep a copy in a password manager: without it, the cluster cannot be changed or its backups read",
            " * other operators and CI jobs pass their copy with --keyring FILE or KOPSLITE_KEYRING",
        ]
            + (FileManager.default.fileExists(atPath: recovery)
                ? [" * move the recovery keyring offline: \(recovery)"] : [])
    }

    /// Replaces the keyring that was found.
    ///
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if somebody else has changed it in the meantime.
    func save(_ keyring: Keyring, over found: Found?) async throws {
        var keyring = keyring
        if let shared, let entry = found?.entry {
            guard let copy = try await shared.write(keyring, replacing: entry) else { throw await shared.lostRace() }
            keyring = copy
        }
        if let path = found?.path { try PrivateFile(path).write(try keyring.encoded(), isNew: false) }
        guard found?.isInStore != false else { return }
        try await store.write(
            try keyring.encoded(),
            to: layout.keyring(),
            when: found?.version.map { .version($0) } ?? .absent
        )
    }

    /// Ten years, like the CAs.
    static let lifetime: TimeInterval = 10 * 365 * 86400

    package var path: String? {
        guard let file else { return own?.keyring }
        var isDirectory: ObjCBool = false
        guard FileManager.default.fileExists(atPath: file, isDirectory: &isDirectory), isDirectory.boolValue else {
            return file
        }
        return "\(file)/\(layout.clusterName).keyring.json"
    }
}

/// The ways in which whoever writes to a store could choose an operator's keyring.
extension KeyringLocation {
    func refusalOfStoredKeyring() throws -> CommandFailure {
        CommandFailure(
            "\(store.url)/\(try layout.keyring()) is not used, since whoever can write to the store could have put it there",
            remedy:
                "pass the cluster's keyring with --keyring FILE; if an older release has kept it in the store, move it"
                + " here: kopslite toolbox move-keyring \(layout.clusterName) --yes"
        )
    }

    /// Whether an earlier release has declared the cluster without a keyring, and nobody has updated it.
    package func hasOnlyPlainSpecs() async throws -> Bool {
        guard file != nil || own != nil, try await available() == nil, try await isBeforeFirstUpdate() else {
            return false
        }
        return try await !hasAuthenticatedSpec()
    }

    func refusal(ofFormer path: String) -> CommandFailure {
        CommandFailure(
            "\(store.url) holds a copy of an earlier cluster named \(layout.clusterName), which was deleted or replaced",
            remedy: "check who can write to the store; if you have restored that cluster, pass --keyring \(path)"
        )
    }
}
