// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// What is reachable from outside the cluster.
package struct TopologySpec: Sendable, Equatable {
    /// The subnets that a role's machines have to be in.
    package enum Exposure: String, Sendable, CaseIterable {
        /// Those with a route from the internet.
        case `public`
        /// Those without one.
        case `private`
    }

    /// How machines are reached by SSH, through the groups with the role `Bastion`.
    package var bastion: Bastion?
    /// How DNS names are published.
    package var dns: DNSTopology?
    /// Where the control plane is; `nil` for any subnet.
    package var masters: Exposure?
    /// Where workers are; `nil` for any subnet.
    package var nodes: Exposure?

    package init() {}

    /// How DNS names are published for operators; machines find them in their hosts files.
    package struct DNSTopology: Sendable, Equatable {
        package enum Kind: String, Sendable, CaseIterable {
            /// A zone that the internet can resolve.
            case `public` = "Public"
            /// A zone for the VPCs that are associated with it.
            case `private` = "Private"
            /// No zone.
            case unpublished = "None"
        }

        /// The kind of ``ClusterSpec/dnsZone``; `nil` for a public one.
        package var type: Kind? = .public

        package init() {}
    }

    package struct Bastion: Sendable, Equatable {
        /// The name of their load balancer in ``ClusterSpec/dnsZone``.
        package var bastionPublicName: String?
        /// Their load balancer; `nil` for a public one.
        package var loadBalancer: LoadBalancerSpec?

        package init() {}
    }
}

extension TopologySpec.Exposure: SpecChoice {}
extension TopologySpec.DNSTopology.Kind: SpecChoice {}

extension TopologySpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("bastion", &bastion)
        fields.field("dns", &dns)
        fields.field("masters", &masters)
        fields.field("nodes", &nodes)
    }
}

extension TopologySpec.DNSTopology: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) { fields.field("type", &type) }
}

extension TopologySpec.Bastion: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("bastionPublicName", &bastionPublicName)
        fields.field("loadBalancer", &loadBalancer)
    }
}
