// SPDX-License-Identifier: Apache-2.0

/// Which of the fields that depend on the cloud have an effect in one; all others are refused.
package struct FieldSupport: Sendable {
    /// Something that not every cloud has, and that typed fields or options ask for.
    package enum Feature: Sendable {
        /// `machineType` and `rootVolumeSize`.
        case machineTypes
        /// `kubernetesApiAccess`, `sshAccess` and `nodePortAccess`.
        case firewall
        /// The firewall can admit any protocol of IP, and not only TCP, UDP and ICMP.
        case anyProtocol
        /// An `SSHCredential`.
        case sshKey
        /// Each cluster has a network of its own, and each subnet a part of it.
        case ownNetwork
        /// Subnets name a region, and groups their zones.
        case regionalSubnets
        case privateTopology
        /// `api.loadBalancer`.
        case loadBalancer
        /// `dnsZone` in the cloud's own DNS.
        case dnsZone
        /// `dnsZone` beside a load balancer.
        case balancerNames
        /// `networkID`, and the `id` of subnets.
        case existingNetwork
        /// The `egress` and `additionalRoutes` of subnets.
        case routes
        /// The `ipv6CIDR` of subnets.
        case ipv6
        /// The role `Bastion`, and `topology.bastion`.
        case bastion
        /// Dots in the names of groups, since no host name is made of them.
        case dottedGroupNames
        /// `--target terraform`.
        case terraform
        /// `--target cloudformation`.
        case cloudFormation
    }

    package let features: Set<Feature>
    /// The ``CloudSettings`` of clusters, of etcd's members and of groups.
    package let cluster, etcdMember, group: [String: SettingRule]
    /// What an operator is told to do about any other field.
    package let remedy: String

    package init(
        features: Set<Feature>,
        cluster: [String: SettingRule] = [:],
        etcdMember: [String: SettingRule] = [:],
        group: [String: SettingRule] = [:],
        remedy: String
    ) {
        self.features = features
        (self.cluster, self.etcdMember, self.group) = (cluster, etcdMember, group)
        self.remedy = remedy
    }
}
