// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import FoundationEssentials
import NodeBuilders
import StateStore

extension APIEndpoints {
    /// The addresses that control planes have signed, sorted, and when the last one was; `nil` if there is none to follow.
    ///
    /// Records from before those that a machine knows may take addresses away, as when a control plane is deleted, but
    /// bring none back.
    func addresses(
        for config: NodeConfig,
        after known: NodeInputs?,
        now: Date
    ) async throws -> (all: [String], date: Date)? {
        let signed = try await records().filter { $1.isSigned(for: $0, by: config.endpointKeys) }.values
        guard let date = signed.map(\.updated).max() else { return nil }
        let all = signed.map(\.address).sorted()
        // A control plane whose clock was far ahead must not keep its successors out.
        guard let known, let newest = known.apiAddressesDate, date < newest, newest <= now else { return (all, date) }
        return all.allSatisfy(known.apiAddresses.contains) ? (all, newest) : nil
    }
}
