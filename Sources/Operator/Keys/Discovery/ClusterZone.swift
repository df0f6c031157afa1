// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import Discovery
import KubeAPI
import Platform
import Processes
import StateStore

/// The operator's access to the DNS zone in which a cluster's control planes keep its names.
package struct ClusterZone: Sendable {
    private let cluster, cloud: String
    package let names: PublishedNames
    /// The digest of the sealed TSIG key that control planes have.
    private var keyDigest: String?
    private let repository: ClusterRepository
    private let world: any World

    private static let keyName = SecretStore.fileName(PublishedNames.keySecret)
    private var secrets: SecretStore {
        SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
    }

    /// The zone of the current generation; `nil` if it has none.
    package init?(of cluster: String, in repository: ClusterRepository, _ world: any World) async throws {
        self.init(of: cluster, by: try await CurrentConfiguration(of: cluster, in: repository), in: repository, world)
    }

    /// Anybody may have written the remains of a generation that cannot be verified.
    package init?(
        of cluster: String,
        by current: CurrentConfiguration?,
        in repository: ClusterRepository,
        _ world: any World
    ) {
        guard current?.number != nil, let config = current?.nodes.values.first(where: { $0.role == .controlPlane }),
            let names = config.controlPlane?.names
        else { return nil }
        (self.cluster, cloud, self.names, self.repository, self.world) = (
            cluster, config.cloud, names, repository, world
        )
        keyDigest = config.secretDigests?[Self.keyName]
    }

    /// The zone that a spec names; `nil` if control planes are to keep no names.
    ///
    /// A name server is only asked if the settings or the key change, so that its outage holds up no other update.
    package init?(
        declaredFor resolved: ResolvedCluster,
        after current: ClusterZone?,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        guard let stated = resolved.maintainedZone else { return nil }
        (cluster, cloud, self.repository, self.world) = (resolved.name, resolved.rules.name, repository, world)
        let hosting =
            resolved.cluster.dnsServer == nil ? try world.cloud(named: cloud, for: repository) as? any DNSHosting : nil
        let hosted = try await hosting?.dnsZone(of: resolved.cluster)
        // Only this cluster has its keyring, and the owner stays when keys are rotated.
        let key = try await repository.keyringPlace(of: cluster).available()?.key(of: .admin)
        let owner = current?.names.owner ?? "kopslite-\(key?.id ?? "new")"
        var names = PublishedNames(of: resolved.cluster, zone: hosted?.name ?? stated, zoneID: hosted?.id, owner: owner)
        if resolved.takeover != nil { names.adopts = true }
        // The public name is then the load balancer's.
        if resolved.cluster.maintainedZone == nil { names.publicName = resolved.network.apiHost }
        self.names = names
        let records = try await records()
        keyDigest =
            names.server == nil ? current?.keyDigest : try await secrets.digests(for: .controlPlane)[Self.keyName]
        guard names != current?.names || keyDigest != current?.keyDigest else { return }
        do { try await records.check([names.publicName, resolved.network.apiHost]) } catch var failure as Failure {
            failure.message = "spec.dnsZone: \(failure.message)"
            throw failure
        }
    }

    func records() async throws -> OwnedRecords {
        OwnedRecords(in: try await zone(), of: cluster, owner: names.owner, adopts: names.adopts)
    }

    /// The cluster's names with their addresses.
    package func addresses() async throws -> [String: [String]] { try await records().addresses() }

    /// Deletes the cluster's records, and looks whether they are gone.
    package func clear() async throws {
        do {
            let records = try await records()
            try await records.converge(to: [:])
            if let name = try await records.addresses().keys.min() { throw CommandFailure("\(name) is still there") }
        } catch let failure as Failure where failure.code == "dns-name-taken" {
            // They are another cluster's.
        } catch {
            let reason = CommandFailure.reason(of: error)
            throw CommandFailure(
                "the records of \(cluster) remain in the zone \(names.zone), where kopslite-names.\(cluster) lists them: \(reason)"
            )
        }
    }

    /// The same for whoever has to go on; returns a warning if they remain.
    package func warningOfClearing() async -> String? {
        do { try await clear() } catch { return "warning: \(error)" }
        return nil
    }

    private func zone() async throws -> any DNSZone {
        if let server = names.server {
            return NameServerZone(names.zone, on: server, key: try await key(), runner: SubprocessRunner())
        }
        guard let id = names.zoneID, let hosting = try world.cloud(named: cloud, for: repository) as? any DNSHosting
        else {
            throw CommandFailure("the cloud \(cloud) has no DNS zones")
        }
        return try await hosting.dnsZone(id: id, name: names.zone, of: cluster)
    }

    private func key() async throws -> [UInt8] {
        let name = Self.keyName
        let create =
            "kopslite create secret \(PublishedNames.keySecret) --for control-plane -f FILE --force --name \(cluster)"
        if try await secrets.has(name, for: .node) {
            throw CommandFailure("workers must not get the secret \(PublishedNames.keySecret)", remedy: create)
        }
        let keyring = try await repository.keyringPlace(of: cluster).available()
        guard let keyring, let found = try await secrets.read(name, of: .controlPlane, with: keyring.key(of: .admin))
        else {
            throw CommandFailure("the TSIG key for the zone \(names.zone) is missing", remedy: create)
        }
        return found.bytes
    }
}
