// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The API servers' load balancer, whose members are the droplets with the tag of control planes.
enum LoadBalancer: DigitalOceanKind {
    static let path = "load_balancers"
    static let schema = KindSchema(
        "load-balancer",
        terraform: nil,
        [
            Attribute("vpc_uuid", .id, .replace), Attribute("network", .text, .replace),
            Attribute("failed", .flag, .replace), Attribute("status"), Attribute("tag", .id),
            Attribute("firewall.allow", .texts),
            Attribute(
                "forwarding_rules",
                .blocks([
                    Attribute("entry_protocol"), Attribute("entry_port", .number), Attribute("target_protocol"),
                    Attribute("target_port", .number),
                ])
            ),
            Attribute("health_check.protocol"), Attribute("health_check.port", .number),
            Attribute("health_check.check_interval_seconds", .number),
            Attribute("health_check.healthy_threshold", .number),
        ]
    )

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        let name = "api-\(account.names.dashed)"
        guard document.text("name") == name else { return nil }
        var balancer = found(
            name,
            id: document.text("id"),
            document,
            isOwn: document.text("tag") == account.names.tag(of: .controlPlane)
        )
        balancer.document["failed"] = .bool(document["status"] == "errored")
        balancer.aliases = [document.text("ip")].filter { !$0.isEmpty }
        return balancer
    }

    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        let id = try await account.call("POST", path, body: request(for: resource)).member("load_balancer").text("id")
        _ = try await address(of: id, in: account)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        _ = try await address(of: found.id, in: account)
        // One that was only new has become active by now.
        guard changed != ["status"] else { return }
        try await account.call("PUT", "\(path)/\(found.id)", body: request(for: resource))
    }

    /// Its address, once it has one and can be changed.
    static func address(of id: String, in account: DigitalOceanAccount) async throws -> String {
        var balancer = JSONValue.null
        try await account.calls.wait(until: "the load balancer is active") {
            balancer = try await account.call("GET", "\(path)/\(id)").member("load_balancer")
            return balancer["status"] != "new"
        }
        guard balancer["status"] == "active" else {
            throw Failure.cloudRefused(
                "the load balancer is \(balancer.text("status"))",
                hint: "run the update again, which replaces it"
            )
        }
        return balancer.text("ip")
    }

    /// Without the attributes that only the plan uses.
    private static func request(for resource: Resource) -> JSONValue {
        var request = whole(resource)
        request["failed"] = nil
        request["status"] = nil
        return request
    }
}
