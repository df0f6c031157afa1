// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI
import Core
import Foundation
public import StateStore

/// The clusters in a state store: their specs, keys and generations.
public struct ClusterRepository: Sendable {
    /// Where everything is kept.
    public let store: any StateStore
    /// The keyring file, or a directory of keyrings; `nil` if they are in the store.
    var keyringFile: String?

    /// Opens the clusters in a store; their keyrings are there too, unless a file or directory is given.
    public init(store: any StateStore, keyringFile: String? = nil) {
        self.store = store
        self.keyringFile = keyringFile
    }

    /// The names of all clusters, sorted; a cluster exists once its own object does, and as long as its head does.
    public func names() async throws -> [String] {
        let signs = [["spec", "cluster.json"], ["head"]]
        let keys = try await store.list(StoreKey(parts: [])).filter { signs.contains(Array($0.parts.dropFirst())) }
        return Set(keys.map { $0.parts[0] }).sorted()
    }

    /// A cluster's spec as it was written; `nil` if there is none.
    public func cluster(_ name: String) async throws -> Cluster? {
        let key = try ClusterLayout(clusterName: name).cluster()
        guard let document = try await document(at: key) else { return nil }
        return try reading(key) { () throws(SpecError) in try Cluster(document: document) }
    }

    /// A cluster that has to exist.
    public func existing(_ name: String) async throws -> Cluster {
        if let cluster = try await cluster(name) { return cluster }
        try await refuseLostDeclaration(of: name)
        let names = try await names()
        guard !names.isEmpty else { throw noClusters() }
        let near = Spelling.nearest(to: name, in: names)
        throw CommandFailure(
            "there is no cluster \(name) in \(store.url)",
            remedy: near.map { "did you mean \($0)?" } ?? "existing clusters: \(names.joined(separator: ", "))"
        )
    }

    /// Throws if machines still run the cluster, whose spec then was lost, not deleted.
    func refuseLostDeclaration(of name: String) async throws {
        guard let number = try await headNumber(of: name) else { return try await refuseLostCluster(name) }
        throw CommandFailure(
            "the spec of \(name) is missing from \(store.url), but its machines still run generation \(number)",
            remedy: await bringingBack(number, of: name)
        )
    }

    /// Throws if there are traces of a cluster that was published, although neither its spec nor its head is left.
    private func refuseLostCluster(_ name: String) async throws {
        let layout = ClusterLayout(clusterName: name)
        let traces = [try layout.generations(), try layout.statuses(), try layout.secrets(for: .controlPlane)]
        for trace in traces {
            guard try await !store.list(trace).isEmpty else { continue }
            throw CommandFailure(
                reasons: [
                    "the store has lost spec/cluster.json and head of \(name), but not \(trace): its machines may still be running"
                ],
                details: [
                    "restore \(store.url)/\(name)/head from a backup or an older version of the object; to restore the rest then:"
                        + " kopslite validate cluster \(name)",
                    "only if the cluster is really gone: kopslite delete cluster \(name) --yes, which deletes its machines,"
                        + " volumes and backups as well",
                ]
            )
        }
    }

    /// The number of the current generation; `nil` if none was ever published.
    private func headNumber(of name: String) async throws -> Int? {
        do {
            return try await generations(of: name).head()?.head.generation
        } catch {
            throw CommandFailure(
                reasons: [
                    "the spec of \(name) is missing from \(store.url), and it is unknown which generation its machines"
                        + " run"
                ]
                    + CommandFailure.lines(of: error),
                details: ["restore the objects below \(store.url)/\(name) from a backup of the store"]
            )
        }
    }

    /// Throws if a published instance group has no spec: it was lost, since deleting a group publishes a generation
    /// without it.
    private func refuseLostGroup(besides groups: [InstanceGroup], of name: String) async throws {
        guard let current = try? await generations(of: name).current() else { return }
        let there = Set(groups.map { "spec/instancegroups/\($0.metadata.name).json" })
        let followed = current.manifest.objects.keys.filter { $0.hasPrefix("spec/instancegroups/") }
        guard let lost = Set(followed).subtracting(there).min()?.split(separator: "/").last else { return }
        throw CommandFailure(
            "the spec of instance group \(lost.dropLast(".json".count)) of \(name) is missing from \(store.url), but"
                + " its machines still use it",
            remedy: await bringingBack(current.number, of: name)
                + "; delete the group afterwards if you no longer need it"
        )
    }

    /// Going back needs the generation's copy of the specs; without it, `revert` and `update` would refer to each other.
    private func bringingBack(_ number: Int, of name: String) async -> String {
        guard (try? await PastGeneration(generations(of: name).current())) != nil else {
            return "generation \(number) is damaged too, so restore \(store.url)/\(name)/spec from a backup of the"
                + " store, or review and copy what an older generation has in generations/N/objects/spec"
        }
        return "restore it with kopslite revert \(number) --name \(name) --yes"
    }

    package func noClusters() -> CommandFailure {
        CommandFailure("no clusters found in \(store.url)", remedy: "create one with kopslite create cluster NAME")
    }

    /// A cluster's instance groups, sorted by name.
    public func groups(of name: String) async throws -> [InstanceGroup] {
        var groups: [InstanceGroup] = []
        for (key, object) in try await store.read(store.list(ClusterLayout(clusterName: name).instanceGroups())) {
            let document = try await document(in: object, at: key)
            groups.append(try reading(key) { () throws(SpecError) in try InstanceGroup(document: document) })
        }
        return groups.sorted { $0.metadata.name < $1.metadata.name }
    }

    /// A cluster with its instance groups, completed and validated.
    ///
    /// - Throws: ``CommandFailure``, also if the spec of a published group is missing.
    public func resolved(_ name: String) async throws -> ResolvedCluster {
        let cluster = try await existing(name)
        let groups = try await groups(of: name)
        try await refuseLostGroup(besides: groups, of: name)
        return try ResolvedCluster(cluster, groups: groups, store: store.url)
    }

    /// All specs of a cluster, by their names in a generation, such as `spec/cluster.json`.
    func declared(_ name: String) async throws -> [String: StoredObject] {
        let layout = ClusterLayout(clusterName: name)
        var objects: [String: StoredObject] = [:]
        for (key, object) in try await store.read(store.list(layout.declared())) {
            objects[key.parts.dropFirst().joined(separator: "/")] = object
        }
        return objects
    }

    /// Removes every object, the cluster's own last, so that an interrupted deletion can be repeated.
    package func forget(_ name: String) async throws {
        let layout = ClusterLayout(clusterName: name)
        let last = try layout.cluster()
        // Without a head, running machines find nothing to follow instead of an incomplete generation.
        let first = try layout.head()
        try await store.remove(first, when: .always)
        for key in try await store.list(layout.root()) where key != last { try await store.remove(key, when: .always) }
        try await store.remove(last, when: .always)
    }

    package func keyringPlace(of name: String) -> KeyringLocation {
        KeyringLocation(file: keyringFile, store: store, layout: ClusterLayout(clusterName: name))
    }

    /// A cluster's secrets, opened with its keyring.
    package func secrets(of name: String) async throws -> ClusterSecrets {
        try await ClusterSecrets(
            store: store,
            layout: ClusterLayout(clusterName: name),
            keyring: keyringPlace(of: name).existing()
        )
    }

    /// A cluster's generations, verified with the trusted keys in the store.
    package func generations(of name: String) async throws -> GenerationReader {
        let layout = ClusterLayout(clusterName: name)
        let key = try layout.trust()
        var trust: [TrustedKey] = []
        if let object = try await store.read(key) {
            guard let found = try? JSONDecoder().decode([TrustedKey].self, from: Data(object.bytes)) else {
                throw CommandFailure(
                    "\(store.url)/\(key) is damaged: it is not a list of keys",
                    remedy: "write it again with kopslite update cluster \(name) --yes"
                )
            }
            trust = found
        }
        return GenerationReader(store: store, layout: layout, trust: HeadTrust(trust))
    }

    private func document(at key: StoreKey) async throws -> JSONValue? {
        guard let object = try await store.read(key) else { return nil }
        return try await document(in: object, at: key)
    }

    private func document(in object: StoredObject, at key: StoreKey) async throws -> JSONValue {
        if let document = try? JSONValue(parsing: object.bytes) { return document }
        let name = key.parts[0]
        guard let number = try? await generations(of: name).head()?.head.generation else {
            throw StoreError.corrupt(key: key.description, reason: "it is not JSON")
        }
        throw CommandFailure(
            "\(store.url)/\(key) is damaged: it is not JSON",
            remedy: await bringingBack(number, of: name)
        )
    }

    private func reading<Value>(_ key: StoreKey, _ read: () throws(SpecError) -> Value) throws -> Value {
        do {
            return try read()
        } catch {
            throw CommandFailure(reasons: error.problems.map { "\(store.url)/\(key): \($0)" })
        }
    }
}
