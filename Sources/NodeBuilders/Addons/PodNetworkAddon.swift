// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import SystemPackage

/// The pod network, which writes each node's CNI configuration and keeps routes to the pods of all other nodes.
struct PodNetworkAddon {
    let config: NodeConfig
    let release: KubernetesRelease

    private static let name = "pod-network"

    var objects: [JSONValue] {
        let role = "kopslite:pod-network"
        let subject = config.hasPodNetworkImage ? Manifest.account(Self.name) : Manifest.group("system:nodes")
        let access = [
            Manifest.clusterRole(role, rules: [Manifest.rule(["nodes"], ["get", "list", "watch"])]),
            Manifest.clusterRoleBinding(role, role: role, subject: subject),
        ]
        // `nodeup network` does the pod's work, with kubelet's certificate.
        guard config.hasPodNetworkImage else { return access }
        return [Manifest.serviceAccount(Self.name)] + access + [Manifest.daemonSet(Self.name, pod: pod)]
    }

    /// Replaces the API server's Service address with its own address.
    ///
    /// Otherwise the pod would need kube-proxy's rules, and nodes would wait for each other. With several API servers
    /// it has to be their IP address, because a pod keeps the hosts file from its start.
    private var environment: JSONValue {
        [
            Manifest.nodeName,
            ["name": "CLUSTER_CIDR", "value": .string(config.network.podCIDR)],
            ["name": "KUBERNETES_SERVICE_HOST", "value": .string(config.network.apiAddress ?? config.network.apiHost)],
            ["name": "KUBERNETES_SERVICE_PORT", "value": .string(String(config.network.apiPort))],
        ]
    }

    private var pod: [String: JSONValue] {
        let capabilities: JSONValue = ["drop": ["ALL"], "add": ["NET_ADMIN", "NET_RAW"]]
        // Each probe starts runc, which is expensive, and slow on a busy node.
        let ready: JSONValue = [
            "exec": ["command": ["test", "-e", "/run/ready"]], "periodSeconds": 5, "timeoutSeconds": 5,
        ]
        let container: JSONValue = [
            "name": .string(Self.name),
            "image": .string(AddonSet.image(of: Self.name, in: config, release)),
            "imagePullPolicy": "IfNotPresent",
            "env": environment,
            "readinessProbe": ready,
            "resources": ["requests": ["cpu": "20m", "memory": "20Mi"]],
            "securityContext": ["allowPrivilegeEscalation": false, "capabilities": capabilities],
            "volumeMounts": [
                ["name": "cni", "mountPath": .string(NodePaths.cniConfiguration.string)],
                ["name": "xtables-lock", "mountPath": "/run/xtables.lock"],
            ],
        ]
        return [
            "containers": [container],
            "hostNetwork": true,
            "priorityClassName": "system-node-critical",
            "serviceAccountName": .string(Self.name),
            "nodeSelector": ["kubernetes.io/os": "linux"],
            "tolerations": Manifest.tolerateAll,
            "terminationGracePeriodSeconds": 5,
            "volumes": [
                Manifest.hostPath("cni", NodePaths.cniConfiguration.string, type: "DirectoryOrCreate"),
                Manifest.hostPath("xtables-lock", "/run/xtables.lock", type: "FileOrCreate"),
            ],
        ]
    }
}
