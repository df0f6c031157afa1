// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import NodeBuilders
import StateStore
import Turns

/// What it takes to bring one machine up to date, and why.
struct MachineChange: Sendable, Equatable {
    var cost = MachineCost.nothing
    var reason = ""
    /// Whether nothing but its agents restarts.
    var isOfAgents = false
}

extension MachineChange {
    /// The most expensive difference between two configurations.
    init(from old: NodeConfig, to new: NodeConfig) {
        self.init(besidesAgentsFrom: old.withoutAgents, to: new.withoutAgents)
        if old.assets["protokube"]?.sha256 != new.assets["protokube"]?.sha256 { add(agent: "protokube") }
    }

    /// Adds the upgrade of an agent, which is done in place.
    mutating func add(agent: String) {
        if cost < .restart {
            self = MachineChange(cost: .restart, reason: "it gets a new \(agent)", isOfAgents: true)
        } else if cost < .replace {
            reason += isOfAgents ? " and \(agent)" : "; it gets a new \(agent)"
        }
    }

    private init(besidesAgentsFrom old: NodeConfig, to new: NodeConfig) {
        switch DisruptiveChange(from: old, to: new) {
        case .replacement(let reason): self.init(cost: .replace, reason: reason)
        case .drain(let reason): self.init(cost: .drain, reason: reason)
        case nil:
            if let reason = Self.restart(from: old, to: new) {
                self.init(cost: .restart, reason: reason)
            } else {
                self.init(cost: old == new ? .nothing : .reload, reason: old == new ? "" : "its configuration changes")
            }
        }
    }

    /// A replacement for what a machine was launched with; `nil` if that is the same, or unknown.
    init?(launchedFrom old: LaunchDigest, instead new: LaunchDigest) {
        let changed = new.differences(from: old)
        guard !changed.isEmpty else { return nil }
        self.init(cost: .replace, reason: "it was launched with a different \(changed.joined(separator: " and "))")
    }

    private static func restart(from old: NodeConfig, to new: NodeConfig) -> String? {
        if let taint = new.taints.first(where: { $0.hasSuffix(":NoExecute") && !old.taints.contains($0) }) {
            return "the taint \(taint) evicts pods from all its nodes at once, whatever their budgets"
        }
        if old.kubernetesVersion != new.kubernetesVersion {
            return "Kubernetes changes from \(old.kubernetesVersion) to \(new.kubernetesVersion)"
        }
        // kube-proxy is an add-on, which Kubernetes rolls out itself.
        let components = Set(old.flags.keys).union(new.flags.keys)
            .filter { $0 != Component.proxy.rawValue && old.flags[$0] != new.flags[$0] }.sorted()
        if !components.isEmpty { return "the flags of \(components.joined(separator: " and ")) change" }
        let resized = Component.allCases.filter { $0 != .proxy }.map(\.rawValue)
            .filter { old.controlPlane?.resources?[$0] != new.controlPlane?.resources?[$0] }
        if !resized.isEmpty { return "the requests or limits of \(resized.joined(separator: " and ")) change" }
        let programs = new.assets.filter { old.assets[$0]?.sha256 != $1.sha256 }.keys.sorted()
        if !programs.isEmpty { return "it gets a new \(programs.joined(separator: " and "))" }
        if old.certificateAuthorities != new.certificateAuthorities || old.signingPairs != new.signingPairs {
            return "its certificate authorities change"
        }
        let servers = [old, new].map { $0.controlPlane?.etcdClusters.map(\.name) }
        if old.network != new.network || servers[0] != servers[1] { return "the API servers change" }
        let etcd = zip(old.controlPlane?.etcdClusters ?? [], new.controlPlane?.etcdClusters ?? [])
        for (was, will) in etcd
        where (was.metricsURLs, was.milliCPU, was.memoryBytes) != (will.metricsURLs, will.milliCPU, will.memoryBytes)
            || (was.quotaBytes, was.variables) != (will.quotaBytes, will.variables)
        {
            return "the settings of etcd \(will.name) change"
        }
        return rereading(from: old, to: new)
    }

    /// A change of what services read only when they start.
    private static func rereading(from old: NodeConfig, to new: NodeConfig) -> String? {
        if KubeletLabels(old.nodeLabels).own != KubeletLabels(new.nodeLabels).own { return "kubelet's labels change" }
        if old.containerdSettings != new.containerdSettings { return "containerd's configuration changes" }
        let (was, will) = (old.nodeCustomisations, new.nodeCustomisations)
        if let setting = Set(was.keys).union(will.keys).filter({ was[$0] != will[$0] }).min() {
            return "there is a change of \(setting)"
        }
        if old.cloudRegistries != new.cloudRegistries { return "kubelet's access to registries changes" }
        let pods = [old, new].map(\.controlPlane)
        if old.images != new.images || pods[0]?.variables != pods[1]?.variables
            || pods[0]?.tokenWebhook != pods[1]?.tokenWebhook
        {
            return "the pods of the control plane change"
        }
        if old.egressProxy != new.egressProxy { return "its proxy changes" }
        // Only the sealed secret can be compared, and that also differs when it is sealed again for a new reader.
        let login = SecretStore.fileName(RegistryLogin.secret)
        if old.secretDigests?[login] != new.secretDigests?[login] { return "the secret dockerconfig is written anew" }
        if old.taints != new.taints { return "kubelet's taints change" }
        let imported = SecretStore.fileName(WellKnownName.kopsEncryptionSecret)
        if (old.controlPlane?.encryptsSecrets == true) != (new.controlPlane?.encryptsSecrets == true)
            || old.secretDigests?[imported] != new.secretDigests?[imported]
        {
            return "the encryption of Secrets changes"
        }
        let (before, after) = (old.files ?? [], new.files ?? [])
        let changed: [NodeFile] = after.filter { !before.contains($0) } + before.filter { !after.contains($0) }
        let file = changed.first { new.controlPlaneFiles.contains($0.path) || $0.path.contains(".service.d/") }
        return file.map { "\($0.path) changes" }
    }
}

extension NodeConfig {
    /// Without the agents, and without the size of the waves, which costs a machine nothing.
    fileprivate var withoutAgents: NodeConfig {
        var config = withoutSuccessor
        config.assets["protokube"] = nil
        config.nodeup = nil
        config.maxUnavailable = nil
        return config
    }
}
