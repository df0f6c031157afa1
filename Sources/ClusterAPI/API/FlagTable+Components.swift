// SPDX-License-Identifier: Apache-2.0

extension FlagTable {
    /// The flags of a component.
    public static func of(_ component: Component) -> Self {
        switch component {
        case .kubelet: kubelet
        case .proxy: proxy
        case .apiServer: apiServer
        case .controllerManager: controllerManager
        case .scheduler: scheduler
        }
    }

    private static let everywhere: [String: Entry] = [
        "featureGates": Entry(flag: "feature-gates", kind: .map),
        "logLevel": Entry(flag: "v", kind: .int),
    ]

    private static let resources: [String: Kind] = [
        "cpuLimit": .text, "cpuRequest": .text, "memoryLimit": .text, "memoryRequest": .text,
    ]

    private static func table(
        bool: [String: String] = [:],
        int: [String: String] = [:],
        text: [String: String] = [:],
        list: [String: String] = [:],
        map: [String: String] = [:],
        flags: [String: String] = [:],
        pod: [String: Kind] = [:],
        decided: [String: String] = [:]
    ) -> Self {
        var entries = everywhere
        for (kind, names) in [
            (Kind.bool, bool), (.int, int), (.text, text), (.list, list), (.map, map), (.flags, flags),
        ] {
            for (field, flag) in names { entries[field] = Entry(flag: flag, kind: kind) }
        }
        return Self(entries: entries, podFields: pod, decided: decided)
    }

    private static let kubelet = table(
        bool: [
            "anonymousAuth": "anonymous-auth", "authenticationTokenWebhook": "authentication-token-webhook",
            "cpuCFSQuota": "cpu-cfs-quota", "failSwapOn": "fail-swap-on",
            "protectKernelDefaults": "protect-kernel-defaults", "rotateCertificates": "rotate-certificates",
            "serializeImagePulls": "serialize-image-pulls",
        ],
        int: [
            "containerLogMaxFiles": "container-log-max-files",
            "evictionMaxPodGracePeriod": "eviction-max-pod-grace-period",
            "imageGCHighThresholdPercent": "image-gc-high-threshold",
            "imageGCLowThresholdPercent": "image-gc-low-threshold", "maxPods": "max-pods",
            "podPidsLimit": "pod-max-pids", "readOnlyPort": "read-only-port", "registryBurst": "registry-burst",
            "registryPullQPS": "registry-qps",
        ],
        text: [
            "authorizationMode": "authorization-mode", "containerLogMaxSize": "container-log-max-size",
            "cpuCFSQuotaPeriod": "cpu-cfs-quota-period", "cpuManagerPolicy": "cpu-manager-policy",
            "enforceNodeAllocatable": "enforce-node-allocatable",
            "evictionHard": "eviction-hard", "evictionMinimumReclaim": "eviction-minimum-reclaim",
            "evictionPressureTransitionPeriod": "eviction-pressure-transition-period",
            "evictionSoft": "eviction-soft", "evictionSoftGracePeriod": "eviction-soft-grace-period",
            "imageMinimumGCAge": "minimum-image-ttl-duration", "kubeReservedCgroup": "kube-reserved-cgroup",
            "nodeStatusUpdateFrequency": "node-status-update-frequency",
            "resolvConf": "resolv-conf", "runtimeRequestTimeout": "runtime-request-timeout",
            "streamingConnectionIdleTimeout": "streaming-connection-idle-timeout",
            "systemReservedCgroup": "system-reserved-cgroup", "topologyManagerPolicy": "topology-manager-policy",
            "volumeStatsAggPeriod": "volume-stats-agg-period",
        ],
        list: ["allowedUnsafeSysctls": "allowed-unsafe-sysctls"],
        map: ["kubeReserved": "kube-reserved", "systemReserved": "system-reserved"],
        pod: ["networkPluginMTU": .int],
        decided: [
            "nodeLabels": "set nodeLabels in the instance group", "taints": "set taints in the instance group",
            "clusterDNS": "set spec.kubeDNS.serverIP", "clusterDomain": "set spec.clusterDNSDomain",
            "cgroupDriver": "remove it, it is detected", "cgroupRoot": "remove it, it is detected",
            "cloudProvider": "set spec.cloudProvider", "networkPluginName": "set spec.networking",
            "podManifestPath": "remove it", "kubeconfigPath": "remove it", "hostnameOverride": "remove it",
            "nonMasqueradeCIDR": "set spec.nonMasqueradeCIDR", "podInfraContainerImage": "remove it",
            "enableDebuggingHandlers": "remove it, it is always on",
        ]
    )

    private static let proxy = table(
        bool: ["masqueradeAll": "masquerade-all"],
        text: [
            "ipvsMinSyncPeriod": "ipvs-min-sync-period", "ipvsScheduler": "ipvs-scheduler",
            "ipvsSyncPeriod": "ipvs-sync-period", "metricsBindAddress": "metrics-bind-address",
            "proxyMode": "proxy-mode",
        ],
        list: ["ipvsExcludeCidrs": "ipvs-exclude-cidrs"],
        pod: resources.merging(["enabled": .bool]) { $1 },
        decided: [
            "conntrackMaxPerCore": "set net.netfilter.nf_conntrack_max in spec.sysctlParameters",
            "conntrackMin": "set net.netfilter.nf_conntrack_max in spec.sysctlParameters",
            "clusterCIDR": "set spec.podCIDR", "image": "remove it",
            "hostnameOverride": "remove it", "master": "remove it",
        ]
    )

    private static let apiServer = table(
        bool: [
            "anonymousAuth": "anonymous-auth", "enableProfiling": "profiling",
            "auditWebhookBatchThrottleEnable": "audit-webhook-batch-throttle-enable",
        ],
        int: [
            "auditWebhookBatchBufferSize": "audit-webhook-batch-buffer-size",
            "auditWebhookBatchMaxSize": "audit-webhook-batch-max-size",
            "auditWebhookBatchThrottleBurst": "audit-webhook-batch-throttle-burst",
            "auditLogMaxAge": "audit-log-maxage", "auditLogMaxBackups": "audit-log-maxbackup",
            "auditLogMaxSize": "audit-log-maxsize", "maxMutatingRequestsInflight": "max-mutating-requests-inflight",
            "maxRequestsInflight": "max-requests-inflight", "minRequestTimeout": "min-request-timeout",
        ],
        text: [
            "auditLogFormat": "audit-log-format", "auditLogPath": "audit-log-path",
            "auditPolicyFile": "audit-policy-file", "auditWebhookBatchMaxWait": "audit-webhook-batch-max-wait",
            "auditWebhookBatchThrottleQps": "audit-webhook-batch-throttle-qps",
            "auditWebhookConfigFile": "audit-webhook-config-file",
            "auditWebhookInitialBackoff": "audit-webhook-initial-backoff", "auditWebhookMode": "audit-webhook-mode",
            "eventTTL": "event-ttl", "oidcClientID": "oidc-client-id", "oidcGroupsClaim": "oidc-groups-claim",
            "oidcGroupsPrefix": "oidc-groups-prefix", "oidcIssuerURL": "oidc-issuer-url",
            "oidcUsernameClaim": "oidc-username-claim", "oidcUsernamePrefix": "oidc-username-prefix",
            "requestTimeout": "request-timeout", "serviceNodePortRange": "service-node-port-range",
            "tlsMinVersion": "tls-min-version",
        ],
        list: [
            "disableAdmissionPlugins": "disable-admission-plugins",
            "enableAdmissionPlugins": "enable-admission-plugins", "tlsCipherSuites": "tls-cipher-suites",
        ],
        map: ["runtimeConfig": "runtime-config"],
        flags: [
            "additionalServiceAccountIssuers": "service-account-issuer", "oidcRequiredClaim": "oidc-required-claim",
        ],
        pod: resources,
        decided: [
            "authorizationMode": "set spec.authorization", "cloudProvider": "set spec.cloudProvider",
            "serviceClusterIPRange": "set spec.serviceClusterIPRange", "etcdServers": "remove it",
            "image": "remove it", "insecurePort": "remove it, there is none", "securePort": "remove it",
            "allowPrivileged": "remove it, it is always on", "storageBackend": "remove it, it is always etcd3",
        ]
    )

    private static let controllerManager = table(
        bool: ["enableProfiling": "profiling"],
        int: [
            "concurrentDeploymentSyncs": "concurrent-deployment-syncs",
            "concurrentEndpointSyncs": "concurrent-endpoint-syncs",
            // The misspelling is kops'.
            "concurrentHorizontalPodAustoscalerSyncs": "concurrent-horizontal-pod-autoscaler-syncs",
            "concurrentJobSyncs": "concurrent-job-syncs",
            "concurrentNamespaceSyncs": "concurrent-namespace-syncs",
            "concurrentReplicasetSyncs": "concurrent-replicaset-syncs",
            "kubeAPIBurst": "kube-api-burst", "nodeCIDRMaskSize": "node-cidr-mask-size",
            "terminatedPodGCThreshold": "terminated-pod-gc-threshold",
        ],
        text: [
            "attachDetachReconcileSyncPeriod": "attach-detach-reconcile-sync-period",
            "horizontalPodAutoscalerSyncPeriod": "horizontal-pod-autoscaler-sync-period",
            "horizontalPodAutoscalerTolerance": "horizontal-pod-autoscaler-tolerance",
            "minResyncPeriod": "min-resync-period", "nodeMonitorGracePeriod": "node-monitor-grace-period",
            "nodeMonitorPeriod": "node-monitor-period", "tlsMinVersion": "tls-min-version",
        ],
        list: ["controllers": "controllers", "tlsCipherSuites": "tls-cipher-suites"],
        pod: resources,
        decided: [
            "clusterCIDR": "set spec.podCIDR", "clusterName": "remove it, it is always the cluster's name",
            "cloudProvider": "set spec.cloudProvider", "allocateNodeCIDRs": "remove it, it is always on",
            "configureCloudRoutes": "remove it", "image": "remove it", "leaderElection": "remove it, it is always on",
            "useServiceAccountCredentials": "remove it, it is always on",
        ]
    )

    private static let scheduler = table(
        bool: ["enableProfiling": "profiling"],
        int: ["burst": "kube-api-burst"],
        pod: resources,
        decided: [
            "image": "remove it", "leaderElection": "remove it, it is always on", "usePolicyConfigMap": "remove it",
        ]
    )
}
