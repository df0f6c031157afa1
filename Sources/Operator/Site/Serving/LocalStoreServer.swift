// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Foundation
import StateStore

/// Makes the machine of `init` serve its own store to workers.
///
/// The server's key is a secret of the cluster, so that workers still trust a machine that was recovered.
package struct LocalStoreServer {
    private static let secret = "store-server"

    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let server: StoreServer
    /// The machine that has the store.
    package let address: String

    /// Returns `nil` unless the cluster is in the ``LocalStore``, and has its first machine.
    package init?(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) {
        guard repository.store.url == LocalStore.url,
            let first = cluster.hosts.first(where: { $0.role == .controlPlane })
        else { return nil }
        self.cluster = cluster
        self.repository = repository
        server = StoreServer(in: world)
        address = first.login.address
    }

    private var secrets: SecretStore {
        SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
    }

    /// Whether workers know this server, as after a recovery at the same address.
    package func isKnownToWorkers() async throws -> Bool { try await kept()?.address == address }

    /// Starts the server unless it answers, and says so; it publishes nothing.
    ///
    /// At another address than its former one, it keeps its port and gets a new certificate. The secret is written once
    /// the server answers, and the record last, so no worker is told a certificate that a repeated run would replace.
    @discardableResult
    package func serve(port: Int? = nil, note: (String) -> Void) async throws -> ServerRecord {
        if let unused = try await server.giveUpUnusedStore(for: cluster.name) {
            note("The empty store at \(unused.url) gives way to that of \(cluster.name), and its tokens are revoked.")
        }
        let former = try await kept()
        let kept = former?.address == address ? former : nil
        var port = port ?? former?.port
        if port == nil { port = try await server.installedSettings()?.port }
        let settings = try await server.settings(at: address, port: port, keeping: kept)
        if try await ServerRecord(in: repository.store) == settings.record, try await server.isCurrent(),
            await server.answers(settings.record)
        {
            return settings.record
        }
        note(
            "This machine now serves its state store to the cluster's workers at \(settings.record.url), through nginx."
        )
        try await server.run(settings, for: .localStore)
        if kept == nil {
            let keyring = try await repository.currentKeyring(of: cluster.name)
            try await secrets.write(
                encodeForStore(settings),
                as: Self.secret,
                for: .admin,
                keyring: keyring,
                when: .always
            )
        }
        try await settings.record.write(to: repository.store)
        return settings.record
    }

    private func kept() async throws -> StoreServer.Settings? {
        let key = try await repository.keyringPlace(of: cluster.name).existing().key(of: .admin)
        guard let found = try await secrets.read(Self.secret, of: .admin, with: key) else { return nil }
        return try JSONDecoder().decode(StoreServer.Settings.self, from: Data(found.bytes))
    }
}
