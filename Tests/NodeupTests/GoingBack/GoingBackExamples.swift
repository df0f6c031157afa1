// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore
import SystemPackage

/// A change of ``UsedMachine/inputs`` for each row of the table that goes back, by the row's key.
enum GoingBackExamples {
    typealias Change = @Sendable (inout NodeInputs) -> Void

    static let downloads = ["containerd", "runc", "kubelet", "pause", "cni-plugins", "protokube"]

    static func contents(of download: String) -> String { "bin/\(download)\tanother program\n" }

    static func asset(_ name: String) -> Asset {
        Asset(sha256: contents(of: name).utf8.sha256, sources: [], image: name == "pause" ? "example.com/pause:2" : nil)
    }

    static func file(_ path: String, _ text: String = "changed") -> NodeFile {
        NodeFile(path: path, mode: 0o600, contents: Data(text.utf8))
    }

    static func task(_ name: String, _ task: JSONValue) -> OperatorTask {
        OperatorTask(name: name, field: "spec.tasks", task: task, stage: .beforeKubelet)
    }

    private static func config(_ edit: @escaping @Sendable (inout NodeConfig) -> Void) -> Change {
        { edit(&$0.config) }
    }

    private static func containerd(_ edit: @escaping @Sendable (inout ContainerdSpec) -> Void) -> Change {
        config { config in
            var spec = ContainerdSpec()
            edit(&spec)
            config.containerd = spec
        }
    }

    static let all: [String: Change] = [machine, kubelet, runtime, programs].reduce(into: [:]) { $0.merge($1) { $1 } }

    private static let programs: [String: Change] = downloads.reduce(into: [:]) { changes, name in
        changes[name] = config { $0.assets[name] = asset(name) }
    }

    private static let machine: [String: Change] = [
        "policies": config { $0.enforcesPolicies = true },
        "sysctls": config {
            $0.sysctls = [
                UsedMachine.ports: "30000 32767", "net.ipv4.ip_local_reserved_ports": "30000-32767",
                // One that it has already, and one of nodeup's own.
                "vm.min_free_kbytes": "3", "net.ipv4.ip_forward": "0",
            ]
        },
        "kernel-defaults": config { $0.sysctls["vm.overcommit_memory"] = "0" },
        "files": config {
            $0.files = [UsedMachine.file.string, "/etc/link", "/etc/declared", "/etc/new/file"].map { file($0) }
        },
        "drop-ins": config { $0.files?.append(file("/etc/systemd/system/kubelet.service.d/a.conf", "[Service]\n")) },
        "tasks": config { $0.tasks = tasks },
        "proxy": config { $0.egressProxy = EgressProxy(url: "http://proxy.example.com:3128", excludes: []) },
        "trust": config { $0.trustBundle = "certificate\n" },
        "last-mirrors": config { $0.endsAtMirrors = true },
        "nodeup": config { $0.nodeup = ["amd64": asset("nodeup")] },
    ]

    private static let hook = "[Service]\nExecStart=/a\n[Install]\nWantedBy=multi-user.target\n"

    private static let tasks: [OperatorTask] = [
        task("file:/etc/motd", ["file": ["path": "/etc/motd", "contents": "ours", "mode": "0600"]]),
        task("file:/etc/issue", ["file": ["path": "/etc/issue", "ensure": "absent"]]),
        task("file:/etc/task", ["file": ["path": "/etc/task", "contents": "ours"]]),
        task("symlink:/etc/other-link", ["symlink": ["path": "/etc/other-link", "target": "task"]]),
        task("sysctl:vm.swappiness", ["sysctl": ["key": "vm.swappiness", "value": "1"]]),
        task("kernelModule:dummy", ["kernelModule": ["name": "dummy"]]),
        task("service:hook.service", ["service": ["name": "hook.service", "definition": .string(hook)]]),
        task("service:cron.service", ["service": ["name": "cron.service", "dropIns": ["a.conf": "[Service]\n"]]]),
    ]

    private static let kubelet: [String: Change] = [
        "worker-minor": config { $0.kubernetesVersion = "1.31.2" },
        "worker-version": config { $0.kubernetesVersion = "1.30.7" },
        "managers": config { $0.flags["kubelet"]?["cpu-manager-policy"] = "static" },
        "evicting-taints": config { $0.taints = ["a=b:NoExecute"] },
        "taints": config { $0.taints = ["a=b:NoSchedule"] },
        "labels": config { $0.nodeLabels["team"] = "blue" },
        "all-labels": config { $0.nodeLabels["node-role.kubernetes.io/edge"] = "" },
        "kubelet-flags": config { $0.flags["kubelet"]?["max-pods"] = "50" },
        "worker-memory": config { $0.reservesMemory = true },
        "kubelet-configuration": config { $0.kubeletConfiguration = ["shutdownGracePeriod": "30s"] },
        "kubelet-files": config { $0.files?.append(file("/srv/kubelet")) },
        "dns-address": config { $0.network.dnsAddress = "100.64.0.11" },
        "dns-domain": config { $0.network.dnsDomain = "example.local" },
        "registries": config { config in
            config.cloudRegistries = ["*.example.com"]
            config.images = ["pause": "registry.example.com/pause:1"]
        },
        "login": { inputs in
            inputs.secrets[RegistryLogin.secret] = Array(#"{"auths": {}}"#.utf8)
            inputs.config.secrets = [RegistryLogin.secret]
            inputs.config.secretDigests = [SecretStore.fileName(RegistryLogin.secret): "1"]
        },
    ]

    private static let runtime: [String: Change] = [
        "containerd-settings": containerd { $0.logLevel = "debug" },
        "mirrors": containerd { $0.registryMirrors = ["*": ["https://mirror.example.com"]] },
        "skip-install": containerd { $0.skipInstall = true },
        "sandbox-image": config { $0.images = ["pause": "example.com/pause:1"] },
    ]
}
