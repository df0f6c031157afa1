// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI

/// The volumes for a cluster's etcd members.
struct DesiredVolumes {
    let cluster: ResolvedCluster

    /// One volume per etcd member, with the label by which protokube finds it.
    var all: [DesiredVolume] {
        cluster.cluster.spec.etcdClusters.flatMap { etcd in
            let members = etcd.etcdMembers.map(\.name).joined(separator: ",")
            return etcd.etcdMembers.compactMap { member -> DesiredVolume? in
                guard let machine = cluster.machines.first(where: { $0.group == member.instanceGroup }) else {
                    return nil
                }
                return DesiredVolume(
                    name: "\(member.name).etcd-\(etcd.name)",
                    zone: machine.zone,
                    size: member.volumeSize ?? Self.standardSize,
                    labels: [
                        EtcdClusterConfig.volumeLabel(of: etcd.name): "\(member.name)/\(members)",
                        "KubernetesCluster": cluster.name,
                    ],
                    machine: machine.name
                )
            }
        }
    }

    /// In GiB, as in kops.
    private static let standardSize = 20
}
