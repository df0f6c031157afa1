// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import StateStore

extension Declaration {
    /// What is wrong with the specs, together with those of the same cluster in the store.
    package func errors(in repository: ClusterRepository) async throws -> [SpecError] {
        // What is replaced is not parsed, so that a damaged spec can be.
        let cluster = if let cluster { cluster } else { try await repository.existing(clusterName) }
        // The specs of planned clouds are kept until a version supports them.
        if repository.providers.rules.isPlanned(cluster.spec.cloudProvider) { return all.compactMap(\.malformation) }
        var keys = others.compactMap { if case .sshCredential(let key) = $0 { key } else { nil } }
        let isEdit = try await repository.hasSpec(clusterName)
        if isEdit, repository.providers.of(cluster)?.has(.sshKey) == true {
            keys = try await repository.sshCredentials(of: clusterName, except: keys.map(\.metadata.name)) + keys
        }
        let check = try await clusterCheck(of: cluster, withStoredGroups: isEdit, in: repository)
        // A cluster may be created before its groups, and they may come one at a time.
        let isGrowing = try await awaitsRoles(check, in: repository)
        let own = isEdit || isGrowing ? check.refusals(isNew: isGrowing) : check.all()
        return (check.groups.isEmpty ? check.separate() : own)
            + cluster.errors(of: keys, in: repository.providers.of(cluster) ?? repository.providers.embedded)
    }

    /// What an update would still refuse once these specs are written, one line each.
    package func remainingSteps(in repository: ClusterRepository) async throws -> [String] {
        let isEdit = try await repository.hasSpec(clusterName)
        guard isEdit || cluster != nil else { return [] }
        let cluster = if let cluster { cluster } else { try await repository.existing(clusterName) }
        if repository.providers.rules.isPlanned(cluster.spec.cloudProvider) { return [] }
        let check = try await clusterCheck(of: cluster, withStoredGroups: isEdit, in: repository)
        guard !check.groups.isEmpty else { return [] }
        let steps = check.remainingSteps(isNew: try await awaitsRoles(check, in: repository))
        return steps.flatMap { CommandFailure.lines(of: $0) }.map { "before the next update: \($0)" }
    }

    /// Whether a cluster that has never been published still lacks the groups of a role.
    private func awaitsRoles(_ check: ClusterCheck, in repository: ClusterRepository) async throws -> Bool {
        guard !check.groups.isEmpty, !check.missingRoles.isEmpty else { return false }
        return try await !repository.store.hasGenerations(of: ClusterLayout(clusterName: clusterName))
    }

    private func clusterCheck(
        of cluster: Cluster,
        withStoredGroups: Bool,
        in repository: ClusterRepository
    ) async throws -> ClusterCheck {
        var all = groups
        if withStoredGroups { all += try await repository.groups(of: clusterName, except: groups.map(\.metadata.name)) }
        return ClusterCheck(
            cluster: cluster,
            groups: all,
            store: repository.store.url,
            clouds: repository.providers.rules
        )
    }

    /// Throws ``CommandFailure`` with all ``errors(in:)``, unless there are fewer than earlier specs had, and no new one.
    package func check(in repository: ClusterRepository, tolerating earlier: Declaration? = nil) async throws {
        let errors = try await errors(in: repository)
        guard !errors.isEmpty else { return }
        let known = try await earlier?.errors(in: repository).flatMap { CommandFailure.lines(of: $0) } ?? []
        if Set(errors.flatMap { CommandFailure.lines(of: $0) }).isStrictSubset(of: known) { return }
        throw CommandFailure(reasons: errors.flatMap { CommandFailure.lines(of: $0) }, details: advice(for: errors))
    }

    /// Explains that a control-plane group and the cluster spec that lists its etcd member have to change together.
    package func advice(for errors: [SpecError]) -> [String] {
        let paths = errors.filter { $0.subject.hasPrefix("Cluster ") }.flatMap(\.problems).map { "\($0.path)" }
        guard cluster == nil, paths.contains(where: { $0.hasPrefix("spec.etcdClusters") }) else { return [] }
        return [
            "the Cluster has to change as well, so replace both from one file; show it with kopslite get clusters"
                + " \(clusterName) -o yaml"
        ]
    }
}
