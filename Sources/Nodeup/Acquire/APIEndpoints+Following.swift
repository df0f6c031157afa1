// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore

extension APIEndpoints {
    /// The addresses that control planes have signed, sorted, and when the last one was; `nil` if there is none to follow.
    ///
    /// No address is taken back from a record that is much older than the newest that the machine knows; control planes that
    /// start together publish theirs in any order.
    func addresses(
        for config: NodeConfig,
        after known: NodeInputs?,
        now: Date
    ) async throws -> (all: [String], date: Date)? {
        // A control plane whose clock was far ahead must not keep its successors out.
        let newest = known?.apiAddressesDate.flatMap { $0 <= now ? $0 : nil } ?? .distantPast
        var (all, date) = ([String](), newest)
        for (machine, record) in try await records() where record.isSigned(for: machine, by: config.endpointKeys) {
            guard record.updated > newest - 300 || known?.apiAddresses.contains(record.address) == true else {
                continue
            }
            all.append(record.address)
            date = max(date, record.updated)
        }
        return all.isEmpty ? nil : (all.sorted(), date)
    }

    /// The minor release of each API server, if its protokube says so.
    func minors(for config: NodeConfig) async throws -> [Int?] {
        try await records().filter { $1.isSigned(for: $0, by: config.endpointKeys) }.map(\.value.minor)
    }

    /// The minor release that every API server has reached; `nil` if there is none, or one does not say.
    func oldestMinor(for config: NodeConfig) async throws -> Int? {
        let minors = try await minors(for: config)
        return minors.contains(nil) ? nil : minors.compactMap(\.self).min()
    }
}
