// SPDX-License-Identifier: Apache-2.0
import Assets
import Clouds
import ClusterAPI
package import ClusterState
import Core
import Etcd
import Platform
import StateStore

/// Adds to a cluster's spec what it leaves to be found: its network's range, its hosted zone, and releases that can be had.
///
/// The plan shows that as a change of the declaration, so it stays the same for every later command. A running cluster
/// is left as it is, unless its bastions ask for a name or its network has another range than the default.
package struct FoundSettings {
    private let request: UpdateRequest
    private let world: any World

    private var cluster: ResolvedCluster { request.cluster }
    private var repository: ClusterRepository { request.repository }
    private var leavesMachines: Bool { request.options.leavesMachines }

    package init(for request: UpdateRequest, in world: any World) {
        self.request = request
        self.world = world
    }

    /// The request that also declares them.
    ///
    /// With `requiringDNS`, a zone is declared even if the API's name is taken, which the plan refuses.
    package func declared(requiringDNS: Bool = false) async throws -> (request: UpdateRequest, warnings: [String]) {
        let isOfficial =
            cluster.cluster.spec.assets?.fileRepository ?? AssetCatalogue.releaseSite == AssetCatalogue.releaseSite
        let mayLackEtcd = isOfficial && cluster.isEtcdImplied && cluster.etcd.version == Cluster.standardEtcdVersion
        let finder = try zoneFinder()
        let releases = CurrentRelease.allCases.filter {
            $0.isDeclared(for: cluster.kubernetesVersion) && cluster.takeover == nil
                && ($0 != .etcd || cluster.isEtcdImplied)
        }
        let retentions = cluster.cluster.spec.etcdClusters.map {
            $0.manager?.backupRetentionDays == nil ? EtcdVariables(of: $0).retentionDays : nil
        }
        let hasRetention = retentions.contains { $0 != nil }
        guard mayLackEtcd || !releases.isEmpty || finder != nil || cluster.lacksNetworkRange || hasRetention else {
            return (request, [])
        }
        let isNew = try await CurrentConfiguration(of: cluster.name, in: repository) == nil
        let namesBastions =
            cluster.cluster.spec.topology?.bastion?.bastionPublicName != nil && finder != nil
            && !cluster.bastions.isEmpty
        let ranges = try await networkRanges(isNew: isNew)
        let needsPrivateZone = finder != nil && cluster.cluster.spec.topology?.dns?.type == .private
        let needsName = finder != nil && cluster.cluster.hasKopsDefaults
        guard isNew || needsName || namesBastions || needsPrivateZone || !ranges.isEmpty else { return (request, []) }
        let specs = try await repository.pinned(cluster.name).authenticSpecs(cluster.name)
        let name = "spec/cluster.json"
        let declared = try JSONValue(parsing: specs[name]?.bytes ?? [])
        var document = declared.overlaid(with: ["spec": .object(ranges)])
        var warnings: [String] = []
        if declared.member(at: "spec.dnsZone")?.string?.isEmpty == false, cluster.cluster.spec.dnsZone == nil {
            warnings.append("spec.dnsZone: has no effect for a name below k8s.local; remove it")
        }
        if let finder, needsPrivateZone {
            try repository.requireStore(for: cluster.rules)
            guard let zone = try await finder.zone(containing: cluster.name, isPrivate: true) else {
                throw CommandFailure(
                    "spec.dnsZone: is missing, and no private hosted zone was found that contains \(cluster.name)",
                    remedy: "create that zone, or set the field to its name or ID"
                )
            }
            document["spec"]?["dnsZone"] = .string(zone)
        } else if let finder,
            namesBastions || needsName || isNew && declared.member(at: "spec.topology.dns.type") == "Public"
        {
            try repository.requireStore(for: cluster.rules)
            let zone = try await publicZone(of: finder, isRequired: needsName)
            if let zone, !requiringDNS, !needsName, !namesBastions,
                let taken = try await takenName(in: zone, of: finder)
            {
                warnings.append(
                    "\(taken) is taken in the hosted zone \(zone), so the cluster gets no name in DNS;"
                        + " to give it one, delete that record and set spec.dnsZone"
                )
            } else {
                document["spec"]?["dnsZone"] = zone.map(JSONValue.string)
            }
        }
        if isNew, hasRetention, var clusters = declared.member(at: "spec.etcdClusters")?.array {
            for case (let index, let days?) in zip(clusters.indices, retentions) {
                clusters[index]["manager"]?["backupRetentionDays"] = .int(days)
            }
            document["spec"]?["etcdClusters"] = .array(clusters)
        }
        if isNew, mayLackEtcd, try await lacksEtcd() {
            let source =
                document.member(at: "spec.etcdClusters") ?? cluster.cluster.document.member(at: "spec.etcdClusters")
            let clusters = (source?.array ?? []).map {
                $0.overlaid(with: ["version": .string(VersionPolicy.recommendedEtcd)])
            }
            document["spec"]?["etcdClusters"] = .array(clusters)
        }
        var changed = specs.mapValues(\.bytes)
        for release in isNew ? releases : [] {
            // Data that has outlived the generations, or has been imported, keeps the release that the spec implies.
            if release == .etcd, try await EtcdPlace(cluster.name, "main", in: repository.store).isThere() { continue }
            if let next = try await declaring(release, in: document, among: changed) {
                document = next
            } else {
                warnings.append(
                    "the file repository lacks \(release.title) \(release.version), so the new cluster gets an older"
                        + " release by default; to get that one, copy it there and name it in the spec"
                )
            }
        }
        guard document != declared else { return (request, warnings) }
        changed[name] = try AddedFields.recording(in: document, beyond: declared).encoded()
        let edit = try DeclarationEdit(of: cluster.name, from: specs, to: changed)
        let found = try await resolved(changed)
        return (
            UpdateRequest(repository: repository, cluster: found, source: .edit(edit), options: request.options),
            warnings
        )
    }

    private func zoneFinder() throws -> (any ZoneFinding)? {
        guard !leavesMachines, cluster.cluster.wantsHostedZone, cluster.rules.has(.dnsZone),
            let finder = try world.cloud(for: request) as? any ZoneFinding
        else { return nil }
        return finder.offersZones || cluster.cluster.hasKopsDefaults ? finder : nil
    }

    /// As in kops, a cluster with its defaults has a name in DNS unless its spec says otherwise.
    private func publicZone(of finder: any ZoneFinding, isRequired: Bool) async throws -> String? {
        let name = cluster.cluster.spec.masterPublicName ?? cluster.name
        let waiver = "to do without that name, set spec.topology.dns.type to None"
        if isRequired, cluster.cluster.spec.api?.loadBalancer != nil, !cluster.rules.has(.balancerNames) {
            throw CommandFailure("\(name) cannot name a load balancer on \(cluster.rules.title)", remedy: waiver)
        }
        let zone = try await finder.zone(containing: cluster.name, isPrivate: false)
        guard zone == nil, isRequired else { return zone }
        throw CommandFailure(
            "spec.dnsZone: is missing, and the caller sees no public hosted zone for \(name)",
            remedy: "create that zone or name it; \(waiver)"
        )
    }

    private func resolved(_ specs: [String: [UInt8]]) async throws -> ResolvedCluster {
        try await repository.withHosts(Rehearsal(beside: repository).resolved(specs, of: cluster.name))
    }

    /// The spec with a release whose files can be had, or as it is if it has made its choice; `nil` if there is none.
    private func declaring(
        _ release: CurrentRelease,
        in document: JSONValue,
        among specs: [String: [UInt8]]
    ) async throws -> JSONValue? {
        for version in release.candidates {
            let written = try Cluster(document: document).editing { written in
                if release == .etcd, written.spec.etcdClusters.isEmpty {
                    written.spec.etcdClusters = cluster.cluster.spec.etcdClusters
                    for index in written.spec.etcdClusters.indices { written.spec.etcdClusters[index].version = nil }
                }
                release.declare(in: &written, version: version)
            }
            guard written.document != document else { return document }
            var changed = specs
            changed["spec/cluster.json"] = try written.document.encoded()
            let candidate = try await resolved(changed)
            let inventory = AssetInventory(cluster: candidate, world: world)
            if try await inventory.hasFiles(beyond: AssetInventory(cluster: cluster, world: world)) {
                return written.document
            }
        }
        return .none
    }

    /// The fields with the ranges of an existing network; none if the spec has them, or the default has served so far.
    private func networkRanges(isNew: Bool) async throws -> [String: JSONValue] {
        guard cluster.lacksNetworkRange, !leavesMachines,
            let finder = try world.cloud(for: request) as? any NetworkFinding
        else { return [:] }
        try repository.requireStore(for: cluster.rules)
        let spec = cluster.cluster.spec
        let found = try await finder.network(spec.networkID, subnets: spec.subnets.compactMap(\.id), for: cluster.name)
        let stated = cluster.certain.spec.subnets.compactMap(\.cidr)
        let known = [cluster.networkCIDR] + spec.additionalNetworks
        let fits =
            found.ranges.contains { cluster.networkCIDR.contains($0) }
            && stated.allSatisfy { subnet in known.contains { $0.contains(subnet) } }
        guard let primary = found.ranges.first, isNew || !fits else { return [:] }
        var fields: [String: JSONValue] = ["networkCIDR": .string(primary.description)]
        let further = found.additionalRanges(with: stated)
        if spec.additionalNetworks.isEmpty, !further.isEmpty {
            fields["additionalNetworkCIDRs"] = .array(further.map { .string($0.description) })
        }
        return fields
    }

    /// A name of the API for which somebody has a record, unless the cluster is to take that over.
    private func takenName(in zone: String, of finder: any ZoneFinding) async throws -> String? {
        var named = cluster.cluster
        guard cluster.takeover == nil, named.metadata.annotations[Cluster.dnsAdoptAnnotation] != "true" else {
            return nil
        }
        named.spec.dnsZone = zone
        let names = [named.spec.masterPublicName, named.maintainedZone == nil ? nil : cluster.network.apiHost]
        let records = try await finder.dnsZone(of: named).records(named: names.compactMap(\.self))
        return records.first { ["A", "CNAME"].contains($0.type) }?.name
    }

    /// The official sites have no complete archive of the oldest etcd, so a cluster that uses them needs another.
    private func lacksEtcd() async throws -> Bool {
        do {
            _ = try await AssetInventory(cluster: cluster, world: world).lock()
            return false
        } catch let failure as Failure where failure.kind == .permanent {
            // The plan reports any other refusal.
            return failure.code == "asset-unknown" && failure.message.contains("binaries/etcd/")
        }
    }
}
