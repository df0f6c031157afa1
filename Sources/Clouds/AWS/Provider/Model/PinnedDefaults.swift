// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// What a spec leaves open and the account has settled, which a change elsewhere in the spec must not move.
struct PinnedDefaults {
    /// Whether EBS encrypts every new volume; only asked if the spec wants one without encryption.
    private(set) var encryptsByDefault = false
    /// Whether each volume that exists is encrypted, by its name.
    private(set) var encryption: [String: Bool] = [:]
    /// The subnets of each NAT gateway and load balancer, by its name.
    private(set) var places: [String: [Link<Subnet>]] = [:]
}

extension PinnedDefaults {
    init(of cluster: ResolvedCluster, in found: AWSSnapshot) async throws {
        self.init()
        for object in found.objects {
            if let volume = object as? EBSVolume { encryption[volume.name] = volume.settings.isEncrypted }
            if let gateway = object as? NATGateway { places[gateway.name] = [gateway.subnet] }
            if let balancer = object as? LoadBalancer { places[balancer.name] = balancer.subnets.all }
        }
        let members = cluster.cluster.spec.etcdClusters.flatMap(\.etcdMembers)
        guard members.contains(where: { !EBSSettings($0.cloudSettings, .etcd).isEncrypted }) else { return }
        // A caller who may not ask gets what the spec says.
        let answer = try await unlessHidden {
            try await found.account.client.call(.ec2, "GetEbsEncryptionByDefault", [:])
        }
        encryptsByDefault = answer?["ebsEncryptionByDefault"] == "true"
    }
}

extension AWSSnapshot {
    /// The cluster whose subnets keep their networks, wherever they stand in the list.
    func keepingSubnets(of cluster: ResolvedCluster) throws -> ResolvedCluster {
        var existing: [String: IPv4CIDR] = [:]
        for case let subnet as Subnet in objects {
            existing[String(subnet.name.dropLast(cluster.name.count + 1))] = IPv4CIDR(subnet.cidr)
        }
        let kept = cluster.keeping(subnets: existing)
        let subnets = kept.cluster.spec.subnets
        for (number, subnet) in subnets.enumerated() where subnet.id == nil && existing[subnet.name] == nil {
            let (field, hint) = ("subnets[\(number)].cidr", "state a free network")
            guard let cidr = subnet.cidr else { throw SharedResources.refusal(field, "no default is left", hint) }
            guard let rival = subnets.first(where: { $0.name != subnet.name && $0.cidr?.overlaps(cidr) == true })
            else { continue }
            throw SharedResources.refusal(field, "\(cidr) overlaps the network that \(rival.name) has", hint)
        }
        return kept
    }
}

extension AWSModel {
    /// The subnet of a zone for a NAT gateway or a load balancer: the one that it is in, as long as that will do.
    func subnet(for object: String, in zone: String, facing scope: LoadBalancerSpec.Scope) -> SubnetSpec? {
        let current = spec.subnets.first {
            $0.zone == zone && pinned.places[object, default: []].contains(link(to: $0))
        }
        if let current, scope == .internal || current.type != .private { return current }
        return spec.subnet(in: zone, facing: scope)
    }
}
