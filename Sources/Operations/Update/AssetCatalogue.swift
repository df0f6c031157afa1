// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeBuilders

/// The files that each role downloads for a Kubernetes release.
struct AssetCatalogue {
    let release: KubernetesRelease
    let etcdVersion: String

    /// The etcd release to use if the spec names none.
    static let etcdVersion = "3.4.23"
    /// The release of the CNI plugins.
    static let cniVersion = "1.1.1"
    /// The directory of this project's own programs in a file repository.
    static let agents = "kopslite/linux/amd64"

    /// Images that a repository may contain in addition to those of the release site; otherwise they are pulled from a
    /// registry.
    static let optionalImages = ["pause", "pod-network", "kube-dns"]

    /// The files that machines of a role require.
    func requests(for role: InstanceRole) -> [AssetResolver.Request] {
        var requests = [binary("kubelet"), image("kube-proxy"), cni]
        guard role == .controlPlane else { return requests }
        requests += [binary("kubectl"), etcd, agent("protokube")]
        requests += ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map(image)
        return requests
    }

    func agent(_ name: String) -> AssetResolver.Request {
        AssetResolver.Request(name: name, path: "\(Self.agents)/\(name)")
    }

    private var folder: String { "v\(release.version)/bin/linux/amd64" }

    private func binary(_ name: String) -> AssetResolver.Request {
        AssetResolver.Request(name: name, path: "\(folder)/\(name)")
    }

    private func image(_ name: String) -> AssetResolver.Request {
        AssetResolver.Request(name: name, path: "\(folder)/\(name).tar", image: release.archiveImage(of: name))
    }

    private var cni: AssetResolver.Request {
        let version = Self.cniVersion
        return AssetResolver.Request(
            name: "cni-plugins",
            path: "binaries/cni-plugins/v\(version)/cni-plugins-linux-amd64-v\(version).tgz"
        )
    }

    private var etcd: AssetResolver.Request {
        AssetResolver.Request(
            name: "etcd",
            path: "binaries/etcd/v\(etcdVersion)/etcd-v\(etcdVersion)-linux-amd64.tar.gz"
        )
    }
}
