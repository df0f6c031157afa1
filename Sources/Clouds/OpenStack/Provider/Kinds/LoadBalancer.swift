// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The API servers' load balancer in Octavia, with its listener, pool, monitor and members, none of which can be changed while another is.
enum LoadBalancer: OpenStackKind {
    /// What depends on the driver behind Octavia.
    enum Provider {
        /// It keeps the addresses of clients, and supports neither a list of them nor round robin.
        static let ovn = "ovn"

        static func method(of provider: String?) -> String { provider == ovn ? "SOURCE_IP_PORT" : "ROUND_ROBIN" }
    }

    static let name = "api"
    static let service = OpenStackClient.Service.balancer
    static let member = "loadbalancer"
    static let schema = KindSchema(
        "load-balancer",
        terraform: nil,
        [
            Attribute("vip_subnet_id", .id, .replace), Attribute("failed", .flag, .replace),
            Attribute("provider", .text, .refused("spec.cloudConfig.openstack.loadbalancer.provider")),
            Attribute("flavor_id", .text, .refused("spec.cloudConfig.openstack.loadbalancer.flavorID")),
            Attribute("listener.protocol_port", .number), Attribute("listener.allowed_cidrs", .texts),
            Attribute("pool.lb_algorithm"),
            Attribute("healthmonitor.delay", .number), Attribute("healthmonitor.timeout", .number),
            Attribute("healthmonitor.max_retries", .number),
            Attribute("members", .references),
        ]
    )

    /// A project without Octavia, or without a role in it, has none.
    static func list(in project: OpenStackProject) async throws -> [Resource] {
        try await own(among: unlessHidden { try await documents(in: project) } ?? [], in: project)
    }

    /// Its parts are objects of their own in Octavia; they are read into its document, so that one plan compares them.
    static func completing(_ found: Resource, in project: OpenStackProject) async throws -> Resource {
        func part(_ member: String, _ id: String?) async throws -> JSONValue? {
            guard let id, !id.isEmpty else { return nil }
            return try await unlessAbsent { try await project.client.call(service, "GET", "\(member)s/\(id)") }?.member(
                member
            )
        }
        var balancer = found
        var document = found.document
        var listeners: [JSONValue] = []
        for listed in document.list("listeners") {
            if let listener = try await part("listener", listed.text("id")) { listeners.append(listener) }
        }
        // The cloud controller adds listeners with such names for a Service that shares this load balancer.
        document["listener"] = listeners.first { !$0.text("name").hasPrefix("listener_") }
        document["pool"] = try await part("pool", document["listener"]?.text("default_pool_id"))
        document["healthmonitor"] = try await part("healthmonitor", document["pool"]?.text("healthmonitor_id"))
        if let pool = document["pool"]?.text("id") {
            let members = try await unlessAbsent {
                try await project.client.list("members", service, "pools/\(pool)/members")
            }
            document["members"] = .array((members ?? []).compactMap { $0["address"] })
        }
        // One whose deletion has begun cannot be used again either.
        document["failed"] = .bool(["ERROR", "PENDING_DELETE"].contains(document.text("provisioning_status")))
        balancer.document = document
        balancer.aliases = [document.text("vip_port_id"), document.text("vip_address")]
        return balancer
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        var document = JSONValue.object(
            resource.document.object?.filter { ["vip_subnet_id", "provider", "flavor_id"].contains($0.key) } ?? [:]
        )
        document["name"] = "api.\(project.cluster)"
        var plain = resource
        plain.creationMembers = [:]
        try await complete(post(document, as: plain, in: project).text("id"), as: resource, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await complete(found.id, as: resource, in: project)
    }

    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await project.client.calls.whileBusy { try await remove(found, query: ["cascade": "true"], in: project) }
    }

    /// Makes one change after the other, each once the last is done.
    private static func complete(_ id: String, as resource: Resource, in project: OpenStackProject) async throws {
        try await project.client.calls.repeating {
            // There are four parts, and each may have to be created and then corrected.
            for _ in 1...8 {
                let found = try await active(id, in: project)
                let wanted = suiting(resource, provider: found.text("provider"))
                guard let (method, path, body) = try await nextChange(to: found, as: wanted, in: project) else {
                    return
                }
                try await project.client.call(service, method, path, body: body)
            }
        }
    }

    /// Adds what a plan has left open, since only an existing load balancer tells which provider is the cloud's default.
    private static func suiting(_ resource: Resource, provider: String) -> Resource {
        var whole = resource
        if whole.document["pool"] == .none {
            whole.document["pool"] = ["lb_algorithm": .string(Provider.method(of: provider))]
        }
        if let sources = resource.creationMembers["allowed_cidrs"], provider != Provider.ovn {
            whole.document["listener"]?["allowed_cidrs"] = sources
        }
        return whole
    }

    /// The load balancer with its parts, once Octavia takes another change.
    private static func active(_ id: String, in project: OpenStackProject) async throws -> JSONValue {
        var balancer = JSONValue.null
        try await project.client.calls.wait(until: "it is active") {
            balancer = try await document(id, in: project) ?? .null
            return !balancer.text("provisioning_status").hasPrefix("PENDING")
        }
        guard balancer["provisioning_status"] == "ACTIVE" else {
            throw Failure.cloudRefused(
                "Octavia has put it into the state \(balancer.text("provisioning_status"))",
                hint: "run the update again, which replaces it"
            )
        }
        return try await completing(found(name, id: id, balancer), in: project).document
    }

    /// The method, path and body of the next call; `nil` once all parts are as declared.
    private static func nextChange(
        to found: JSONValue,
        as resource: Resource,
        in project: OpenStackProject
    ) async throws -> (String, String, JSONValue)? {
        let parts: [(member: String, fixed: [String: JSONValue?])] = [
            ("listener", ["protocol": "TCP", "loadbalancer_id": found["id"]]),
            ("pool", ["protocol": "TCP", "listener_id": found["listener"]?["id"]]),
            ("healthmonitor", ["type": "TCP", "pool_id": found["pool"]?["id"]]),
        ]
        for (member, fixed) in parts {
            // Not every provider knows of allowed_cidrs.
            let changed = (resource.document[member]?.object ?? [:]).filter { name, value in
                value.array.map {
                    Set($0.compactMap(\.string)) != Set(found[member]?.list(name).compactMap(\.string) ?? [])
                } ?? (found[member]?[name] != value)
            }
            guard let id = found[member]?.text("id") else {
                let whole = changed.merging(fixed.compactMapValues(\.self)) { $1 }.merging([
                    "name": "api.\(project.cluster)"
                ]) { $1 }
                return ("POST", "\(member)s", .object([member: .object(whole)]))
            }
            if !changed.isEmpty { return ("PUT", "\(member)s/\(id)", .object([member: .object(changed)])) }
        }
        // One call replaces all members, which saves a wait for each.
        var members: [JSONValue] = []
        for port in resource.document.list("members").compactMap(\.string) {
            guard let place = try await Port.document(port, in: project)?["fixed_ips"]?[0] else { continue }
            members.append([
                "address": .string(place.text("ip_address")), "subnet_id": .string(place.text("subnet_id")),
                "protocol_port": .int(resource.document["listener"]?.number("protocol_port") ?? 0),
            ])
        }
        guard members.map({ $0.text("address") }).sorted() != found.list("members").compactMap(\.string).sorted() else {
            return nil
        }
        return ("PUT", "pools/\(found["pool"]?.text("id") ?? "")/members", ["members": .array(members)])
    }
}
