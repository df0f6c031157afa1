// SPDX-License-Identifier: Apache-2.0
package import Core

/// A complete and valid cluster; everything past the specification works with this type.
package struct ResolvedCluster: Sendable, Equatable {
    /// The cluster with all defaults filled in.
    package internal(set) var cluster: Cluster
    /// The instance groups with all defaults filled in, sorted by name, without the ``bastions``.
    package let groups: [InstanceGroup]
    /// The groups whose machines only pass on SSH, sorted by name.
    package let bastions: [InstanceGroup]
    /// The addresses and names in machines' configurations.
    package private(set) var network: NetworkConfig
    package let networkCIDR: IPv4CIDR
    /// The etcd cluster `main`.
    package let etcd: EtcdClusterSpec
    /// Whether the spec names no etcd release, so that it follows from the Kubernetes release.
    package let isEtcdImplied: Bool
    /// Whether the spec names an existing network without its range, so that ``networkCIDR`` is only the default.
    package let lacksNetworkRange: Bool
    /// The names of the subnets whose `cidr` the spec leaves open.
    let unsizedSubnets: Set<String>
    /// The machines of a bare-metal cluster, which its specs do not name.
    package var hosts: [EnrolledHost] = []
    /// The machines that a cloud has given an address, which tells whether a worker or its
    /// ``ResolvedMachine/twin`` is in use, or both.
    package var addressed: Set<String> = []
    /// The store's list of addresses, by machine, if it was read for ``addressed``.
    package var recordedAddresses: [String: String]?
    /// Where groups launch the machines, the instance group of each one that the control plane has seen, by the machine's name.
    package var instances: [String: String] = [:]
    /// What the add-ons of the catalogue need, which only an update knows.
    package var addonNeeds: [AddonNeeds] = []
    /// The most pods that the machines of some groups have addresses for, by the group's name; only an update knows them.
    package var podLimits: [String: Int] = [:]
    /// The architectures of each group, by its name, where more is known of them than the specs say.
    package var foundArchitectures: [String: [Architecture]] = [:]
    /// Whether its machines have so far pulled the images of the control plane and of kube-proxy.
    package var hasUnsignedImages = false
    /// By instance group, the digests under which earlier releases have launched machines, by today's for the same settings.
    package var launchAliases: [String: [String: String]] = [:]
    /// What the cluster has where its spec is silent, which only an update knows.
    package internal(set) var defaults = PublishedDefaults()
    /// The groups that have had control planes in some generation and are no longer declared.
    package var formerControlPlaneGroups: [String] = []
    /// `nil` unless the cluster is being taken over from kops.
    package var takeover: Takeover?
    /// `nil` unless the cluster has come from kops.
    package var heritage: KopsHeritage?
    /// The public key with which machines are launched.
    package var sshCredential: SSHCredential?
    private let cloud: ChosenCloud

    package var rules: any CloudRules { cloud.rules }
    /// How the cluster's cloud works.
    package var facts: CloudFacts { rules.facts }
    package var advice: MachineAdvice { MachineAdvice(for: name, facts) }

    /// All etcd clusters as in machines' configurations, `main` first.
    package var etcdClusters: [EtcdClusterConfig] {
        EtcdClusterConfig.names.compactMap { name in
            var config = cluster.spec.etcdClusters.first { $0.name == name }?.config
            if name == "events", let port = defaults.eventsPort ?? cluster.spec.displacedEventsPort {
                config?.clientPort = port
            }
            return config
        }
    }

    /// Completes and checks a cluster.
    ///
    /// - Parameters:
    ///   - cluster: The declared cluster.
    ///   - groups: All instance groups of the cluster.
    ///   - store: The state store's URL, or `nil`; it has no effect on the result.
    ///   - clouds: The supported clouds.
    ///   - isBetweenEdits: Whether to accept what only an update refuses.
    /// - Throws: ``InvalidCluster`` with every problem.
    package init(
        _ cluster: Cluster,
        groups: [InstanceGroup],
        store: String?,
        clouds: KnownClouds,
        isBetweenEdits: Bool = false
    ) throws(InvalidCluster) {
        let check = ClusterCheck(cluster: cluster, groups: groups, store: store, clouds: clouds)
        let errors = isBetweenEdits ? check.refusals() : check.all()
        guard errors.isEmpty else { throw InvalidCluster(errors: errors) }
        let full = cluster.completed(with: groups, by: check.rules)
        guard let network = full.spec.networkConfig, let networkCIDR = full.spec.networkCIDR,
            let etcd = full.spec.etcdClusters.first(where: { $0.name == EtcdClusterConfig.names[0] })
        else {
            let problem = SpecProblem(SpecPath("spec"), "does not determine the network or etcd")
            throw InvalidCluster(errors: [SpecError(subject: "Cluster \(full.metadata.name)", problems: [problem])])
        }
        self.cluster = full
        cloud = ChosenCloud(rules: check.rules)
        let all = groups.map { $0.completed(in: full, by: check.rules) }.sorted { $0.metadata.name < $1.metadata.name }
        self.groups = all.filter { !$0.spec.role.isBastion }
        bastions = all.filter(\.spec.role.isBastion)
        self.networkCIDR = networkCIDR
        self.etcd = etcd
        lacksNetworkRange = cluster.spec.lacksNetworkRange
        unsizedSubnets = Set(cluster.spec.subnets.filter { $0.cidr == nil && $0.id == nil }.map(\.name))
        isEtcdImplied = cluster.spec.etcdClusters.allSatisfy { $0.version == nil }
        self.network = network
        if facts.apiAddress == .declared {
            self.network.apiAddress = full.metadata.annotations[Cluster.apiAddressAnnotation]
        } else if facts.apiAddress == .floating, machines.count(where: { $0.role == .controlPlane }) > 1 {
            self.network.apiAddress = networkCIDR.lastUsable?.description
        }
    }

    /// The cluster with the shared API address that machines and kubeconfigs already use.
    ///
    /// It is kept even if only one API server remains, unless it is outside of the machines' network.
    package func keeping(apiAddress: String?) -> ResolvedCluster {
        guard network.apiAddress == nil, let apiAddress, let address = IPv4Address(apiAddress),
            networkCIDR.contains(address)
        else { return self }
        var result = self
        result.network.apiAddress = apiAddress
        return result
    }

    /// Whether the catalogue's provisioner gives claims a directory on a machine.
    package var hasLocalPathProvisioner: Bool {
        let stated = cluster.spec.addonSettings.part("localPathProvisioner")?.flag("enabled")
        return cluster.spec.override(of: "local-path-provisioner")?.enabled ?? stated ?? false
    }

    /// The cluster with the twins that its cloud has, which is more certain than the store's list of addresses.
    package func preferring(_ existing: [String]) -> ResolvedCluster {
        var result = self
        result.addressed = addressed.union(existing).subtracting(absentTwins(beside: Set(existing)))
        return result
    }

    /// The names that are not in use because the twin exists instead.
    package func absentTwins(beside existing: Set<String>) -> [String] {
        machines.map(\.names).filter { !existing.isDisjoint(with: $0) }.joined().filter { !existing.contains($0) }
    }

    /// The cluster's DNS name.
    package var name: String { cluster.metadata.name }
    package var kubernetesVersion: KubernetesVersion { cluster.spec.kubernetesVersion }
    /// The release whose API is served, and that nodes run; the previous one until an upgrade is finished.
    package var servedVersion: KubernetesVersion { cluster.emulatedVersion ?? kubernetesVersion }
    package var containerRuntime: ContainerRuntime {
        cluster.spec.containerRuntime?.runtime ?? kubernetesVersion.standardRuntime
    }
    /// The program that sets up kubelet and the control plane.
    package var bootstrapper: Bootstrapper { cluster.spec.bootstrapper ?? .nodeup }

    /// All declared or enrolled machines, sorted by group.
    package var machines: [ResolvedMachine] { groups.flatMap(machines(of:)) }

    package var launching: Launching { facts.launching }

    /// The machines of a group, distributed over its subnets in turn.
    package func machines(of group: InstanceGroup) -> [ResolvedMachine] {
        let (name, role) = (group.metadata.name, group.spec.role.role)
        if launching.roster == .enrollment {
            return hosts.filter { $0.group == name }.map { ResolvedMachine(name: $0.name, group: name, role: role) }
        }
        if launching.roster == .cloud {
            return instances.filter { $1 == name }.keys.sorted().map {
                ResolvedMachine(name: $0, group: name, role: role)
            }
        }
        let zones = group.spec.subnets.compactMap { name in cluster.spec.subnets.first { $0.name == name }?.zone }
        guard let size = group.spec.minSize, size > 0, !zones.isEmpty else { return [] }
        return (0..<size).flatMap { index in
            ResolvedMachine(number: index + 1, of: name, role: role, zone: zones[index % zones.count])
                .inUse(among: addressed)
        }
    }

    /// The names of the groups in which fewer machines are enrolled than their `minSize`.
    package var incompleteGroups: [String] {
        groups.filter { !launching.launchesSuccessors && machines(of: $0).count < $0.spec.minSize ?? 0 }.map(
            \.metadata.name
        )
    }

    /// The configuration of containerd for a group; `nil` if none is declared.
    package func containerd(for group: InstanceGroup) -> ContainerdSpec? {
        guard var merged = group.spec.containerd?.inheriting(cluster.spec.containerd) ?? cluster.spec.containerd else {
            return nil
        }
        merged.configAdditions = ContainerdKey.inVersion2(merged.configAdditions)
        merged.configAdditions.merge(merged.nri?.additions ?? [:]) { stated, _ in stated }
        merged.nri = nil
        if !architectures(of: group).contains(.arm64) { merged.removeArm64() }
        return merged
    }

    /// The cloud labels for a group's machines; its own override the cluster's.
    package func cloudLabels(of group: String) -> [String: String] {
        let own = groups.first { $0.metadata.name == group }?.spec.cloudLabels ?? [:]
        return cluster.spec.cloudLabels.merging(own) { $1 }
    }

    /// The declared files for a group's machines.
    package func files(for group: InstanceGroup) -> [NodeFile] {
        let declared = cluster.spec.fileAssets + group.spec.fileAssets
        return declared.filter { $0.roles.isEmpty || $0.roles.contains(group.spec.role) }.compactMap { file in
            guard let bytes = file.bytes, let mode = file.permissions else { return nil }
            return NodeFile(path: file.place, mode: mode, contents: bytes)
        }
    }
}

/// Rules are code, so they are compared by their names.
private struct ChosenCloud: Equatable {
    let rules: any CloudRules

    static func == (left: Self, right: Self) -> Bool { left.rules.name == right.rules.name }
}

extension ClusterSpec {
    fileprivate var networkConfig: NetworkConfig? {
        guard let host = masterInternalName, let pods = podCIDR, let services = serviceClusterIPRange,
            let api = services.address(at: 1), let dns = kubeDNS?.serverIP, let domain = clusterDNSDomain
        else { return nil }
        var network = NetworkConfig(
            apiHost: host,
            apiPort: apiPort,
            podCIDR: pods.description,
            serviceCIDR: services.description,
            apiServiceAddress: api.description,
            dnsAddress: dns.description,
            dnsDomain: domain,
            hasExternalCNI: networking?.kubenet == nil ? true : nil
        )
        network.podNetwork = networking?.addonSettings.values.keys.first
        return network
    }
}

extension ResolvedCluster {
    /// The proxy of the machines, which excludes all names and networks of the cluster; `nil` if none is declared.
    package var egressProxy: EgressProxy? {
        let spec = cluster.spec
        guard let declared = spec.egressProxy, let host = declared.httpProxy?.host else { return nil }
        var all: [String] = ["localhost", "127.0.0.1", "127.0.0.0/8", "::1", "169.254.169.254"]
        // The API server calls webhooks as NAME.NAMESPACE.svc.
        all += [name, network.apiHost, spec.masterPublicName ?? name, network.dnsDomain, ".svc"]
        all += [network.apiServiceAddress, network.serviceCIDR, network.podCIDR, networkCIDR.description]
        all += spec.additionalNetworks.map { $0.description }
        all += declared.excludedHosts
        // Python and older releases of curl, with which user-data downloads nodeup, know no networks.
        let sources: [String] = [spec.assets?.fileRepository ?? ""] + (spec.assets?.mirrors ?? [])
        let nearby = sources.map { EgressProxy.host(of: $0) }.filter { EgressProxy.isInNetwork($0, among: all) }
        var seen: Set<String> = []
        return EgressProxy(
            url: "http://\(host.lowercased()):\(declared.httpProxy?.port ?? 80)",
            excludes: (all + nearby).filter { seen.insert($0).inserted }
        )
    }
}
