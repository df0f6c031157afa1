// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import SystemPackage

/// kube-proxy on every node, configured by a ConfigMap.
///
/// - Differs: kops runs a static pod with its own key on each node; here it is a DaemonSet with a service account.
struct KubeProxyAddon {
    let config: NodeConfig
    let release: KubernetesRelease

    private static let account = "/var/run/secrets/kubernetes.io/serviceaccount"

    func objects() throws -> [JSONValue] {
        let files: JSONValue = [
            "config.json": .string(try text(configuration())),
            "kubeconfig.json": .string(try text(kubeconfig)),
        ]
        return [
            Manifest.serviceAccount("kube-proxy"),
            Manifest.clusterRoleBinding(
                "kopslite:kube-proxy",
                role: "system:node-proxier",
                subject: Manifest.account("kube-proxy")
            ),
            Manifest.object(
                "ConfigMap",
                name: "kube-proxy",
                labels: ["k8s-app": "kube-proxy"],
                members: ["data": files]
            ),
            Manifest.daemonSet("kube-proxy", pod: pod),
        ]
    }

    private func text(_ document: JSONValue) throws -> String {
        String(decoding: try document.encoded(), as: UTF8.self)
    }

    /// The KubeProxyConfiguration, which leaves conntrack's limits to nodeup.
    ///
    /// On a machine that is a container the limits belong to the host, and kube-proxy would exit after failing to set
    /// them.
    private func configuration() throws -> JSONValue {
        var document: JSONValue = [
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
            "kind": "KubeProxyConfiguration",
            "bindAddress": "0.0.0.0",
            "clientConnection": ["kubeconfig": "/var/lib/kube-proxy/kubeconfig.json"],
            "clusterCIDR": .string(config.network.podCIDR),
            "conntrack": ["maxPerCore": 0, "tcpCloseWaitTimeout": "0s", "tcpEstablishedTimeout": "0s"],
            "mode": "iptables",
        ]
        for (flag, value) in flags.sorted(by: { $0.key < $1.key }) {
            let (group, field, value) = try Self.field(of: flag, value)
            if let group {
                var members = document[group] ?? [:]
                members[field] = value
                document[group] = members
            } else {
                document[field] = value
            }
        }
        return document
    }

    /// The declared flags, except those that still work as flags next to `--config`.
    private var flags: [String: String] { (config.flags["kube-proxy"] ?? [:]).filter { $0.key != Self.verbosity } }
    private static let verbosity = "v"

    /// Converts a flag to a field, because kube-proxy ignores nearly all flags if `--config` is set.
    private static func field(
        of flag: String,
        _ value: String
    ) throws -> (group: String?, field: String, value: JSONValue) {
        let text = JSONValue.string(value)
        let elements = value.split(separator: ",").map(String.init)
        switch flag {
        case "feature-gates":
            let gates = elements.map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
            let members = gates.map { ($0[0], JSONValue.bool($0.last == "true")) }
            return (nil, "featureGates", .object(Dictionary(members, uniquingKeysWith: { $1 })))
        case "ipvs-exclude-cidrs": return ("ipvs", "excludeCIDRs", .array(elements.map { .string($0) }))
        case "ipvs-min-sync-period": return ("ipvs", "minSyncPeriod", text)
        case "ipvs-scheduler": return ("ipvs", "scheduler", text)
        case "ipvs-sync-period": return ("ipvs", "syncPeriod", text)
        case "masquerade-all": return ("iptables", "masqueradeAll", .bool(value == "true"))
        case "metrics-bind-address": return (nil, "metricsBindAddress", text)
        case "proxy-mode": return (nil, "mode", text)
        default:
            throw Failure(
                .permanent,
                code: "flag-unsupported",
                "cannot configure kube-proxy: the flag '\(flag)' is not supported",
                hint: "remove it from spec.kubeProxy"
            )
        }
    }

    /// Uses the API server's host name, because its Service address only works once kube-proxy is running.
    private var kubeconfig: JSONValue {
        let server = "https://\(config.network.apiHost):\(config.network.apiPort)"
        return [
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [
                [
                    "name": "default",
                    "cluster": [
                        "certificate-authority": .string(Self.account + "/ca.crt"), "server": .string(server),
                    ],
                ]
            ],
            "contexts": [["name": "default", "context": ["cluster": "default", "user": "default"]]],
            "current-context": "default",
            "users": [["name": "default", "user": ["tokenFile": .string(Self.account + "/token")]]],
        ]
    }

    private var pod: [String: JSONValue] {
        var command: [JSONValue] = [
            "kube-proxy", "--config=/var/lib/kube-proxy/config.json", "--hostname-override=$(NODE_NAME)",
        ]
        // A pod keeps the hosts file from its start, when the name may still have pointed to the only API server.
        if let address = config.network.apiAddress {
            command.append(.string("--master=https://\(address):\(config.network.apiPort)"))
        }
        if let verbosity = config.flags["kube-proxy"]?[Self.verbosity] { command.append(.string("--v=\(verbosity)")) }
        var mounts: [JSONValue] = [
            ["name": "config", "mountPath": "/var/lib/kube-proxy", "readOnly": true],
            ["name": "xtables-lock", "mountPath": "/run/xtables.lock"],
            ["name": "modules", "mountPath": "/lib/modules", "readOnly": true],
        ]
        var volumes: [JSONValue] = [
            ["name": "config", "configMap": ["name": "kube-proxy"]],
            Manifest.hostPath("xtables-lock", "/run/xtables.lock", type: "FileOrCreate"),
            Manifest.hostPath("modules", "/lib/modules", type: "DirectoryOrCreate"),
        ]
        if config.facts.apiAddress == .perMachine {
            mounts.append(["name": "hosts", "mountPath": "/etc/hosts", "readOnly": true])
            volumes.append(Manifest.hostPath("hosts", NodePaths.hostsCopy.string, type: "File"))
        }
        let container: JSONValue = [
            "name": "kube-proxy",
            "image": .string(AddonSet.image(of: "kube-proxy", in: config, release)),
            "imagePullPolicy": "IfNotPresent",
            "command": .array(command),
            "env": [Manifest.nodeName],
            "resources": ContainerResources(of: .proxy, in: config).document,
            "securityContext": ["privileged": true],
            "volumeMounts": .array(mounts),
        ]
        return [
            "containers": [container],
            "hostNetwork": true,
            "priorityClassName": "system-node-critical",
            "serviceAccountName": "kube-proxy",
            "nodeSelector": ["kubernetes.io/os": "linux"],
            "tolerations": Manifest.tolerateAll,
            "volumes": .array(volumes),
        ]
    }
}
