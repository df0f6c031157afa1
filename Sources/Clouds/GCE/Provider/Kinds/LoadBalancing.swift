// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import GCEMachine

/// The address of the API's load balancer.
enum Address: ComputeKind {
    static let collection = "addresses"
    static let scope = ComputeScope.region
    static let schema = KindSchema(
        "address",
        terraform: "google_compute_address",
        [
            Attribute("address_type", api: "addressType", .text, .replace),
            Attribute("purpose", api: "purpose", .text, .replace),
            Attribute("subnetwork", api: "subnetwork", .link("name"), .replace),
        ]
    )
}

/// What tells the load balancer which API servers listen.
enum HealthCheck: ComputeKind {
    static let collection = "healthChecks"
    static let scope = ComputeScope.region
    static let schema = KindSchema(
        "health-check",
        terraform: "google_compute_region_health_check",
        [
            Attribute("tcp_health_check.port", api: "tcpHealthCheck.port", .number)
        ]
    )

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var check = resource
        check.document["type"] = "TCP"
        try await insert(check, in: project)
    }
}

/// The groups behind the load balancer.
enum BackendService: ComputeKind {
    static let collection = "backendServices"
    static let scope = ComputeScope.region
    /// A manager has a plain group of the same name, which is what a backend is.
    private static let group = Attribute.Link(
        export: "instance_group",
        written: { $0.replacing("/instanceGroupManagers/", with: "/instanceGroups/") },
        id: { $0.resourcePath.replacing("/instanceGroups/", with: "/instanceGroupManagers/") }
    )
    static let schema = KindSchema(
        "backend-service",
        terraform: "google_compute_region_backend_service",
        deletion: .machines,
        [
            Attribute("load_balancing_scheme", api: "loadBalancingScheme", .text, .replace),
            Attribute("protocol", api: "protocol"),
            Attribute("health_checks", api: "healthChecks.0", .link("id")),
            Attribute(
                "backend",
                api: "backends",
                .blocks([
                    Attribute("group", api: "group", .reference(group)),
                    Attribute("balancing_mode", api: "balancingMode"),
                ])
            ),
        ]
    )

    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        let check = TerraformResource.reference(HealthCheck.schema.terraform ?? "", resource["health_checks"])
        return naming(resource, in: project).merging(["health_checks": check.listed]) { $1 }
    }
}

/// What passes connections to the address on to the backend service, without ending TLS.
enum ForwardingRule: ComputeKind {
    static let collection = "forwardingRules"
    static let scope = ComputeScope.region
    static let schema = KindSchema(
        "forwarding-rule",
        terraform: "google_compute_forwarding_rule",
        deletion: .machines,
        [
            Attribute("load_balancing_scheme", api: "loadBalancingScheme", .text, .replace),
            Attribute("ip_address", api: "IPAddress", .link("address"), .replace),
            Attribute("ip_protocol", api: "IPProtocol", .text, .replace),
            Attribute("ports", api: "ports", .texts, .replace),
            Attribute("backend_service", api: "backendService", .link("id"), .replace),
            Attribute("subnetwork", api: "subnetwork", .link("name"), .replace),
            Attribute("labels", api: "labels", .map),
        ]
    )

    /// The API drops the labels of a new rule.
    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var rule = resource
        rule.document["labels"] = nil
        try await insert(rule, in: project)
        try await relabel(resource, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        try await relabel(resource, in: project)
    }
}
