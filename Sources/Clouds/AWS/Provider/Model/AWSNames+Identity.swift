// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI

/// Tells the resources of EC2 that a cluster has created from those that only have its tags, and names them.
extension AWSNames {
    /// The tag with the cluster's name on what the AWS Load Balancer Controller creates.
    static let balancerControllerTag = "elbv2.k8s.aws/cluster"

    /// The name under which the cluster has created a resource; `nil` if it has not.
    func identity(of resource: AWSAnswer) -> String? {
        let tags = resource.tags
        let name = tags[identityTag] ?? formerIdentity(in: tags)
        // A security group has a name that nobody can change, and a copy of its tags does not bring that along.
        let group = resource["groupName"]
        guard !group.isEmpty else { return name }
        return (tags[identityTag] != nil || isMarkedAsOwned(tags)) && firewalls.contains(group) ? group : nil
    }

    /// Whether a resource has the tag by which Kubernetes' controllers say that it goes with the cluster.
    func isMarkedAsOwned(_ tags: [String: String]) -> Bool {
        tags[ownershipTag] == "owned" || tags[Self.balancerControllerTag] == cluster
    }

    /// Whether a launch template or an autoscaling group belongs to one of the cluster's instance groups.
    func isOfGroup(_ name: String, tags: [String: String]) -> Bool {
        let marks = [Self.groupTag, Self.bastionTag, Self.controlPlaneTag, "k8s.io/role/node"]
        return owns(tags) && name.hasSuffix(".\(cluster)") && marks.contains { tags[$0] != nil }
    }

    private var firewalls: [String] {
        InstanceRole.allCases.map(role) + [bastionFirewall]
            + BalancedService.allCases.map { $0.securityGroup(of: cluster) }
    }

    /// The name of a resource without the ``identityTag``, which the next update gives it.
    private func formerIdentity(in tags: [String: String]) -> String? {
        guard tags[Self.clusterTag] == cluster, isMarkedAsOwned(tags) else { return nil }
        for etcd in EtcdClusterConfig.names {
            guard let label = tags[EtcdClusterConfig.volumeLabel(of: etcd)] else { continue }
            return "\(label.prefix { $0 != "/" }).etcd-\(etcd).\(cluster)"
        }
        if tags[Ownership.targetTag] != nil { return cluster }
        return tags["Name"].flatMap { $0 == cluster || $0.hasSuffix(".\(cluster)") ? $0 : nil }
    }
}
