// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import NodeAPI
import StateStore

extension NodeConfig {
    /// A short digest of what can keep kubelet from working: its program and flags, what pods start with,
    /// containerd's settings, sysctls, files and the operator's tasks.
    ///
    /// The API server's files are left out: API servers try them one after another, and a fix must not wait for them.
    package var kubeletSettings: String {
        var parts: [String] = []
        for (name, value) in flags["kubelet"] ?? [:] { parts.append("--\(name)=\(value)") }
        for name in ["kubelet", "pause", "cni-plugins"] { parts.append("\(name) \(assets[name]?.sha256 ?? "")") }
        if !containerdSettings.isEmpty { parts.append(containerdSettings) }
        for (key, value) in sysctls { parts.append("\(key)=\(value)") }
        for (name, value) in nodeCustomisations { parts.append("\(name) \(value)") }
        // Earlier releases count the audit webhook's file, and a rolling update has to arrive at their digest.
        let server = Component.apiServer.files(in: flags["kube-apiserver"] ?? [:])
        let skipped = server.filter { $0.flag != "audit-webhook-config-file" }.map(\.path)
        for file in files ?? [] where !skipped.contains(file.path) {
            parts.append("\(file.path) \(file.mode) \([UInt8](file.contents).sha256)")
        }
        return String(parts.sorted().joined(separator: "\0").utf8.sha256.prefix(16))
    }

    /// A short digest of all that restarts kubelet, the runtime or an agent, which machines therefore try in turns.
    package var trialSettings: String {
        let labels = KubeletLabels(nodeLabels).own.sorted(by: <).map { "\($0)=\($1)" }
        let proxy = egressProxy?.variables.map { "\($0.name)=\($0.value)" }
        let login = secretDigests?[SecretStore.fileName(RegistryLogin.secret)]
        let parts: [[String?]] = [
            [kubeletSettings, certificateAuthorities[KeysetName.kubernetes], kubeletSigner, login],
            [network.dnsAddress, network.dnsDomain, network.apiHost, "\(network.apiPort)"],
            [assets["protokube"]?.sha256, ownNodeup?.sha256],
            labels, taints, proxy ?? [], cloudRegistries ?? [],
        ]
        let text = parts.map { $0.map { $0 ?? "" }.joined(separator: "\0") }.joined(separator: "\n")
        return String(text.utf8.sha256.prefix(16))
    }

    /// The same configuration with another one's settings for kubelet and the runtime, and with its agents.
    ///
    /// Keys, authorities and the control plane stay as they are, since they must never go back on one machine alone.
    package func withKubeletSettings(of other: NodeConfig) -> NodeConfig {
        var config = self
        config.flags["kubelet"] = other.flags["kubelet"]
        config.kubeletConfiguration = other.kubeletConfiguration
        config.containerd = other.containerd
        config.sysctls = other.sysctls
        config.tasks = other.tasks
        config.nodeLabels = other.nodeLabels
        config.taints = other.taints
        config.cloudRegistries = other.cloudRegistries
        config.egressProxy = other.egressProxy
        config.nodeup = other.nodeup
        for name in ["kubelet", "pause", "cni-plugins", "containerd", "runc", "protokube"] {
            config.assets[name] = other.assets[name]
        }
        if role == .node { config.kubernetesVersion = other.kubernetesVersion }

        var images = images ?? [:]
        images["pause"] = other.images?["pause"]
        config.images = images.isEmpty ? nil : images
        let kept = controlPlaneFiles
        let files =
            (files ?? []).filter { kept.contains($0.path) } + (other.files ?? []).filter { !kept.contains($0.path) }
        config.files = files.isEmpty ? nil : files
        return config
    }

    /// The declared part of `config.toml`, which containerd reads only when it starts.
    package var containerdSettings: String { containerd?.configOverride ?? TOML.document(containerd?.settings ?? [:]) }

    /// The files that the flags of the control plane's components name.
    package var controlPlaneFiles: [String] {
        [Component.apiServer, .controllerManager, .scheduler].flatMap { component in
            component.files(in: flags[component.rawValue] ?? [:]).map(\.path)
        }
    }

    /// The settings of kubelet and the runtime that a nodeup without `takesTasks` ignores, by their names in messages.
    package var nodeCustomisations: [String: String] {
        func text(_ value: JSONValue?) -> String? { (try? value?.encoded(pretty: false))?.sha256 }
        let all = [
            "tasks, hooks and volumeMounts": text(
                tasks.map { .array($0.map { [$0.task, .string($0.stage.rawValue)] }) }
            ),
            "kubelet's configuration": text(kubeletConfiguration), "the sandbox image": images?["pause"],
            "the release of containerd": assets["containerd"]?.sha256, "the release of runc": assets["runc"]?.sha256,
        ]
        return all.compactMapValues(\.self)
    }
}

/// The codes with which a machine reports on a trial.
package enum TrialCode {
    /// It waits for its turn, or for its own verdict.
    package static let waiting = "waits-for-canary"
    /// Its kubelet does not work.
    package static let kubeletFailure = "kubelet-unhealthy"
}
