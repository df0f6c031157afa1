// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
package import StateStore

/// Finds an operator's keys for each cluster in a store.
package actor OperatorKeys: AuthenticationKeys {
    nonisolated let providers: ProviderList
    nonisolated let store: any StateStore
    private let keyringFile: String?
    private let directory: String?
    nonisolated let shared: SharedKeyrings?
    /// By cluster.
    private var known: [String: Keyring] = [:]
    /// The clusters whose objects were written with the keyring at hand.
    private var fitting: Set<String> = []
    /// Whether the current generation says that machines have their own keys, by cluster.
    private var publishesMachineKeys: [String: Bool] = [:]
    /// Whether the control plane issues the keys of machines, by cluster.
    private var admitting: [String: Bool] = [:]
    /// What was known of each object before this program last changed it.
    private var replaced: [StoreKey: Sightings.Sighting] = [:]

    /// The changes that have yet to be written to the operator's file; `nil` while each is written at once.
    private var deferred: [OwnChange]?

    init(
        store: any StateStore,
        providers: ProviderList,
        keyringFile: String?,
        directory: String?,
        shared: SharedKeyrings?
    ) {
        self.shared = shared
        self.providers = providers
        self.directory = directory
        self.store = store
        self.keyringFile = keyringFile
    }

    /// Finds the same keys through another view of the store.
    nonisolated func over(_ view: any StateStore) -> OperatorKeys {
        OperatorKeys(store: view, providers: providers, keyringFile: keyringFile, directory: directory, shared: shared)
    }

    nonisolated func location(of cluster: String) -> KeyringLocation {
        KeyringLocation(
            file: keyringFile,
            own: directory.map { OperatorFiles(in: $0, cluster: cluster, store: store.url) },
            store: store,
            layout: ClusterLayout(clusterName: cluster),
            shared: shared.map { SharedKeyring(of: cluster, among: $0) }
        )
    }

    package func authentication(toRead kind: ProtectedObject, of cluster: String) async throws -> Authentication? {
        guard let keyring = try await keyring(of: cluster) else { return nil }
        switch kind {
        case .report(let machine):
            let hasMachineKeys = try await hasMachineKeys(keyring)
            let isAdmitted = try await admitsMachines(cluster)
            return try keyring.authentication(ofMachine: machine, isAdmitted: isAdmitted, isRequired: hasMachineKeys)
        case .etcdRecord, .addresses:
            let hasMachineKeys = try await hasMachineKeys(keyring)
            let key = try keyring.key(of: .controlPlane)
            let isRequired = kind == .addresses || key.authenticatesEtcd == true || hasMachineKeys
            return keyring.authentication(by: .controlPlane, isRequired: isRequired)
        case .rollout: return keyring.authentication(by: .admin)
        case .spec, .certificates, .secret:
            return keyring.requiresCodes == true ? keyring.authentication(by: .admin) : nil
        }
    }

    /// Specs and secrets name the generation that the view shows, since that is what their writer has checked them against.
    package func authenticator(
        toWrite kind: ProtectedObject,
        of cluster: String,
        in view: any StateStore
    ) async throws -> ObjectAuthenticator? {
        guard let keyring = try await required(for: cluster) else { return nil }
        switch kind {
        case .report(let machine): return try keyring.authenticators(ofMachine: machine, isAdmitted: false).first
        case .etcdRecord, .addresses: return ObjectAuthenticator(try keyring.primaryKey(of: .controlPlane))
        case .certificates, .rollout: return ObjectAuthenticator(try keyring.key(of: .admin))
        case .spec, .secret:
            let current = try await generation(in: view, signedWith: keyring)
            return ObjectAuthenticator(try keyring.key(of: .admin), after: current)
        }
    }

    package func note(_ change: OwnChange) {
        guard change.key.parts[1] != "jobs" else { return }
        if deferred == nil { remember([change]) } else { deferred?.append(change) }
    }

    /// Starts or stops collecting changes, so that the file of all of them is not written again for each one.
    func setDeferring(_ isDeferring: Bool) {
        remember(deferred ?? [])
        deferred = isDeferring ? [] : nil
    }

    private func remember(_ changes: [OwnChange]) {
        for (cluster, changes) in Dictionary(grouping: changes, by: { $0.key.parts[0] }) {
            guard let keyring = known[cluster] else { continue }
            try? location(of: cluster).own?.changeSightings(for: keyring) { sightings in
                // A cluster that is written to has been restored, so an empty store no longer shows that it was deleted.
                sightings.deletedFrom = nil
                for change in changes {
                    var sighting = Sightings.Sighting(stamp: change.stamp, generation: change.generation)
                    if change.isRemoval { sighting.isRemoved = true }
                    // Machines come and go by the thousand, and their reports say by themselves whether they are stale.
                    let isForgotten = change.isRemoval && change.key.parts[1] == "status"
                    replaced[change.key] = sightings.objects[change.key.description]
                    sightings.objects[change.key.description] = isForgotten ? nil : sighting
                }
            }
        }
    }

    /// Remembers what was known before the last change of an object, which has been taken back.
    func forgetChange(at key: StoreKey) {
        setDeferring(deferred != nil)
        guard let keyring = known[key.parts[0]] else { return }
        try? location(of: keyring.cluster).own?.changeSightings(for: keyring) {
            $0.objects[key.description] = replaced[key]
        }
    }

    /// Notes the cloud in a cluster's spec, which saves reading that again.
    func note(cloud name: String, of cluster: String) {
        admitting[cluster] = providers.named(name).map { $0.facts.keys == .admission }
    }

    /// Without a spec to say so, machines are not all taken for forgers.
    private func admitsMachines(_ cluster: String) async throws -> Bool {
        if admitting[cluster] == nil {
            let stored = try await store.readUnlessOversized(ClusterLayout(clusterName: cluster).cluster())
            let spec = stored.flatMap { try? JSONValue(parsing: $0.bytes) }
            note(cloud: spec?["spec"]?["cloudProvider"]?.string ?? "", of: cluster)
        }
        return admitting[cluster] ?? true
    }

    /// Another operator, with another copy of the keyring, may have started to require them.
    func hasMachineKeys(_ keyring: Keyring) async throws -> Bool {
        if keyring.requiresMachineKeys == true { return true }
        if let known = publishesMachineKeys[keyring.cluster] { return known }
        let reader = generations(in: store, signedWith: keyring)
        guard let current = try await unlessDamaged({ try await reader.current() }),
            let name = current.manifest.objects.keys.filter({ $0.hasPrefix("nodes/") }).min(),
            let config = try await unlessDamaged({ try await NodeConfig(name, in: current) })
        else { return false }
        publishesMachineKeys[keyring.cluster] = config.hasMachineKeys == true
        return config.hasMachineKeys == true
    }

    private func generations(in store: any StateStore, signedWith keyring: Keyring) -> GenerationReader {
        GenerationReader(
            store: store,
            layout: ClusterLayout(clusterName: keyring.cluster),
            trust: HeadTrust(keyring.trust)
        )
    }

    /// The current generation; `nil` if there is none.
    private func generation(in store: any StateStore, signedWith keyring: Keyring) async throws -> Int? {
        let reader = generations(in: store, signedWith: keyring)
        do { return try await reader.head()?.head.generation } catch is GenerationError { return nil }
    }

    /// The keyring; `nil` if it has not been created yet, and for etcd without Kubernetes, which never has one.
    package func required(for cluster: String) async throws -> Keyring? {
        let location = location(of: cluster)
        if let keyring = try await keyring(of: cluster) {
            if !fitting.contains(cluster) { try await location.refuseForeign(keyring) }
            fitting.insert(cluster)
            return keyring
        }
        if try await store.list(location.layout.secrets(for: .controlPlane)).isEmpty,
            try await !location.hasAuthenticatedSpec()
        {
            return nil
        }
        return try await location.existing()
    }

    /// Forgets a keyring that has been replaced.
    package func forget(_ cluster: String) { known[cluster] = nil }

    private func keyring(of cluster: String) async throws -> Keyring? {
        if let keyring = known[cluster] { return keyring }
        guard let keyring = try await location(of: cluster).available() else { return nil }
        if keyring.requiresCodes == true { known[cluster] = keyring }
        return keyring
    }
}
