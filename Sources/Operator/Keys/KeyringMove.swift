// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Core
import StateStore

/// Moves a keyring between an operator's file and the place where operators share it.
package struct KeyringMove {
    private let cluster: String
    private let location: KeyringLocation
    private let shared: SharedKeyring
    private let path: String

    /// - Throws: ``CommandFailure`` if the store has no such place.
    package init(of cluster: String, in repository: ClusterRepository) throws {
        location = repository.keyringPlace(of: cluster)
        guard let shared = location.shared, let path = location.path else {
            throw CommandFailure(
                "\(repository.store.url) is not a bucket of a cloud whose secret manager could keep the keyring",
                remedy: "name a command that keeps it in KOPSLITE_KEYRING_HELPER"
            )
        }
        self.cluster = cluster
        self.shared = shared
        self.path = path
    }

    /// Throws if the operator has named a file, which a new cluster then uses as it is.
    package func refuseNamedFile() throws {
        guard location.file != nil else { return }
        throw CommandFailure(
            "--share-keyring is not valid with --keyring or KOPSLITE_KEYRING",
            remedy: "share that keyring afterwards with kopslite toolbox move-keyring \(cluster) --to shared --yes"
        )
    }

    /// Shares the keyring in the file, and returns what the operator has to know.
    package func share() async throws -> [String] {
        let found = try await shared.read()
        guard let local = try await location.readOwn()?.keyring else {
            guard found != nil else { throw KeyringError.missing(cluster: cluster, place: path) }
            return ["The keyring is already in \(await shared.place())"]
        }
        guard !local.isRecovering else {
            throw CommandFailure(
                "\(path) has the recovery key, which has to stay offline",
                remedy: "make a new keyring from it first, as the page on keys describes"
            )
        }
        try await location.refuseForeign(local)
        if let found, !local.hasKeys(of: found.keyring), !local.succeeds(found.keyring) {
            throw CommandFailure(
                "\(await shared.place()) has another keyring than \(path), and not an older one",
                remedy: "keep the file, since it may have keys that nobody else has; while it is here, commands without"
                    + " --keyring use the shared one"
            )
        }
        guard let copy = try await shared.write(local, replacing: found?.entry) else { throw await shared.lostRace() }
        if location.file == nil { try location.own?.set(awaitsSharing: false) }
        let place = "The cluster's keyring is in \(await shared.place())"
        guard !PrivateFile(path).isPipe else { return [place] }
        try PrivateFile(path).write(copy.encoded(), isNew: false)
        return [place, " * \(path) is only a copy now, which you can delete"]
    }

    /// Puts the shared keyring into the file, and returns what the operator has to know.
    package func withdraw() async throws -> [String] {
        guard var found = try await shared.read(), let entry = found.entry else {
            throw CommandFailure("\(await shared.place()) has no keyring", remedy: "there is nothing to move")
        }
        if let local = try await location.readOwn(), !local.keyring.hasKeys(of: found.keyring) {
            throw CommandFailure(
                "\(path) differs from the keyring in \(await shared.place())",
                remedy: "keep it, since it may have keys that nobody else has, and name a new file with --keyring FILE"
            )
        }
        found.keyring.isShared = nil
        if location.file == nil { location.own?.prepare() }
        try PrivateFile(path).write(found.keyring.encoded(), isNew: false)
        if location.file == nil { try location.own?.set(awaitsSharing: false) }
        try await shared.remove(entry)
        let rest =
            shared.isHelper
            ? "unset KOPSLITE_KEYRING_HELPER, and delete what the helper has stored"
            : "the secret is deleted, so other operators and CI jobs need a copy of this file"
        return ["The cluster's keyring is \(path)", " * \(rest)"]
    }
}

extension KeyringLocation {
    /// Whether the keyring is in a file only because the secret manager has refused it when the cluster was declared.
    package var awaitsSharing: Bool { file == nil && shared?.isHelper == false && own?.awaitsSharing == true }

    /// Whether the keyring is in the cloud's secret manager, or is meant for it.
    package func belongsInSecretManager() async -> Bool {
        guard !awaitsSharing else { return true }
        return await forHint { try await available() }?.isShared == true
    }
}
