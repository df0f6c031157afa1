// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The router to the external network, with an interface in each subnet.
enum Router: OpenStackKind {
    static let member = "router"
    static let schema = KindSchema(
        "router",
        terraform: nil,
        [
            Attribute("name"),
            Attribute("external_gateway_info", api: "external_gateway_info.network_id"),
            Attribute("subnets", .references),
        ]
    )

    /// Its subnets show only in its ports, whose owner depends on whether the router is distributed or replicated.
    static func completing(_ found: Resource, in project: OpenStackProject) async throws -> Resource {
        var router = found
        let ports = try await project.client.list("ports", .network, "ports", query: ["device_id": found.id])
        let interfaces = ports.filter {
            $0.text("device_owner").firstMatch(of: /router_interface|ha_router_replicated/) != nil
        }
        router.document["subnets"] = .array(interfaces.flatMap { $0.list("fixed_ips") }.compactMap { $0["subnet_id"] })
        return router
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        var document = resource.document
        document["subnets"] = nil
        try await connect(resource.document.list("subnets"), to: post(document, as: resource, in: project), in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await put(changed.subtracting(["subnets"]), of: resource, over: found, in: project)
        try await connect(resource.document.list("subnets"), to: found.document, in: project)
    }

    /// Neutron refuses to delete a router that has interfaces.
    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await unlessAbsent { try await connect([], to: found.document, in: project) }
        try await remove(found, in: project)
    }

    private static func connect(_ subnets: [JSONValue], to router: JSONValue, in project: OpenStackProject) async throws
    {
        let old = router.list("subnets")
        let path = "routers/\(router.text("id"))"
        for subnet in old where !subnets.contains(subnet) {
            try await unlessAbsent {
                try await project.client.call(
                    .network,
                    "PUT",
                    "\(path)/remove_router_interface",
                    body: ["subnet_id": subnet]
                )
            }
        }
        for subnet in subnets where !old.contains(subnet) {
            do {
                try await project.client.call(
                    .network,
                    "PUT",
                    "\(path)/add_router_interface",
                    body: ["subnet_id": subnet]
                )
            } catch {
                // A repetition after a lost answer is refused.
                let now = try await completing(found("", id: router.text("id"), router), in: project)
                guard now.document.list("subnets").contains(subnet) else { throw error }
            }
        }
    }
}
