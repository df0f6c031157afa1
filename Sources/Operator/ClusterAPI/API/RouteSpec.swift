// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// A route from a subnet to a network outside of the VPC.
package struct RouteSpec: Sendable, Hashable {
    /// The IPv4 or IPv6 network that it leads to.
    package var cidr: String = ""
    /// The ID of the gateway, peering connection or instance on the way there.
    package var target: String = ""

    package init() {}
}

extension RouteSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.defaulted("cidr", &cidr)
        fields.defaulted("target", &target)
    }
}
