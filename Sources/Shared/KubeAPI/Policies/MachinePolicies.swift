// SPDX-License-Identifier: Apache-2.0
import Core

/// All that one machine is told about the policies of its own pods.
///
/// Any machine can read it, so it has no labels, and names only as digests.
package struct MachinePolicies: Equatable, Codable, Sendable {
    package struct Pod: Equatable, Codable, Sendable {
        /// The ``MachinePolicies/digest(of:)`` of its namespace and name, and that of its UID.
        package let name, uid: String
        /// Its address, if a rule somewhere admits that because this pod has it.
        package let address: String?
        /// Places in ``MachinePolicies/permissions``; `nil` if it is not isolated in that direction.
        package let ingress, egress: Int?

        package init(name: String, uid: String, address: String?, ingress: Int?, egress: Int?) {
            (self.name, self.uid, self.address, self.ingress, self.egress) = (name, uid, address, ingress, egress)
        }
    }

    /// Those of namespaces with policies, and those that a rule admits.
    package var pods: [Pod] = []
    /// The lists of permissions, which pods share.
    package var permissions: [[Permission]] = []
    /// The texts of the ``AddressSet``s to which the permissions refer.
    package var peers: [String] = []

    package init() {}

    /// Stands for the name of a namespace or a node, or for a pod's `namespace/name` or UID.
    package static func digest(of name: String) -> String { String(name.utf8.sha256.prefix(24)) }
}

/// The directions in which the policies of each namespace isolate, by its ``MachinePolicies/digest(of:)``.
///
/// With this, a machine knows which new pods have to wait for their permissions.
package typealias IsolatingNamespaces = [String: [NetworkPolicy.Direction]]

/// Some ports that some peers may use.
package struct Permission: Hashable, Codable, Sendable {
    /// The place of their addresses in a list; `nil` for all addresses.
    package var peers: Int?
    /// `nil` for all packets, also those of protocols without ports.
    package let ports: [PortRange]?

    package init(peers: Int?, ports: [PortRange]?) { (self.peers, self.ports) = (peers, ports) }
}
