// SPDX-License-Identifier: Apache-2.0
import Core

/// The machines' network.
///
/// Host number 1 is the host and machines start at 10; the last address is shared by the API servers.
extension IPv4CIDR {
    /// - Throws: ``Failure`` `bad-network` unless the text is `address/16…28` without host bits.
    init(ofMachines text: String) throws {
        guard let network = IPv4CIDR(text), (16...28).contains(network.prefix) else {
            throw Failure(
                .permanent,
                code: "bad-network",
                "the local cloud cannot use \"\(text.printable)\" as the machine network",
                hint: "set networkCIDR to an IPv4 network with a prefix length of 16 to 28, such as 10.3.0.0/24"
            )
        }
        self = network
    }

    /// The address of the host, which is the machines' default gateway.
    var gateway: IPv4Address { IPv4Address(number: base.number + 1) }
    /// The addresses for machines.
    ///
    /// Machines' objects on the host are named after the last byte of the address, so a larger network does not provide
    /// more.
    var machineAddresses: ClosedRange<UInt32> {
        base.number + 10...base.number + min(254, UInt32.max >> UInt32(prefix) - 2)
    }

    /// Gives machines without an address their preferred one, or else the lowest free one in the order of `names`.
    ///
    /// - Throws: ``Failure`` `network-full`.
    func allocate(
        _ names: [String],
        keeping taken: [String: IPv4Address],
        preferring preferred: [String: IPv4Address] = [:]
    ) throws -> [String: IPv4Address] {
        var result = taken
        var used = Set(taken.values)
        for name in names where result[name] == nil {
            guard let address = preferred[name], machineAddresses.contains(address.number) else { continue }
            if used.insert(address).inserted { result[name] = address }
        }
        for name in names where result[name] == nil {
            let free = machineAddresses.lazy.map { IPv4Address(number: $0) }.first { !used.contains($0) }
            guard let free else {
                throw Failure(
                    .permanent,
                    code: "network-full",
                    "no free address in \(self) for machine \(name): \(used.count) are in use",
                    hint:
                        "create the cluster with a larger networkCIDR; the local cloud uses at most 245 addresses of it"
                )
            }
            used.insert(free)
            result[name] = free
        }
        return result
    }
}
