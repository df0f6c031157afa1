// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI

/// A machine's place in its subnet, which a control plane keeps when it is replaced.
enum Port: OpenStackKind {
    static let member = "port"
    static let schema = KindSchema(
        "port",
        terraform: nil,
        [
            Attribute("name"), Attribute("network_id", .id, .replace),
            Attribute("subnet_id", api: "fixed_ips.0.subnet_id", .id, .replace),
            Attribute("security_groups", .references),
        ]
    )

    /// The load balancer's members and DNS records refer to a port by its address.
    static func completing(_ found: Resource, in project: OpenStackProject) -> Resource {
        var port = found.belonging(to: found.name)
        port.aliases = found.document.list("fixed_ips").map { $0.text("ip_address") }
        return port
    }
}
