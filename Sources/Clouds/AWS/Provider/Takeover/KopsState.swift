// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core
import FoundationEssentials
import Platform

/// All that a switch changes of kops' objects, as it was before.
///
/// - Shape: JSON, as a part of the takeover's record.
struct KopsState: Codable {
    struct Group: Codable {
        var minSize, maxSize: Int
        var templateVersion: String
        var tags: [String: String]
        var launches: Bool

        var role: InstanceRole { tags[AWSNames.controlPlaneTag] == nil ? .node : .controlPlane }
    }

    struct Record: Codable {
        var name, type: String
        var ttl: Int
        var values: [String]
    }

    /// By name.
    var groups: [String: Group] = [:]
    /// The inline policy of each role of machines, by its name.
    var policies: [String: JSONValue] = [:]
    /// The tags of etcd's volumes, by their IDs.
    var volumes: [String: [String: String]] = [:]
    /// The ID and the name of the hosted zone in which kops keeps addresses.
    var zone: [String]?
    var records: [Record] = []

    init(_ document: JSONValue) throws { self = try JSONDecoder().decode(Self.self, from: Data(document.encoded())) }

    init(of cluster: Cluster, in found: AWSSnapshot) async throws {
        for object in found.objects {
            if let group = object as? AutoscalingGroup {
                groups[group.name] = Group(
                    minSize: group.minSize,
                    maxSize: group.maxSize,
                    templateVersion: group.version,
                    tags: group.tags.values,
                    launches: !group.suspendedProcesses.contains("Launch")
                )
            }
            if let role = object as? IAMRole, role.provider == nil { policies[role.name] = role.policy }
        }
        for volume in found.kopsVolumes { volumes[volume.id] = Tags(volume.found.tags).values }
        guard cluster.spec.dnsZone != nil else { return }
        let hosted = try await found.cloud.dnsZone(of: cluster)
        let name = cluster.metadata.name
        let hosts = [cluster.spec.masterPublicName ?? "api.\(name)", "api.internal.\(name)"]
        zone = [hosted.id, hosted.name]
        // An alias reads as a name in parentheses; no control plane changes one.
        records = try await hosted.records(named: hosts + hosts.map { "a-\($0)" })
            .filter { ["A", "TXT"].contains($0.type) && !$0.values.contains { $0.hasPrefix("(") } }
            .map { Record(name: $0.name, type: $0.type, ttl: $0.ttl, values: $0.values) }
    }

    var document: JSONValue { get throws { try JSONValue(parsing: [UInt8](JSONEncoder().encode(self))) } }
}

extension AWSSnapshot {
    /// The declared records that already lead to the cluster's load balancers, which kops has not tagged with their names.
    func kopsAliases(among declared: [Target.Object]) async throws -> [Target.Object] {
        guard account.adoptsFromKops else { return [] }
        var aliases: [Target.Object] = []
        for case let record as DNSRecord in declared
        where !objects.contains(where: { $0.reference == record.reference }) {
            for case let balancer as LoadBalancer in objects where balancer.name == record.balancer {
                if let found = try await record.found(leadingTo: balancer, in: account) { aliases.append(found) }
            }
        }
        return aliases
    }

    /// The volumes that etcd-manager would attach.
    var kopsVolumes: [TaggedResource] {
        tagged.filter {
            $0.kind == EBSVolume.kind && $0.identity == nil && EBSVolume.isForEtcd($0.found.tags, account.names)
        }
    }
}

extension Tags {
    static let parkedPrefix = "parked/"

    /// The tags of a volume that neither kops nor kopslite takes for one of a cluster, from which an operator can put the old ones back.
    func parked(_ names: AWSNames) -> Tags {
        let keys = [AWSNames.clusterTag, names.ownershipTag, names.identityTag]
        var parked: [String: String] = [:]
        for (key, value) in values {
            let isTelling = keys.contains(key) || key.hasPrefix("k8s.io/")
            parked[isTelling ? Self.parkedPrefix + key : key] = key == "Name" ? Self.parkedPrefix + value : value
        }
        return Tags(parked)
    }
}
