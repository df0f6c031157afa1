// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI
import Core

/// The existing subnets that kops would have tagged; they are not the cluster's, so the operator is told how to.
enum UntaggedSubnets {
    /// One for each set of tags that is missing.
    static func warnings(for cluster: Cluster, _ client: AWSClient) async throws -> [String] {
        let spec = cluster.spec
        guard cluster.hasKopsConventions, let vpc = spec.networkID, spec.subnets.contains(where: { $0.id != nil })
        else { return [] }
        let found = try await client.list("subnetSet", .ec2, "DescribeSubnets", .ec2Filters(["vpc-id": [vpc]]))
        var ids: [String: [String]] = [:]
        for subnet in spec.subnets {
            guard let id = subnet.id, let tags = found.first(where: { $0["subnetId"] == id })?.tags else { continue }
            let ownership = [AWSNames(cluster.metadata.name).ownershipTag: "shared"]
            let wanted = Subnet.roleTags(of: subnet, in: cluster).merging(ownership) { $1 }
            let missing = wanted.filter { tags[$0.key] == nil }.map { "Key=\($0.key),Value=\($0.value)" }
            if !missing.isEmpty { ids[missing.sorted().joined(separator: " "), default: []].append(id) }
        }
        return ids.sorted { $0.key < $1.key }.map { entry in
            "spec.subnets: existing subnets are never tagged; for the load balancers of Services to find them, run:"
                + " aws ec2 create-tags --resources \(entry.value.joined(separator: " ")) --tags \(entry.key)"
        }
    }
}

extension Subnet {
    /// By these, controllers choose the subnets for the load balancers of Services.
    ///
    /// Without private subnets, kops lets the public ones have the internal load balancers too.
    static func roleTags(of subnet: SubnetSpec, in cluster: Cluster) -> [String: String] {
        let takesBoth = cluster.hasKopsConventions && !cluster.spec.subnets.contains { $0.type == .private }
        var tags: [String: String] = [:]
        if subnet.type != .private { tags["kubernetes.io/role/elb"] = "1" }
        if subnet.type == .private || takesBoth { tags["kubernetes.io/role/internal-elb"] = "1" }
        return tags
    }
}
