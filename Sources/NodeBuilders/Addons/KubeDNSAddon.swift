// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The cluster's DNS, with the same layout as CoreDNS' own deployment, so that its image can be replaced by any CoreDNS
/// image.
struct KubeDNSAddon {
    let config: NodeConfig
    let release: KubernetesRelease

    private static let labels = ["k8s-app": "kube-dns"]
    private static let selector: JSONValue = ["matchLabels": ["k8s-app": "kube-dns"]]
    private static let ports: [(name: String, port: Int, transport: String)] = [
        ("dns", 53, "UDP"), ("dns-tcp", 53, "TCP"), ("metrics", 9153, "TCP"),
    ]

    var objects: [JSONValue] {
        [
            Manifest.serviceAccount("coredns"),
            Manifest.clusterRole("system:coredns", rules: rules),
            Manifest.clusterRoleBinding("system:coredns", role: "system:coredns", subject: Manifest.account("coredns")),
            Manifest.object("ConfigMap", name: "coredns", members: ["data": ["Corefile": .string(corefile)]]),
            service,
            Manifest.object(
                "PodDisruptionBudget",
                api: release.disruptionBudgetAPI,
                name: "kube-dns",
                labels: Self.labels,
                members: ["spec": ["maxUnavailable": 1, "selector": Self.selector]]
            ),
            deployment,
        ]
    }

    private var rules: [JSONValue] {
        [
            Manifest.rule(["endpoints", "namespaces", "pods", "services"], ["list", "watch"]),
            Manifest.rule(group: "discovery.k8s.io", ["endpointslices"], ["list", "watch"]),
        ]
    }

    private var upstreams: String {
        let servers = config.controlPlane?.dns?.upstreamNameservers ?? []
        return servers.isEmpty ? "/etc/resolv.conf" : servers.joined(separator: " ")
    }

    /// The Corefile, as kubeadm writes it.
    private var corefile: String {
        """
        .:53 {
            errors
            health {
                lameduck 5s
            }
            ready
            kubernetes \(config.network.dnsDomain) in-addr.arpa ip6.arpa {
                pods insecure
                fallthrough in-addr.arpa ip6.arpa
                ttl 30
            }
            prometheus :9153
            forward . \(upstreams) {
                max_concurrent 1000
            }
            cache 30
            loop
            reload
            loadbalance
        }

        """
    }

    private var service: JSONValue {
        let ports = Self.ports.map { entry -> JSONValue in
            ["name": .string(entry.name), "port": .int(entry.port), "protocol": .string(entry.transport)]
        }
        let labels = Self.labels.merging(["kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS"]) {
            $1
        }
        let spec: JSONValue = [
            "clusterIP": .string(config.network.dnsAddress), "ports": .array(ports),
            "selector": ["k8s-app": "kube-dns"],
        ]
        return Manifest.object("Service", name: "kube-dns", labels: labels, members: ["spec": spec])
    }

    private var replicas: Int { config.controlPlane?.dns?.replicas ?? 2 }

    private var deployment: JSONValue {
        // An only replica stays until its successor is ready.
        let pace: JSONValue = ["maxUnavailable": .int(replicas > 1 ? 1 : 0)]
        let spec: JSONValue = [
            "replicas": .int(replicas),
            "selector": Self.selector,
            "strategy": ["type": "RollingUpdate", "rollingUpdate": pace],
            "template": ["metadata": ["labels": ["k8s-app": "kube-dns"]], "spec": .object(pod)],
        ]
        return Manifest.object(
            "Deployment",
            api: "apps/v1",
            name: "coredns",
            labels: Self.labels,
            members: ["spec": spec]
        )
    }

    private var pod: [String: JSONValue] {
        let files: JSONValue = ["name": "coredns", "items": [["key": "Corefile", "path": "Corefile"]]]
        return [
            "affinity": affinity,
            "containers": [container],
            "dnsPolicy": "Default",
            "nodeSelector": ["kubernetes.io/os": "linux"],
            "priorityClassName": "system-cluster-critical",
            "serviceAccountName": "coredns",
            "tolerations": tolerations,
            "volumes": [["name": "config", "configMap": files]],
        ]
    }

    /// Preferences for workers and for nodes without a replica, because any node is better than a pending pod.
    ///
    /// The scheduler rates the two kinds of affinity separately and alike, so on its own the first would not outweigh
    /// the second. An only control plane therefore also repels by its scheduler's pod, and more than all other replicas
    /// on one worker do, each of which counts twice: by its own term and by the new pod's.
    private var affinity: JSONValue {
        var terms: [JSONValue] = [Self.avoiding("kube-dns", weight: 100)]
        if (config.controlPlane?.etcdClusters.first?.members.count ?? 1) <= 1 {
            let weight = max(50 / max(replicas, 1), 1)
            terms = [Self.avoiding("kube-dns", weight: weight), Self.avoiding("kube-scheduler", weight: 100)]
        }
        let roles = ["control-plane", "master"].map { role -> JSONValue in
            ["key": .string("node-role.kubernetes.io/\(role)"), "operator": "DoesNotExist"]
        }
        let workers: JSONValue = ["weight": 100, "preference": ["matchExpressions": .array(roles)]]
        return [
            "nodeAffinity": ["preferredDuringSchedulingIgnoredDuringExecution": .array([workers])],
            "podAntiAffinity": ["preferredDuringSchedulingIgnoredDuringExecution": .array(terms)],
        ]
    }

    private static func avoiding(_ app: String, weight: Int) -> JSONValue {
        let selector: JSONValue = ["matchLabels": ["k8s-app": .string(app)]]
        let term: JSONValue = ["labelSelector": selector, "topologyKey": "kubernetes.io/hostname"]
        return ["weight": .int(weight), "podAffinityTerm": term]
    }

    private var tolerations: JSONValue {
        // Both names of the control plane's taint, because it depends on the release of the nodes.
        [
            ["key": "CriticalAddonsOnly", "operator": "Exists"],
            ["key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"],
            ["key": "node-role.kubernetes.io/master", "effect": "NoSchedule"],
        ]
    }

    private var container: JSONValue {
        let ports = Self.ports.map { entry -> JSONValue in
            ["name": .string(entry.name), "containerPort": .int(entry.port), "protocol": .string(entry.transport)]
        }
        let live: JSONValue = [
            "httpGet": ["path": "/health", "port": 8080], "initialDelaySeconds": 60, "periodSeconds": 10,
            "timeoutSeconds": 5, "failureThreshold": 5,
        ]
        let ready: JSONValue = ["httpGet": ["path": "/ready", "port": 8181], "periodSeconds": 2]
        return [
            "name": "coredns",
            "image": .string(AddonSet.image(of: "kube-dns", in: config, release)),
            "imagePullPolicy": "IfNotPresent",
            "args": ["-conf", "/etc/coredns/Corefile"],
            "livenessProbe": live,
            "readinessProbe": ready,
            "ports": .array(ports),
            "resources": ["requests": ["cpu": "100m", "memory": "70Mi"], "limits": ["memory": "170Mi"]],
            "securityContext": [
                "allowPrivilegeEscalation": false,
                // SETGID is for dnsmasq, the stand-in for CoreDNS, which drops its groups when it starts.
                "capabilities": ["drop": ["ALL"], "add": ["NET_BIND_SERVICE", "SETGID"]],
                "readOnlyRootFilesystem": true,
            ],
            "volumeMounts": [["name": "config", "mountPath": "/etc/coredns", "readOnly": true]],
        ]
    }
}
