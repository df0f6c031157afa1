// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine
import ObjectStores

/// One cluster's part of a project.
package struct GCEProject: CloudAccount {
    package let ids = IDTable()
    let client: GoogleClient
    let names: GCENames
    let region: String
    /// The state store's bucket; `nil` if it is not in Cloud Storage.
    let bucket: String?
    /// The address of the existing service account that all machines share; `nil` if each role has its own.
    let sharedAccount: String?
    /// The quotas of the project and of the region.
    let quotas: [JSONValue]
    let zones: [String]
    /// Whether the project has switched OS Login on, so that machines ignore the SSH keys in their metadata.
    let hasOSLogin: Bool
    /// The project that has the cluster's network, and with it its firewall rules; another one for a shared VPC.
    let networkProject: String
    /// The zone in the spec; `nil` if the project does not have it.
    var dnsZone: CloudDNSZone?
    /// The other buckets with copies of backups, each under the first etcd cluster that uses it.
    var backupBuckets: [String: String] = [:]

    var path: String { "projects/\(client.project)" }
    /// The description of firewall rules; a shared VPC may have clusters of one name in several projects.
    var firewallMark: String { networkProject == client.project ? names.mark : "\(names.mark) in \(client.project)" }

    /// The ID of a role's own service account.
    func accountID(of role: InstanceRole) -> String { names.suffixed(role.rawValue, limit: 30) }

    /// The address of a role's service account.
    func email(of role: InstanceRole) -> String {
        // A project of a domain is called DOMAIN:NAME.
        let domain = client.project.split(separator: ":").reversed().joined(separator: ".")
        return sharedAccount ?? "\(accountID(of: role))@\(domain).iam.gserviceaccount.com"
    }
}

extension GCEProject {
    /// Throws if the project or the region does not exist.
    init(client: GoogleClient, cluster: String, place: CloudPlace, store: String) async throws {
        self.client = client
        names = GCENames(cluster)
        region = place.region
        bucket = BucketLocation(url: store).flatMap { $0.scheme == "gs" ? $0.bucket : nil }
        guard
            let project = try await unlessAbsent({
                try await client.call(.compute, "GET", "projects/\(client.project)")
            })
        else {
            throw Failure.cloudNotFound(
                "spec.project: there is no project \(client.project)",
                hint: "see yours with gcloud projects list"
            )
        }
        guard
            let found = try await unlessAbsent({
                try await client.describeRegion()
            })
        else {
            throw Failure.cloudNotFound(
                "spec.subnets[0].region: there is no region \(place.region)",
                hint: "see them with gcloud compute regions list"
            )
        }
        sharedAccount = place.settings.sharedAccount.map {
            $0 == "default" ? project.text("defaultServiceAccount") : $0
        }
        hasOSLogin =
            project["commonInstanceMetadata"]?.list("items").contains {
                $0["key"] == "enable-oslogin" && $0.text("value").lowercased() == "true"
            } == true
        // The spec may have been changed, or be lost.
        let templates = try await client.list(
            "items",
            .compute,
            "projects/\(client.project)/global/instanceTemplates",
            query: ["fields": "kind,nextPageToken,items(description,properties/networkInterfaces/subnetwork)"]
        )
        let subnet = templates.first(where: GCENames(cluster).owns)?["properties"]?["networkInterfaces"]?[0]?.text(
            "subnetwork"
        )
        networkProject =
            subnet?.resourcePath.split(separator: "/").dropFirst().first.map(String.init)
            ?? place.networkID.flatMap(ExistingNetwork.parts)?.project ?? client.project
        zones = found.list("zones").compactMap(\.string).map(\.resourceName)
        // Where both have a metric, the project's is about global resources, of which a cluster has none.
        let regional = found.list("quotas")
        quotas =
            project.list("quotas").filter { quota in !regional.contains { $0["metric"] == quota["metric"] } } + regional
        for etcd in EtcdClusterConfig.names {
            guard let location = place.backupStores[etcd].flatMap(BucketLocation.init), location.scheme == "gs",
                location.bucket != bucket, !backupBuckets.values.contains(location.bucket),
                try await Self.takesConditions(location.bucket, client)
            else { continue }
            backupBuckets[etcd] = location.bucket
        }
        do {
            if let name = place.dnsZone { dnsZone = try await CloudDNSZone(name, client: client) }
        } catch let failure as Failure where failure.kind == .permanent {
            // An update says why, and a deletion has to go on without it.
        }
    }
}

extension GCEProject {
    /// A second store that is missing or somebody else's stops no update; the control planes report it.
    private static func takesConditions(_ bucket: String, _ client: GoogleClient) async throws -> Bool {
        do {
            try await client.call(.storage, "GET", "b/\(bucket)/iam", query: ["optionsRequestedPolicyVersion": "3"])
            let found = try await client.call(.storage, "GET", "b/\(bucket)")
            return found["iamConfiguration"]?["uniformBucketLevelAccess"]?["enabled"] == true
        } catch let failure as Failure where failure.kind == .permanent {
            return false
        }
    }
}
