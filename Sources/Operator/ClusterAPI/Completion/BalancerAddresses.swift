// SPDX-License-Identifier: Apache-2.0
import Core

/// The addresses that MetalLB gives to Services.
package struct BalancerAddresses {
    private static let path = SpecPath("spec", "metalLB", "addresses")

    private let spec: ClusterSpec
    private let texts: [String]

    package init(of spec: ClusterSpec) {
        self.spec = spec
        texts = spec.addonSettings.part("metalLB")?.texts("addresses") ?? []
    }

    /// A network, or `FIRST-LAST`.
    private static func range(_ text: String) -> ClosedRange<IPv4Address>? {
        if let network = IPv4CIDR(text) { return network.base...network.last }
        let ends = text.filter { $0 != " " }.split(separator: "-", omittingEmptySubsequences: false).map {
            IPv4Address(String($0))
        }
        guard ends.count == 2, let first = ends[0], let last = ends[1], first <= last else { return nil }
        return first...last
    }

    /// The ranges for which nobody would ask by ARP, or which leave no address to the machines.
    func warnings() -> [SpecProblem] {
        guard let network = spec.networkCIDR else { return [] }
        let remedy = "choose an unused part of that network"
        let single = texts.enumerated().compactMap { number, text -> SpecProblem? in
            guard let range = Self.range(text) else { return nil }
            let message: String
            if range.contains(network.address(at: 1) ?? network.base),
                range.contains(network.lastUsable ?? network.last)
            {
                message = "\(text) is all of the machines' network \(network), so a Service may get an address in use"
            } else if !network.contains(range.lowerBound) || !network.contains(range.upperBound) {
                message = "\(text) is not within the machines' network \(network), so its addresses may be unreachable"
            } else {
                return nil
            }
            return SpecProblem(Self.path.index(number), message, remedy: remedy)
        }
        let taken = texts.compactMap(Self.range).reduce(UInt64(0)) {
            $0 + UInt64($1.upperBound.number - $1.lowerBound.number) + 1
        }
        // The network's own two addresses, a gateway and a few machines.
        guard single.isEmpty, taken > 0, taken + 8 > network.count else { return single }
        return [SpecProblem(Self.path, "leave almost none of \(network) to the machines", remedy: remedy)]
    }

    /// The ranges that are malformed, or hold an address that is in use; those are given by their users.
    package func problems(beside used: [String: String]) -> [SpecProblem] {
        texts.enumerated().compactMap { number, text in
            let path = Self.path.index(number)
            guard let range = Self.range(text) else {
                return SpecProblem(
                    path,
                    value: text,
                    isNot: "a range of IPv4 addresses",
                    remedy: "write it as 192.168.1.200-192.168.1.220 or 192.168.1.192/28, and one address with /32"
                )
            }
            let remedy = "choose addresses that nothing else uses"
            if let (user, address) = used.sorted(by: <).first(where: { IPv4Address($1).map(range.contains) == true }) {
                return SpecProblem(path, "\(text) holds \(address), the address of \(user)", remedy: remedy)
            }
            let others = [spec.podCIDR, spec.serviceClusterIPRange].compactMap { $0?.description } + texts[..<number]
            return others.first { Self.range($0)?.overlaps(range) == true }.map {
                SpecProblem(path, "\(text) overlaps \($0)", remedy: remedy)
            }
        }
    }
}

extension ResolvedCluster {
    /// The warnings about the ranges of MetalLB.
    package var balancerWarnings: [SpecProblem] { BalancerAddresses(of: cluster.spec).warnings() }

    /// Throws if MetalLB could give away the API's address, or one of some machines', which are given by name.
    package func refuseBalancerAddresses(of machines: [String: String]) throws {
        var used = machines
        used["the API"] = network.apiAddress
        let problems = BalancerAddresses(of: cluster.spec).problems(beside: used)
        guard problems.isEmpty else { throw SpecError(subject: "Cluster \(name)", problems: problems) }
    }
}
