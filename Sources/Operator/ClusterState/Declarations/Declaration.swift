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
    package private(set) var cluster: Cluster?
    package let others: [APIObject]
    /// The files as command-line options name them, such as `demo.yaml` or `a.yaml -f b.yaml`; `nil` if there are none.
    package let source: String?
    /// Whether the files also declare other clusters, which may exist already.
    package let isShared: Bool
    /// The `resourceVersion` of each object that has one, by its reference.
    package let versions: [String: String]

    package init(clusterName: String, objects: [APIObject], source: String? = nil, isShared: Bool = false) {
        self.clusterName = clusterName
        self.source = source
        self.isShared = isShared
        versions = objects.reduce(into: [:]) { $0[$1.reference] = $1.metadata.resourceVersion }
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

    /// The same with another version of its cluster.
    package func replacing(_ cluster: Cluster) -> Declaration {
        var changed = self
        changed.cluster = cluster
        return changed
    }

    package struct Outcome: Equatable {
        package let reference: String
        /// Whether the object was written; false if it was identical already.
        package let isWritten: Bool
    }

    package var groups: [InstanceGroup] {
        others.compactMap { object in
            if case .instanceGroup(let group) = object { group } else { nil }
        }
    }

    /// Writes objects that must not exist yet; with an `author`, as the base for later versions of the same files.
    ///
    /// Identical objects are accepted, because an interrupted command may have written them.
    package func create(in store: any StateStore, now: Date, by author: String? = nil) async throws -> [Outcome] {
        try await StoreMarker.ensure(in: store, now: now)
        try await refuseExistingCluster(in: store)
        if cluster != nil { try await refuseRemains(in: store) }
        var planned: [(outcome: Outcome, changes: [ObjectChanges.Write])] = []
        for object in all {
            let (key, bytes) = (try key(of: object), try object.document.encoded())
            let found = try await store.read(key)
            guard found == nil || found?.bytes == bytes else {
                throw CommandFailure(
                    "\(object.reference) of \(clusterName) already exists",
                    remedy: source.map { "change it with kopslite replace -f \($0)" }
                )
            }
            var changes = [ObjectChanges.Write(key: key, before: found, after: bytes)]
            // First, because the command cannot be repeated once the cluster exists.
            if let author {
                let record = try await AppliedRecord(of: key, in: store)
                changes.insert(try record.change(to: object.document, by: author), at: 0)
            }
            planned.append((Outcome(reference: object.reference, isWritten: found == nil), changes))
        }
        if cluster == nil {
            let command = source.map { "kopslite create -f \($0)" }
            try await ObjectChanges(planned.flatMap(\.changes), finishedBy: command).apply(in: store)
        } else {
            try await writeEach(planned, in: store)
        }
        return planned.map(\.outcome)
    }

    package func missingCluster(in store: any StateStore) -> CommandFailure {
        CommandFailure(
            "there is no cluster \(clusterName) in \(store.url)",
            remedy: source.map { source in
                isShared
                    ? "create it with kopslite replace --force -f \(source)"
                    : "create it with kopslite create -f \(source)"
            }
        )
    }

    /// In the order in which they are written.
    package var all: [APIObject] { others + (cluster.map { [.cluster($0)] } ?? []) }

    package func key(of object: APIObject) throws -> StoreKey {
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
            return try await LossCheck(in: ClusterRepository(reopening: store)).refuseLostDeclaration(of: clusterName)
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
                "delete the leftovers with kopslite delete cluster \(clusterName), then create the cluster again"
        )
    }

    private func writeEach(
        _ planned: [(outcome: Outcome, changes: [ObjectChanges.Write])],
        in store: any StateStore
    ) async throws {
        var outcomes: [Outcome] = []
        do {
            for (outcome, changes) in planned {
                try await ObjectChanges.make(changes.filter(\.isChange), as: nil, in: store)
                outcomes.append(outcome)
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
    }
}
