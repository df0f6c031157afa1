// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import SystemPackage

/// kubelet's command line: settings of the individual machine, and those that its release cannot read from the
/// configuration.
///
/// - Source: `cmd/kubelet/app/options` and `pkg/kubelet/config/flags.go` of each minor.
struct KubeletFlags: Sendable {
    let list: FlagList

    init(_ context: NodeContext) {
        let release = context.release
        var flags: FlagList = [
            "config": context.kubeletConfigurationPath.string,
            "hostname-override": context.boot.instance,
            "kubeconfig": NodePaths.kubeletKubeconfig.string,
            "node-ip": context.boot.address,
        ]
        if !context.isControlPlane { flags["bootstrap-kubeconfig"] = NodePaths.kubeletBootstrapKubeconfig.string }
        flags["provider-id"] = context.boot.placement?.providerID
        flags["system-reserved"] = WorkerReservation.flag(for: context.config, memoryGiB: context.facts.memoryGiB)
        let labels = KubeletLabels(context.config.nodeLabels).own.merging(context.boot.placement?.nodeLabels ?? [:]) {
            declared,
            _ in declared
        }
        if !labels.isEmpty {
            flags["node-labels"] = labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(
                separator: ","
            )
        }
        if !release.configuresTaints, !context.config.taints.isEmpty {
            flags["register-with-taints"] = context.config.taints.joined(separator: ",")
        }
        if release.hasPodInfraContainerImageFlag {
            // Selects docker's sandbox image; with containerd it keeps the image from being removed as unused.
            flags["pod-infra-container-image"] = context.sandboxImage
        }
        switch context.config.containerRuntime {
        case .docker:
            flags["network-plugin"] = "cni"
            flags["cni-bin-dir"] = NodePaths.cniBinaries.string
            flags["cni-conf-dir"] = NodePaths.cniConfiguration.string
        case .containerd:
            if release.needsRemoteRuntimeFlag { flags["container-runtime"] = "remote" }
            if !release.configuresRuntimeEndpoint {
                flags["container-runtime-endpoint"] = NodePaths.containerdSocket
            }
        }
        list = flags.overridden(by: RegistryBuilder.flags(context)).overridden(by: context.config.flags["kubelet"])
    }
}

/// Splits labels into those that kubelet may set on its own node and those that it may not.
///
/// - Source: `kubernetes.io/docs/reference/access-authn-authz/admission-controllers`, NodeRestriction; kubelet does not
///   start with any other label from Kubernetes' own domains.
package struct KubeletLabels: Sendable, Equatable {
    /// Labels that kubelet registers its node with.
    package let own: [String: String]
    /// Labels that require more permissions, such as `node-role.kubernetes.io/node`.
    package let withheld: [String: String]

    private static let allowed: Set<String> = [
        "beta.kubernetes.io/arch", "beta.kubernetes.io/instance-type", "beta.kubernetes.io/os",
        "failure-domain.beta.kubernetes.io/region", "failure-domain.beta.kubernetes.io/zone", "kubernetes.io/arch",
        "kubernetes.io/hostname", "kubernetes.io/os", "node.kubernetes.io/instance-type",
        "topology.kubernetes.io/region",
        "topology.kubernetes.io/zone",
    ]

    package init(_ labels: [String: String]) {
        own = labels.filter { Self.allows($0.key) }
        withheld = labels.filter { !Self.allows($0.key) }
    }

    private static func allows(_ key: String) -> Bool {
        guard let slash = key.firstIndex(of: "/") else { return true }
        let domain = String(key[..<slash])
        func lies(in zone: String) -> Bool { domain == zone || domain.hasSuffix("." + zone) }
        guard lies(in: "kubernetes.io") || lies(in: "k8s.io") else { return true }
        return allowed.contains(key) || lies(in: "kubelet.kubernetes.io") || lies(in: "node.kubernetes.io")
    }
}
