// SPDX-License-Identifier: Apache-2.0
package import Core

extension Cluster {
    /// The etcd release of a spec that names none, as long as its Kubernetes accepts it.
    package static let standardEtcdVersion = VersionPolicy.standardEtcd
    /// The default size of etcd volumes in GiB.
    ///
    /// - Differs: kops defaults to 20; in the local cloud, volumes are files on this host.
    package static let standardVolumeSize = 2

    /// The cluster with all defaults filled in; declared values are kept.
    ///
    /// - Source: kops `upup/pkg/fi/cloudup/defaults.go` and `pkg/model/components`.
    /// - Differs: a single pass suffices, since no default depends on a later one; kops repeats until nothing changes.
    package func completed(with groups: [InstanceGroup], by rules: (any CloudRules)?) -> Self {
        var result = self
        if hasIdleZone { result.spec.dnsZone = nil }
        result.spec.completeAccess(name: metadata.name)
        result.spec.completeNetwork(standard: rules?.defaults.networkCIDR, asKops: hasKopsDefaults)
        result.spec.completeEtcd(groups, volumeSize: rules?.defaults.etcdVolumeSize ?? Self.standardVolumeSize)
        rules?.complete(&result.spec, from: spec)
        return result
    }
}

extension ClusterSpec {
    fileprivate mutating func completeAccess(name: String) {
        api = api ?? APIAccess()
        authorization = authorization ?? Authorization()
        containerRuntime = containerRuntime ?? RuntimeName(kubernetesVersion.standardRuntime)
        masterInternalName = masterInternalName ?? "api.internal.\(name)"
        masterPublicName = masterPublicName ?? "api.\(name)"
        var reach = topology ?? TopologySpec()
        reach.dns = reach.dns ?? TopologySpec.DNSTopology()
        reach.dns?.type = topology?.dns?.type ?? .public
        if !hasPrivateSubnets { (reach.masters, reach.nodes) = (reach.masters ?? .public, reach.nodes ?? .public) }
        topology = reach
    }

    fileprivate mutating func completeNetwork(standard: IPv4CIDR?, asKops: Bool) {
        let nonMasquerade = nonMasqueradeCIDR ?? Self.standardNonMasqueradeCIDR
        clusterDNSDomain = clusterDNSDomain ?? kubeDNS?.domain ?? "cluster.local"
        networkCIDR = networkCIDR ?? standard
        networking = networking ?? NetworkingSpec()
        nonMasqueradeCIDR = nonMasquerade
        // Pods get the upper half and Services the lowest eighth, so they cannot overlap.
        podCIDR = podCIDR ?? nonMasquerade.subnet(addingBits: 1, number: 1)
        // kops gives Services the same range whatever the others are.
        if asKops, let usual = Self.standardNonMasqueradeCIDR.subnet(addingBits: 3, number: 0),
            !([podCIDR, networkCIDR] + subnets.map(\.cidr)).contains(where: { $0?.overlaps(usual) == true })
        {
            serviceClusterIPRange = serviceClusterIPRange ?? usual
        }
        serviceClusterIPRange = serviceClusterIPRange ?? nonMasquerade.subnet(addingBits: 3, number: 0)
        var dns = kubeDNS ?? KubeDNSSpec()
        dns.domain = dns.domain ?? clusterDNSDomain
        dns.replicas = dns.replicas ?? 2
        dns.serverIP = dns.serverIP ?? serviceClusterIPRange?.address(at: 10)
        kubeDNS = dns
    }

    fileprivate mutating func completeEtcd(_ groups: [InstanceGroup], volumeSize: Int) {
        if etcdClusters.isEmpty {
            // Without `events`, since adding it would restart the API servers of existing clusters.
            let names = groups.filter { $0.spec.role.role == .controlPlane }.map(\.metadata.name).sorted()
            let members = zip(Self.memberNames(of: names), names).map { EtcdMemberSpec(name: $0, instanceGroup: $1) }
            etcdClusters = [EtcdClusterSpec(name: "main", members: members)]
        }
        // The official sites lack a complete archive of the oldest etcd.
        let official = assets?.fileRepository == nil ? VersionPolicy.etcd(forNew: kubernetesVersion.minor) : nil
        for cluster in etcdClusters.indices {
            etcdClusters[cluster].version = etcdClusters[cluster].version ?? official ?? kubernetesVersion.impliedEtcd
            for member in etcdClusters[cluster].etcdMembers.indices {
                let size = etcdClusters[cluster].etcdMembers[member].volumeSize
                etcdClusters[cluster].etcdMembers[member].volumeSize = size ?? volumeSize
            }
        }
    }

    /// `100.64.0.0/10`, the shared address space of RFC 6598.
    package static let standardNonMasqueradeCIDR = IPv4CIDR(
        containing: IPv4Address(number: 100 << 24 | 64 << 16),
        prefix: 10
    )

    /// Derives short names for etcd members from the names of their instance groups.
    ///
    /// - Source: kops `create cluster`: removes `control-plane-` or `master-`, then common leading letters while the
    ///   first name has more than one; `local-a` and `local-b` become `a` and `b`.
    package static func memberNames(of groups: [String]) -> [String] {
        var names = groups.map { name in
            ["control-plane-", "master-"].first { name.hasPrefix($0) }.map { String(name.dropFirst($0.count)) } ?? name
        }
        while let first = names.first, first.count > 1, names.allSatisfy({ $0.first == first.first && $0.count > 1 }) {
            names = names.map { String($0.dropFirst()) }
        }
        return names
    }
}

extension InstanceGroup {
    /// The group with all defaults filled in; declared values are kept.
    ///
    /// - Source: kops: one machine in a control-plane group, two in a group of nodes; all subnets but those for utilities.
    package func completed(in cluster: Cluster, by rules: (any CloudRules)?) -> Self {
        var result = self
        let standard = spec.role == SpecRole(.node) ? 2 : 1
        result.spec.minSize = spec.minSize ?? spec.maxSize.map { min($0, standard) } ?? standard
        result.spec.maxSize = spec.maxSize ?? max(result.spec.minSize ?? standard, standard)
        if spec.subnets.isEmpty {
            let subnets = cluster.spec.subnets.filter {
                spec.zones.isEmpty || spec.zones.contains(where: $0.covers(zone:))
            }
            result.spec.subnets = subnets.filter { $0.type != .utility }.map(\.name)
        }
        rules?.complete(&result.spec)
        if cluster.hasKopsDefaults, let labels = rules?.kopsLabels(of: result.spec) {
            result.spec.nodeLabels.merge(labels) { stated, _ in stated }
        }
        return result
    }
}
