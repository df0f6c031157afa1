// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// A subnet for machines.
package struct SubnetSpec: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        /// Machines that the internet can reach.
        case `public` = "Public"
        /// Machines that only reach out.
        case `private` = "Private"
        /// The NAT gateways and load balancers of private subnets.
        case utility = "Utility"
    }

    /// The ``egress`` of a subnet whose routes are left to the operator.
    package static let externalEgress = "External"

    /// The name that instance groups refer to, usually the zone's name.
    package var name: String = ""
    /// The zone of the subnet; empty if it spans a region.
    package var zone: String = ""
    /// The region of a subnet that spans all its zones.
    package var region: String?
    /// Further routes of a private subnet on AWS, which the private subnets of its zone share.
    package var additionalRoutes: [RouteSpec] = []
    /// Its part of the machines' network; `nil` for the cloud's default.
    package var cidr: IPv4CIDR?
    /// A private subnet's way out: the ID of a NAT gateway, a transit gateway or an elastic IP, or `External`.
    package var egress: String?
    /// The ID of an existing subnet, which is never changed.
    package var id: String?
    /// Its IPv6 network on AWS, where machines then have an address of each family; pods only have IPv4.
    package var ipv6CIDR: IPv6Slice?
    package var type = Kind.public

    package init() {}

    /// Creates a public subnet named after its zone.
    package init(zone: String) {
        self.name = zone
        self.zone = zone
    }

    /// Whether it has addresses in a zone; the name of a zone starts with that of its region.
    package func covers(zone: String) -> Bool { region.map { zone.hasPrefix("\($0)-") } ?? (zone == self.zone) }

    /// Whether the cluster has its own NAT gateway for this subnet.
    package var needsNATGateway: Bool { type == .private && id == nil && egress?.hasPrefix("eipalloc-") != false }
}

extension SubnetSpec.Kind: SpecChoice {}

extension SubnetSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("additionalRoutes", &additionalRoutes)
        fields.field("cidr", &cidr)
        fields.field("egress", &egress)
        fields.field("id", &id)
        fields.field("ipv6CIDR", &ipv6CIDR)
        fields.required("name", &name)
        fields.defaulted("type", &type)
        fields.field("region", &region)
        var stated = zone.isEmpty ? nil : zone
        fields.field("zone", &stated)
        zone = stated ?? ""
        fields.remedy = UnsupportedFields.pendingRemedy
    }
}
