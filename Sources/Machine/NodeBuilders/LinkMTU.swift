// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeProtocols
import SystemPackage

/// The MTU of a machine's link to other nodes, from the kernel's files: it is needed before iproute2 is installed.
package enum LinkMTU {
    /// That of the link with the narrowest route to the network around an address; `nil` if there is none.
    package static func of(_ address: String, on node: any NodeReader) async throws -> Int? {
        guard let own = IPv4Address(address) else { return nil }
        var best: (link: Substring, mask: UInt32)?
        for line in try await node.text(at: "/proc/net/route")?.split(separator: "\n") ?? [] {
            // Addresses are printed as numbers whose bytes are in the network's order.
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count > 7, words[0] != "*", let network = UInt32(words[1], radix: 16)?.bigEndian,
                let mask = UInt32(words[7], radix: 16)?.bigEndian, own.number & mask == network
            else { continue }
            if best.map({ mask > $0.mask }) ?? true { best = (words[0], mask) }
        }
        guard let link = best?.link else { return nil }
        return try await node.text(at: FilePath("/sys/class/net/\(link)/mtu")).flatMap {
            Int($0.prefix(while: \.isNumber))
        }
    }
}
