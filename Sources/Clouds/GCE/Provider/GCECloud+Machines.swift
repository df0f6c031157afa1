// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine

/// Single machines, for rolling updates and for looking at a cluster.
extension GCECloud: Autoscaling, APIAddressing, MachineConsole {
    func groups(of clusterName: String) async throws -> AutoscaledGroups {
        let client = try await client(for: clusterName)
        let names = GCENames(clusterName)
        var found = AutoscaledGroups(machines: try await machines(of: clusterName))
        let filter = ["filter": "description = \"\(names.mark)\""]
        let templates = try await client.list(
            "items",
            .compute,
            "projects/\(client.project)/global/instanceTemplates",
            query: filter
        )
        for manager in try await ManagedGroup.all(of: names, client) {
            let group = manager.instanceGroup
            found.capacities[group, default: 0] += manager.size
            let template = templates.first { $0.text("selfLink").resourcePath == manager.template }
            // Of zones with different templates, any may be outdated.
            let launch = InstanceTemplate.launch(in: template?["properties"] ?? [:])
            found.launchDigests[group, default: LaunchDigest()].parts.merge(launch) { $0 == $1 ? $0 : "" }
            // Members take a call for each group, and only differ from the machines while the group is changing.
            guard !manager.isStable || found.machines.contains(where: { $0.isDetached && $0.instanceGroup == group })
            else { continue }
            for member in try await manager.members() {
                if member.action == "DELETING" { found.machines.removeAll { $0.name == member.name } }
                if !member.isLeaving, let place = found.machines.firstIndex(where: { $0.name == member.name }) {
                    found.machines[place].isDetached = false
                }
                if let error = member.error { found.launchFailures[group] = "its last launch failed: \(error)" }
            }
        }
        return found
    }

    func launchDigests(for desired: DesiredCloud) async throws -> [String: LaunchDigest] {
        guard case .byGroups(let launch) = desired.launch else { return [:] }
        let images = try await Image.all(of: launch.cluster, client(for: desired.clusterName))
        return launch.cluster.groups.reduce(into: [:]) {
            $0[$1.metadata.name] = launch.digest(of: $1, images: images)
        }
    }

    /// The label comes first, so that a detached machine is known as such wherever this process ends.
    func detach(machine: String, of clusterName: String) async throws {
        guard let place = try await Membership(of: machine, GCENames(clusterName), client(for: clusterName)),
            let manager = place.manager
        else { return }
        var labels = place.instance.document["labels"] ?? [:]
        labels[Instance.detachedLabel] = "true"
        let body: JSONValue = ["labels": labels, "labelFingerprint": place.instance.document["labelFingerprint"] ?? ""]
        try await manager.client.change("POST", "\(place.instance.path)/setLabels", body: body)
        try await place.launchSuccessor()
        try await manager.remove(place.instance, by: "abandonInstances")
    }

    /// The successor comes first, since a group that loses a machine becomes smaller.
    func deleteMachine(_ machine: String, of clusterName: String) async throws {
        let place = try await Membership(of: machine, GCENames(clusterName), client(for: clusterName))
        try await place?.launchSuccessor()
        try await place?.delete()
    }

    func retire(machine: String, of clusterName: String) async throws {
        try await Membership(of: machine, GCENames(clusterName), client(for: clusterName))?.delete()
    }

    /// There are no warm pools.
    func discard(warmed instances: [String], of clusterName: String) {}

    func machines(of clusterName: String) async throws -> [CloudInventory.Machine] {
        try await client(for: clusterName).instances(of: GCENames(clusterName)).map(CloudInventory.Machine.init)
    }

    func apiBalancer(of clusterName: String) async throws -> String? {
        try await ForwardingRule.list(in: connect(to: clusterName)).first(where: \.isOwn)?.document["IPAddress"]?.string
    }

    func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let client = try await client(for: clusterName)
        guard let instance = try await client.instance(named: machine, of: GCENames(clusterName)) else {
            throw Failure.cloudNotFound("there is no machine \(machine)")
        }
        return Array(try await client.call(.compute, "GET", "\(instance.path)/serialPort").text("contents").utf8)
    }
}
