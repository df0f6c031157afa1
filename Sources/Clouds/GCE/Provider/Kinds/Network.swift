// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import GCEMachine

/// The cluster's own network.
enum Network: ComputeKind {
    static let collection = "networks"
    static let scope = ComputeScope.global
    static let schema = KindSchema(
        "network",
        terraform: "google_compute_network",
        [
            Attribute("auto_create_subnetworks", api: "autoCreateSubnetworks", .flag, .refused("the network's mode"))
        ]
    )
}

/// The machines' addresses, in all zones of the region.
enum Subnetwork: ComputeKind {
    static let collection = "subnetworks"
    static let scope = ComputeScope.region
    static let schema = KindSchema(
        "subnetwork",
        terraform: "google_compute_subnetwork",
        [
            Attribute("network", api: "network", .link("name"), .refused("the subnet's network")),
            Attribute("ip_cidr_range", api: "ipCidrRange", .text, .refused("spec.subnets[0].cidr")),
            Attribute("private_ip_google_access", api: "privateIpGoogleAccess", .flag),
        ]
    )

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        let body: JSONValue = ["privateIpGoogleAccess": resource.document["privateIpGoogleAccess"] ?? false]
        try await project.client.change("POST", "\(found.id)/setPrivateIpGoogleAccess", body: body)
    }
}
