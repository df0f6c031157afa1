// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Update

/// Documents as kops prints them.
///
/// - Source: kops v1.36.2 `cmd/kops`, and `pkg/resources/dumpmodel.go`.
enum KopsShapes {
    /// A new instance group, with the name that v1alpha2 has for control planes.
    static func newGroup(_ object: APIObject) throws -> APIObject {
        guard case .instanceGroup(let group) = object, group.spec.role.role == .controlPlane else { return object }
        var document = object.document
        var spec: JSONValue = document["spec"] ?? [:]
        spec["role"] = .string("Master")
        document["spec"] = spec
        return try APIObject(tolerating: document)
    }

    /// `null` if there are none.
    static func publicKeys(_ keys: [SSHCredential]) -> JSONValue {
        let items = keys.map { key -> JSONValue in
            ["id": .string(key.fingerprint), "publicKey": .string(key.spec.publicKey)]
        }
        return items.isEmpty ? .null : .array(items)
    }

    static func assets(_ entries: [AssetLock.Entry], images: [PulledImage]) -> JSONValue {
        let files = entries.map { entry -> JSONValue in
            [
                "canonical": .string(entry.sources.last ?? entry.path),
                "download": .string(entry.sources.first ?? entry.path), "sha": .string(entry.sha256),
            ]
        }
        let pulled = images.map { image -> JSONValue in
            ["canonical": .string(image.source), "download": .string(image.destination)]
        }
        return withoutEmptyLists(["files": .array(files), "images": .array(pulled)])
    }

    /// Our report without what kops' lacks, except the checks of `--deep`.
    static func validation(_ report: JSONValue) -> JSONValue {
        withoutEmptyLists((report.object ?? [:]).filter { ["checks", "failures", "nodes"].contains($0.key) })
    }

    /// What a cloud has; `cluster` is `nil` if its spec cannot be read, and `balancer` is the API's DNS name.
    static func dump(
        _ inventory: CloudInventory,
        resources: JSONValue,
        of cluster: Cluster?,
        balancer: String?
    )
        -> JSONValue
    {
        // Only machines that the cloud's groups launch are sure to have that user.
        let hasUbuntu = cluster?.hasKopsConventions == true && !inventory.groups.isEmpty
        let instances = inventory.machines.map { machine -> JSONValue in
            let roles = [machine.role.rawValue] + (machine.role == .controlPlane ? ["master"] : [])
            var members: [String: JSONValue] = [
                "name": .string(machine.name), "roles": .array(roles.map(JSONValue.string)),
                "privateAddresses": .array([.string(machine.address)]),
            ]
            if let address = machine.publicAddress { members["publicAddresses"] = .array([.string(address)]) }
            if hasUbuntu { members["sshUser"] = .string("ubuntu") }
            return .object(members)
        }
        let rows = inventory.others.filter { $0.count == 3 }
        let subnets = (cluster?.spec.subnets ?? []).compactMap { subnet -> JSONValue? in
            let own = rows.first { $0[0] == "subnet" && $0[1] == "\(subnet.name).\(cluster?.metadata.name ?? "")" }
            guard let id = subnet.id ?? own?[2] else { return nil }
            return JSONValue.object(["id": .string(id), "zone": .string(subnet.zone)])
        }
        var members: [String: JSONValue] = [
            "instances": .array(instances), "resources": resources, "subnets": .array(subnets),
        ]
        if let id = cluster?.spec.networkID ?? inventory.networks.first {
            members["vpc"] = .object(["id": .string(id)])
        }
        if let balancer {
            let name = rows.first { $0[0] == "load-balancer" && $0[1].hasPrefix("api") }?[1] ?? "api"
            members["loadBalancers"] = .array([.object(["name": .string(name), "dnsName": .string(balancer)])])
        }
        return withoutEmptyLists(members)
    }

    private static func withoutEmptyLists(_ members: [String: JSONValue]) -> JSONValue {
        .object(members.filter { $0.value != JSONValue.array([]) })
    }
}
