// SPDX-License-Identifier: Apache-2.0
public import Core

/// What a minor release of Kubernetes works with, and how a cluster may get from one to the next.
///
/// Docker ends with `KubernetesVersion.firstMinorWithoutDocker`, and `EtcdVersion` has etcd's own rules for upgrades.
///
/// - Source: the [version skew policy](https://kubernetes.io/releases/version-skew-policy/); kubeadm's
///   `MinExternalEtcdVersion` from 1.31 on, and before that the etcd release that kubeadm 1.20 installs; KEP-4330 and
///   the help of `--emulated-version`, which 1.31 has, but only to emulate itself.
public struct VersionPolicy: Sendable {
    /// The first minor release to which a row of the table applies.
    private let since: Int
    /// By how many minor releases a kubelet or kube-proxy of this release may be older than the API server.
    private let nodeLag: Int
    /// The oldest etcd release for the API server.
    public let oldestEtcd: String
    /// Whether the control plane can emulate the minor release before it.
    public let canEmulate: Bool

    private static let table = [
        Self(since: 20, nodeLag: 2, oldestEtcd: "3.4.13", canEmulate: false),
        Self(since: 25, nodeLag: 3, oldestEtcd: "3.4.13", canEmulate: false),
        Self(since: 31, nodeLag: 3, oldestEtcd: "3.5.11", canEmulate: false),
        Self(since: 32, nodeLag: 3, oldestEtcd: "3.5.11", canEmulate: true),
        Self(since: 34, nodeLag: 3, oldestEtcd: "3.5.24", canEmulate: true),
    ]

    /// The etcd release that replaces one that is too old: 3.4 can be upgraded to it, and it can be upgraded to 3.6.
    public static let recommendedEtcd = "3.5.26"

    /// The etcd release that new clusters and images take from the official sites, from a minor of Kubernetes on.
    package static let currentEtcd = (release: "3.6.18", since: 34)

    /// The etcd release that any other new cluster declares; `nil` if it leaves that to the default, as old releases do.
    public static func etcd(forNew minor: Int) -> String? { minor < 22 ? nil : recommendedEtcd }

    /// The oldest containerd for a minor release, such as `1.7.0`.
    ///
    /// - Source: the oldest release in each row of the table in containerd's `RELEASES.md`.
    /// - Differs: that table wants 1.7.28 for 1.35. Any 1.7 passes here, since distributions mend their release without
    ///   raising its number.
    package static func oldestContainerd(forMinor minor: Int) -> String {
        switch minor {
        case ..<26: "1.4.0"
        case 26...28: "1.6.15"
        case 29: "1.6.27"
        case 30: "1.6.28"
        case 31: "1.6.34"
        case 32, 33: "1.6.36"
        case 34: "1.6.39"
        case 35: "1.7.0"
        default: "2.2.0"
        }
    }

    /// The rules for a minor release, such as 20.
    public static func of(minor: Int) -> Self { table.last { $0.since <= minor } ?? table[0] }

    /// The minor releases of the API servers that a component works with; an emulated release counts as the real one.
    ///
    /// API servers may differ by one, which is also why the control plane cannot skip a minor release.
    public static func apiServers(for component: Component, minor: Int) -> ClosedRange<Int> {
        switch component {
        case .apiServer: (minor - 1)...(minor + 1)
        case .controllerManager, .scheduler: minor...(minor + 1)
        case .kubelet, .proxy: minor...(minor + of(minor: minor).nodeLag)
        }
    }

    /// Whether an etcd release, such as `3.4.23`, is new enough.
    public func accepts(etcd: String) -> Bool {
        guard let version = EtcdVersion(etcd), let oldest = EtcdVersion(oldestEtcd) else { return false }
        return version >= oldest
    }
}

extension KubernetesVersion {
    /// The default container runtime for the release.
    ///
    /// - Source: kops: Docker up to 1.23, the last release with dockershim.
    public var standardRuntime: ContainerRuntime { minor < Self.firstMinorWithoutDocker ? .docker : .containerd }

    /// The etcd release of a spec that names none.
    ///
    /// Running clusters depend on these values, so they must not follow a newer recommendation.
    package var impliedEtcd: String {
        VersionPolicy.of(minor: minor).accepts(etcd: VersionPolicy.standardEtcd)
            ? VersionPolicy.standardEtcd : "3.5.26"
    }
}

extension VersionPolicy {
    /// The etcd release of a spec that names none, as long as its Kubernetes accepts it.
    package static let standardEtcd = "3.4.23"
}
