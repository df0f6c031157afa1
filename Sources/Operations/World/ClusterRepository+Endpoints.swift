// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore

extension ClusterRepository {
    /// The keys with which the current generation has workers verify endpoint records; `nil` if it has none.
    func endpointKeys(of cluster: String) async -> [Data]? {
        await CurrentConfiguration(of: cluster, in: self)?.nodes.values.compactMap(\.endpointKeys).first
    }

    /// The endpoint records that control planes have published, by machine.
    ///
    /// The protokube of an older release does not sign its record, which then has to have the machine's known address.
    func authenticEndpoints(of cluster: String) async throws -> [String: EndpointRecord] {
        let layout = ClusterLayout(clusterName: cluster)
        let records = try await APIEndpoints(store: store, layout: layout).records()
        guard !records.isEmpty else { return [:] }
        let keys = await endpointKeys(of: cluster)
        let signed = records.filter { $1.isSigned(for: $0, by: keys) }
        guard signed.isEmpty else { return signed }
        let known = try await MachineAddresses(store: store, layout: layout).all()
        return records.filter { known[$0] == $1.address }
    }
}
