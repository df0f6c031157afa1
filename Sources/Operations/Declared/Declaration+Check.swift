// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import StateStore

extension Declaration {
    /// What is wrong with the specs, together with those of the same cluster in the store.
    package func errors(in repository: ClusterRepository) async throws -> [SpecError] {
        // What is replaced is not parsed, so that a damaged spec can be.
        let cluster = if let cluster { cluster } else { try await repository.existing(clusterName) }
        // The specs of planned clouds are kept until a version supports them.
        if CloudCatalog.isPlanned(cluster.spec.cloudProvider) { return [] }
        var groups = groups
        if try await repository.hasSpec(clusterName) {
            groups += try await repository.groups(of: clusterName, except: groups.map(\.metadata.name))
        }
        let check = ClusterCheck(cluster: cluster, groups: groups, store: repository.store.url)
        // A cluster may be created before its groups.
        return (groups.isEmpty ? check.separate() : check.all())
            + others.compactMap { Self.refusal(of: $0, in: cluster) }
    }

    /// Throws ``CommandFailure`` with all ``errors(in:)``.
    package func check(in repository: ClusterRepository) async throws {
        let errors = try await errors(in: repository)
        guard !errors.isEmpty else { return }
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

    private static func refusal(of object: APIObject, in cluster: Cluster) -> SpecError? {
        guard case .sshCredential(let key) = object else { return nil }
        let reason =
            cluster.isAWS
            ? "key pairs are not supported on AWS yet"
            : cluster.isMetal
                ? "bare-metal machines keep their own SSH keys" : "machines of the local cloud do not run SSH"
        let problem = SpecProblem(SpecPath("kind"), reason, remedy: "remove it")
        return SpecError(subject: "SSHCredential \(key.metadata.name)", problems: [problem])
    }
}
