// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The disk of one of etcd's members, which is created blank, since a formatted one would mount itself.
enum Volume: DigitalOceanKind {
    static let path = "volumes"
    static let schema = KindSchema(
        "volume",
        terraform: nil,
        [
            Attribute("size_gigabytes", .number), Attribute("region", .text, .refused("spec.subnets[0].zone")),
        ]
    )

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        OwnerMark(document["description"]?.string, of: account.cluster).map {
            found($0.name, id: document.text("id"), flattened(document))
        }
    }

    static func check(_ resource: Resource, against found: Resource) throws {
        try resource.refuseShrinking("size_gigabytes", of: found)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        let path = "volumes/\(found.id)"
        let size = resource.document.number("size_gigabytes")
        try await account.calls.whileBusy {
            try await account.call(
                "POST",
                "\(path)/actions",
                body: ["type": "resize", "size_gigabytes": .int(size), "region": .string(found["region"])]
            )
        }
        // An action is answered before it is carried out.
        try await account.calls.wait(until: "it has grown") {
            try await account.call("GET", path)["volume"]?.number("size_gigabytes") == size
        }
    }

    /// Attaches a volume to a droplet, once its last one has let go of it.
    static func attach(_ id: String, to droplet: Int, in account: DigitalOceanAccount) async throws {
        func holders() async throws -> [JSONValue] {
            try await account.call("GET", "volumes/\(id)").member("volume").list("droplet_ids")
        }
        try await account.calls.whileBusy {
            let now = try await holders()
            guard now != [.int(droplet)] else { return }
            guard now.isEmpty else {
                throw Failure.cloudInUse("the volume \(id) is attached to the droplet \(now[0].scalarText ?? "")")
            }
            do {
                try await account.call(
                    "POST",
                    "volumes/\(id)/actions",
                    body: ["type": "attach", "droplet_id": .int(droplet)]
                )
            } catch let failure as Failure where failure.code == "cloud-refused" {
                // An earlier attempt may still be under way.
                guard
                    try await account.calls.wait(
                        upTo: .seconds(60),
                        because: failure.message,
                        for: { try await holders() == [.int(droplet)] ? true : nil }
                    ) != nil
                else { throw failure }
            }
        }
        try await account.calls.wait(until: "the volume \(id) is attached") { try await holders() == [.int(droplet)] }
    }
}
