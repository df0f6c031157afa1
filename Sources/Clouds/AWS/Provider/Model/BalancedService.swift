// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI

/// A service that clients reach through a load balancer.
enum BalancedService: String, CaseIterable {
    case api
    case bastion

    func balancer(of cluster: String) -> String { Self.shortName(rawValue, cluster) }
    func targetGroup(of cluster: String) -> String { Self.shortName(self == .api ? "tcp" : rawValue, cluster) }
    func securityGroup(of cluster: String) -> String { "\(rawValue)-elb.\(cluster)" }

    /// The target group behind the API's certificate.
    static func tlsTargetGroup(of cluster: String) -> String { shortName("tls", cluster) }

    /// Every target group that a cluster may have.
    static func targetGroups(of cluster: String) -> [String] {
        allCases.map { $0.targetGroup(of: cluster) } + [tlsTargetGroup(of: cluster)]
    }

    /// A name of at most 32 characters, which ends with its hash.
    ///
    /// - Source: kops `GetResourceName32`.
    /// - Differs: no two dashes follow each other, which a target group may be refused for.
    private static func shortName(_ prefix: String, _ cluster: String) -> String {
        let name = "\(prefix)-\(cluster.replacing(".", with: "-"))"
        let start = name.prefix(25).split(separator: "-").joined(separator: "-")
        return "\(start)-\(name.shortHash)"
    }
}
