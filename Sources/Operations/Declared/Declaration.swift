// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
package import Foundation
package import StateStore

/// The specs of one cluster to write.
///
/// The cluster's own object is written last. Commands ignore the cluster until it exists, so an interrupted write never
/// looks like a complete cluster, and running the same command again finishes it.
package struct Declaration: Sendable {
    package let clusterName: String
    package let cluster: Cluster?
    package let others: [APIObject]
    /// The versions that the author started from, by object reference, if the specs name them.
    let seen: [String: String]
    /// The files as command-line options name them, such as `demo.yaml` or `a.yaml -f b.yaml`; `nil` if there are none.
    let source: String?
    /// Whether the files also declare other clusters, which may exist already.
    let isShared: Bool

    package init(clusterName: String, objects: [APIObject], source: String? = nil, isShared: Bool = false) {
        self.clusterName = clusterName
        self.source = source
        self.isShared = isShared
        seen = Dictionary(
            objects.compactMap { object in object.metadata.resourceVersion.map { (object.reference, $0) } },
            uniquingKeysWith: { first, _ in first }
        )
        let objects = objects.map { object in
            var object = object
            object.metadata.resourceVersion = nil
            return object
        }
        self.cluster =
            objects.lazy.compactMap { object in
                if case .cluster(let cluster) = object { cluster } else { nil }
            }.first
        self.others = objects.filter { object in
            if case .cluster = object { false } else { true }
        }.sorted { $0.reference < $1.reference }
    }

    package struct Outcome: Equatable {
        package let reference: String
        /// Whether the object was written; false if it was identical already.
        package let isWritten: Bool
        /// Whether the object is new.
        var isNew = false

        package var text: String { isWritten ? (isNew ? "Created" : "Replaced") : "Unchanged" }
    }

    package var groups: [InstanceGroup] {
        others.compactMap { object in
            if case .instanceGroup(let group) = object { group } else { nil }
        }
    }

    /// Writes objects that must not exist yet.
    ///
    /// Identical objects are accepted, because an interrupted command may have written them.
    package func create(in store: any StateStore, now: Date) async throws -> [Outcome] {
        try await StoreMarker.ensure(in: store, now: now)
        try await refuseExistingCluster(in: store)
        if cluster != nil { try await refuseRemains(in: store) }
        return try await writeAll(in: store) { object, key, bytes in
            guard let found = try await store.read(key) else {
                try await store.write(bytes, to: key, when: .absent)
                return true
            }
            guard found.bytes == bytes else {
                throw CommandFailure(
                    "\(object.reference) of \(clusterName) already exists",
                    remedy: source.map { "change it with kopslite replace -f \($0)" }
                )
            }
            return false
        }
    }

    /// Replaces existing objects and creates missing groups and credentials: all of them or none.
    ///
    /// - Parameters:
    ///   - repository: Where the cluster's specs are.
    ///   - isForced: Also create the cluster, and overwrite changes that the author has not seen.
    /// - Returns: What happened to each object.
    /// - Throws: ``EditConflict`` with both changes if somebody else has changed an object in the meantime.
    package func replace(in repository: ClusterRepository, isForced: Bool) async throws -> [Outcome] {
        let store = repository.store
        var changes: [ObjectChanges.Change] = []
        for object in all {
            let key = try key(of: object)
            let found = try await store.read(key)
            if !isForced { try await refuse(object, over: found, at: key, in: repository) }
            changes.append(.init(key: key, before: found, after: try object.document.encoded()))
        }
        do {
            try await ObjectChanges(changes).apply(in: store)
        } catch StoreError.conflict(let key, let expected, let found) {
            guard let index = changes.firstIndex(where: { $0.key.description == key }) else {
                throw StoreError.conflict(key: key, expected: expected, found: found)
            }
            let theirs = try await store.read(changes[index].key)
            throw EditConflict(of: all[index], base: changes[index].before?.bytes, theirs: theirs?.bytes)
        }
        return zip(all, changes).map { object, change in
            Outcome(
                reference: object.reference,
                isWritten: change.before?.bytes != change.after,
                isNew: change.before == nil
            )
        }
    }

    /// Refuses to create a cluster, and to overwrite changes that the author has not seen.
    private func refuse(
        _ object: APIObject,
        over found: StoredObject?,
        at key: StoreKey,
        in repository: ClusterRepository
    ) async throws {
        if found == nil, case .cluster = object {
            throw CommandFailure(
                "there is no cluster \(clusterName) in \(repository.store.url)",
                remedy: source.map { source in
                    isShared
                        ? "create it with kopslite replace --force -f \(source)"
                        : "create it with kopslite create -f \(source)"
                }
            )
        }
        guard let seen = seen[object.reference] else { return }
        guard let found else { throw EditConflict(of: object, base: nil, theirs: nil) }
        guard seen != ObjectVersion.shown(of: found.bytes) else { return }
        throw try await EditConflict(of: object, seen: seen, theirs: found.bytes, at: key, in: repository)
    }

    private var all: [APIObject] { others + (cluster.map { [.cluster($0)] } ?? []) }

    private func key(of object: APIObject) throws -> StoreKey {
        let layout = ClusterLayout(clusterName: clusterName)
        return switch object {
        case .cluster: try layout.cluster()
        case .instanceGroup(let group): try layout.instanceGroup(group.metadata.name)
        case .sshCredential(let credential): try layout.sshCredential(credential.metadata.name)
        }
    }

    private func refuseExistingCluster(in store: any StateStore) async throws {
        guard cluster != nil else { return }
        guard try await store.read(ClusterLayout(clusterName: clusterName).cluster()) != nil else {
            return try await ClusterRepository(store: store).refuseLostDeclaration(of: clusterName)
        }
        throw CommandFailure(
            "cluster \"\(clusterName)\" already exists",
            remedy: source.map { "change it with kopslite replace -f \($0)" }
                ?? "apply its spec with kopslite update cluster \(clusterName) --yes"
        )
    }

    /// Refuses leftovers of an interrupted command that this one would not overwrite, since they would become part of
    /// the cluster.
    private func refuseRemains(in store: any StateStore) async throws {
        let known = try Set(all.map(key(of:)))
        let groups = try await store.list(ClusterLayout(clusterName: clusterName).instanceGroups())
        let remains = groups.filter { !known.contains($0) }
        guard !remains.isEmpty else { return }
        throw CommandFailure(
            "an interrupted create has left \(remains.map(\.description).joined(separator: ", ")) behind",
            remedy:
                "delete the leftovers with kopslite delete cluster \(clusterName) --yes, then create the cluster again"
        )
    }

    private func writeAll(
        in store: any StateStore,
        write: (APIObject, StoreKey, [UInt8]) async throws -> Bool
    ) async throws -> [Outcome] {
        var outcomes: [Outcome] = []
        do {
            for object in all {
                let isWritten = try await write(object, try key(of: object), try object.document.encoded())
                outcomes.append(Outcome(reference: object.reference, isWritten: isWritten))
            }
        } catch {
            let done = outcomes.filter(\.isWritten).map(\.reference)
            guard !done.isEmpty else { throw error }
            throw CommandFailure(
                reasons: CommandFailure.lines(of: error),
                details: [
                    "of \(clusterName), only \(done.joined(separator: ", ")) was written; run the same command again to"
                        + " finish"
                ]
            )
        }
        return outcomes
    }
}
