// SPDX-License-Identifier: Apache-2.0
import Core

extension ResolvedCluster {
    /// The settings of the components on a group's machines.
    ///
    /// The group's fields for kubelet override those of the control plane, which override the cluster's.
    package func components(of group: InstanceGroup) -> [Component: ComponentOptions] {
        let spec = cluster.spec
        var fields: [Component: [String: FlagValue]] = [.kubelet: kubeletFields(of: group), .proxy: spec.kubeProxy]
        if group.spec.role.role == .controlPlane {
            fields[.apiServer] = spec.kubeAPIServer
            fields[.controllerManager] = spec.kubeControllerManager
            fields[.scheduler] = spec.kubeScheduler
        }
        return fields.reduce(into: [:]) { $0[$1.key] = ComponentOptions($1.value, of: .of($1.key)) }
    }

    /// The component flags for a group, by component and flag name without dashes.
    package func flags(for group: InstanceGroup) -> [String: [String: String]] {
        components(of: group).reduce(into: [:]) { all, part in
            var arguments = part.value.flags(in: servedVersion.minor)
            if let emulated = cluster.emulatedVersion, part.key != .kubelet, part.key != .proxy {
                arguments["emulated-version"] = "\(emulated.major).\(emulated.minor)"
            }
            if part.key == .apiServer { arguments.merge(issuerFlags) { stated, _ in stated } }
            if !arguments.isEmpty { all[part.key.rawValue] = arguments }
        }
    }

    /// The declared MTU of a group's pods; `nil` leaves it to each machine.
    ///
    /// - Source: kops passes `networkPluginMTU` to kubelet for kubenet, whose work nodeup does here.
    package func podMTU(for group: InstanceGroup) -> Int? {
        guard case .int(let mtu)? = kubeletFields(of: group)["networkPluginMTU"] else { return nil }
        return mtu
    }

    /// The labels and taints of a group, with those among the fields for its kubelets.
    package func nodeAttributes(of group: InstanceGroup) -> NodeAttributes {
        let fields = kubeletFields(of: group)
        let taints = (fields["taints"]?.elements ?? []).filter { !group.spec.taints.contains($0) }
        return NodeAttributes(
            labels: (fields["nodeLabels"]?.members ?? [:]).merging(group.spec.nodeLabels) { $1 },
            taints: group.spec.taints + taints
        )
    }

    /// The image of the sandboxes that kubelet's field names.
    package func podInfraImage(of group: InstanceGroup) -> String? {
        kubeletFields(of: group)["podInfraContainerImage"]?.argument
    }

    private func kubeletFields(of group: InstanceGroup) -> [String: FlagValue] {
        KubeletLayers(of: group, in: cluster).merged
    }
}
