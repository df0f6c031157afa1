// SPDX-License-Identifier: Apache-2.0
import Addons
package import ClusterAPI
import Core
import KubeAPI
package import StateStore

/// The state of each add-on of a generation in its cluster.
package struct AddonSurvey: Sendable {
    package enum State: String, Sendable {
        case healthy
        /// It is applied, but one of its workloads is not ready.
        case unhealthy
        /// No control plane has applied it yet.
        case pending
        /// The API server has refused one of its objects, or its change has failed in a pod.
        case failed
        /// It is left to the operator.
        case unmanaged
        /// It has left the generation, but not yet the cluster.
        case removing
        /// It runs until every machine does its work.
        case superseded
        /// The API server does not answer.
        case unknown
    }

    package struct Row: Sendable {
        package let name, origin: String
        package let version: String?
        package var state = State.unknown
        /// What is wrong, and which declared fields controllers have taken.
        package var details: [String] = []
        var isRequired = false
    }

    package private(set) var rows: [Row] = []
    /// Why the API server could not be asked.
    package private(set) var failure: String?

    /// Surveys the current generation.
    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) async throws {
        let generation = try await repository.generations(of: cluster.name).current()
        do {
            try await self.init(of: generation, in: world.kubeAPI(of: cluster, in: repository))
        } catch {
            try await self.init(of: generation, in: nil)
            failure = CommandFailure.reason(of: error)
        }
    }

    package init(of generation: Generation, in api: (any KubernetesAPI)?) async throws {
        let index = try await PublishedAddons(of: generation).index
        let stored = try await api?.get("/api/v1/namespaces/kube-system/configmaps/\(AddonInventory.reference.name)")
        let inventory = try AddonInventory(stored)
        let own = inventory.addons.keys.filter { Addon.Origin.split($0).origin != .channel }
        for key in Set(generation.manifest.objects.keys.compactMap(AddonIndex.key) + index.addons.keys + own) {
            let ((origin, name), entry, record) = (Addon.Origin.split(key), index.addons[key], inventory.addons[key])
            var row = Row(
                name: name,
                origin: origin.rawValue,
                version: entry?.version,
                isRequired: entry?.isRequired == true
            )
            if generation.manifest.objects[AddonIndex.objectName(of: key)] == nil {
                guard record != nil || entry?.isManaged == false else { continue }
                row.state = entry?.isManaged != false ? .removing : record == nil ? .unmanaged : .pending
                row.details = record?.failure.map { [$0] } ?? []
            } else if let api, entry?.isSuperseded == true {
                guard record != nil else { continue }
                let nodes = try await api.items(at: "/api/v1/nodes", keeping: ["metadata": .all])
                let policies = try await api.items(at: NetworkPolicy.collection, keeping: NetworkPolicy.fields)
                let obstacle = PolicyHandover.obstacle(among: nodes, hasPolicies: !policies.isEmpty)
                (row.state, row.details) = (.superseded, obstacle.map { [$0] } ?? [])
            } else if let api {
                let addon = try Addon(key: key, json: await generation.object(named: AddonIndex.objectName(of: key)))
                let problems = try await Self.problems(of: addon, in: api)
                // There is no inventory until protokube has finished its first pass.
                let isApplied = record?.digest == addon.digest || inventory.addons.isEmpty
                row.state =
                    record?.failure != nil ? .failed : !isApplied ? .pending : problems.isEmpty ? .healthy : .unhealthy
                row.details = (record?.failure.map { [$0] } ?? (isApplied ? problems : [])) + (record?.yielded ?? [])
                if let trial = record?.trial, trial.digest == addon.digest, let verdict = trial.verdict {
                    (row.state, row.details) = (.failed, ["its change \(verdict.summary)"])
                }
            }
            rows.append(row)
        }
        let origins = Addon.Origin.allCases.map(\.rawValue)
        rows.sort {
            (origins.firstIndex(of: $0.origin) ?? 0, $0.name) < (origins.firstIndex(of: $1.origin) ?? 0, $1.name)
        }
    }

    private static func problems(of addon: Addon, in api: any KubernetesAPI) async throws -> [String] {
        var problems: [String] = []
        for object in addon.references {
            guard let path = ObjectHealth.path(of: object) else { continue }
            let live = try await api.get(path)
            if let problem = live == .null ? "does not exist" : ObjectHealth.problem(of: live) {
                problems.append("\(object) \(problem)")
            }
        }
        return problems
    }

    /// What `validate` says of the add-ons that the cluster needs, or of the others.
    ///
    /// ``SystemWorkloads`` has more to say about the built-in ones, and protokube itself reports what has failed.
    package func findings(ofRequired isRequired: Bool) -> [ValidationReport.Problem] {
        rows.filter { $0.isRequired == isRequired && $0.origin != Addon.Origin.builtIn.rawValue }.compactMap { row in
            guard
                [.unhealthy, .pending, .superseded].contains(row.state)
                    || row.state == .healthy && !row.details.isEmpty && !isRequired
            else { return nil }
            let details = row.details.isEmpty ? "" : ": \(row.details.joined(separator: ", "))"
            return .init(
                kind: "Addon",
                name: row.name,
                message: "the add-on \(row.name) is \(row.state.rawValue)\(details)"
            )
        }
    }
}
