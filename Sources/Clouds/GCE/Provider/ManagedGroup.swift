// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import GCEMachine

/// The machines of an instance group in one zone, as GCE keeps them.
struct ManagedGroup {
    /// A machine that the group has, or tries to have.
    struct Member {
        let name: String
        /// What the group is doing with it, such as `CREATING`.
        let action: String
        /// Why it could not be launched.
        let error: String?

        var isLeaving: Bool { action == "DELETING" || action == "ABANDONING" }
    }

    let client: GoogleClient
    let document: JSONValue

    static func all(of names: GCENames, _ client: GoogleClient) async throws -> [Self] {
        try await client.listInZones(InstanceGroupManager.collection).filter(names.owns).map {
            Self(client: client, document: $0)
        }.sorted { $0.path < $1.path }
    }

    var path: String { document.text("selfLink").resourcePath }
    var instanceGroup: String { document.text("baseInstanceName") }
    var template: String { document["versions"]?[0]?.text("instanceTemplate").resourcePath ?? "" }
    var size: Int { if case .int(let size)? = document["targetSize"] { size } else { 0 } }
    var isStable: Bool { document["status"]?["isStable"] == true }

    func members() async throws -> [Member] {
        try await client.list("managedInstances", .compute, "\(path)/listManagedInstances", method: "POST").map {
            Member(
                name: $0.text("instance").resourceName,
                action: $0.text("currentAction"),
                error: $0["lastAttempt"]?["errors"]?["errors"]?[0]?.text("message")
            )
        }
    }

    /// Makes the group smaller by one machine.
    func remove(_ instance: GCEInstance, by action: String) async throws {
        try await client.change("POST", "\(path)/\(action)", body: ["instances": [.string(instance.path)]])
    }
}

/// A machine's place in its instance group.
struct Membership {
    let instance: GCEInstance
    /// `nil` if the machine has left it, or is leaving.
    let manager: ManagedGroup?
    private let zones: [(manager: ManagedGroup, members: [ManagedGroup.Member])]
    private let client: GoogleClient

    /// Returns `nil` if the machine is gone.
    init?(of machine: String, _ names: GCENames, _ client: GoogleClient) async throws {
        guard let instance = try await client.instance(named: machine, of: names) else { return nil }
        var zones: [(manager: ManagedGroup, members: [ManagedGroup.Member])] = []
        for manager in try await ManagedGroup.all(of: names, client) where manager.instanceGroup == instance.group {
            zones.append((manager, try await manager.members()))
        }
        (self.instance, self.zones, self.client) = (instance, zones, client)
        manager = zones.first { $0.members.contains { $0.name == machine && !$0.isLeaving } }?.manager
    }

    /// Adds a machine in the zone that would have the fewest without this one.
    ///
    /// Its name follows from this machine's ID, so that a repeated call adds no second one.
    func launchSuccessor() async throws {
        guard let manager else { return }
        let name = "\(instance.group)-\(instance.document.text("id").shortHash)"
        guard !zones.contains(where: { $0.members.contains { $0.name == name } }) else { return }
        let emptiest = zones.map(\.manager).filter { $0.size < manager.size - 1 }.min { $0.size < $1.size } ?? manager
        try await client.change(
            "POST",
            "\(emptiest.path)/createInstances",
            body: ["instances": [["name": .string(name)]]]
        )
    }

    func delete() async throws {
        if let manager { return try await manager.remove(instance, by: "deleteInstances") }
        guard !zones.contains(where: { $0.members.contains { $0.name == instance.name && $0.action == "DELETING" } })
        else { return }
        try await unlessAbsent { try await client.change("DELETE", instance.path) }
    }
}

extension GoogleClient {
    /// One of a cluster's machines, in whichever zone it is.
    func instance(named name: String, of names: GCENames) async throws -> GCEInstance? {
        try await listInZones("instances", filter: "name = \"\(name)\"").first {
            names.owns($0) && $0.text("name") == name
        }.map(GCEInstance.init)
    }
}
