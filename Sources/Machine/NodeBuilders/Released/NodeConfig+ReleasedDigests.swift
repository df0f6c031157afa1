// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import NodeAPI
import StateStore

/// The digests by which released agents know a change; not a character that goes into them may change.
extension NodeConfig {
    /// The digest by which a nodeup of some level knows this configuration's change.
    package func digest(for level: FeatureLevel?) throws -> String {
        if level?.rawValue ?? 0 >= FeatureLevel.urgency.rawValue { return try TrialSettings(self).digest }
        return level == .turns ? releasedTrialSettings : kubeletSettings
    }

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

    /// The wider digest by which 0.4.0 knows a change.
    package var releasedTrialSettings: String {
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

    /// The settings of kubelet and the runtime that have come with the operator's tasks.
    private var nodeCustomisations: [String: String] {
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
