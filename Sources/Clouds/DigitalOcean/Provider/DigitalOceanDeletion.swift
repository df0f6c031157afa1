// SPDX-License-Identifier: Apache-2.0

import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// What else there is in a cluster's VPC when it is deleted.
extension DigitalOceanCloud {
    /// Load balancers have no tags, but the controller lists the droplets of each, and by default names it after a UID.
    func serviceResources(beside found: Snapshot<DigitalOceanAccount>) async throws -> [ServiceResource] {
        let account = found.account
        let droplets = Set(found.all(Droplet.self).map(\.id))
        // Others may use a region's default VPC without knowing.
        let networks = found.all(VPC.self).filter { $0.document["default"] != true }.map(\.id)
        return try await account.list(LoadBalancer.path, LoadBalancer.path).compactMap { balancer in
            let members = Set(balancer.list("droplet_ids").compactMap(\.scalarText))

            let isOfCluster =
                members.isEmpty
                ? networks.contains(balancer.text("vpc_uuid")) : !members.isDisjoint(with: droplets)
            guard isOfCluster, Self.isOfService(balancer) else { return nil }
            let object = LoadBalancer.found(balancer.text("name"), id: balancer.text("id"), balancer)
            return ServiceResource(object.kind, object.name, id: object.id) {
                try await LoadBalancer.delete(object, in: account)
            }
        }
    }

    private static func isOfService(_ balancer: JSONValue) -> Bool {
        balancer.text("tag").isEmpty && balancer.text("name").wholeMatch(of: /a[0-9a-f]{31}/) != nil
    }

    /// The driver marks no volume as a cluster's, so only its droplet tells.
    ///
    /// A load balancer that a person may have made stays too.
    func claimedVolumes(beside found: Snapshot<DigitalOceanAccount>) async throws -> [String] {
        let own = Set(found.own.map(\.id))
        let balancers = try await found.account.list(LoadBalancer.path, LoadBalancer.path).filter { balancer in
            !own.contains(balancer.text("id")) && !Self.isOfService(balancer)
                && balancer.list("droplet_ids").compactMap(\.scalarText).contains(where: own.contains)
        }.map { "load balancer \($0.text("name")) (\($0.text("id")))" }
        return try await balancers
            + found.account.list(Volume.path, Volume.path).compactMap { volume in
                let holders = volume.list("droplet_ids").compactMap(\.scalarText)
                let line = "volume \(volume.text("name")) (\(volume.text("id")))"
                guard !own.contains(volume.text("id")) else { return nil }
                if holders.contains(where: own.contains) { return line }
                let isNear =
                    volume.text("name").hasPrefix("pvc-") && volume["region"]?.text("slug") == found.account.region
                return isNear && holders.isEmpty ? "\(line), which no machine uses, and may be another cluster's" : nil
            }.sorted()
    }

    func checkDeletion(of found: Snapshot<DigitalOceanAccount>, with services: [ServiceResource]) async throws {
        guard let vpc = found.all(VPC.self).first, vpc.document["default"] != true else { return }
        let own = Set(found.own.map(\.id) + services.map(\.id))
        let members = try await found.account.list("members", "vpcs/\(vpc.id)/members").filter {
            !own.contains(String($0.text("urn").split(separator: ":").last ?? ""))
        }
        // A droplet is a member for a moment after it is gone.
        let guests = members.filter { !$0.text("name").hasSuffix(".\(found.account.cluster)") }.map {
            "\($0.text("name")) (\($0.text("urn")))"
        }
        guard !guests.isEmpty else { return }
        throw Failure.cloudRefused(
            "the VPC \(vpc.name) is also used by \(guests.sorted().joined(separator: ", "))",
            hint: "delete them first; nothing has been deleted"
        )
    }
}
