// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import Core
import StateStore

/// An operator or a machine that has a token for a served store.
package struct TokenHolder: Codable, Sendable {
    /// What limits a machine's access.
    package struct Machine: Codable, Sendable {
        let cluster: String
        let role: InstanceRole
        /// Whether all machines of the role share the token.
        package var isShared: Bool?
        /// Whether it is the token in user-data.
        package var onlyJoins: Bool?
        /// Whether it may write only a few small objects, since the store may share its disk with etcd.
        var hasQuota: Bool?

        package init(cluster: String, role: InstanceRole) { (self.cluster, self.role) = (cluster, role) }
    }

    let name: String
    /// `nil` for an operator.
    let machine: Machine?

    package init(_ name: String, machine: Machine? = nil) { (self.name, self.machine) = (name, machine) }

    /// The name of a holder's token and of its file: `NAME` for an operator, `NAME.CLUSTER` for a machine.
    static func tokenName(_ name: String, cluster: String?) throws -> String {
        guard DNSName.isLabel(name) else {
            throw CommandFailure("\"\(name)\" cannot hold a token", remedy: "use lower-case letters, digits and dashes")
        }
        guard let cluster else { return name }
        guard DNSName.isClusterName(cluster), DNSName.isSubdomain("\(name).\(cluster)") else {
            throw CommandFailure("\"\(cluster)\" is not a cluster's name", remedy: "use one such as lab.example.com")
        }
        return "\(name).\(cluster)"
    }

    /// Whether it may have an object that its ``view(of:)`` covers.
    ///
    /// A token names no group, so a worker gets a group's configuration only if that says that it is for workers.
    func mayHave(_ object: StoredObject, at key: StoreKey) -> Bool {
        guard machine?.role == .node, key.parts.dropFirst().first == "generations",
            key.parts.dropFirst(3).starts(with: ["objects", "nodes"])
        else { return true }
        return (try? JSONValue(parsing: object.bytes))?["role"]?.string == InstanceRole.node.rawValue
    }

    /// The store as this holder may use it.
    func view(of store: any StateStore) -> any StateStore {
        guard let machine else { return store }
        let layout = ClusterLayout(clusterName: machine.cluster)
        if machine.onlyJoins == true { return RestrictedStore(store, to: StoreAccess(toJoin: layout)) }
        let instance = machine.isShared == true ? nil : name
        return RestrictedStore(
            store,
            to: StoreAccess(of: machine.role, in: layout, instance: instance, joins: instance != nil)
        )
    }
}
