// SPDX-License-Identifier: Apache-2.0

/// A service that clients reach through a load balancer.
enum BalancedService: String, CaseIterable {
    case api
    case bastion

    func balancer(of cluster: String) -> String { Self.shortName(rawValue, cluster) }
    func targetGroup(of cluster: String) -> String { Self.shortName(self == .api ? "tcp" : rawValue, cluster) }
    func securityGroup(of cluster: String) -> String { "\(rawValue)-elb.\(cluster)" }

    /// A name of at most 32 characters, which ends with the start of its FNV-1a hash in base32hex.
    ///
    /// - Source: kops `GetResourceName32`.
    /// - Differs: no two dashes follow each other, which a target group may be refused for.
    private static func shortName(_ prefix: String, _ cluster: String) -> String {
        let name = "\(prefix)-\(cluster.replacing(".", with: "-"))"
        let hash = name.utf8.reduce(2_166_136_261 as UInt32) { ($0 ^ UInt32($1)) &* 16_777_619 }
        let start = name.prefix(25).split(separator: "-").joined(separator: "-")
        return "\(start)-\(String(hash >> 2 | 1 << 30, radix: 32).dropFirst())"
    }
}
