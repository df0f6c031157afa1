// SPDX-License-Identifier: Apache-2.0
import Assets
import Clouds
package import ClusterAPI
package import ClusterState
package import Core

/// The specs that `create cluster` writes.
///
/// - Source: kops `upup/pkg/fi/cloudup/new_cluster.go`, with its current names `control-plane-<zone>`.
package struct ClusterDraft {
    package var name: String
    package var cloud: any CloudRules
    package var zones: [String]
    package var nodeCount = 2
    /// Whether the workers are dealt out to one group for each zone.
    package var hasGroupPerZone = false
    package var controlPlaneCount = 1
    package var kubernetesVersion = KubernetesVersion.standard
    package var etcdVersion: String?
    /// Those of the official sites; what a mirror has of them is found by the first update.
    package var currentReleases: [CurrentRelease] = []
    package var containerRuntime: ContainerRuntime?
    package var bootstrapper: Bootstrapper?
    package var networking = NetworkingSpec()
    package var channel: String?
    package var fileRepository: String?
    package var preloadImages: [String] = []
    /// The image of `validate --deep`; `nil` for the stock one.
    package var deepImage: String?
    /// The machines' network, if the operator chose one.
    package var chosenNetwork: IPv4CIDR?
    /// Whether the spec names the default network too.
    package var statesNetwork = true
    /// The address that the API servers of a bare-metal cluster share.
    package var apiAddress: String?
    /// The name server of the DNS zone, if that is not in the cloud.
    package var dnsServer: String?
    /// `nil` leaves it to the cluster's name.
    package var usesGossip: Bool?
    /// The networks of other clusters in the store, which may share the host's bridges.
    package var takenNetworks: [IPv4CIDR] = []
    /// The machine types, by role.
    package var machineTypes: [InstanceRole: String] = [:]
    package var image: String?
    package var machines = MachineChoices()
    /// The networks that reach the API server.
    package var adminAccess: [String] = []
    package var sshAccess: [String] = []
    package var topology = TopologyDraft()

    package init(name: String, cloud: any CloudRules) {
        self.name = name
        self.cloud = cloud
        zones = cloud.defaults.zones
    }

    /// Chooses the file repository, and the releases that the operator has left open.
    ///
    /// - Parameters:
    ///   - kubernetes: The release that the operator has named.
    ///   - etcd: The etcd release that the operator has named.
    ///   - repository: The cluster's own file repository.
    ///   - mirror: The operator's replacement for the release site.
    package mutating func choose(kubernetes: KubernetesVersion?, etcd: String?, repository: String?, mirror: String?) {
        fileRepository = repository ?? mirror ?? AssetCatalogue.releaseSite
        let listed = ListedReleases(in: fileRepository)
        // A local cluster's own repository may hold nothing but what Debian 12's source gives: 1.20.2 and the oldest etcd.
        let isOwn = cloud is any EmbeddedProvider && repository != nil
        let unlisted = isOwn ? KubernetesVersion(major: 1, minor: 20, patch: 2) : KubernetesVersion.standard
        kubernetesVersion = kubernetes ?? listed.kubernetes(runtime: containerRuntime, etcd: etcd) ?? unlisted
        let usual = isOwn ? nil : VersionPolicy.etcd(forNew: kubernetesVersion.minor)
        etcdVersion = etcd ?? listed.etcd(for: kubernetesVersion, preferring: usual)
        guard fileRepository == AssetCatalogue.releaseSite else { return }
        let declared = CurrentRelease.allCases.filter { $0.isDeclared(for: kubernetesVersion) }
        currentReleases = declared.filter { $0 != .etcd || etcd == nil }
    }

    /// Declares further ranges of the machines' network.
    package mutating func add(networks: [String]) {
        if !networks.isEmpty {
            machines.cluster.values["additionalNetworkCIDRs"] = .array(networks.map(JSONValue.string))
        }
    }

    package var cluster: Cluster {
        var spec = ClusterSpec()
        spec.authorization = Authorization()
        spec.assets = fileRepository.map { AssetSource(fileRepository: $0) }
        spec.cloudProvider = cloud.name
        spec.containerRuntime = containerRuntime.map(RuntimeName.init)
        spec.bootstrapper = bootstrapper
        spec.channel = channel ?? spec.channel
        spec.cloudLabels = machines.cloudLabels
        spec.cloudSettings = machines.cluster
        spec.encryptionConfig = true
        spec.etcdClusters = etcdClusters
        spec.kubelet = ["anonymousAuth": .bool(false)]
        spec.kubernetesApiAccess = adminAccess
        spec.sshAccess = sshAccess
        spec.kubernetesVersion = kubernetesVersion
        spec.masterPublicName = "api.\(name)"
        spec.networkCIDR = chosenNetwork ?? network
        spec.networking = networking
        // Enrolled machines get a `DefaultRange`, which depends on the fields that the operator sets afterwards.
        if cloud.facts.launching.providesMachines { spec.nonMasqueradeCIDR = ClusterSpec.standardNonMasqueradeCIDR }
        topology.apply(
            to: &spec,
            of: name,
            in: cloud,
            zones: zones + (topology.controlPlaneZones ?? []).filter { !zones.contains($0) }
        )
        if !statesNetwork { spec.networkCIDR = chosenNetwork }
        var metadata = ObjectMeta(name: name)
        metadata.annotations[Cluster.apiAddressAnnotation] = apiAddress
        metadata.annotations[Cluster.dnsServerAnnotation] = dnsServer
        metadata.annotations[Cluster.gossipAnnotation] = usesGossip.map { "\($0)" }
        metadata.annotations[TrafficOptions.imageAnnotation] = deepImage
        if !preloadImages.isEmpty {
            metadata.annotations[AssetInventory.preloadAnnotation] = preloadImages.joined(separator: ",")
        }
        var cluster = Cluster(metadata: metadata, spec: spec)
        for release in currentReleases { release.declare(in: &cluster) }
        return cluster
    }

    package var groups: [InstanceGroup] {
        controlPlanes.map { group($0.name, SpecRole(.controlPlane), size: 1, in: [$0.zone]) }
            + workers
            + (topology.hasBastion ? [group("bastions", .bastion, size: 1, in: zones)] : [])
    }

    private var workers: [InstanceGroup] {
        guard hasGroupPerZone, !zones.isEmpty else {
            return [group("nodes", SpecRole(.node), size: nodeCount, in: zones)]
        }
        let (share, rest) = nodeCount.quotientAndRemainder(dividingBy: zones.count)
        return zones.enumerated().map {
            group("nodes-\($1.lowercased())", SpecRole(.node), size: share + ($0 < rest ? 1 : 0), in: [$1])
        }
    }

    /// One group per control-plane machine, because etcd members refer to groups; they are spread over the zones in
    /// turn, and numbered if there are more groups than zones.
    private var controlPlanes: [(name: String, zone: String)] {
        let zones = topology.controlPlaneZones ?? (zones.isEmpty ? ["a"] : zones)
        return (0..<controlPlaneCount).map { index in
            let zone = zones[index % zones.count]
            let number = controlPlaneCount > zones.count ? "-\(index / zones.count + 1)" : ""
            return ("control-plane-\(zone)\(number)", zone)
        }
    }

    /// Events have their own etcd cluster even with a single control-plane machine, as in kops: adding it when the
    /// cluster grows would restart the only API server.
    private var etcdClusters: [EtcdClusterSpec] {
        let names = controlPlanes.map(\.name)
        let members = zip(ClusterSpec.memberNames(of: names), names).map { EtcdMemberSpec(name: $0, instanceGroup: $1) }
        let isStandardEnough = VersionPolicy.of(minor: kubernetesVersion.minor).accepts(
            etcd: Cluster.standardEtcdVersion
        )
        return EtcdClusterConfig.names.map { name in
            var etcd = EtcdClusterSpec(name: name, members: members)
            etcd.version = etcdVersion ?? (isStandardEnough ? nil : VersionPolicy.recommendedEtcd)
            if currentReleases.contains(.etcd) { etcd.version = CurrentRelease.etcd.version }
            for index in members.indices { etcd.etcdMembers[index].cloudSettings = machines.etcd }
            return etcd
        }
    }

    /// A new group for a cluster, with the default size; by default in all subnets, or a control plane in the first.
    ///
    /// Where subnets span a region, the same goes for the zones of the cluster's other groups.
    package static func group(
        _ name: String,
        _ role: SpecRole,
        subnets: [String]?,
        in cluster: Cluster,
        beside others: [InstanceGroup],
        among providers: ProviderList
    ) -> InstanceGroup {
        let draft = Self(name: cluster.metadata.name, cloud: providers.of(cluster) ?? providers.embedded)
        let isNode = role == SpecRole(.node)
        let all = cluster.spec.subnets.filter { $0.type != .utility }.map(\.name)
        var group = draft.group(
            name,
            role,
            size: isNode ? draft.nodeCount : 1,
            subnets: subnets ?? (isNode ? all : Array(all.prefix(1)))
        )
        if draft.cloud.defaults.image == nil {
            group.spec.image = (others.first { $0.spec.role == role } ?? others.first)?.spec.image
        }
        let zones = Set(others.flatMap(\.spec.zones)).sorted()
        if draft.cloud.has(.regionalSubnets) { group.spec.zones = isNode ? zones : Array(zones.prefix(1)) }
        return group
    }

    /// A new group with edits; its default image is the one for the machine type that they leave it with.
    package static func applying(
        _ edits: [FieldEdit],
        to draft: InstanceGroup,
        in cluster: Cluster,
        among providers: ProviderList
    ) throws -> APIObject {
        func edited(_ group: InstanceGroup) throws -> APIObject {
            try APIObject(document: FieldEdit.apply(edits, to: .instanceGroup(group)).document)
        }
        guard let cloud = providers.of(cluster), let image = cloud.defaults.imageOfNewGroups,
            case .instanceGroup(let group) = try edited(draft)
        else { return try edited(draft) }
        var draft = draft
        draft.spec.image = cloud.declaredArchitecture(of: group).counterpart(of: image)
        return try edited(draft)
    }

    /// A group in the subnets that a new cluster has for some zones.
    private func group(_ name: String, _ role: SpecRole, size: Int, in zones: [String]) -> InstanceGroup {
        guard cloud.has(.regionalSubnets) else { return group(name, role, size: size, subnets: zones) }
        var group = group(name, role, size: size, subnets: cloud.regions(of: zones))
        group.spec.zones = zones
        return group
    }

    private func group(_ group: String, _ written: SpecRole, size: Int, subnets: [String]) -> InstanceGroup {
        let role = written.role
        var spec = InstanceGroupSpec(role: role, size: size, subnets: subnets)
        (spec.role, spec.image) = (written, image ?? cloud.defaults.imageOfNewGroups)
        guard !written.isBastion else { return InstanceGroup(name: group, cluster: name, spec: spec) }
        // Adding a host should not take an edit of its group.
        if !cloud.facts.launching.providesMachines, role == .node { spec.maxSize = 1000 }
        spec.machineType = machineTypes[role]
        let architecture = cloud.architecture(of: spec) ?? .amd64
        spec.image = machines.images[role] ?? image ?? cloud.defaults.imageOfNewGroups.map(architecture.counterpart)
        spec.rootVolumeSize = machines.rootVolumeSizes[role]
        spec.cloudSettings = machines.groups[role] ?? CloudSettings()
        spec.nodeLabels = ["kops.k8s.io/instancegroup": group]
        return InstanceGroup(name: group, cluster: name, spec: spec)
    }

    /// The first network of the cloud's size that no other cluster in the store uses; the cloud's default if 256 are
    /// taken.
    private var network: IPv4CIDR? {
        guard let first = cloud.defaults.networkCIDR, !cloud.has(.ownNetwork) else { return cloud.defaults.networkCIDR }
        let around = IPv4CIDR(containing: first.base, prefix: max(0, first.prefix - 8))
        let free = (0..<256).lazy.compactMap { around.subnet(addingBits: first.prefix - around.prefix, number: $0) }
            .first { candidate in !takenNetworks.contains { $0.overlaps(candidate) } }
        return free ?? first
    }
}
