// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeBuilders
import PKI
import StateStore

@testable import NodeAPI

/// A machine whose flags name files and secrets, and a change for each field of its configuration.
enum ChangeSamples {
    typealias Change = @Sendable (inout NodeInputs) -> Void

    private static let other = Asset(sha256: String(repeating: "e", count: 64), sources: ["https://example.com/e"])

    static func inputs(_ role: InstanceRole) -> NodeInputs {
        var inputs = Samples.inputs("1.34.3", role)
        inputs.config.flags["kubelet"] = [
            "image-credential-provider-config": "/etc/kopslite/secrets/provider", "config-dir": "/srv/kubelet",
        ]
        if role == .controlPlane {
            inputs.config.flags["kube-apiserver"] = [
                "token-auth-file": "/etc/kopslite/secrets/tokens", "authorization-config": "/srv/authorization",
            ]
        }
        inputs.config.files = ["/srv/authorization", "/srv/kubelet", "/srv/named-by-secret"].map { file($0, "a") }
        inputs.config.tasks = [task("a")]
        inputs.config.addonDigests = ["network": "a"]
        write(secret: "provider", "path: /srv/named-by-secret", in: &inputs)
        write(secret: "tokens", "a", in: &inputs)
        return inputs
    }

    private static func file(_ path: String, _ text: String) -> NodeFile {
        NodeFile(path: path, mode: 0o644, contents: Data(text.utf8))
    }

    private static func task(_ text: String) -> OperatorTask {
        let task: JSONValue = ["file": ["path": "/srv/task", "contents": .string(text)]]
        return OperatorTask(name: "file:/srv/task", field: "spec.tasks", task: task, stage: .beforeKubelet)
    }

    private static func write(secret name: String, _ text: String, in inputs: inout NodeInputs) {
        inputs.secrets[name] = Array(text.utf8)
        inputs.config.secrets = inputs.secrets.keys.sorted()
        inputs.config.secretDigests = inputs.secrets.reduce(into: [:]) {
            $0[SecretStore.fileName($1.key)] = $1.value.sha256
        }
    }

    private static func change(file path: String) -> Change {
        { inputs in inputs.config.files = inputs.config.files?.map { $0.path == path ? file(path, "b") : $0 } }
    }

    private static func config(_ edit: @escaping @Sendable (inout NodeConfig) -> Void) -> Change {
        { edit(&$0.config) }
    }

    private static func plane(_ edit: @escaping @Sendable (inout ControlPlaneConfig) -> Void) -> Change {
        { inputs in
            guard var controlPlane = inputs.config.controlPlane else { return }
            edit(&controlPlane)
            inputs.config.controlPlane = controlPlane
        }
    }

    private static func etcd(_ edit: @escaping @Sendable (inout EtcdClusterConfig) -> Void) -> Change {
        plane { edit(&$0.etcdClusters[0]) }
    }

    /// Adds a key pair, as a rotation does.
    private static func rotate(_ name: String, promoting: Bool) -> Change {
        { inputs in
            guard let keyset = inputs.keysets[name] else { return }
            let pair = Keyset.Pair(id: "2", certificate: "", publicKey: "public\n", privateKey: "private\n")
            inputs.keysets[name] = Keyset(name: name, primary: promoting ? "2" : "1", pairs: keyset.pairs + [pair])
            if promoting {
                inputs.config.signingPairs[name] = "2"
            } else {
                inputs.config.trustedPairs = [name: ["1", "2"]]
            }
        }
    }

    /// By the field's name; the others are further ways to change one.
    static let changes: [String: Change] = [machine, keys, network, controlPlane, etcdCluster, further].reduce(into: [:]
    ) {
        $0.merge($1) { first, _ in first }
    }

    private static let machine: [String: Change] = [
        "clusterName": config { $0.clusterName = "other.example.com" },
        "instanceGroup": config { $0.instanceGroup = "other" },
        "role": config { $0.role = $0.role == .node ? .controlPlane : .node },
        "cloud": config { $0.cloud = "aws" },
        "cloudFacts": config { config in
            var other = config
            other.cloud = "aws"
            config.facts = other.facts
        },
        "kubernetesVersion": config { $0.kubernetesVersion = "1.34.4" },
        "containerRuntime": config { $0.containerRuntime = .docker },
        "containerd": config { config in
            config.containerd = ContainerdSpec()
            config.containerd?.logLevel = "debug"
        },
        "bootstrapper": { $0 = Samples.withKubeadm($0) },
        "podMTU": config { $0.podMTU = 1400 },
        "upstreamNameservers": config { $0.upstreamNameservers = ["192.0.2.1"] },
        "egressProxy": config { $0.egressProxy = EgressProxy(url: "http://proxy:3128", excludes: []) },
        "trustBundle": config { $0.trustBundle = "certificate\n" },
        "endsAtMirrors": config { $0.endsAtMirrors = true },
        "assets": config { $0.assets["kubelet"] = other },
        "arm64Assets": config { $0.arm64Assets = $0.assets },
        "architectures": config { $0.architectures = [.amd64, .arm64] },
        "assetsSealed": config { $0.assetsSealed = true },
        "files": config { $0.files?.append(file("/etc/systemd/system/kubelet.service.d/a.conf", "[Service]\n")) },
        "packages": config { $0.packages = ["jq"] },
        "nodeLabels": config { $0.nodeLabels["team"] = "blue" },
        "taints": config { $0.taints.append("a=b:NoSchedule") },
        "sysctls": config { $0.sysctls["vm.max_map_count"] = "1" },
        "flags": config { $0.flags["kubelet"]?["max-pods"] = "50" },
        "usesGossip": { inputs in
            inputs.config.usesGossip = true
            write(secret: NodeConfig.gossipSecret, "a", in: &inputs)
        },
        "imageKeys": config { $0.imageKeys = ["a"] },
        "mounts": config { $0.mounts = ["/sys/fs/bpf": "bpf"] },
        "addonDigests": config { $0.addonDigests = ["network": "b"] },
        "privateDirectories": config { $0.privateDirectories = ["/opt/claims"] },
        "addonChains": config { $0.addonChains = [] },
        "kubeletConfiguration": config { $0.kubeletConfiguration = ["shutdownGracePeriod": "30s"] },
        "tasks": config { $0.tasks = [task("b")] },
        "images": config { $0.images = ["pause": "example.com/pause:1"] },
        "cloudRegistries": config { $0.cloudRegistries = ["*.example.com"] },
        "timeServers": config { $0.timeServers = [] },
        "updatePolicy": config { $0.updatePolicy = .external },
        "hasNodeBalancer": config { $0.hasNodeBalancer = true },
        "enforcesPolicies": config { $0.enforcesPolicies = true },
        "reservesMemory": config { $0.reservesMemory = true },
        "hasNodeDefaults": config { $0.hasNodeDefaults = true },
        "nodeup": config { $0.nodeup = ["amd64": other] },
        "maxUnavailable": config { $0.maxUnavailable = "2" },
    ]

    private static let keys: [String: Change] = [
        "certificateAuthorities": config { $0.certificateAuthorities["kubernetes-ca"] = "rotated\n" },
        "signingPairs": rotate("service-account", promoting: true),
        "trustedPairs": rotate("service-account", promoting: false),
        "keysetRevisions": config { $0.keysetRevisions = ["kubernetes-ca": 2] },
        "kubeletSigner": config { $0.kubeletSigner = "rotated\n" },
        "secrets": { write(secret: "dockerconfig", #"{"auths": {}}"#, in: &$0) },
        "secretDigests": { write(secret: "provider", "b", in: &$0) },
        "hasMachineKeys": config { $0.hasMachineKeys = nil },
        "readerKeys": { inputs in
            inputs.config.readerKeys = ["2", "1"]
            inputs.laterEncryptionKeys = ["2": "later"]
        },
        "endpointKeys": config { $0.endpointKeys = [Data([1])] },
    ]

    private static let network: [String: Change] = [
        "network.apiHost": config { $0.network.apiHost = "api.example.com" },
        "network.apiPort": config { $0.network.apiPort = 6443 },
        "network.apiAddress": config { $0.network.apiAddress = "10.0.0.254" },
        "network.podCIDR": config { $0.network.podCIDR = "100.112.0.0/12" },
        "network.serviceCIDR": config { $0.network.serviceCIDR = "100.64.0.0/14" },
        "network.apiServiceAddress": config { $0.network.apiServiceAddress = "100.64.0.2" },
        "network.dnsAddress": config { $0.network.dnsAddress = "100.64.0.11" },
        "network.dnsDomain": config { $0.network.dnsDomain = "example.local" },
        "network.hasExternalCNI": config { $0.network.hasExternalCNI = true },
        "network.podNetwork": config { $0.network.podNetwork = "cilium" },
    ]

    private static let controlPlane: [String: Change] = [
        "controlPlane.etcdClusters": plane {
            $0.etcdClusters.append(.init(name: "events", version: "3.4.23", members: ["a"]))
        },
        "controlPlane.apiServerNames": plane { $0.apiServerNames = [] },
        "controlPlane.addons": plane { $0.addons = ["a"] },
        "controlPlane.dns": plane { $0.dns = ClusterDNSConfig() },
        "controlPlane.nodeMarks": plane { $0.nodeMarks = [:] },
        "controlPlane.encryptsSecrets": plane { $0.encryptsSecrets = false },
        "controlPlane.resources": plane { $0.resources = ["kube-apiserver": PodResources(requests: ["cpu": "1"])] },
        "controlPlane.omitsKubeProxy": plane { $0.omitsKubeProxy = true },
        "controlPlane.terminationQueue": plane { $0.terminationQueue = "queue" },
        "controlPlane.termination": plane { $0.termination = TerminationSettings() },
        "controlPlane.variables": plane { $0.variables = ["kube-apiserver": [["name": "A", "value": "b"]]] },
        "controlPlane.tokenWebhook": plane {
            $0.tokenWebhook = .init(url: "https://127.0.0.1:1/", directory: "/srv/a")
        },
        "controlPlane.names": plane { $0.names = .init(zone: "a", zoneID: nil, owner: "a", publicName: "a") },
        "controlPlane.awaitsSnapshot": plane { $0.awaitsSnapshot = true },
        "controlPlane.drain": plane { $0.drain = DrainSettings(deregistration: 5) },
        "controlPlane.maintenance": plane { $0.maintenance = MaintenanceConfig() },
        "controlPlane.publishesPolicies": plane { $0.publishesPolicies = true },
        "controlPlane.pinsLocalClaims": plane { $0.pinsLocalClaims = true },
        "controlPlane.parkedMembers": plane { $0.parkedMembers = ["c"] },
    ]

    private static let etcdCluster: [String: Change] = [
        "etcd.name": etcd { $0.name = "events" },
        "etcd.version": etcd { $0.version = "3.5.30" },
        "etcd.volumeLabel": etcd { $0.volumeLabel = "other" },
        "etcd.members": etcd { $0.members = ["a", "b", "c"] },
        "etcd.clientPort": etcd { $0.clientPort = 4001 },
        "etcd.peerPort": etcd { $0.peerPort = 4002 },
        "etcd.backupRecipients": etcd { $0.backupRecipients = [] },
        "etcd.backupInterval": etcd { $0.backupInterval = 60 },
        "etcd.backupRetentionDays": etcd { $0.backupRetentionDays = 1 },
        "etcd.milliCPU": etcd { $0.milliCPU = 500 },
        "etcd.memoryBytes": etcd { $0.memoryBytes = 1 << 30 },
        "etcd.metricsURLs": etcd { $0.metricsURLs = ["http://0.0.0.0:2381"] },
        "etcd.quotaBytes": etcd { $0.quotaBytes = 1 << 30 },
        "etcd.variables": etcd { $0.variables = ["ETCD_LOG_LEVEL": "debug"] },
        "etcd.backupStore": etcd { $0.backupStore = "s3://second" },
    ]

    private static let further: [String: Change] = [
        "a minor": config { $0.kubernetesVersion = "1.29.4" },
        "a file of kubelet": change(file: "/srv/kubelet"),
        "a file that a secret of kubelet names": change(file: "/srv/named-by-secret"),
        "a file of the API server": change(file: "/srv/authorization"),
        "a secret of the API server": { write(secret: "tokens", "b", in: &$0) },
        "a flag of the scheduler": config { $0.flags["kube-scheduler"] = ["v": "4"] },
        "an image of the API server": config { $0.images = ["kube-apiserver": "example.com/kube-apiserver:v1.34.3"] },
        "the name of the sandbox's archive": config { $0.assets["pause"]?.image = "example.com/pause:2" },
        "the name of the API server's archive": config { $0.assets["kube-apiserver"]?.image = "example.com/server:2" },
        "etcd's authority": config { $0.certificateAuthorities["etcd-clients-ca"] = "rotated\n" },
        "a release of containerd": config { $0.assets["containerd"] = other },
        "a release of runc": config { $0.assets["runc"] = other },
        "a mirror": config { config in
            config.containerd = ContainerdSpec()
            config.containerd?.registryMirrors = ["*": ["https://mirror.example.com"]]
        },
        "a sysctl that kubelet protects": config { $0.sysctls["vm.overcommit_memory"] = "0" },
    ]
}
