// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The files that kube-proxy reads.
struct KubeProxySettings {
    let config: NodeConfig
    /// Whether pods can be told from machines by their addresses.
    let hasOwnPodRange: Bool

    private static let account = "/var/run/secrets/kubernetes.io/serviceaccount"

    /// The KubeProxyConfiguration, which leaves conntrack's limits to nodeup.
    ///
    /// On a machine that is a container the limits belong to the host, and kube-proxy would exit after failing to set
    /// them.
    func configuration() throws -> JSONValue {
        var document: JSONValue = [
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration",
            "bindAddress": "0.0.0.0",
            "clientConnection": ["kubeconfig": "/var/lib/kube-proxy/kubeconfig.json"],
            "conntrack": ["maxPerCore": 0, "tcpCloseWaitTimeout": "0s", "tcpEstablishedTimeout": "0s"],
            "mode": "iptables",
        ]
        if hasOwnPodRange { document["clusterCIDR"] = .string(config.network.podCIDR) }
        // Only the verbosity still works as a flag next to `--config`.
        for (flag, value) in config.flags["kube-proxy"] ?? [:] where flag != "v" {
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
    var kubeconfig: JSONValue {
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
}
