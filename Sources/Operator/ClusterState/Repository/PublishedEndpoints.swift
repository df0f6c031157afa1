// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Foundation
package import StateStore

/// The addresses of API servers in the store, and which of them control planes have signed.
package struct PublishedEndpoints {
    /// Whoever has written them, by machine.
    package let records: [String: EndpointRecord]
    /// Those with a valid signature; all, in a cluster from before signatures.
    package let signed: [String: EndpointRecord]
    package let addresses: MachineAddresses

    /// Reads and verifies the records.
    ///
    /// - Throws: `StoreError.corrupt` if they cannot be decoded.
    package init(of cluster: String, in repository: ClusterRepository) async throws {
        let layout = ClusterLayout(clusterName: cluster)
        let found = try await APIEndpoints(store: repository.store, layout: layout).records()
        var keys: [Data]?
        if !found.isEmpty {
            let current = try await CurrentConfiguration(of: cluster, in: repository)
            // Anybody may have written the remains of a generation that cannot be verified.
            if let current, current.number != nil { keys = current.nodes.values.compactMap(\.endpointKeys).first }
            if keys == nil { keys = try await Self.keysInKeyring(of: cluster, in: repository) }
        }
        records = found
        signed = found.filter { $1.isSigned(for: $0, by: keys) }
        addresses = MachineAddresses(store: repository.store, layout: layout)
    }

    /// Only workers' configurations name the keys, and the store may withhold those.
    private static func keysInKeyring(of cluster: String, in repository: ClusterRepository) async throws -> [Data]? {
        guard let keyring = try await repository.keyringPlace(of: cluster).available(),
            try await repository.authenticated.keys.hasMachineKeys(keyring)
        else { return nil }
        return try keyring.keys(of: .controlPlane).map { try $0.endpointKey }
    }
}
