// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Specs

/// The options of `create cluster` for what runs on the machines, and where it comes from.
struct SoftwareOptions: ParsableArguments {
    @Option(
        help: """
            The Kubernetes release; defaults to \(KubernetesVersion.standard.description), or to the newest in the \
            assets.lock.json of a file:// repository. On the local cloud, any other --file-repository gives 1.20.2.
            """
    )
    var kubernetesVersion: String?
    @Option(help: "The etcd release, such as 3.5.26.")
    var etcdVersion: String?
    @Option(
        help: """
            The URL to download Kubernetes from, with the layout of the official release site; defaults to \
            $KOPSLITE_RELEASES, then to that site.
            """
    )
    var fileRepository: String?
    @Option(help: "docker or containerd; defaults to docker before Kubernetes 1.24.")
    var containerRuntime: String?
    @Option(help: "What sets up kubelet and the control plane: nodeup (the default) or kubeadm.")
    var bootstrapper: String?
    @Option(
        help:
            "The pod network: kubenet (the default), calico, cilium, flannel, kindnet, kuberouter, amazonvpc, or cni to install one yourself."
    )
    var networking: String?
    @Option(
        name: .customLong("preload-image"),
        help: "An image from the file repository to load at boot on every machine that runs pods; may be repeated."
    )
    var preloadImages: [String] = []
    @Option(help: "The image of busybox that validate --deep uses for this cluster, if not the stock one.")
    var deepImage: String?
    @Option(help: "What recommends releases to upgrade cluster: stable (the default), none, or a channel file.")
    var channel: String?
    @Option(help: "RBAC, the only mode of authorization.")
    var authorization = "RBAC"

    func apply(to draft: inout ClusterDraft, mirror: String?) throws {
        guard authorization.lowercased() == "rbac" else {
            throw CommandFailure("--authorization: \"\(authorization)\" is not supported", remedy: "use RBAC")
        }
        let networking = networking ?? "kubenet"
        // kubetest2-kops names a release by its folder at the official site.
        let version = kubernetesVersion.flatMap {
            KubernetesVersion(String($0.trimmingPrefix("https://dl.k8s.io/release/")))
        }
        if let kubernetesVersion, version == nil {
            throw CommandFailure(
                "--kubernetes-version: \"\(kubernetesVersion)\" is not a release",
                remedy: "use one such as \(KubernetesVersion.standard)"
            )
        }
        guard
            let podNetwork = NetworkingSpec(
                name: networking == "flannel-vxlan" ? "flannel" : networking.filter { $0 != "-" }
            )
        else {
            let isKnown = NetworkingSpec.names.contains(networking)
            throw CommandFailure(
                "--networking: \"\(networking)\" is \(isKnown ? "not supported by this version" : "not a pod network")",
                remedy: NetworkingSpec.remedy
            )
        }
        if let fileRepository, !ClusterCheck.isFileRepository(fileRepository) {
            throw CommandFailure(
                ClusterCheck.badFileRepository(fileRepository, at: SpecPath("--file-repository")).description
            )
        }
        draft.containerRuntime = try runtime()
        draft.bootstrapper = try chosenBootstrapper()
        draft.networking = podNetwork
        draft.choose(kubernetes: version, etcd: etcdVersion, repository: fileRepository, mirror: mirror)
        draft.preloadImages = preloadImages
        draft.deepImage = deepImage
        draft.channel = channel
    }

    private func runtime() throws -> ContainerRuntime? {
        guard let containerRuntime else { return nil }
        guard let runtime = ContainerRuntime(rawValue: containerRuntime) else {
            throw CommandFailure(
                "--container-runtime: \"\(containerRuntime)\" is not a container runtime",
                remedy: "use docker or containerd"
            )
        }
        return runtime
    }

    private func chosenBootstrapper() throws -> Bootstrapper? {
        guard let bootstrapper else { return nil }
        guard let chosen = Bootstrapper(rawValue: bootstrapper) else {
            throw CommandFailure("--bootstrapper: \"\(bootstrapper)\" is unknown", remedy: "use nodeup or kubeadm")
        }
        return chosen
    }
}
