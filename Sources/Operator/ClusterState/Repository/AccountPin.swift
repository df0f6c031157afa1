// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
import Core
import StateStore

/// Keeps a cluster in the account in which it was built.
package struct AccountPin {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// Throws if the store names a cluster's account, unless the credentials are known to be for that one.
    package func refuseOtherAccount(of name: String, than current: () async throws -> String?) async throws {
        let key = try ClusterLayout(clusterName: name).account()
        guard let bytes = try await repository.store.read(key)?.bytes else { return }
        try StoredFormat.check(bytes, of: key)
        guard let built = (try? JSONValue(parsing: bytes))?["account"]?.string else { return }
        let current = try await current() ?? "an account that the cloud does not name"
        guard current != built else { return }
        throw CommandFailure(
            "\(name) was built in the account \(built), but these credentials are for \(current)",
            remedy:
                "use credentials for \(built), and name that account if the spec names one; only if the cluster is really gone from there, delete \(repository.store.url)/\(key)"
        )
    }

    package func noteAccount(of name: String, at location: CloudLocation?) async throws {
        let key = try ClusterLayout(clusterName: name).account()
        guard let account = location?.account, try await repository.store.read(key) == nil else { return }
        try await repository.store.write(encodeForStore(["account": account]), to: key, when: .always)
    }
}
