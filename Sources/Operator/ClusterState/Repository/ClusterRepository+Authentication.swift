// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import Core
package import Foundation
package import StateStore

extension ClusterRepository {
    /// Accepts the specs, keysets and secrets as they are, once, and requires an authentication code from then on.
    package func requireCodes(of cluster: String) async throws {
        guard try await keyringPlace(of: cluster).existing().requiresCodes != true else { return }
        try await addCodes(to: writtenByOperators(of: cluster))
        try await changeKeyring(of: cluster) { $0.requiresCodes = true }
    }

    /// Requires codes on reports and on etcd's records from now on, which every machine writes by now.
    package func requireMachineKeys(of cluster: String) async throws {
        let keyring = try await keyringPlace(of: cluster).existing()
        // Once another operator has done this, a record without a code is a forgery.
        if try keyring.key(of: .controlPlane).authenticatesEtcd != true,
            try await !authenticated.keys.hasMachineKeys(keyring)
        {
            let keys = try await store.list(ClusterLayout(clusterName: cluster).etcd())
            try await addCodes(to: keys.filter { ProtectedObject(at: $0) != nil })
        }
        try await changeKeyring(of: cluster) { $0.requiresMachineKeys = true }
    }

    /// The declared machines whose nodeup has not reported with a key from a keyring.
    package func machines(of cluster: ResolvedCluster, unknownTo keyring: Keyring) async throws -> [String] {
        let keys = try cluster.machines.map {
            try ClusterLayout(clusterName: cluster.name).status(of: "nodeup", on: $0.name)
        }
        let reports = try await authenticated.base.read(keys)
        return try zip(cluster.machines.map(\.name), keys).filter { name, key in
            try !Authentication(
                by: keyring.authenticators(ofMachine: name, isAdmitted: cluster.facts.keys == .admission)
            ).accepts(reports[key]?.bytes ?? [], at: key)
        }.map(\.0)
    }

    /// Creates the keyring of a cluster that is about to be declared, and returns what the operator has to know.
    package func beginKeyring(of cluster: String, now: Date, isShared: Bool = false) async throws -> [String] {
        if try await !hasSpec(cluster) { try await refuseFolderOfKops(cluster) }
        let advice = try await keyringPlace(of: cluster).begin(now: now, isShared: isShared)
        await authenticated.keys.forget(cluster)
        // A keyring that was named with --keyring may have served an earlier cluster; an empty store alone does not show that.
        if !advice.isEmpty, try await sightings(of: cluster).deletedFrom == store.url {
            try await remember(of: cluster) { $0 = .init() }
            try await changeSightings(of: cluster) { $0 = Sightings() }
        }
        return advice
    }

    /// Why a cluster's machines might be able to read its keyring; `nil` if they cannot, or it is not shared.
    package func keyringExposure(of cluster: Cluster, _ groups: [InstanceGroup]) async -> String? {
        guard sharedKeyrings?.cloud == cluster.spec.cloudProvider,
            await forHint({ try await keyringPlace(of: cluster.metadata.name).available() })?.isShared == true
        else { return nil }
        return providers.of(cluster)?.keyringExposure(in: cluster.spec, groups)
    }

    func refuseForeignKeyring(of cluster: String) async throws {
        let location = keyringPlace(of: cluster)
        if let keyring = try await location.available() { try await location.refuseForeign(keyring) }
    }

    /// Whether a cluster has nothing but specs.
    package func wasNeverUpdated(_ cluster: String) async throws -> Bool {
        try await keyringPlace(of: cluster).isBeforeFirstUpdate()
    }

    /// Throws unless the cluster's keyring is at hand, or there is nothing but specs to delete.
    ///
    /// This guards against the wrong store or name: whoever may delete objects needs no kopslite for it.
    package func requireKeyringToDelete(_ cluster: String) async throws {
        guard try await !wasNeverUpdated(cluster) else { return }
        do {
            _ = try await authenticated.keys.required(for: cluster)
        } catch let error where error is KeyringError || (error as? Failure)?.code == "keyring-foreign" {
            throw CommandFailure(
                "\(cluster) is not deleted: \((error as? Failure)?.message ?? "\(error)")",
                remedy:
                    "check --state, and pass the keyring with --keyring FILE; if it is lost: kopslite delete cluster"
                    + " \(cluster) --without-keyring"
            )
        }
    }

    package func changeKeyring(of cluster: String, _ change: (inout Keyring) async throws -> Void) async throws {
        let location = keyringPlace(of: cluster)
        guard var found = try await location.loadToChange() else { throw KeyringError.unmade(cluster: cluster) }
        try await change(&found.keyring)
        try await location.save(found.keyring, over: found)
        await authenticated.keys.forget(cluster)
    }

    /// Writes a spec again with the date that it had, since nobody may have checked that it is not an old copy.
    func putBack(_ spec: StoredObject, at key: StoreKey, when condition: WriteCondition) async throws {
        var bytes = spec.bytes
        if ProtectedObject(at: key) == .spec, let keyring = try await authenticated.keys.required(for: key.parts[0]) {
            let writer = ObjectAuthenticator(try keyring.key(of: .admin), after: spec.writtenAfter, stamp: spec.stamp)
            bytes = writer.adding(to: bytes, at: key)
        }
        try await authenticated.base.write(bytes, to: key, when: condition)
        await authenticated.keys.forgetChange(at: key)
    }

    private func addCodes(to keys: [StoreKey]) async throws {
        for key in keys {
            guard let object = try await authenticated.base.read(key), !ObjectAuthenticator.hasCode(object.bytes) else {
                continue
            }
            do {
                try await store.write(object.bytes, to: key, when: .version(object.version))
            } catch StoreError.conflict {
                // Whoever was faster has added a code as well.
            }
        }
    }

    /// One failure for each object that was altered or forged, except for backups and the marker, which are audited.
    package func forgeries(of cluster: String) async throws -> [Failure] {
        let layout = ClusterLayout(clusterName: cluster)
        let etcd = try await store.list(layout.etcd()).filter { try $0 != layout.changeMarker() }
        let keys = try await writtenByOperators(of: cluster) + etcd.filter { !$0.parts.contains("backups") }
        return try await store.read(keys).filter { $1.isRejected }.keys.sorted().map {
            Failure(rejecting: $0, in: store)
        }
    }

    package func writtenByOperators(of cluster: String) async throws -> [StoreKey] {
        let layout = ClusterLayout(clusterName: cluster)
        let secrets = try SecretReader.allCases.map { try layout.secrets(for: $0) }
        var keys: [StoreKey] = []
        for prefix in try [layout.declared(), layout.applied(), layout.keysets()] + secrets {
            keys += try await store.list(prefix)
        }
        return keys.filter { ProtectedObject(at: $0) != nil }
    }
}

extension Failure {
    /// The failure for an object that an `AuthenticatedStore` has rejected.
    package init(rejecting key: StoreKey, in store: any StateStore) {
        let otherwise =
            ProtectedObject(at: key) == .spec ? "write it again with kopslite replace --force -f FILE" : "move it away"
        self.init(
            .permanent,
            code: "object-forged",
            "\(store.url)/\(key) is refused: \(StoredObject.rejection)",
            hint: "check that you use the right keyring, and who can write to the store; then restore the object from a"
                + " backup, or \(otherwise)"
        )
    }
}
