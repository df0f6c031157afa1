// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Foundation
package import StateStore

/// The clusters in a state store: their specs, keys and generations.
package struct ClusterRepository: Sendable {
    package let authenticated: AuthenticatedStore<OperatorKeys>
    /// Where everything is kept; if a cluster's keyring is at hand, only its authentic objects can be read.
    package var store: any StateStore { authenticated }

    /// Opens the clusters in a store; their keyrings are in the file, else in the directory; with neither, in the store.
    ///
    /// The ``store`` of another repository keeps its keyrings.
    package init(
        store: any StateStore,
        providers: ProviderList,
        keyringFile: String? = nil,
        keyringDirectory: String? = nil,
        sharedKeyrings: SharedKeyrings? = nil
    ) {
        authenticated =
            store as? AuthenticatedStore<OperatorKeys>
            ?? AuthenticatedStore(
                store,
                keys: OperatorKeys(
                    store: store,
                    providers: providers,
                    keyringFile: keyringFile,
                    directory: keyringDirectory,
                    shared: sharedKeyrings
                )
            )
    }

    /// The repository whose ``store`` this is.
    init(reopening store: any StateStore) throws {
        guard let store = store as? AuthenticatedStore<OperatorKeys> else {
            throw CommandFailure("\(store.url) was not opened with the operator's keys")
        }
        authenticated = store
    }

    package var providers: ProviderList { authenticated.keys.providers }

    /// The names of all clusters, sorted; a cluster exists once its own object does, and as long as its head does.
    package func names() async throws -> [String] {
        let folders = try await store.children(of: StoreKey(parts: [])).folders.sorted()
        return try await folders.concurrentMap(width: store.width) { name -> String? in
            let top = try await store.children(of: StoreKey(parts: [name]))
            if top.objects.contains("head") { return name }
            guard top.folders.contains("spec") else { return nil }
            let specs = try await store.children(of: StoreKey(parts: [name, "spec"]))
            return specs.objects.contains("cluster.json") ? name : nil
        }.compactMap(\.self)
    }

    /// A cluster's spec as it was written; `nil` if there is none.
    package func cluster(_ name: String) async throws -> Cluster? {
        let key = try ClusterLayout(clusterName: name).cluster()
        guard let document = try await document(at: key) else { return nil }
        await authenticated.keys.note(cloud: document["spec"]?["cloudProvider"]?.string ?? "", of: name)
        return try reading(key) { () throws(SpecError) in
            guard case .cluster(let cluster) = try APIObject(tolerating: document) else {
                return try Cluster(document: document)
            }
            return cluster
        }
    }

    /// Whether a cluster has a spec, even a damaged one.
    package func hasSpec(_ name: String) async throws -> Bool {
        try await store.read(ClusterLayout(clusterName: name).cluster()) != nil
    }

    /// A cluster that has to exist.
    package func existing(_ name: String) async throws -> Cluster {
        if let cluster = try await cluster(name) { return cluster }
        try await LossCheck(in: self).refuseLostDeclaration(of: name)
        try await refuseFolderOfKops(name)
        let names = try await names()
        if keyringPlace(of: name).isRemembered || names.isEmpty && keyringPlace(of: name).isNamed {
            throw CommandFailure(
                names.isEmpty ? "no clusters found in \(store.url)" : "there is no cluster \(name) in \(store.url)",
                remedy:
                    "this machine has its keyring; if the store has lost it: kopslite recover cluster \(name) --from FILE"
            ).lacking("cluster", name)
        }
        guard !names.isEmpty else { throw noClusters().lacking("cluster", name) }
        let near = Spelling.nearest(to: name, in: names)
        throw CommandFailure(
            "there is no cluster \(name) in \(store.url)",
            remedy: near.map { "did you mean \($0)?" } ?? "existing clusters: \(names.joined(separator: ", "))"
        ).lacking("cluster", name)
    }

    /// A cluster's cloud, even if its spec is lost, because restoring a spec may have to wait for lost keys.
    package func cloudName(of name: String) async throws -> String {
        if let node = try await CurrentConfiguration(of: name, in: self)?.nodes.values.first { return node.cloud }
        return try await existing(name).spec.cloudProvider
    }

    /// Throws unless the machines of a cloud can use this store.
    package func requireStore(for cloud: any CloudRules) throws {
        if let problem = cloud.problem(ofStore: store.url) {
            throw CommandFailure(problem.message, remedy: problem.remedy)
        }
    }

    /// Throws if kops keeps a cluster of that name in this store.
    ///
    /// That happens easily, since both tools read `KOPS_STATE_STORE`. Deleting a cluster empties its folder, and would take
    /// kops' keys and backups with it.
    package func refuseFolderOfKops(_ name: String) async throws {
        let config = try StoreKey(parts: [name, "config"])
        guard try await authenticated.base.read(config) != nil else { return }
        throw CommandFailure(
            reasons: ["kops keeps the cluster \(name) in \(store.url), and kopslite does not share a cluster's folder"],
            details: [
                "give kopslite a store of its own with --state or KOPS_STATE_STORE; another prefix in the same bucket will do",
                "with that store, to plan a takeover: kopslite adopt cluster \(name) --from \(store.url)",
                "only if kops' cluster is gone: remove the object \(config) from this store",
            ]
        )
    }

    package func noClusters() -> CommandFailure {
        CommandFailure("no clusters found in \(store.url)", remedy: "create one with kopslite create cluster NAME")
    }

    /// A cluster's instance groups, sorted by name; those to be `replaced` are not read.
    package func groups(of name: String, except replaced: [String] = []) async throws -> [InstanceGroup] {
        var groups: [InstanceGroup] = []
        let layout = ClusterLayout(clusterName: name)
        let skipped = Set(replaced.compactMap { try? layout.instanceGroup($0) })
        for (key, object) in try await store.read(store.list(layout.instanceGroups()).filter { !skipped.contains($0) })
        {
            let document = try await document(in: object, at: key)
            let group = try reading(key) { () throws(SpecError) in
                guard case .instanceGroup(let group) = try APIObject(tolerating: document) else {
                    return try InstanceGroup(document: document)
                }
                return group
            }
            groups.append(group)
        }
        return groups.sorted { $0.metadata.name < $1.metadata.name }
    }

    /// A cluster with its instance groups, completed and validated.
    ///
    /// - Throws: ``CommandFailure``, also if the spec of a published group is missing.
    package func resolved(_ name: String) async throws -> ResolvedCluster {
        let cluster = try await existing(name)
        let groups = try await groups(of: name)
        try await LossCheck(in: self).refuseLostGroup(besides: groups, of: name)
        return try await withHosts(
            withSSHCredential(ResolvedCluster(cluster, groups: groups, store: store.url, clouds: providers.rules))
        )
    }

    /// All specs of a cluster, by their names in a generation, such as `spec/cluster.json`.
    package func declared(_ name: String) async throws -> [String: StoredObject] {
        let layout = ClusterLayout(clusterName: name)
        var objects: [String: StoredObject] = [:]
        for (key, object) in try await store.read(store.list(layout.declared())) {
            objects[key.parts.dropFirst().joined(separator: "/")] = object
        }
        return objects
    }

    /// The same specs, to be published.
    ///
    /// - Throws: ``Failure`` `object-forged`.
    package func authenticSpecs(_ name: String) async throws -> [String: StoredObject] {
        let specs = try await declared(name)
        guard let forged = specs.filter({ $1.isRejected }).keys.min() else { return specs }
        throw Failure(rejecting: try StoreKey("\(name)/\(forged)"), in: store)
    }

    /// Removes a cluster's objects and retires its keyring; the spec goes last, so that it can be repeated until then.
    ///
    /// It leaves a second store that a link has put among them, and the objects that `isForeign` names.
    /// It returns where a shared keyring is kept from now on; if `withoutKeyring`, that may also be why it stays.
    @discardableResult
    package func forget(
        _ name: String,
        withoutKeyring: Bool = false,
        sparing isForeign: (StoreKey) -> Bool = { _ in false }
    ) async throws -> String? {
        let layout = ClusterLayout(clusterName: name)
        let location = keyringPlace(of: name)
        // What this machine has seen stays as it is, since the store may be a copy of one that is still in use.
        let store = authenticated.base
        func remove(_ keys: [StoreKey]) async throws {
            for key in keys {
                try await WriteFence.check()
                try await store.remove(key, when: .always)
            }
        }
        let last = try [layout.keyring(), layout.cluster(), layout.lease()]
        func removeRest() async throws {
            try await remove(
                store.list(layout.root()).filter {
                    !last.contains($0) && !isForeign($0) && $0.parts.firstRange(of: [SecondStore.folder, name]) == nil
                }
            )
        }
        let retirement = try await KeyringRetirement(of: location, isOptional: withoutKeyring)
        // Without a head, running machines find nothing to follow instead of an incomplete generation.
        try await remove([layout.head()])
        try await removeRest()
        try await changeSightings(of: name) { $0.deletedFrom = store.url }
        let keeping = try await retirement.run()
        try await remove(last.dropLast())
        // Commands that need no lease may have written until the spec was gone.
        try await removeRest()
        try await remove([layout.lease()].filter { !isForeign($0) })
        return keeping
    }

    /// Removes the marker of a store that has no cluster left, so that its bucket can be deleted; returns why it could not.
    package func releaseIfUnused() async -> String? {
        do {
            if try await names().isEmpty {
                try await authenticated.base.remove(StoreKey(StoreMarker.name), when: .always)
            }
            return nil
        } catch {
            return "\(StoreMarker.name): \(CommandFailure.reason(of: error))"
        }
    }

    /// Runs writes of many objects, which this machine then remembers all at once.
    package func writingMany<Value>(_ writes: () async throws -> Value) async throws -> Value {
        await authenticated.keys.setDeferring(true)
        let result: Result<Value, any Error>
        do { result = .success(try await writes()) } catch { result = .failure(error) }
        await authenticated.keys.setDeferring(false)
        return try result.get()
    }

    /// `nil` if the store has no vault beside it.
    package var sharedKeyrings: SharedKeyrings? { authenticated.keys.shared }

    package func keyringPlace(of name: String) -> KeyringLocation {
        authenticated.keys.location(of: name)
    }

    /// A cluster's secrets, opened with its keyring.
    package func secrets(of name: String) async throws -> ClusterSecrets {
        try await ClusterSecrets(
            store: store,
            layout: ClusterLayout(clusterName: name),
            keyring: keyringPlace(of: name).existing()
        )
    }

    /// A cluster's generations, verified with its keyring; without that, with the trusted keys in the store.
    package func generations(of name: String) async throws -> GenerationReader {
        let layout = ClusterLayout(clusterName: name)
        if let keyring = try await keyringPlace(of: name).available() {
            return GenerationReader(store: store, layout: layout, trust: HeadTrust(keyring.trust))
        }
        let key = try layout.trust()
        var trust: [TrustedKey] = []
        if let object = try await store.read(key) {
            guard let found = try? JSONDecoder().decode([TrustedKey].self, from: Data(object.bytes)) else {
                throw CommandFailure(
                    "\(store.url)/\(key) is damaged: it is not a list of keys",
                    remedy: "write it again with kopslite update cluster \(name) --yes"
                ).asDamage
            }
            trust = found
        }
        return GenerationReader(store: store, layout: layout, trust: HeadTrust(trust))
    }

    private func document(at key: StoreKey) async throws -> JSONValue? {
        guard let object = try await store.read(key) else { return nil }
        return try await document(in: object, at: key)
    }

    func document(in object: StoredObject, at key: StoreKey) async throws -> JSONValue {
        if let document = try? JSONValue(parsing: object.bytes) { return document }
        let name = key.parts[0]
        if object.isRejected { try await refuseForeignKeyring(of: name) }
        guard let number = try await unlessDamaged({ try await generations(of: name).head()?.head.generation }) else {
            if object.isRejected { throw Failure(rejecting: key, in: store) }
            throw StoreError.corrupt(key: key.description, reason: "it is not JSON")
        }
        throw CommandFailure(
            "\(store.url)/\(key) is damaged: \(object.isRejected ? StoredObject.rejection : "it is not JSON")",
            remedy: await LossCheck(in: self).bringingBack(number, of: name)
        ).asDamage
    }

    func reading<Value>(_ key: StoreKey, _ read: () throws(SpecError) -> Value) throws -> Value {
        do {
            return try read()
        } catch {
            throw CommandFailure(reasons: error.problems.map { "\(store.url)/\(key): \($0)" }).asDamage
        }
    }
}
