// SPDX-License-Identifier: Apache-2.0
import Core

extension Cluster {
    /// The annotation with the address that the API servers of a bare-metal cluster share.
    public static let apiAddressAnnotation = "kopslite.io/api-address"

    /// Whether operators enroll the machines, instead of a cloud launching them.
    public var isMetal: Bool { spec.cloudProvider == CloudCatalog.metal.name }

    func problems(ofCloudLabels labels: [String: String]) -> [SpecProblem] {
        guard isMetal, !labels.isEmpty else { return [] }
        return [
            SpecProblem(SpecPath("spec", "cloudLabels"), "bare metal has nothing to label", remedy: "use nodeLabels")
        ]
    }

    /// A surge needs a cloud that launches machines.
    func problems(ofSurge update: RollingUpdateSpec?) -> [SpecProblem] {
        guard isMetal, let surge = update?.maxSurge, surge.value > 0 else { return [] }
        let path = SpecPath("spec", "rollingUpdate", "maxSurge")
        return [SpecProblem(path, "has no effect on bare metal", remedy: "use maxUnavailable")]
    }
}

extension ClusterCheck {
    /// What has no default or no effect on bare metal.
    func metalProblems() -> [SpecProblem] {
        var problems =
            cluster.problems(ofCloudLabels: cluster.spec.cloudLabels) + [apiAddressProblem].compactMap(\.self)
        guard cluster.isMetal else { return problems }
        problems += cluster.problems(ofSurge: cluster.spec.rollingUpdate)
        if full.networkCIDR == nil {
            let remedy = "name the network that the machines are in, such as 192.168.1.0/24 (--network-cidr)"
            problems.append(SpecProblem(SpecPath("spec", "networkCIDR"), "is missing", remedy: remedy))
        }
        for (number, etcd) in cluster.spec.etcdClusters.enumerated() {
            let members = SpecPath("spec", "etcdClusters").index(number).key("etcdMembers")
            for (place, member) in etcd.etcdMembers.enumerated()
            // The completed spec has to stay valid.
            where member.volumeSize ?? Cluster.standardVolumeSize != Cluster.standardVolumeSize {
                let remedy =
                    "remove it, and choose a disk or a directory with --etcd-volume when you enroll the machine"
                problems.append(
                    SpecProblem(members.index(place).key("volumeSize"), "has no effect on bare metal", remedy: remedy)
                )
            }
        }
        return problems
    }

    /// No address is chosen for the operator, because it could be that of a router.
    private var apiAddressProblem: SpecProblem? {
        let path = SpecPath("metadata", "annotations").key(Cluster.apiAddressAnnotation)
        let remedy = "name an unused address in the machines' network (--api-address)"
        guard let text = cluster.metadata.annotations[Cluster.apiAddressAnnotation] else {
            let isNeeded = cluster.isMetal && full.etcdClusters.contains { $0.etcdMembers.count > 1 }
            return isNeeded ? SpecProblem(path, "several control planes need an address to share", remedy: remedy) : nil
        }
        guard cluster.isMetal else { return SpecProblem(path, "is only for bare metal", remedy: "remove it") }
        guard let network = full.networkCIDR else { return nil }
        if let address = IPv4Address(text), network.base < address, address < network.last { return nil }
        return SpecProblem(path, "\"\(text)\" is not a host address in \(network)", remedy: remedy)
    }
}
