// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The API's name in Designate, whose addresses are those of floating addresses, ports or the load balancer.
enum RecordSet: CloudKind {
    static let schema = KindSchema(
        "dns-record",
        terraform: nil,
        [Attribute("zone_name", .text, .replace), Attribute("ttl", .number), Attribute("records", .references)]
    )

    /// Those in the zones that contain the cluster's name; a project without Designate has none.
    static func list(in project: OpenStackProject) async throws -> [Resource] {
        var sets: [Resource] = []
        for zone in try await zones(in: project) {
            for var set in try await project.client.list("recordsets", .dns, "zones/\(zone.text("id"))/recordsets")
            where ["A", "CNAME"].contains(set.text("type")) && set["action"] != "DELETE" {
                set["zone_name"] = zone["name"]
                set["zone_id"] = zone["id"]
                sets.append(
                    found(
                        String(set.text("name").dropLast()),
                        id: set.text("id"),
                        set,
                        isOwn: OwnerMark(set["description"]?.string, of: project.cluster) != nil
                    )
                )
            }
        }
        return sets
    }

    static func zones(in project: OpenStackProject) async throws -> [JSONValue] {
        try await unlessHidden { try await project.client.list("zones", .dns, "zones") }?.filter {
            ".\(project.cluster).".hasSuffix(".\($0.text("name"))")
        } ?? []
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        var set = try await request(for: resource, in: project)
        set["name"] = "\(resource.name)."
        set["type"] = "A"
        // Designate takes shorter descriptions than the other services.
        set["description"] = .string(OwnerMark(project.cluster, resource.name).description.prefix(160).description)
        let zone = resource.creationMembers["zone_id"]?.string ?? ""
        try await project.client.call(.dns, "POST", "zones/\(zone)/recordsets", body: set)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await project.client.call(.dns, "PUT", path(of: found), body: request(for: resource, in: project))
    }

    /// A repetition after a lost answer is refused, so a failure only counts if the set is still there.
    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        do { try await project.client.call(.dns, "DELETE", path(of: found)) } catch {
            guard try await read(found, in: project) == nil else { throw error }
        }
    }

    private static func path(of found: Resource) -> String {
        "zones/\(found.document.text("zone_id"))/recordsets/\(found.id)"
    }

    /// The addresses are read last, since the same update may have created their holders.
    private static func request(for resource: Resource, in project: OpenStackProject) async throws -> JSONValue {
        var addresses: [JSONValue?] = []
        for id in resource.document.list("records").compactMap(\.string) {
            switch project.ids.object(withID: id)?.kind {
            case FloatingIP.schema.kind:
                addresses.append(try await FloatingIP.document(id, in: project)?["floating_ip_address"])
            case Port.schema.kind:
                addresses.append(try await Port.document(id, in: project)?["fixed_ips"]?[0]?["ip_address"])
            default: addresses.append(try await LoadBalancer.document(id, in: project)?["vip_address"])
            }
        }
        return ["ttl": .int(resource.document.number("ttl")), "records": .array(addresses.compactMap(\.self))]
    }
}
