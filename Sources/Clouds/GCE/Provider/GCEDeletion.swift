// SPDX-License-Identifier: Apache-2.0

import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine

/// What else there is in a cluster's network when it is deleted.
extension GCECloud {
    /// The cloud controller marks nothing as a cluster's, but names a Service's resources alike, and aims its firewall
    /// rules at the cluster's machines; so those rules are deleted last.
    ///
    /// - Source: `gce_loadbalancer_naming.go` in kubernetes/cloud-provider-gcp.
    func serviceResources(beside found: Snapshot<GCEProject>) async throws -> [ServiceResource] {
        let (project, client) = (found.account, found.account.client)
        let tags = InstanceRole.allCases.flatMap(GCEModel.words).map { JSONValue.string(project.names.tag($0)) }
        let rules = try await Firewall.listed(in: project).filter { rule in
            let targets = rule.list("targetTags")
            return !targets.isEmpty && targets.allSatisfy(tags.contains)
                && (rule.text("description").contains("\"kubernetes.io/") || rule.text("name").hasPrefix("k8s-fw-"))
        }
        let (region, global) = ("\(project.path)/regions/\(project.region)", "\(project.path)/global")
        // In a shared VPC the controller may make no rules, but a target pool lists the cluster's machines.
        let machines = Set(found.all(Instance.self).map(\.id))
        let pools = try await client.list("items", .compute, "\(region)/targetPools").filter { pool in
            pool.text("description").contains("\"kubernetes.io/")
                && pool.list("instances").compactMap(\.string).map(\.resourcePath).contains(where: machines.contains)
        }
        let names =
            (rules + pools).map { $0.text("name") }
            + pools.flatMap { $0.list("healthChecks") }.compactMap(\.string).map(\.resourceName)
        guard !names.isEmpty else { return [] }
        // The name of a load balancer, or the ID of the cluster in what its Services share.
        let stems = names.compactMap { $0.wholeMatch(of: /(?:k8s-(?:fw-)?)?([0-9a-z]{16,})(?:-.*)?/)?.1 }
        let folders = [
            ("forwarding-rule", "\(region)/forwardingRules"), ("address", "\(region)/addresses"),
            ("target-pool", "\(region)/targetPools"), ("backend-service", "\(region)/backendServices"),
            ("http-health-check", "\(global)/httpHealthChecks"), ("health-check", "\(global)/healthChecks"),
        ]
        var candidates: [(kind: String, document: JSONValue)] = []
        for (kind, folder) in folders {
            candidates += try await client.list("items", .compute, folder).map { (kind, $0) }
        }
        candidates += try await client.listInZones("instanceGroups").map { ("instance-group", $0) }
        let parts = candidates.filter { _, document in
            let name = document.text("name")
            return stems.contains { name == $0 || name.hasPrefix("k8s-\($0)-") || name == "k8s-ig--\($0)" }
        }
        return (parts + rules.map { ("firewall", $0) }).map { kind, document in
            let path = document.text("selfLink").resourcePath
            return ServiceResource(kind, document.text("name"), id: path) {
                try await unlessAbsent { try await client.change("DELETE", path) }
            }
        }
    }

    /// A disk without the cluster's label is known only by the machine that uses it.
    func claimedVolumes(beside found: Snapshot<GCEProject>) async throws -> [String] {
        let machines = Set(found.all(Instance.self).map(\.id))
        let disks = try await found.account.client.listInZones(Disk.collection, filter: #"name eq "pvc-.*""#)
        return disks.compactMap { disk in
            let users = disk.list("users").compactMap(\.string).map(\.resourcePath)
            let label = disk["labels"]?[GCENames.clusterLabel]?.string
            let line = "disk \(disk.text("name")) in \(disk.text("zone").resourceName)"
            if label == found.account.names.plain || users.contains(where: machines.contains) { return line }
            return label == nil && users.isEmpty ? "\(line), which no machine uses, and may be another cluster's" : nil
        }.sorted()
    }

    func checkDeletion(of found: Snapshot<GCEProject>, with services: [ServiceResource]) async throws {
        // In an existing network, only a subnet may be the cluster's.
        let places = found.all(Network.self) + found.all(Subnetwork.self)
        guard let place = places.first else { return }
        func isInside(_ document: JSONValue) -> Bool {
            ["network", "subnetwork"].contains { field in places.contains { $0.id == document.text(field).resourcePath }
            }
        }
        let fields = "selfLink,description,networkInterfaces(network,subnetwork)"
        let guests = try await found.account.client.listInZones("instances", fields: fields).filter {
            !found.account.names.owns($0) && $0.list("networkInterfaces").contains(where: isInside)
        }
        // Whatever is in another region shows by its subnet.
        let subnets = place.document.list("subnetworks").compactMap(\.string).map(\.resourcePath)
        let users = Set(
            guests.map { $0.text("selfLink").resourcePath } + found.others.filter { isInside($0.document) }.map(\.id)
                + subnets
        ).subtracting(places.map(\.id) + services.map(\.id))
        guard !users.isEmpty else { return }
        throw Failure.cloudRefused(
            "the \(place.kind) \(place.name) is also used by \(users.sorted().joined(separator: ", "))",
            hint: "delete or move these first; nothing has been deleted"
        )
    }
}
