// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI

/// The cluster's network, whose description also names its state store.
enum Network: OpenStackKind {
    static let member = "network"
    static let schema = KindSchema(
        "network",
        terraform: nil,
        deletion: .last,
        [Attribute("name"), Attribute("admin_state_up", .flag)]
    )

    /// With any other network of that name, which is likely to be that of a cluster of kops.
    static func list(in project: OpenStackProject) async throws -> [Resource] {
        let all = try await documents(in: project)
        let own = try await own(among: all, in: project)
        return own.isEmpty
            ? all.filter {
                $0.text("name") == project.cluster && ![$0.text("id"), project.cluster].contains(project.networkID)
            }.map {
                found(project.cluster, id: $0.text("id"), $0, isOwn: false)
            } : own
    }
}

/// A range of the network; it cannot be changed, since that would take every machine's address.
enum Subnet: OpenStackKind {
    static let member = "subnet"
    static let schema = KindSchema(
        "subnet",
        terraform: nil,
        [
            Attribute("name"), Attribute("network_id", .id, .replace),
            Attribute("cidr", .text, .refused("spec.subnets[].cidr")),
            Attribute("enable_dhcp", .flag), Attribute("dns_nameservers", .texts),
        ]
    )
}
