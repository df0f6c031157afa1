// SPDX-License-Identifier: Apache-2.0
package import Core
package import NodeAPI
package import NodeTasks
import StateStore
import SystemPackage

/// The part of a node that does not depend on its cluster or identity, and can thus be baked into an image.
package struct MachineImage: Sendable {
    /// The Kubernetes release, such as `1.20.2`.
    package let kubernetesVersion: String
    package let runtime: ContainerRuntime
    /// The role; an image for control planes also serves workers.
    package let role: InstanceRole
    /// The downloaded files, by name.
    package let assets: [String: Asset]

    package init(kubernetesVersion: String, runtime: ContainerRuntime, role: InstanceRole, assets: [String: Asset]) {
        self.kubernetesVersion = kubernetesVersion
        self.runtime = runtime
        self.role = role
        self.assets = assets
    }

    /// The tasks, which are among those of every node with these files, so that its first run finds them done.
    ///
    /// - Throws: ``Failure``, like ``NodeGraph/tasks(for:)``.
    package func tasks(on facts: NodeFacts) throws -> [any NodeTask] {
        let context = try NodeContext(inputs(facts))
        let builders: [any NodeBuilder] = [RuntimeBuilder(), ImagesBuilder(), PackagesBuilder()]
        let programs = ["kubelet", "kubectl", "protokube"].compactMap { name in
            assets[name].map { Declare.install($0, to: NodePaths.binaries.appending(name)) }
        }
        return try builders.flatMap { try $0.tasks(for: context) } + programs + CNIBuilder.plugins(context)
            + (context.isControlPlane ? [EtcdBuilder.programs(context)] : [])
    }

    /// The inputs of a machine that belongs to no cluster; the tasks read none of the empty values.
    private func inputs(_ facts: NodeFacts) -> NodeInputs {
        NodeInputs(
            boot: BootConfig(store: "", clusterName: "", instanceGroup: "", instance: "", address: ""),
            followed: FollowedGeneration(number: 0, manifest: "", trust: []),
            config: NodeConfig(
                clusterName: "",
                instanceGroup: "",
                role: role,
                cloud: "",
                kubernetesVersion: kubernetesVersion,
                containerRuntime: runtime,
                network: NetworkConfig(
                    apiHost: "",
                    apiPort: 0,
                    podCIDR: "",
                    serviceCIDR: "",
                    apiServiceAddress: "",
                    dnsAddress: "",
                    dnsDomain: ""
                ),
                certificateAuthorities: [:],
                assets: assets
            ),
            keysets: [:],
            apiAddresses: [],
            facts: facts
        )
    }
}
