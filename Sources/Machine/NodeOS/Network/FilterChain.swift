// SPDX-License-Identifier: Apache-2.0
package import SystemPackage

/// A chain of nftables that filters the packets at a hook, as the kernel lists it; a machine need not have the program nft.
///
/// - Source: linux/netfilter/nf_tables.h.
package struct FilterChain: Equatable, Sendable {
    package enum Hook: UInt8, Sendable { case prerouting, input, forward, output, postrouting }

    /// Its table's family and name, such as `inet firewalld`.
    package let table: String
    package let name: String
    package let hook: Hook
    /// Whether its policy is to drop.
    package let drops: Bool

    package init(table: String, name: String, hook: Hook, drops: Bool) {
        (self.table, self.name, self.hook, self.drops) = (table, name, hook, drops)
    }

    /// Those that see packets of IPv4.
    package static func all() throws(Errno) -> [Self] {
        // NFT_MSG_GETCHAIN, for every family.
        let request = NetlinkMessage(type: 10 << 8 | 4, .list, header: [0, 0, 0, 0])
        return try request.send(on: KernelSocket(.netfilter)).compactMap { answer in
            // NFTA_CHAIN_TABLE is 1, NAME 3, HOOK 4, POLICY 5 and TYPE 7.
            let fields = NetlinkMessage.decode(answer.dropFirst(4))
            func text(_ type: UInt16) -> String { String(decoding: fields[type]?.dropLast() ?? [], as: UTF8.self) }
            guard let family = [1: "inet", 2: "ip", 7: "bridge"][answer[0]], text(7) == "filter",
                let hook = NetlinkMessage.decode(fields[4] ?? [])[1]?.last.flatMap(Hook.init)
            else { return nil }
            return Self(table: "\(family) \(text(1))", name: text(3), hook: hook, drops: fields[5]?.last == 0)
        }
    }
}
