// SPDX-License-Identifier: Apache-2.0
package import Core
package import NodeAPI

/// A Kubernetes release, and everything that differs between minor versions: no other code compares versions.
///
/// - Source: the release notes `CHANGELOG-1.20.md` to `CHANGELOG-1.38.md`, and the images that kubeadm lists for each
///   minor.
package struct KubernetesRelease: Sendable, Equatable {
    /// The version, such as `1.20.2`.
    package let version: KubernetesVersion
    /// The minor version, such as 20.
    package var minor: Int { version.minor }
    /// Whether kubelet waits a second before it asks for its pods: `WaitForAPIServerSyncPeriod` in its source.
    var idlesBeforePods: Bool { minor >= 21 }

    /// Images that belong to a minor version but have versions of their own.
    private struct Companions: Equatable {
        let pause: String
        let coreDNS: String
    }

    private static let companions: [Int: Companions] = [
        20: Companions(pause: "3.2", coreDNS: "coredns:1.7.0"),
        21: Companions(pause: "3.4.1", coreDNS: "coredns/coredns:v1.8.0"),
        22: Companions(pause: "3.5", coreDNS: "coredns/coredns:v1.8.4"),
        23: Companions(pause: "3.6", coreDNS: "coredns/coredns:v1.8.6"),
        24: Companions(pause: "3.7", coreDNS: "coredns/coredns:v1.8.6"),
        25: Companions(pause: "3.8", coreDNS: "coredns/coredns:v1.9.3"),
        26: Companions(pause: "3.9", coreDNS: "coredns/coredns:v1.9.3"),
        27: Companions(pause: "3.9", coreDNS: "coredns/coredns:v1.10.1"),
        28: Companions(pause: "3.9", coreDNS: "coredns/coredns:v1.10.1"),
        29: Companions(pause: "3.9", coreDNS: "coredns/coredns:v1.11.1"),
        30: Companions(pause: "3.9", coreDNS: "coredns/coredns:v1.11.3"),
        31: Companions(pause: "3.10", coreDNS: "coredns/coredns:v1.11.3"),
        32: Companions(pause: "3.10", coreDNS: "coredns/coredns:v1.11.3"),
        33: Companions(pause: "3.10", coreDNS: "coredns/coredns:v1.12.0"),
        34: Companions(pause: "3.10.1", coreDNS: "coredns/coredns:v1.12.1"),
        35: Companions(pause: "3.10.1", coreDNS: "coredns/coredns:v1.13.1"),
        36: Companions(pause: "3.10.2", coreDNS: "coredns/coredns:v1.14.2"),
        37: Companions(pause: "3.10.2", coreDNS: "coredns/coredns:v1.14.6"),
        38: Companions(pause: "3.10.2", coreDNS: "coredns/coredns:v1.15.0"),
    ]
    private let companion: Companions

    /// Parses a release.
    ///
    /// - Throws: ``Failure`` with the code `kubernetes-version-invalid` if the text is no release or pre-release
    ///   of Kubernetes 1, or `kubernetes-version-unsupported` if the minor is not supported.
    package init(_ text: String) throws {
        guard let version = KubernetesVersion(text), version.major == 1 else {
            throw Failure(
                .permanent,
                code: "kubernetes-version-invalid",
                "'\(text)' is not a Kubernetes version of the form 1.MINOR.PATCH",
                hint: "set kubernetesVersion to a release such as \(KubernetesVersion.standard)"
            )
        }
        let minors = KubernetesVersion.supportedMinors
        guard let companion = Self.companions[version.minor] else {
            throw Failure(
                .permanent,
                code: "kubernetes-version-unsupported",
                "cannot build a node for Kubernetes \(version): 1.\(version.minor) is not supported",
                hint: "choose a release from 1.\(minors.lowerBound) to 1.\(minors.upperBound)"
            )
        }
        self.version = version
        self.companion = companion
    }

    // MARK: Images

    /// The registry of the project's images; k8s.gcr.io has been frozen since April 2023.
    package var imageRegistry: String { minor < 25 ? "k8s.gcr.io" : "registry.k8s.io" }

    /// The sandbox image, such as `k8s.gcr.io/pause:3.2`.
    package var pauseImage: String { "\(imageRegistry)/pause:\(companion.pause)" }

    /// The image for the cluster DNS, such as `registry.k8s.io/coredns/coredns:v1.9.3`; 1.20 has neither the folder nor
    /// the `v`.
    package var coreDNSImage: String { "\(imageRegistry)/\(companion.coreDNS)" }

    /// The registry's image for a component such as `kube-proxy`.
    package func image(of component: String) -> String {
        switch component {
        case "pause": pauseImage
        case "kube-dns": coreDNSImage

        default: "\(imageRegistry)/\(component):v\(version)"
        }
    }

    /// The image reference inside a release's `<component>.tar`, which includes the architecture, such as
    /// `k8s.gcr.io/kube-proxy-amd64:v1.20.2`.
    package func archiveImage(of component: String, architecture: String = "amd64") -> String {
        "\(imageRegistry)/\(component)-\(architecture):v\(version)"
    }

    // MARK: kubelet

    /// Whether kubelet supports a runtime; dockershim was removed in 1.24.
    package func supports(_ runtime: ContainerRuntime) -> Bool { runtime == .containerd || hasDockershim }

    /// Whether kubelet contains dockershim, and thus has the flags `--network-plugin` and `--cni-*`.
    package var hasDockershim: Bool { minor < KubernetesVersion.firstMinorWithoutDocker }

    /// Whether kubelet needs `--container-runtime=remote`, which is the default from 1.24 and an unknown flag from
    /// 1.27.
    package var needsRemoteRuntimeFlag: Bool { minor < 24 }

    /// Whether KubeletConfiguration has `containerRuntimeEndpoint`, which is only a flag before 1.27.
    package var configuresRuntimeEndpoint: Bool { minor >= 27 }

    /// Whether kubelet has the flag `--pod-infra-container-image`, which was removed in 1.35.
    package var hasPodInfraContainerImageFlag: Bool { minor < 35 }

    /// Whether KubeletConfiguration has `registerWithTaints`, which is only a flag before 1.23.
    package var configuresTaints: Bool { minor >= 23 }

    /// Whether KubeletConfiguration has `failCgroupV1`, which is true by default from 1.35.
    package var configuresFailCgroupV1: Bool { minor >= 31 }

    /// Whether KubeletConfiguration has `seccompDefault` without a feature gate.
    var hasSeccompDefault: Bool { minor >= 25 }

    /// The version of the API for image credential providers; `nil` if it is still experimental.
    var credentialProviderAPI: String? { minor < 24 ? nil : minor < 26 ? "v1beta1" : "v1" }

    /// Whether kubelet can delay a shutdown for its pods without a feature gate.
    package var hasGracefulShutdown: Bool { minor >= 21 }

    // MARK: kubeadm

    /// The newest API version of kubeadm's configuration that is not experimental.
    var kubeadmAPI: String { "kubeadm.k8s.io/v1beta" + (minor < 22 ? "2" : minor < 31 ? "3" : "4") }

    /// Whether `extraArgs` is a list of names and values, as from v1beta4 on, instead of a map.
    var kubeadmListsArguments: Bool { minor >= 31 }

    // MARK: Control plane

    /// Whether the API server has the flag `--insecure-port`, which was removed in 1.24.
    var hasInsecurePortFlag: Bool { minor < 24 }

    /// The API version of AuthenticationConfiguration; `nil` if it cannot limit anonymous requests to some paths yet.
    var authenticationAPI: String? { minor < 32 ? nil : "apiserver.config.k8s.io/" + (minor < 34 ? "v1beta1" : "v1") }

    /// The flags and grace period that make an API server stop quickly; open watches would otherwise delay it by
    /// `--request-timeout`, a minute.
    ///
    /// There is no such flag before 1.24, so the pod's grace period ends the process. Open watches are cut off either
    /// way.
    ///
    /// - Units: `limit` is in seconds, after which the process is killed.
    /// - Source: `genericapiserver.go` of each minor. With `--shutdown-send-retry-after`, connections have 2 s after
    ///   their last response; `--shutdown-watch-termination-grace-period` was added in 1.27.
    var apiServerStop: (flags: [String: String], limit: Int) {
        switch minor {
        case ..<24: ([:], 5)
        case 24..<27: (["shutdown-send-retry-after": "true"], 10)
        default: (["shutdown-watch-termination-grace-period": "5s"], 10)
        }
    }

    /// Whether kubelet starts static pods at once while the API server is not ready, and reports its node ready as
    /// soon as it is.
    package var startsPodsWithoutAPI: Bool { minor >= 27 }

    /// Whether controller manager and scheduler have an insecure port, which `--port=0` closes; the flag is unknown
    /// from 1.24.
    package var hasInsecureComponentPort: Bool { minor < 23 }

    /// The API version of PodDisruptionBudget; `policy/v1` was added in 1.21, and `policy/v1beta1` removed in 1.25.
    package var disruptionBudgetAPI: String { minor < 21 ? "policy/v1beta1" : "policy/v1" }

    /// The labels for a node's role; `master` was removed in 1.24.
    ///
    /// - Source: kops `pkg/nodelabels`.
    package func labels(of role: InstanceRole) -> [String] {
        switch role {
        case .node: ["node-role.kubernetes.io/node"]
        case .controlPlane where minor < 24:
            ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"]
        case .controlPlane: ["node-role.kubernetes.io/control-plane"]
        }
    }

    /// The labels and taints for the nodes of a group, given those that the group declares.
    package func marks(of role: InstanceRole, labels: [String: String], taints: [String]) -> NodeAttributes {
        let roles = Dictionary(uniqueKeysWithValues: self.labels(of: role).map { ($0, "") })
        return NodeAttributes(labels: labels.merging(roles) { declared, _ in declared }, taints: taints)
    }

    /// The keys of a control-plane node's taints with the effect NoSchedule; 1.24 has both, for the transition.
    package var controlPlaneTaints: [String] {
        switch minor {
        case ..<24: ["node-role.kubernetes.io/master"]
        case 24: ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"]
        default: ["node-role.kubernetes.io/control-plane"]
        }
    }
}
