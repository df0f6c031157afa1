// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A tag, which outlives what has it, and has to exist before a firewall can name it.
enum Tag: DigitalOceanKind {
    static let path = "tags"
    static let schema = KindSchema("tag", terraform: nil, [])

    static func list(in account: DigitalOceanAccount) async throws -> [Resource] {
        let all = try await account.list(path, path)
        let names = account.names
        // The tag of kops is somebody else's if it is in use without ours.
        let sharesKops = all.contains { $0.text("name") == names.tag && $0["resources"]?.number("count") != 0 }
        let kops = all.filter { $0.text("name") == names.kopsTag }.map {
            found(names.kopsTag, id: names.kopsTag, $0, isOwn: sharesKops || $0["resources"]?.number("count") == 0)
        }
        return kops + all.compactMap { resource($0, in: account) }
    }

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        let name = document.text("name")
        guard "\(name):".hasPrefix("\(account.names.tag):") else { return nil }
        let tag = found(name, id: name, document)
        return account.names.machine(in: name).map { tag.belonging(to: $0.name) } ?? tag
    }

    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        try await account.call("POST", path, body: ["name": .string(resource.name)])
    }
}
