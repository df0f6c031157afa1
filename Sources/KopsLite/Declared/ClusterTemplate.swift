// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The specs that `create cluster` writes.
///
/// - Source: kops `upup/pkg/fi/cloudup/new_cluster.go`, with its current names `control-plane-<zone>`, but a single
///   group `nodes`.
struct ClusterTemplate {
    var name: String
    var cloud: CloudCatalog
    var zones: [String]
    var nodeCount: Int
    var controlPlaneCount = 1
    var kubernetesVersion: KubernetesVersion
    var containerRuntime: ContainerRuntime?
    var fileRepository: String?
    var preloadImages: [String]
    /// The machines' network, if the operator chose one.
    var chosenNetwork: IPv4CIDR?
    /// The networks of other clusters in the store, which may share the host's bridges.
    var takenNetworks: [IPv4CIDR]

    var cluster: Cluster {
        var spec = ClusterSpec()
        spec.api = APIAccess()
        spec.authorization = Authorization()
        spec.assets = fileRepository.map { AssetSource(fileRepository: $0) }
        spec.cloudProvider = cloud.name
        spec.containerRuntime = containerRuntime.map(RuntimeName.init)
        spec.etcdClusters = etcdClusters
        spec.kubelet = ["anonymousAuth": .bool(false)]
        spec.kubernetesVersion = kubernetesVersion
        spec.masterPublicName = "api.\(name)"
        spec.networkCIDR = chosenNetwork ?? network
        spec.networking = NetworkingSpec()
        spec.nonMasqueradeCIDR = IPv4CIDR("100.64.0.0/10")
        spec.subnets = zones.map(SubnetSpec.init(zone:))
        spec.topology = TopologySpec()
        spec.topology?.dns = TopologySpec.DNSTopology()
        var metadata = ObjectMeta(name: name)
        if !preloadImages.isEmpty {
            metadata.annotations[AssetInventory.preloadAnnotation] = preloadImages.joined(separator: ",")
        }
        return Cluster(metadata: metadata, spec: spec)
    }

    var groups: [InstanceGroup] {
        controlPlanes.map { group($0.name, .controlPlane, size: 1, subnets: [$0.zone]) }
            + [group("nodes", .node, size: nodeCount, subnets: zones)]
    }

    var objects: [APIObject] { [.cluster(cluster)] + groups.map(APIObject.instanceGroup) }

    /// One group per control-plane machine, because etcd members refer to groups; they are spread over the zones in
    /// turn, and numbered if there are more groups than zones.
    private var controlPlanes: [(name: String, zone: String)] {
        let zones = zones.isEmpty ? ["a"] : zones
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
        return EtcdClusterConfig.names.map { EtcdClusterSpec(name: $0, members: members) }
    }

    private func group(_ group: String, _ role: InstanceRole, size: Int, subnets: [String]) -> InstanceGroup {
        var spec = InstanceGroupSpec(role: role, size: size, subnets: subnets)
        spec.nodeLabels = ["kops.k8s.io/instancegroup": group]
        return InstanceGroup(name: group, cluster: name, spec: spec)
    }

    /// The first network of the cloud's size that no other cluster in the store uses; the cloud's default if 256 are
    /// taken.
    private var network: IPv4CIDR {
        let first = cloud.networkCIDR
        let around = IPv4CIDR(containing: first.base, prefix: max(0, first.prefix - 8))
        let free = (0..<256).lazy.compactMap { around.subnet(addingBits: first.prefix - around.prefix, number: $0) }
            .first { candidate in !takenNetworks.contains { $0.overlaps(candidate) } }
        return free ?? first
    }
}
