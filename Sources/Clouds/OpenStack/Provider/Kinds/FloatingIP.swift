// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The public address of a machine, or of the load balancer.
enum FloatingIP: OpenStackKind {
    static let member = "floatingip"
    static let schema = KindSchema(
        "floating-ip",
        terraform: nil,
        [
            Attribute("floating_network_id", .text, .refused("spec.cloudConfig.openstack.router.externalNetwork")),
            // Neutron refuses an address for a port without a route outside, so the router has to come first.
            Attribute("port_id", .id), Attribute("router_id", .id),
        ]
    )

    /// A machine's address is deleted with the machine, and a DNS record refers to it by its number.
    static func completing(_ found: Resource, in project: OpenStackProject) -> Resource {
        var address = found.name == LoadBalancer.name ? found : found.belonging(to: found.name)
        address.aliases = [found.document.text("floating_ip_address")]
        return address
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        try await post(
            [
                "floating_network_id": .string(resource["floating_network_id"]),
                "port_id": port(of: resource, in: project),
            ],
            as: resource,
            in: project
        )
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await project.client.call(
            .network,
            "PUT",
            "\(path)/\(found.id)",
            body: ["floatingip": ["port_id": port(of: resource, in: project)]]
        )
    }

    /// Octavia makes the load balancer's port itself, so the declaration can only name the load balancer.
    private static func port(of resource: Resource, in project: OpenStackProject) async throws -> JSONValue {
        let id = resource.document.text("port_id")
        return resource.name == LoadBalancer.name
            ? try await LoadBalancer.document(id, in: project)?["vip_port_id"] ?? .null : .string(id)
    }
}
