// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import ClusterState
import Core
import Eviction
import Foundation
import Machines
import NodeBuilders
import NodeProtocols
import SpecTasks
import StateStore

/// Turns a cluster's completed specs into the objects of a generation.
struct GenerationRenderer {
    let cluster: ResolvedCluster
    /// The specs, which a revert needs, by their names in the generation.
    let declared: [String: [UInt8]]
    /// What machines need to know about the keys.
    let keys: PublishedKeys
    /// Every download.
    let lock: AssetLock
    /// The add-ons that come from files.
    var addons = PublishedAddons()
    var usesGossip = false
    /// By etcd cluster.
    var secondStores: [String: String] = [:]
    /// Whether the cluster gets graceful shutdown, a managed clock and security updates without asking.
    var hasNodeDefaults = false
    /// Whether workers keep memory from their pods without asking.
    var reservesMemory = false
    /// Whether a registry that has mirrors is never asked itself.
    var endsAtMirrors = false
    /// Where control planes keep the cluster's names.
    var names: PublishedNames?
    var held = HeldGroups()

    /// The objects by name: `nodes/<instance group>.json`, `addons/<name>.json`, `assets.lock.json` and `spec/…`.
    func objects() throws -> [String: [UInt8]] {
        var objects = try declared.merging(addons.objects()) { spec, _ in spec }
        var builtIn: [Addon] = []
        objects[AssetLock.objectName] = try encodeForStore(lock)
        if !cluster.launchAliases.isEmpty {
            objects[LaunchAliases.objectName] = try encodeForStore(cluster.launchAliases)
        }
        for group in cluster.groups {
            let config = held.applied(to: try config(of: group))
            objects["nodes/\(group.metadata.name).json"] = try encodeForStore(config)
            if config.role == .controlPlane {
                builtIn = try Catalogue.standard.builtInAddons(of: cluster, controlPlane: config)
            }
        }
        for addon in builtIn {
            objects[AddonIndex.objectName(of: addon.key)] = try JSONValue.array(addon.objects).encoded()
        }
        let all = try builtIn + addons.addons()
        try AddonSet.refuseConflicts(among: all)
        for addon in all { try addon.requireSecrets(among: keys.secrets[.controlPlane] ?? [], of: cluster.name) }
        return objects
    }

    /// The configuration of one group's machines.
    func config(of group: InstanceGroup) throws -> NodeConfig {
        let spec = cluster.cluster.spec
        let role = group.spec.role.role
        var config = NodeConfig(
            clusterName: cluster.name,
            instanceGroup: group.metadata.name,
            role: role,
            cloud: spec.cloudProvider,
            kubernetesVersion: cluster.servedVersion.description,
            containerRuntime: cluster.containerRuntime,
            network: cluster.network,
            certificateAuthorities: keys.authorities,
            signingPairs: role == .controlPlane ? keys.signingPairs : [:],
            trustedPairs: role == .controlPlane ? keys.trustedPairs : nil,
            kubeletSigner: keys.kubeletSigner,
            secrets: keys.secrets[role] ?? [],
            assets: try lock.assets(of: group, in: cluster, on: .amd64) ?? [:],
            assetsSealed: spec.assets?.sealed ?? false,
            packages: Array(Set(spec.packages + group.spec.packages)).sorted(),
            nodeLabels: labels(of: group),
            taints: try taints(of: group),
            sysctls: sysctls(of: group),
            flags: cluster.flags(for: group)
        )
        config.arm64Assets = try lock.assets(of: group, in: cluster, on: .arm64)
        if config.arm64Assets != nil { config.architectures = cluster.architectures(of: group) }
        for architecture in cluster.architectures(of: group) {
            guard let nodeup = lock.entry(named: AssetInventory.agent, on: architecture)?.asset else { continue }
            config.nodeup = (config.nodeup ?? [:]).merging([architecture.rawValue: nodeup]) { $1 }
        }
        if role == .node {
            config.maxUnavailable =
                (group.spec.rollingUpdate?.maxUnavailable ?? spec.rollingUpdate?.maxUnavailable)?
                .description
        }
        config.facts = cluster.facts
        let hardening = try APIServerHardening(of: group, in: cluster)
        if !hardening.flags.isEmpty { config.flags[Component.apiServer.rawValue] = hardening.flags }
        if !hardening.files.isEmpty { config.files = hardening.files }
        provideForAddons(in: &config)
        config.containerd = cluster.containerd(for: group)
        if endsAtMirrors { end(atMirrors: &config) }
        try customise(&config, of: group)
        config.egressProxy = cluster.egressProxy
        config.trustBundle = TrustBundle(of: cluster).text
        config.imageKeys = group.imageKeys
        if spec.hasNodeBalancer { config.hasNodeBalancer = true }
        if cluster.enforcesPolicies { config.enforcesPolicies = true }
        if usesGossip { config.usesGossip = true }
        config.podMTU = cluster.podMTU(for: group)
        if cluster.bootstrapper != .nodeup { config.bootstrapper = cluster.bootstrapper }
        config.hasMachineKeys = keys.hasMachineKeys
        config.secretDigests = keys.secretDigests[role]
        if role == .controlPlane {
            if spec.schedulesOnControlPlanes { ControlPlaneReservation.reserve(in: &config) }
            // Services use a dead node's pods for this long and five seconds more. From 1.32 on, the default is 50 s.
            let (controllers, grace) = ("kube-controller-manager", "node-monitor-grace-period")
            if spec.hasNodeBalancer, spec.schedulesOnControlPlanes, config.flags[controllers]?[grace] == nil {
                config.flags[controllers, default: [:]][grace] = "30s"
            }
            config.keysetRevisions = keys.keysetRevisions
            config.readerKeys = keys.readerKeys
            config.controlPlane = try controlPlane(config, of: group)
        } else {
            config.endpointKeys = keys.endpointKeys
            if let servers = spec.kubeDNS?.upstreamNameservers, !servers.isEmpty {
                config.upstreamNameservers = servers
            }
        }
        return config
    }

    /// The cluster's own registry is no public one, so it stays behind the mirrors of all others.
    private func end(atMirrors config: inout NodeConfig) {
        config.endsAtMirrors = true
        guard let rewrite = ImageRewrite(cluster.cluster.spec), let mirrors = config.containerd?.registryMirrors else {
            return
        }
        let host = ImageName(rewrite.applied(to: "pause")).registry
        if mirrors[host] == nil, let others = mirrors["*"] {
            config.containerd?.registryMirrors[host] = others + ["https://\(host)"]
        }
    }

    /// Adds how the operator shapes the group's machines, and the defaults for that.
    private func customise(_ config: inout NodeConfig, of group: InstanceGroup) throws {
        let spec = cluster.cluster.spec
        let tasks = try OperatorTaskList(of: group.spec, in: spec).tasks()
        if !tasks.isEmpty { config.tasks = tasks }
        let images = try ComponentImages(of: cluster).images(of: group, besides: Set(config.ofNewMachines.assets.keys))
        if !images.isEmpty { config.images = images }
        let kubelet = try kubeletConfiguration(of: group)
        if kubelet != [:] { config.kubeletConfiguration = kubelet }
        if spec.allowsCloudRegistry, !cluster.rules.registries.isEmpty {
            let mirrored =
                config.containerd?.sendsCloudCredentialsToMirrors == true ? config.containerd?.registryMirrors : nil
            config.cloudRegistries = cluster.rules.registries + (mirrored ?? [:]).keys.filter { $0 != "*" }.sorted()
        }
        if spec.ntp?.managed ?? hasNodeDefaults { config.timeServers = cluster.rules.timeServers }
        config.updatePolicy = group.spec.updatePolicy ?? spec.updatePolicy
        if config.role == .controlPlane, cluster.maintenance?.reboots?.timeZone != nil, !config.hasPackage("tzdata") {
            config.packages.append("tzdata")
        }
        if hasNodeDefaults { config.hasNodeDefaults = true }
        // In every group, so that it is also kept while the cluster has no workers.
        if reservesMemory { config.reservesMemory = true }
    }

    private func kubeletConfiguration(of group: InstanceGroup) throws -> JSONValue {
        let stated = cluster.components(of: group)[.kubelet]?.configuration ?? [:]
        // As in kops: with addresses of the machines' network, pods that end at a shutdown leave interfaces behind.
        let isDefault =
            try hasNodeDefaults && KubernetesRelease(cluster.servedVersion.description).hasGracefulShutdown
            && !cluster.addonNeeds.contains(where: \.sharesMachineNetwork)
        guard isDefault || stated["shutdownGracePeriodCriticalPods"] != nil, stated["shutdownGracePeriod"] == nil,
            stated["shutdownGracePeriodByPodPriority"] == nil
        else { return stated }
        let standard: JSONValue = ["shutdownGracePeriod": "30s", "shutdownGracePeriodCriticalPods": "10s"]
        return standard.overlaid(with: stated)
    }

    /// What the spec declares takes precedence over what add-ons need.
    private func provideForAddons(in config: inout NodeConfig) {
        for needs in cluster.addonNeeds {
            config.sysctls.merge(needs.sysctls) { declared, _ in declared }
            for (flag, value) in needs.kubeletFlags where config.flags["kubelet"]?[flag] == nil {
                config.flags["kubelet", default: [:]][flag] = value
            }
            for (path, text) in needs.files.sorted(by: <)
            where config.files?.contains(where: { $0.path == path }) != true {
                config.files = (config.files ?? []) + [NodeFile(path: path, mode: 0o644, contents: Data(text.utf8))]
            }
            if !needs.mounts.isEmpty { config.mounts = needs.mounts.merging(config.mounts ?? [:]) { $1 } }
            if !needs.privateDirectories.isEmpty {
                config.privateDirectories = (config.privateDirectories ?? []) + needs.privateDirectories
            }
            if !needs.chains.isEmpty { config.addonChains = (config.addonChains ?? []) + needs.chains }
        }
        if let limit = cluster.podLimits[config.instanceGroup], config.flags["kubelet"]?["max-pods"] == nil,
            config.kubeletConfiguration?["maxPods"] == .none
        {
            config.flags["kubelet", default: [:]]["max-pods"] = "\(limit)"
        }
        let digests = addons.digests(rolling: config.role)
        if !digests.isEmpty { config.addonDigests = digests }
    }

    private func controlPlane(_ config: NodeConfig, of group: InstanceGroup) throws -> ControlPlaneConfig {
        var controlPlane = ControlPlaneConfig(
            etcdClusters: cluster.etcdClusters.map(sealing),
            apiServerNames: [cluster.cluster.spec.masterPublicName].compactMap(\.self)
                + cluster.cluster.spec.additionalSans,
            addons: [],
            nodeMarks: try nodeMarks()
        )
        if cluster.cluster.spec.schedulesOnControlPlanes {
            controlPlane.etcdClusters = controlPlane.etcdClusters.map(ControlPlaneReservation.protecting)
        }
        if let dns = cluster.cluster.spec.kubeDNS {
            controlPlane.dns = ClusterDNSConfig(
                replicas: dns.replicas ?? 2,
                upstreamNameservers: dns.upstreamNameservers
            )
        }
        controlPlane.encryptsSecrets = cluster.cluster.spec.encryptionConfig
        controlPlane.resources = cluster.cluster.spec.podResources
        if cluster.cluster.spec.omitsKubeProxy { controlPlane.omitsKubeProxy = true }
        controlPlane.terminationQueue = cluster.rules.noticeQueue(of: cluster.cluster)
        if cluster.defaults.pinsLocalClaims { controlPlane.pinsLocalClaims = true }
        controlPlane.publishesPolicies = config.enforcesPolicies
        let termination = cluster.rules.terminationSettings(of: cluster.cluster)
        if termination != TerminationSettings() { controlPlane.termination = termination }
        let variables = cluster.components(of: group).map { ($0.rawValue, $1.variables) }.filter { !$1.isEmpty }
        if !variables.isEmpty { controlPlane.variables = Dictionary(uniqueKeysWithValues: variables) }
        controlPlane.tokenWebhook = cluster.addonNeeds.lazy.compactMap(\.tokenWebhook).first
        controlPlane.names = names
        controlPlane.maintenance = cluster.maintenance
        controlPlane.drain = cluster.drainPolicy.settings
        let parked = cluster.etcd.etcdMembers.filter { cluster.parkedGroups.contains($0.instanceGroup) }
        if !parked.isEmpty, !cluster.isParked { controlPlane.parkedMembers = parked.map(\.name) }
        if cluster.canReturnToKops { controlPlane.awaitsSnapshot = true }
        var complete = config
        complete.controlPlane = controlPlane
        controlPlane.addons = try Catalogue.standard.builtInAddons(of: cluster, controlPlane: complete).map(\.name)
        return controlPlane
    }

    /// The labels and taints of registered nodes, by group, because kubelets set some of them only once and others
    /// never.
    private func nodeMarks() throws -> [String: NodeAttributes] {
        let release = try KubernetesRelease(cluster.servedVersion.description)
        return try cluster.groups.reduce(into: [:]) { marks, group in
            marks[group.metadata.name] = release.marks(
                of: group.spec.role.role,
                labels: labels(of: group),
                taints: try taints(of: group)
            )
            for needs in cluster.addonNeeds where group.spec.role.role == .controlPlane {
                var needed = needs.controlPlaneLabels
                if cluster.cluster.spec.schedulesOnControlPlanes { needed[Drain.exclusionLabel] = nil }
                marks[group.metadata.name]?.labels.merge(needed) { declared, _ in declared }
            }
        }
    }

    /// An etcd cluster with its second store, and the recipients of its backups unless the spec turns encryption off.
    private func sealing(_ etcd: EtcdClusterConfig) -> EtcdClusterConfig {
        let spec = cluster.cluster.spec.etcdClusters.first { $0.name == etcd.name }
        var etcd = etcd
        etcd.backupStore = secondStores[etcd.name]
        if spec?.backups?.encrypted != false { etcd.backupRecipients = keys.backupRecipients }
        return etcd
    }

    /// As in kops, control-plane machines do not run users' workloads, unless the spec allows it.
    private func taints(of group: InstanceGroup) throws -> [String] {
        let declared = cluster.nodeAttributes(of: group).taints
        guard group.spec.role.role == .controlPlane, !cluster.cluster.spec.schedulesOnControlPlanes else {
            return declared
        }
        let release = try KubernetesRelease(cluster.servedVersion.description)
        return declared + release.controlPlaneTaints.map { "\($0)=:NoSchedule" }
    }

    private func labels(of group: InstanceGroup) -> [String: String] {
        cluster.nodeAttributes(of: group).labels.merging(["kops.k8s.io/instancegroup": group.metadata.name]) {
            declared,
            _ in declared
        }
    }

    private func sysctls(of group: InstanceGroup) -> [String: String] {
        Dictionary(
            (cluster.cluster.spec.sysctlParameters + group.spec.sysctlParameters).map { ($0.key, $0.value) },
            uniquingKeysWith: { _, ofGroup in ofGroup }
        )
    }
}
