// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
package import StateStore

/// Finds authentic objects that somebody has put back from an older copy of the store, before they are signed again.
package struct ReplayCheck {
    private let repository: ClusterRepository
    private let commands: UpdateCommands
    /// The specs to judge, if they have been read already: a second read might be shown other ones.
    private let specs: [String: StoredObject]?
    private var name: String { commands.clusterName }

    package init(of cluster: String, in repository: ClusterRepository) {
        self.init(UpdateCommands(clusterName: cluster), in: repository)
    }

    package init(_ commands: UpdateCommands, specs: [String: StoredObject]? = nil, in repository: ClusterRepository) {
        self.repository = repository
        self.commands = commands
        self.specs = specs
    }

    /// Refuses to publish objects that are older than the last published ones, or that cannot be compared with them.
    package func run(publishing objects: [String: [UInt8]], over standing: GenerationHealth) async throws {
        let found = try await repository.keyringPlace(of: name).load()
        // Whoever can change a store with the keyring in it needs no old copies.
        guard let fault = standing.fault, !standing.isOnlyClaimedByWorkers, let found, !found.isInStore else {
            if let failure = try await failure() { throw failure }
            return
        }
        if let failure = try await superseded() { throw failure }
        if standing.place == PublicationBase(nil), try await hasOnlyFirstAttempts() { return }
        if case .untrusted = fault, !found.keyring.isRecovering {
            throw refusal("\(fault); your copy of the keyring may be outdated")
        }
        guard let newest = try await repository.newestKnown(of: name), newest.generation >= standing.place.number else {
            throw refusal("\(fault), so there is nothing to compare the specs and keys in the store with")
        }
        let changed = Set(newest.objects.keys).union(objects.keys).filter { newest.objects[$0] != objects[$0]?.sha256 }
        guard !changed.isEmpty else { return }
        throw refusal(
            "\(repository.store.url) no longer has generation \(newest.generation) of \(name) intact, and the next one"
                + " would differ from it in \(changed.sorted().joined(separator: ", "))"
        )
    }

    /// Whether all generations in the store are what interrupted first publications have left, which have no parent.
    private func hasOnlyFirstAttempts() async throws -> Bool {
        let remains = try await repository.store.list(ClusterLayout(clusterName: name).generations())
        guard remains.isEmpty || remains.contains(where: { $0.parts[2] == "1" }) else { return false }
        let manifests = remains.filter { $0.parts[2] != "1" && $0.parts.dropFirst(3) == ["manifest.json"] }
        return try await repository.store.read(manifests).values.allSatisfy { object in
            let manifest = try? JSONDecoder().decode(GenerationManifest.self, from: Data(object.bytes))
            return manifest.map { $0.parent == nil } ?? false
        }
    }

    /// Names the specs and secrets that are older than the current generation; `nil` if there are none.
    package func failure() async throws -> CommandFailure? {
        if let failure = try await superseded() { return failure }
        var current: Generation?
        do { current = try await repository.generations(of: name).current() } catch is GenerationError {}
        if let failure = try await withdrawnDrafts(beside: current) { return failure }
        return try await failure(since: current) { _ in true }
    }

    /// The same for what is copied together with the published specs.
    package func failureOfSecrets() async throws -> CommandFailure? {
        if let failure = try await superseded() { return failure }
        return try await failure(since: repository.generations(of: name).current()) {
            ProtectedObject(at: $0) == .secret
        }
    }

    private func failure(since current: Generation?, among isJudged: (StoreKey) -> Bool) async throws -> CommandFailure?
    {
        // Older releases did not note when an object was written.
        guard let current, current.manifest.isFromKeyring else { return nil }
        let replayed = try await replayed(since: current).filter(isJudged)
        guard !replayed.isEmpty else { return nil }
        if let revert = try await PendingChange(PastGeneration.subject, of: name, in: repository).unfinished,
            replayed.allSatisfy({ ProtectedObject(at: $0) == .spec })
        {
            return CommandFailure(
                "a revert of \(name) has not written its specs yet",
                remedy: "wait for it, or if it was interrupted, run \(revert.command)"
            )
        }
        let remedy =
            replayed.contains { ProtectedObject(at: $0) == .secret }
            ? "create such a secret again with --force, or delete it" : commands.undo(current: current.number)
        return CommandFailure(
            reasons: replayed.map {
                "\(repository.store.url)/\($0) was written before generation \(current.number), but is not part of it"
            },
            details: ["somebody may have put back an old copy: \(remedy)", acceptance]
        )
    }

    /// Names the keysets and secrets that this operator has replaced, and that are back; `nil` if there are none.
    package func superseded() async throws -> CommandFailure? {
        let keys = try await repository.superseded(in: name).keys.sorted().map(\.description)
        return keys.isEmpty
            ? nil : refusal("somebody has put back what you replaced or deleted: \(keys.joined(separator: ", "))")
    }

    /// Names the unpublished specs of which this operator has seen a later version; `nil` if there are none.
    private func withdrawnDrafts(beside current: Generation?) async throws -> CommandFailure? {
        let known = try await repository.sightings(of: name)
        guard commands.past == nil, !known.objects.isEmpty else { return nil }
        let specs = if let specs { specs } else { try await repository.declared(name) }
        let deleted = commands.deletedGroups.map { "spec/instancegroups/\($0).json" }
        var paths: [String] = []
        for (path, object) in specs.sorted(by: { $0.key < $1.key }) {
            guard !object.isRejected, known.hasNewer(than: object, at: "\(name)/\(path)"), !deleted.contains(path),
                object.bytes.sha256 != current?.manifest.objects[path],
                try await repository.isUnpublishedChange(object, at: StoreKey("\(name)/\(path)"), since: current)
            else { continue }
            paths.append(path)
        }
        guard !paths.isEmpty else { return nil }
        return CommandFailure(
            reasons: paths.map { "\(repository.store.url)/\(name)/\($0) is an older copy of what was there earlier" },
            details: ["check who can write to the store, and \(commands.undo(current: current?.number))", acceptance]
        )
    }

    /// Says that the head is missing or older than one that this operator has seen; `nil` if it is neither.
    package func olderHead() async throws -> CommandFailure? {
        guard let seen = try await repository.memory(of: name).newest?.generation else { return nil }
        let current = try await unlessDamaged { try await repository.generations(of: name).head()?.head.generation }
        return (current ?? 0) >= seen
            ? nil : refusal("\(repository.store.url) no longer has generation \(seen) of \(name)")
    }

    private var acceptance: String { "if this is the state that you want: \(commands.retry) --accept-rollback" }

    private func refusal(_ reason: String) -> CommandFailure {
        CommandFailure(
            reasons: [reason],
            details: ["an old copy of the store or the keyring would bring back revoked keys", acceptance]
        )
    }

    /// The specs and secrets that differ from the published ones, but are not newer.
    private func replayed(since current: Generation) async throws -> [StoreKey] {
        let layout = ClusterLayout(clusterName: name)
        var published: [StoreKey: String] = [:]
        for role in InstanceRole.allCases {
            let files = try await SecretStore(store: repository.store, layout: layout).files(for: SecretReader(role))
            guard !files.isEmpty,
                let config = try await CurrentConfiguration(of: name, in: repository)?.nodes.values.first(where: {
                    $0.role == role
                })
            else { continue }
            for file in files.map(SecretStore.fileName) {
                published[try layout.secret(file, for: SecretReader(role))] = config.secretDigests?[file] ?? ""
            }
        }
        var objects = try await repository.store.read(Array(published.keys))
        // A revert publishes none of the specs in the store.
        if commands.past == nil {
            let specs = if let specs { specs } else { try await repository.declared(name) }
            for (path, object) in specs {
                let key = try StoreKey("\(name)/\(path)")
                (objects[key], published[key]) = (object, current.manifest.objects[path])
            }
        }
        var replayed: [StoreKey] = []
        for (key, object) in objects where !object.isRejected && object.bytes.sha256 != published[key] {
            if try await !repository.isUnpublishedChange(object, at: key, since: current) { replayed.append(key) }
        }
        return replayed.sorted()
    }
}
