// SPDX-License-Identifier: Apache-2.0
package import SystemPackage

/// A table of nftables' family `inet`, about which the kernel is asked without starting a program.
///
/// - Source: linux/netfilter/nf_tables.h.
package struct FilterTable: Sendable {
    private let name: [UInt8]

    package init(_ name: String) { self.name = name.utf8 + [0] }

    /// Whether a chain exists and has not been flushed.
    package func hasRules(in chain: String) throws(Errno) -> Bool {
        // NFT_MSG_GETRULE, with NFTA_RULE_TABLE and CHAIN.
        try !list(7, [1: name, 2: chain.utf8 + [0]]).isEmpty
    }

    /// The packets that each named counter has seen.
    package func counters() throws(Errno) -> [String: UInt64] {
        // NFT_MSG_GETOBJ, with NFTA_OBJ_TABLE; NAME is 2, and DATA is 4 and has NFTA_COUNTER_PACKETS as 2.
        try list(19, [1: name]).reduce(into: [:]) { counters, answer in
            let fields = NetlinkMessage.decode(answer.dropFirst(4))
            counters[String(decoding: fields[2]?.dropLast() ?? [], as: UTF8.self)] =
                NetlinkMessage.decode(fields[4] ?? [])[2]?.reduce(0) { $0 << 8 | UInt64($1) }
        }
    }

    private func list(_ type: UInt16, _ attributes: KeyValuePairs<UInt16, [UInt8]>) throws(Errno) -> [[UInt8]] {
        try NetlinkMessage(type: 10 << 8 | type, .list, header: [1, 0, 0, 0], attributes: attributes)
            .send(on: KernelSocket(.netfilter))
    }
}
