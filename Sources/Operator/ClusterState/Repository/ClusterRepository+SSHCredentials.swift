// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import StateStore

extension ClusterRepository {
    /// A cluster's public keys for SSH, of which a valid one has at most one; those to be `replaced` are not read.
    package func sshCredentials(of name: String, except replaced: [String] = []) async throws -> [SSHCredential] {
        let layout = ClusterLayout(clusterName: name)
        let skipped = replaced.compactMap { try? layout.sshCredential($0) }
        let keys = try await store.list(layout.sshCredentials()).filter { !skipped.contains($0) }
        var credentials: [SSHCredential] = []
        for (key, object) in try await store.read(keys) {
            let document = try await document(in: object, at: key)
            let found = try reading(key) { () throws(SpecError) in try APIObject(document: document) }
            if case .sshCredential(let credential) = found { credentials.append(credential) }
        }
        return credentials.sorted { $0.metadata.name < $1.metadata.name }
    }

    /// Deletes a cluster's public keys for SSH, with the records of the files that have declared them.
    package func deleteSSHCredentials(of name: String) async throws {
        let layout = ClusterLayout(clusterName: name)
        for key in try await store.list(layout.sshCredentials()) {
            for key in [try layout.applied(to: key), key] { try await store.remove(key, when: .always) }
        }
    }

    package func withSSHCredential(_ cluster: ResolvedCluster) async throws -> ResolvedCluster {
        guard cluster.rules.has(.sshKey) else { return cluster }
        let credentials = try await sshCredentials(of: cluster.name)
        let errors = cluster.cluster.errors(of: credentials, in: cluster.rules)
        guard errors.isEmpty else { throw InvalidCluster(errors: errors) }
        var cluster = cluster
        cluster.sshCredential = credentials.first
        return cluster
    }
}
