// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI
import StateStore

/// The values that rows of ``Aspect/all`` derive from a configuration's fields.
extension NodeConfig {
    package var minor: Int? { KubernetesVersion(kubernetesVersion)?.minor }

    /// The declared part of `config.toml`, which containerd reads only when it starts.
    package var containerdSettings: String { containerd?.configOverride ?? TOML.document(containerd?.settings ?? [:]) }

    package var snapshotter: String {
        containerd?.settings[ContainerdSpec.cri + ["containerd", "snapshotter"]]?.string ?? "overlayfs"
    }

    var fixedTasks: [OperatorTask] { tasks?.filter { $0.needsNewMachine == true } ?? [] }

    var podFlags: [[String: String]] { NamedFiles.pods.map { flags[$0.rawValue] ?? [:] } }

    /// The digests of the downloads besides the agents, by name.
    var programs: [String: String] { assets.filter { !["nodeup", "protokube"].contains($0.key) }.mapValues(\.sha256) }

    var archivedPodImages: [String] { NamedFiles.pods.compactMap { assets[$0.rawValue]?.image } }

    /// Whether kubelet is told not to protect its sysctls; `nil` means no.
    var overridesKernelDefaults: Bool? { KernelBuilder.keepsKubeletDefaults(self) ? nil : true }

    var etcdAuthorities: [String: String] { certificateAuthorities.filter { $0.key.hasPrefix("etcd-") } }

    var etcdPorts: [String: Int] { etcdClusters.reduce(into: [:]) { $0[$1.name] = $1.clientPort } }

    var etcdSettings: [String: [String: String]] { etcdClusters.reduce(into: [:]) { $0[$1.name] = $1.memberSettings } }

    var etcdMetricsURLs: [String] { etcdClusters.flatMap { $0.metricsURLs ?? [] } }

    /// What decides on the keys with which an API server encrypts Secrets.
    var encryption: [String] {
        guard let controlPlane else { return [] }
        let imported = secretDigests?[SecretStore.fileName(WellKnownName.kopsEncryptionSecret)]
        return ["\(controlPlane.encryptsSecrets == true)", imported ?? ""] + (readerKeys ?? [])
    }

    private var etcdClusters: [EtcdClusterConfig] { controlPlane?.etcdClusters ?? [] }
}

extension EtcdClusterConfig {
    /// What a member restarts for, besides its program, its authorities and its metrics.
    var memberSettings: [String: String] {
        let own = ["cpu": milliCPU, "memory": memoryBytes, "quota": quotaBytes].compactMapValues { $0?.description }
        return own.merging(variables ?? [:]) { $1 }
    }
}
