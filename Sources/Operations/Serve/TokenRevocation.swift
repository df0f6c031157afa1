// SPDX-License-Identifier: Apache-2.0
import StateStore
import SystemPackage

/// Takes back the tokens of deleted bare-metal machines, which keep running with them.
package struct TokenRevocation {
    private let cluster: String
    private let url: String

    /// Refers to the tokens of a cluster in the store at a URL.
    package init(of cluster: String, store url: String) { (self.cluster, self.url) = (cluster, url) }

    /// The served directory, if the store is its `objects`.
    private var directory: String? {
        guard let objects = (try? FileStore(url: url))?.directory, objects.lastComponent?.string == "objects" else {
            return nil
        }
        return objects.removingLastComponent().string
    }

    /// Revokes a machine's token, and returns a line that says so or tells how to; `nil` if it can have none.
    package func revoke(_ machine: String) async -> String? {
        if url.hasPrefix("https://") { return advice(for: machine, in: "DIR") }
        guard let directory else { return nil }
        do {
            let served = try ServedDirectory(directory)
            guard try await served.hasToken(machine, cluster: cluster) else { return nil }
            try await served.revoke(machine, cluster: cluster)
            return "Revoked the token of \(machine)"
        } catch {
            return advice(for: machine, in: directory)
        }
    }

    private func advice(for machine: String, in directory: String) -> String {
        "\(machine) can use the store until you run this as root on the store's server: kopslite toolbox store revoke"
            + " \(machine) --cluster \(cluster) --directory \(directory)"
    }
}
