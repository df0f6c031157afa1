// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeTasks
import PKI
import StateStore

/// Makes the tasks for one part of a node, such as its container runtime.
protocol NodeBuilder: Sendable {
    /// The tasks, which depend only on the context; none if the machine does not need this part.
    func tasks(for context: NodeContext) throws -> [any NodeTask]
}

/// The input of all builders.
struct NodeContext: Sendable {
    let inputs: NodeInputs
    let release: KubernetesRelease

    /// - Throws: ``Failure`` if the release is not supported, or does not support the container runtime.
    init(_ inputs: NodeInputs) throws {
        self.inputs = inputs
        release = try KubernetesRelease(inputs.config.kubernetesVersion)
        guard release.supports(inputs.config.containerRuntime) else {
            throw Failure(
                .permanent,
                code: "runtime-unsupported",
                "cannot build a node for Kubernetes \(release.version) with docker: dockershim was removed in 1.24",
                hint: "set containerRuntime to containerd"
            )
        }
    }

    var boot: BootConfig { inputs.boot }
    var config: NodeConfig { inputs.config }
    var network: NetworkConfig { inputs.config.network }
    var facts: NodeFacts { inputs.facts }
    var isControlPlane: Bool { inputs.config.role == .controlPlane }
    var usesKubeadm: Bool { inputs.config.bootstrapper == .kubeadm }
    var runtimeService: String { config.containerRuntime == .docker ? "docker.service" : "containerd.service" }
    /// The image of the pods' sandboxes.
    var sandboxImage: String { config.sandboxImage(in: release) }
    /// Whether systemd manages the containers' cgroups.
    ///
    /// On cgroup v1 the runtime and kubelet do so themselves, because the v1 and v2 hierarchies of a hybrid setup are
    /// unaware of each other.
    var usesSystemdCgroups: Bool { facts.cgroupVersion == 2 }
    /// The name of the cgroup driver for kubelet and docker.
    var cgroupDriver: String { usesSystemdCgroups ? "systemd" : "cgroupfs" }
    /// The API server for kubelet: its own on a control-plane machine, unless there is a shared address, with which
    /// losing one API server does not take down a node.
    var apiURL: String {
        isControlPlane && network.apiAddress == nil ? ownAPIURL : "https://\(network.apiHost):\(network.apiPort)"
    }
    /// This control-plane machine's own API server, for components that are useless without it.
    var ownAPIURL: String { "https://127.0.0.1:\(network.apiPort)" }

    /// The asset with this name.
    ///
    /// - Throws: ``Failure`` with the code `asset-missing`.
    func asset(_ name: String) throws -> Asset {
        guard let asset = config.assets[name] else {
            throw incomplete("asset-missing", "it has no asset '\(name)'")
        }
        return asset
    }

    /// The certificates of an authority, as PEM.
    ///
    /// - Throws: ``Failure`` with the code `authority-missing`.
    func authority(_ name: String) throws -> String {
        guard let bundle = config.certificateAuthorities[name] else {
            throw incomplete("authority-missing", "it has no certificate for '\(name)'")
        }
        return bundle
    }

    /// A keyset with its private keys.
    ///
    /// - Throws: ``Failure`` with the code `keyset-missing`.
    func keyset(_ name: String) throws -> Keyset {
        guard let keyset = inputs.keysets[name], keyset.primaryPair?.privateKey != nil else {
            throw incomplete("keyset-missing", "there is no private key for '\(name)'")
        }
        return keyset
    }

    /// The primary key pair of a keyset, which signs.
    func primaryPair(_ name: String) throws -> (pair: Keyset.Pair, privateKey: String) {
        guard let pair = try keyset(name).primaryPair, let key = pair.privateKey else {
            throw incomplete("keyset-missing", "there is no private key for '\(name)'")
        }
        return (pair, key)
    }

    private func incomplete(_ code: String, _ why: String) -> Failure {
        Failure(
            .permanent,
            code: code,
            "cannot build \(boot.instance) from generation \(inputs.followed.number) of instance group "
                + "\(config.instanceGroup): \(why)",
            hint: "run 'kopslite update cluster \(config.clusterName) --yes' with this release, then run nodeup again"
        )
    }
}
