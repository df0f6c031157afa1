// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI
package import NodeBuilders

/// The files that each role downloads for a Kubernetes release.
package struct AssetCatalogue {
    let release: KubernetesRelease
    /// The release of the control plane's images, which is newer while it emulates the other.
    let controlPlane: KubernetesRelease
    let etcdVersion: String
    package var architecture = Architecture.current
    package var bootstrapper = Bootstrapper.nodeup
    package var cniVersion = Self.cniVersion

    /// The etcd release to use if the spec names none.
    package static let etcdVersion = "3.4.23"
    /// The official release site.
    package static let releaseSite = "https://dl.k8s.io/release"
    /// The release of the CNI plugins if the spec names none.
    package static let cniVersion = "1.1.1"

    /// Images that a repository may contain in addition to those of the release site; otherwise they are pulled from a
    /// registry.
    package static let optionalImages = ["pause", "kube-dns"]
    /// The folder of a repository with the images that a bundle has fetched from their registries.
    package static let bundledImages = "registries/"

    package init(release: KubernetesRelease, controlPlane: KubernetesRelease, etcdVersion: String) {
        (self.release, self.controlPlane, self.etcdVersion) = (release, controlPlane, etcdVersion)
    }

    /// The files that machines of a role require.
    package func requests(for role: InstanceRole) -> [AssetResolver.Request] {
        var requests = [binary("kubelet"), image("kube-proxy", of: release), cni]
        if bootstrapper == .kubeadm { requests.append(binary("kubeadm")) }
        guard role == .controlPlane else { return requests }
        requests += [binary("kubectl"), etcd, agent("protokube")]
        requests += ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map { image($0, of: controlPlane) }
        return requests
    }

    /// The file of containerd or of runc for a release that a spec names.
    ///
    /// Groups may have different ones, so the name tells them apart.
    package static func request(
        for program: String,
        _ release: ProgramRelease,
        on architecture: Architecture
    ) -> AssetResolver.Request {
        if let url = release.packages?.url(for: architecture), let sha256 = release.packages?.sha256(for: architecture)
        {
            let path = "binaries/\(program)/\(sha256)/\(program)" + (program == "runc" ? "" : ".tar.gz")
            return AssetResolver.Request(
                name: "\(program)-\(sha256.prefix(12))",
                path: path,
                origin: .stated(url: url, sha256: sha256)
            )
        }
        let version = release.number ?? ""
        let isRunc = program == "runc"
        let folder =
            "https://github.com/\(isRunc ? "opencontainers" : "containerd")/\(program)/releases/download/v\(version)"
        let file = isRunc ? "runc.\(architecture)" : "containerd-\(version)-linux-\(architecture).tar.gz"
        return AssetResolver.Request(
            name: "\(program)-\(version)",
            path: "binaries/\(program)/v\(version)/\(file)",
            origin: .project(url: "\(folder)/\(file)", digests: "\(folder)/\(isRunc ? "runc" : file).sha256sum")
        )
    }

    /// The archive of an image, given its full name; no file system of a portable disk minds its path.
    package static func request(forImage image: String, on architecture: Architecture) -> AssetResolver.Request {
        let file = String(image.map { ":@".contains($0) ? "_" : $0 })
        return AssetResolver.Request(name: image, path: "\(bundledImages)\(architecture)/\(file).tar", image: image)
    }

    package func agent(_ name: String) -> AssetResolver.Request {
        AssetResolver.Request(name: name, path: "kopslite/linux/\(architecture)/\(name)", origin: .installation)
    }

    private func folder(of release: KubernetesRelease) -> String { "v\(release.version)/bin/linux/\(architecture)" }

    private func binary(_ name: String) -> AssetResolver.Request {
        AssetResolver.Request(name: name, path: "\(folder(of: release))/\(name)")
    }

    private func image(_ name: String, of release: KubernetesRelease) -> AssetResolver.Request {
        AssetResolver.Request(
            name: name,
            path: "\(folder(of: release))/\(name).tar",
            image: release.archiveImage(of: name, architecture: architecture.rawValue)
        )
    }

    private var cni: AssetResolver.Request {
        let file = "v\(cniVersion)/cni-plugins-linux-\(architecture)-v\(cniVersion).tgz"
        let url = "https://github.com/containernetworking/plugins/releases/download/\(file)"
        return AssetResolver.Request(
            name: "cni-plugins",
            path: "binaries/cni-plugins/\(file)",
            origin: .project(url: url, digests: url + ".sha256")
        )
    }

    private var etcd: AssetResolver.Request {
        let file = "etcd-v\(etcdVersion)-linux-\(architecture).tar.gz"
        let release = "https://github.com/etcd-io/etcd/releases/download/v\(etcdVersion)"
        // Earlier official archives lack an etcdutl that can restore backups.
        let isComplete = EtcdVersion(etcdVersion).map { ($0.minor, $0.patch) >= (5, 10) } ?? false
        return AssetResolver.Request(
            name: "etcd",
            path: "binaries/etcd/v\(etcdVersion)/\(file)",
            origin: isComplete ? .project(url: "\(release)/\(file)", digests: "\(release)/SHA256SUMS") : nil
        )
    }
}
