// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import KubeAPI
import Machines

/// The Nodes of a cluster that kops runs, beside its machines.
struct KopsNodes {
    /// By name.
    let nodes: [String: JSONValue]
    let machines: [CloudInventory.Machine]

    /// The fewest pods that a Node of each instance group takes.
    var podCapacities: [String: Int] {
        let capacities = machines.compactMap { machine in
            nodes[machine.name]?.member(at: "status.capacity.pods")?.string.flatMap { Int($0) }.map {
                (machine.instanceGroup, $0)
            }
        }
        return Dictionary(capacities, uniquingKeysWith: min)
    }

    func obstacles(in cluster: Cluster) -> [String] {
        var obstacles: [String] = []
        let rolling = "finish the rolling update with kops rolling-update cluster --yes"
        for (name, node) in nodes.sorted(by: { $0.key < $1.key }) {
            if !machines.contains(where: { $0.name == name }) {
                obstacles.append(
                    "no instance of the cluster has the name of the Node \(name); delete it if its machine is gone, or have kops name Nodes by their instances"
                )
            } else if node["metadata"]?["annotations"]?[NodeDrain.needsUpdate]?.string != nil {
                obstacles.append("the Node \(name) needs an update; \(rolling)")
            } else if let version = KubernetesVersion(ofKubelet: node), version != cluster.spec.kubernetesVersion {
                obstacles.append("the Node \(name) runs Kubernetes \(version); \(rolling)")
            }
        }
        let controlPlanes = machines.filter { $0.role == .controlPlane }.map(\.name)
        let (ready, members) = (
            controlPlanes.count { nodes[$0]?.isReady == true },
            cluster.spec.etcdClusters.first?.etcdMembers.count ?? 0
        )
        if ready != members || controlPlanes.count != members {
            obstacles.append(
                "\(ready) of its \(controlPlanes.count) control planes are ready, for \(Count.of(members, "member")) of etcd; wait until kops validate cluster passes"
            )
        }
        return obstacles
    }
}
