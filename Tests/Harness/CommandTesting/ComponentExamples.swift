// SPDX-License-Identifier: Apache-2.0
import Core

@testable import ClusterAPI
@testable import NodeAPI

/// Well-formed values for the settings of Kubernetes' components.
enum ComponentExamples {
    /// By field, or by flag, where the type is not enough to choose one.
    static let values: [String: JSONValue] = [
        "allowedUnsafeSysctls": ["net.core.somaxconn"], "auditLogFormat": "json", "auditLogPath": "/var/log/a",
        "strictTransportSecurityDirectives": ["preload"], "authorizationMode": "Webhook", "cpuManagerPolicy": "none",
        "additionalServiceAccountIssuers": ["https://a.example.com"], "auditWebhookBatchThrottleQps": "2.5",
        "auditWebhookMode": "blocking", "disableAdmissionPlugins": ["AlwaysPullImages"],
        "enableAdmissionPlugins": ["PodNodeSelector"], "enforceNodeAllocatable": "pods",
        "evictionSoft": "pid.available<1",
        "imageGCHighThresholdPercent": 90, "ipvsExcludeCidrs": ["10.0.0.0/8"], "ipvsScheduler": "lc",
        "kubeReservedCgroup": "/a", "nodeCIDRMaskSize": 25, "oidcIssuerURL": "https://b.example.com",
        "oidcRequiredClaim": ["a=b"], "proxyMode": "ipvs", "resolvConf": "/a", "systemReservedCgroup": "/a",
        "tlsCipherSuites": ["TLS_AES_128_GCM_SHA256"], "tlsMinVersion": "VersionTLS13", "topologyManagerPolicy": "none",
        "cpuLimit": "2", "cpuRequest": "300m", "networkPluginMTU": 1400, "featureGates": ["AllBeta": "true"],
        "kubeReserved": ["cpu": "1"], "systemReserved": ["cpu": "1"], "evictionHard": "pid.available<1",
        "evictionMinimumReclaim": "pid.available=1", "evictionSoftGracePeriod": "pid.available=1s",
        "containerLogMaxSize": "7Mi", "runtimeConfig": ["api/all": "true"], "metricsBindAddress": "0.0.0.0",
        "serviceNodePortRange": "28000-32767", "logFormat": "text", "hairpinMode": "none",
        "memorySwapBehavior": "LimitedSwap",
        "podManifestPath": "/etc/kubernetes/manifests", "serviceAccountIssuer": "https://a.example.com",
        "serviceAccountJWKSURI": "https://a.example.com/keys", "kubeAPIQPS": 7, "qps": 7, "goawayChance": "0.01",
        "horizontalPodAutoscalerTolerance": "0.2", "clusterDNS": "169.254.20.10", "bindAddress": "0.0.0.0",
        "admissionControl": ["PodNodeSelector"], "appendAdmissionPlugins": ["LimitRanger"],
        "kubeletPreferredAddressTypes": ["Hostname"], "watchCacheSizes": ["pods#0"], "cgroupRoot": "/",
        "kubeletCgroups": "/a", "runtimeCgroups": "/a", "systemCgroups": "/a", "volumePluginDirectory": "/a",
        "seccompProfileRoot": "/a", "authorizationAlwaysAllowPaths": ["/metrics"],
        "extraArgs": ["vmodule": "a=1"], "extraConfig": ["podsPerCore": 7], "env": [["name": "GOGC", "value": "80"]],
        "crashLoopBackOffMaxContainerRestartPeriod": "1m0s", "shutdownGracePeriodCriticalPods": "7s",
        "imageMaximumGCAge": "168h0m0s", "cpuCFSQuotaPeriod": "100ms", "minResyncPeriod": "7h0m0s",
        "taints": ["a=b:NoSchedule"], "cidrAllocatorType": "RangeAllocator", "podCIDR": "100.112.0.0/12",
        "leaderElection.leaderElectResourceLock": "leases", "detect-local-mode": "NodeCIDR",
        "bind-address": "0.0.0.0", "healthz-bind-address": "0.0.0.0:10256", "kube-api-content-type": "application/json",
        "logging-format": "text",
        "nodeport-addresses": ["10.0.0.0/8"], "pod-bridge-interface": "cni0", "pod-interface-name-prefix": "veth",
        "show-hidden-metrics-for-version": "", "vmodule": "a=1",
    ]

    /// The example of a setting, unless its type says enough.
    static func special(for setting: ComponentSetting) -> JSONValue? {
        guard setting.namesFile else { return values[setting.field ?? setting.flag ?? ""] }
        return setting.kind == .flags ? ["/srv/a.yaml"] : "/srv/a.yaml"
    }

    private static func value(for setting: ComponentSetting, in table: FlagTable) -> JSONValue {
        if let value = special(for: setting) { return value }
        var field: Schema.Field? = Schema.Field(kind: .object, type: table.section)
        for name in (setting.field ?? "").split(separator: ".") {
            field = Schema.kops.types[field?.type ?? ""]?[String(name)]
        }
        return switch setting.kind {
        case .bool: true
        case .int: 7
        case .list, .flags: ["x"]
        default: setting.field == nil || field?.kind == .duration ? "7m0s" : "x"
        }
    }

    /// The settings that reach a component of a release as a flag or a key, each with its example.
    static func all(of component: Component, in minor: Int) -> [(setting: ComponentSetting, value: JSONValue)] {
        let table = FlagTable.of(component)
        return table.settings.filter { $0.takesEffect && $0.minors.contains(minor) && ($0.flag ?? $0.key) != nil }
            .map { ($0, value(for: $0, in: table)) }
    }

    /// A cluster that has all of them, although they do not go together.
    static func cluster(withAllOf version: String) throws -> ResolvedCluster {
        var cluster = try SampleSpecs.resolved("", kubernetes: version)
        func fields(of component: Component) -> [String: FlagValue] {
            var document: JSONValue = [:]
            for (setting, value) in all(of: component, in: cluster.kubernetesVersion.minor) {
                let text = JSONValue.string((value.array?.first ?? value).scalarText ?? "")
                document = document.setting(
                    setting.field ?? "extraArgs.\(setting.flag ?? "")",
                    to: setting.field == nil ? text : value
                )
            }
            var problems: [SpecProblem] = []
            return FlagTable.read(document, of: component, at: SpecPath("spec"), into: &problems)
        }
        cluster.cluster.spec.kubelet = fields(of: .kubelet)
        cluster.cluster.spec.kubeProxy = fields(of: .proxy)
        cluster.cluster.spec.kubeAPIServer = fields(of: .apiServer)
        cluster.cluster.spec.kubeControllerManager = fields(of: .controllerManager)
        cluster.cluster.spec.kubeScheduler = fields(of: .scheduler)
        return cluster
    }
}
