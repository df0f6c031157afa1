// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import EtcdRecords
package import StateStore

/// A cluster's `backupStore`, read with the operator's own credentials.
package struct SecondStoreView {
    private let store: SecondStore
    private let layout: ClusterLayout

    package init(at url: String, of cluster: String, beside state: String, _ world: any World) throws {
        store = SecondStore(in: try world.store(at: SecondStore.url(url, beside: state)))
        layout = ClusterLayout(clusterName: cluster)
    }

    package init(_ store: SecondStore, of cluster: String) {
        self.store = store
        layout = ClusterLayout(clusterName: cluster)
    }

    /// Whether the bucket is known not to exist; an operator need not have access to it.
    package func isMissing() async -> Bool {
        do { _ = try await store.read(layout.head()) } catch StoreError.refused(let refusal) {
            return refusal.code == "bucket-missing"
        } catch {}
        return false
    }

    /// The backups of an etcd cluster; with a keyring, only what control planes have written is whole.
    package func backups(of etcdCluster: String, with keyring: Keyring?) -> BackupStore {
        let authentic = AuthenticatedStore(store, keys: ControlPlaneCodes(keyring: keyring))
        return BackupStore(store: authentic, layout: layout, etcdCluster: etcdCluster)
    }
}

/// Accepts what control planes have written to a second store.
private struct ControlPlaneCodes: AuthenticationKeys {
    let keyring: Keyring?

    func authentication(toRead kind: ProtectedObject, of cluster: String) -> Authentication? {
        keyring?.authentication(by: .controlPlane)
    }

    func authenticator(
        toWrite kind: ProtectedObject,
        of cluster: String,
        in store: any StateStore
    ) -> ObjectAuthenticator? { nil }
}
