// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import StateStore

extension Aspect {
    /// The one table of what a change does to a machine.
    ///
    /// Rows may overlap, so that a part of a field costs more than the rest. The plan gives the first reason of the highest
    /// cost. `ChangeLawTests` holds the table to what the builders really restart.
    package static let all: [Aspect] = replacements + drains + restarts + restartsByFiles + agents + reloads

    private static let replacements: [Aspect] = [
        Aspect("role", .field(\.role), .replace) {
            "its group's role changes from \($0.role.rawValue) to \($1.role.rawValue)"
        },
        Aspect("runtime", .field(\.containerRuntime), .replace) {
            "the container runtime changes from \($0.containerRuntime.rawValue) to \($1.containerRuntime.rawValue)"
        },
        // Containers and unpacked images belong to one snapshotter.
        Aspect("snapshotter", ConfigPart(\.snapshotter), .replace, "containerd's snapshotter changes"),
        Aspect("fixed-tasks", ConfigPart(\.fixedTasks), .replace, "its volumeMounts change"),
    ]

    private static let drains: [Aspect] = [
        Aspect("worker-minor", ConfigPart(\.minor).on(.node), .drain, because: Reasons.version).tried,
        // Stored data may have taken the step.
        Aspect("server-minor", ConfigPart(\.minor).on(.controlPlane), .drain, because: Reasons.version)
            .guarded(by: .nodeup),
        Aspect("containerd", .asset("containerd"), .drain, because: Reasons.containerd).tried,
        Aspect("managers", ConfigPart { ResourceManagers($0).settings }, .drain, because: Reasons.resourceManager)
            .tried,
        Aspect("rolling-addons", .field(\.addonDigests), .drain, because: Reasons.rollingAddon),
    ]

    private static let restarts: [Aspect] = [
        Aspect("evicting-taints", ConfigPart(\.taints), .restart, because: Reasons.evictingTaint).goingBack,
        Aspect("worker-version", .field(\.kubernetesVersion).on(.node), .restart, because: Reasons.version).goingBack,
        Aspect("server-version", .field(\.kubernetesVersion).on(.controlPlane), .restart, because: Reasons.version)
            .guarded(by: .pods),
        Aspect("kubelet-flags", .field(\.flags["kubelet"]), .restart, because: Reasons.flags).tried,
        Aspect("worker-memory", .field(\.reservesMemory).on(.node), .restart, "its reserved memory changes").tried,
        Aspect("pod-flags", ConfigPart(\.podFlags), .restart, because: Reasons.flags).guarded(by: .pods),
        Aspect("pod-resources", .controlPlane(\.resources), .restart, because: Reasons.resources).guarded(by: .pods),
        Aspect("kubelet", .asset("kubelet"), .restart, because: Reasons.programs).tried,
        Aspect("pause", .asset("pause"), .restart, because: Reasons.programs).tried,
        Aspect("cni-plugins", .asset("cni-plugins"), .restart, because: Reasons.programs).tried,
        Aspect("etcd", .asset("etcd"), .restart, because: Reasons.programs).guarded(by: .etcd),
        Aspect("pod-images", ConfigPart(\.archivedPodImages), .restart, because: Reasons.programs).guarded(by: .pods),
        Aspect("programs", ConfigPart(\.programs), .restart, because: Reasons.newPrograms),
        // Keys never go back on one machine alone.
        Aspect("authority", ConfigPart(\.certificateAuthorities[KeysetName.kubernetes]), .restart, Reasons.authorities)
            .guarded(by: .nodeup),
        Aspect("kubelet-signer", .field(\.kubeletSigner), .restart, Reasons.authorities).guarded(by: .nodeup).shared,
        Aspect("etcd-authorities", ConfigPart(\.etcdAuthorities).on(.controlPlane), .restart, Reasons.authorities)
            .guarded(by: .etcd),
        Aspect("authorities", .field(\.certificateAuthorities), .restart, Reasons.authorities).guarded(by: .pods)
            .shared,
        Aspect("signing-pairs", .field(\.signingPairs), .restart, Reasons.authorities).guarded(by: .pods).shared,
        Aspect("trusted-pairs", .field(\.trustedPairs), .restart, Reasons.authorities).guarded(by: .pods).shared,
        Aspect("dns-address", .field(\.network.dnsAddress), .restart, Reasons.servers).tried,
        Aspect("dns-domain", .field(\.network.dnsDomain), .restart, Reasons.servers).tried,
        // With the former address of the API, a machine would only be cut off from it.
        Aspect("api", ConfigPart { "\($0.network.apiHost):\($0.network.apiPort)" }, .restart, Reasons.servers)
            .guarded(by: .nodeup),
        Aspect(
            "shared-address",
            ConfigPart { $0.network.apiAddress != nil }.on(.controlPlane),
            .restart,
            Reasons.servers
        )
        .guarded(by: .nodeup),
        Aspect("network", .field(\.network), .restart, Reasons.servers).guarded(by: .pods).shared,
        Aspect("etcd-ports", ConfigPart(\.etcdPorts), .restart, Reasons.servers).guarded(by: .pods),
        Aspect("etcd-settings", ConfigPart(\.etcdSettings), .restart, because: Reasons.etcd).guarded(by: .etcd),
        Aspect("etcd-metrics", ConfigPart(\.etcdMetricsURLs), .restart, because: Reasons.etcd).guarded(by: .etcd),
        Aspect("bootstrapper", .field(\.bootstrapper), .restart, "its bootstrapper changes").guarded(by: .nodeup),
        Aspect("cluster", .field(\.clusterName), .restart, "its cluster changes").guarded(by: .nodeup),
    ]

    /// What services read only when they start.
    private static let restartsByFiles: [Aspect] = [
        Aspect("labels", .field(\.nodeLabels) { KubeletLabels($0).own }, .restart, "kubelet's labels change").tried,
        Aspect("containerd-settings", ConfigPart(\.containerdSettings), .restart, "containerd's configuration changes")
            .tried,
        setting("kubelet-configuration", .field(\.kubeletConfiguration), named: "kubelet's configuration"),
        setting("tasks", .field(\.tasks, by: effects), named: "tasks, hooks and volumeMounts"),
        setting("runc", .asset("runc"), named: "the release of runc"),
        setting("sandbox-image", sandboxImage, named: "the sandbox image"),
        Aspect("registries", .field(\.cloudRegistries), .restart, "kubelet's access to registries changes").tried,
        Aspect("images", .field(\.images).on(.controlPlane), .restart, Reasons.pods).guarded(by: .pods),
        Aspect("pod-variables", .controlPlane(\.variables), .restart, Reasons.pods).guarded(by: .pods),
        Aspect("token-webhook", .controlPlane(\.tokenWebhook), .restart, Reasons.pods).guarded(by: .pods),
        Aspect(
            "server-machine-keys",
            ConfigPart { $0.hasMachineKeys == true }.on(.controlPlane),
            .restart,
            Reasons.pods
        )
        .guarded(by: .pods),
        Aspect("proxy", .field(\.egressProxy), .restart, "its proxy changes").tried,
        Aspect("trust", .field(\.trustBundle), .restart, "its additionalTrustBundle changes").tried,
        // Only the sealed secret can be compared, and that also differs when it is sealed again for a new reader.
        Aspect("login", login, .restart, "the secret dockerconfig is written anew").tried,
        Aspect("kernel-defaults", ConfigPart(\.overridesKernelDefaults), .restart, "a sysctl of kubelet's changes")
            .tried,
        Aspect("taints", .field(\.taints), .restart, "kubelet's taints change").tried,
        Aspect("encryption", ConfigPart(\.encryption), .restart, "the encryption of Secrets changes").guarded(
            by: .pods
        ),
        Aspect("kubelet-files", kubeletFiles, .restart) { Reasons.files(of: [.kubelet], $0, $1) }.tried,
        Aspect("pod-files", ConfigPart { $0.digests(readBy: NamedFiles.pods) }, .restart) {
            Reasons.files(of: NamedFiles.pods, $0, $1)
        }.guarded(by: .pods),
        Aspect("drop-ins", ConfigPart(\.dropIns), .restart) { Reasons.first(between: $0.dropIns, $1.dropIns) }.tried,
        Aspect(
            "skip-install",
            ConfigPart { $0.containerd?.skipInstall == true ? true : nil },
            .restart,
            Reasons.install
        )
        .tried,
    ]

    private static let agents: [Aspect] = [
        Aspect("protokube", .asset("protokube"), .agent, "protokube").tried,
        // The plan goes by the machine's report instead, since a package may own the program.
        Aspect("nodeup", .field(\.nodeup) { $0?.mapValues(\.sha256) }, .nothing).tried,
        Aspect("waves", .field(\.maxUnavailable), .nothing),
    ]

    private static let reloads: [Aspect] = [
        Aspect("sysctls", .field(\.sysctls), .reload).tried,
        Aspect("policies", .field(\.enforcesPolicies), .reload).tried,
        Aspect("files", machineFiles, .reload).tried,
        Aspect("mirrors", .field(\.containerd), .reload).goingBack,
        Aspect("last-mirrors", .field(\.endsAtMirrors), .reload).goingBack,
        Aspect("all-images", .field(\.images), .reload),
        Aspect("time", .field(\.timeServers), .reload),
        Aspect("updates", .field(\.updatePolicy), .reload),
        // kube-proxy is an add-on, which Kubernetes rolls out itself.
        Aspect("flags", .field(\.flags), .reload),
        Aspect("assets", .field(\.assets), .reload),
        Aspect("arm64-assets", .field(\.arm64Assets), .reload),
        Aspect("architectures", .field(\.architectures), .reload),
        Aspect("sealed", .field(\.assetsSealed), .reload),
        Aspect("image-keys", .field(\.imageKeys), .reload),
        Aspect("all-files", .field(\.files), .reload),
        Aspect("all-labels", .field(\.nodeLabels), .reload).goingBack,
        Aspect("packages", .field(\.packages), .reload),
        Aspect("group", .field(\.instanceGroup), .reload),
        Aspect("cloud", .field(\.cloud), .reload),
        Aspect("cloud-facts", .field(\.facts), .reload),
        Aspect("pod-mtu", .field(\.podMTU), .reload),
        Aspect("name-servers", .field(\.upstreamNameservers), .reload),
        Aspect("mounts", .field(\.mounts), .reload),
        Aspect("private-directories", .field(\.privateDirectories), .reload).shared,
        Aspect("addon-chains", .field(\.addonChains), .reload),
        Aspect("node-balancer", .field(\.hasNodeBalancer), .reload).shared,
        Aspect("node-defaults", .field(\.hasNodeDefaults), .reload),
        Aspect("reserves-memory", .field(\.reservesMemory), .reload),
        Aspect("server-names", .controlPlane(\.apiServerNames), .reload),
        Aspect("encrypts", .controlPlane(\.encryptsSecrets), .reload),
        Aspect("keyset-revisions", .field(\.keysetRevisions), .reload).shared,
        Aspect("reader-keys", .field(\.readerKeys), .reload).shared,
        Aspect("endpoint-keys", .field(\.endpointKeys), .reload).shared,
        Aspect("machine-keys", .field(\.hasMachineKeys), .reload).shared,
        Aspect("secrets", .field(\.secrets), .reload).shared,
        Aspect("secret-digests", .field(\.secretDigests), .reload).shared,
        Aspect("gossip", .field(\.usesGossip), .reload).shared,
        Aspect("etcd-clusters", .controlPlane(\.etcdClusters), .reload).shared,
        Aspect("parked", .controlPlane(\.parkedMembers), .reload).shared,
        Aspect("addons", .controlPlane(\.addons), .reload).shared,
        Aspect("cluster-dns", .controlPlane(\.dns), .reload).shared,
        Aspect("node-marks", .controlPlane(\.nodeMarks), .reload).shared,
        Aspect("omits-kube-proxy", .controlPlane(\.omitsKubeProxy), .reload).shared,
        Aspect("termination-queue", .controlPlane(\.terminationQueue), .reload).shared,
        Aspect("pinned-claims", .controlPlane(\.pinsLocalClaims), .reload).shared,
        Aspect("published-policies", .controlPlane(\.publishesPolicies), .reload).shared,
        Aspect("termination", .controlPlane(\.termination), .reload).shared,
        Aspect("names", .controlPlane(\.names), .reload).shared,
        Aspect("awaits-snapshot", .controlPlane(\.awaitsSnapshot), .reload).shared,
        Aspect("maintenance", .controlPlane(\.maintenance), .reload).shared,
        Aspect("drain", .controlPlane(\.drain), .reload).shared,
    ]

    /// A setting of kubelet or the runtime that the plan names.
    private static func setting(_ key: String, _ part: ConfigPart, named name: String) -> Aspect {
        Aspect(key, part, .restart, "there is a change of \(name)").tried
    }

    /// Tasks without the words that say where they are declared.
    @Sendable private static func effects(of tasks: [OperatorTask]?) -> [JSONValue] {
        (tasks ?? []).map { [$0.task, .string($0.stage.rawValue)] }
    }

    private static let sandboxImage = ConfigPart(\.images?["pause"]) { target, source in
        var images = target.images ?? [:]
        images["pause"] = source.images?["pause"]
        target.images = images.isEmpty ? nil : images
    }

    private static let login = ConfigPart(\.secretDigests?[SecretStore.fileName(RegistryLogin.secret)]) {
        $0.take(secrets: [RegistryLogin.secret], from: $1)
    }

    private static let kubeletFiles = ConfigPart(
        { $0.digests(readBy: [.kubelet]) },
        copy: { $0.take(secrets: $1.secrets(readBy: [.kubelet]), from: $1) }
    )

    /// protokube tries the files of the static pods, and their correction must not wait for a turn of nodeup's.
    private static let machineFiles = ConfigPart(\.machineFiles) { target, source in
        let kept = (target.files ?? []).filter { !target.machineFiles.contains($0) }
        let files = kept + source.machineFiles.filter { !kept.map(\.path).contains($0.path) }
        target.files = files.isEmpty ? nil : files
    }
}
