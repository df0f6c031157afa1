// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Discovery
import StateStore

/// What each carrier says about the API servers, beside what the signed records say.
package struct CarrierSurvey {
    package struct Row {
        package let carrier: String
        /// A machine in the store, a name in DNS, or the control plane that has heard the gossip.
        package let name: String
        package let addresses: [String]
        /// Why it is stale or cannot be believed; `nil` if it agrees.
        package let problem: String?
    }

    package private(set) var rows: [Row] = []

    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) async throws {
        let endpoints = try await PublishedEndpoints(of: cluster.name, in: repository)
        rows = endpoints.records.sorted { $0.key < $1.key }.map { machine, record in
            Row(
                carrier: "store",
                name: machine,
                addresses: [record.address],
                problem: endpoints.signed[machine] == nil ? "has no valid signature" : nil
            )
        }
        let reports = try await StatusBoard.read(of: cluster.name, in: repository.store).reports
        rows += try await Self.mirrors(of: cluster, reports: reports, in: repository, world)
    }

    /// One line for each stale carrier besides the store.
    package static func warnings(
        of cluster: ResolvedCluster,
        reports: [AgentStatus],
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [ValidationReport.Problem] {
        try await mirrors(of: cluster, reports: reports, in: repository, world).compactMap { row in
            let says = row.addresses.isEmpty ? "" : " has \(row.addresses.joined(separator: ", ")), but"
            return row.problem.map {
                .init(kind: "Discovery", name: row.name, message: "\(row.carrier) for \(row.name)\(says) \($0)")
            }
        }
    }

    private static func mirrors(
        of cluster: ResolvedCluster,
        reports: [AgentStatus],
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [Row] {
        let listeners = reports.filter { $0.agent == "protokube" && $0.gossiped != nil }
        guard !listeners.isEmpty || cluster.maintainedZone != nil else { return [] }
        let endpoints = try await unlessDamaged { try await PublishedEndpoints(of: cluster.name, in: repository) }
        guard let signed = endpoints?.signed, !signed.isEmpty else { return [] }
        let addresses = signed.values.map(\.address)
        let heard = listeners.filter { signed[$0.instance] != nil }.map {
            row("gossip", $0.instance, Array(($0.gossiped ?? [:]).values), addresses)
        }
        return try await heard + names(of: cluster, addresses, in: repository, world)
    }

    private static func names(
        of cluster: ResolvedCluster,
        _ addresses: [String],
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [Row] {
        let current = try await CurrentConfiguration(of: cluster.name, in: repository)
        guard let zone = ClusterZone(of: cluster.name, by: current, in: repository, world) else { return [] }
        do {
            let outside =
                zone.names.isPrivate
                ? [:] : try await world.controlPlaneAccess(to: cluster, in: repository).publicAddresses
            let open = addresses.compactMap { address in outside[address].flatMap { $0 == address ? nil : $0 } }
            var expected = [
                zone.names.publicName: current?.apiAddress.map { [$0] } ?? (open.isEmpty ? addresses : open)
            ]
            expected[cluster.network.apiHost] = addresses
            let found = try await zone.records().addresses(including: Array(expected.keys))
            return Set(found.keys).union(expected.keys).sorted().map { name in
                // The name of one of etcd's members has to lead to some control plane.
                let said = found[name, default: []]
                return row(
                    "dns",
                    name,
                    said,
                    expected[name] ?? (said.allSatisfy(addresses.contains) ? said : addresses)
                )
            }
        } catch {
            return [
                Row(
                    carrier: "dns",
                    name: zone.names.zone,
                    addresses: [],
                    problem: "cannot be read: \(CommandFailure.reason(of: error))"
                )
            ]
        }
    }

    private static func row(_ carrier: String, _ name: String, _ said: [String], _ expected: [String]) -> Row {
        let problem =
            "\(said.isEmpty ? "is missing" : "is stale"): the signed records lead to \(Set(expected).sorted().joined(separator: ", "))"
        return Row(
            carrier: carrier,
            name: name,
            addresses: Set(said).sorted(),
            problem: Set(said) == Set(expected) ? nil : problem
        )
    }
}
