// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import GCEMachine

/// What carries the NAT of a private subnet.
enum Router: ComputeKind {
    static let collection = "routers"
    static let scope = ComputeScope.region
    static let schema = KindSchema(
        "router",
        terraform: "google_compute_router",
        [Attribute("network", api: "network", .link("name"), .replace)]
    )
}

/// The way out of a private subnet; the API has it as a part of the router with the same name.
enum RouterNAT: CloudKind {
    static let schema = KindSchema(
        "router-nat",
        terraform: "google_compute_router_nat",
        [
            Attribute("router", api: "router", .link("name")),
            Attribute("nat_ip_allocate_option", api: "natIpAllocateOption"),
            Attribute("source_subnetwork_ip_ranges_to_nat", api: "sourceSubnetworkIpRangesToNat"),
            Attribute(
                "subnetwork",
                api: "subnetworks",
                .blocks([
                    Attribute("name", api: "name", .link("name")),
                    Attribute("source_ip_ranges_to_nat", api: "sourceIpRangesToNat", .texts),
                ])
            ),
        ]
    )

    static func list(in project: GCEProject) async throws -> [Resource] {
        try await Router.list(in: project).filter(\.isOwn).compactMap { router in
            guard var nat = router.document.list("nats").first(where: { $0.text("name") == router.name }) else {
                return nil
            }
            nat["router"] = .string(router.id)
            return found(router.name, id: "\(router.id)/nats/\(router.name)", nat)
        }
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var nat = resource.document
        nat["name"] = .string(resource.name)
        nat["router"] = nil
        try await set([nat], for: resource, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        // What people have tuned, such as the ports for each machine, stays.
        var merged = resource
        merged.document = .object((found.document.object ?? [:]).merging(resource.document.object ?? [:]) { $1 })
        try await create(merged, in: project)
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        try await unlessAbsent { try await set([], for: found, in: project) }
    }

    private static func set(_ own: [JSONValue], for resource: Resource, in project: GCEProject) async throws {
        let path = Router.path(of: resource, in: project)
        let others = try await project.client.call(.compute, "GET", path).list("nats").filter {
            $0.text("name") != resource.name
        }
        try await project.client.change("PATCH", path, body: ["nats": .array(others + own)])
    }
}
