// SPDX-License-Identifier: Apache-2.0

/// The settings of kubelet; ``Schema/Field`` has the notation.
enum KubeletFields {
    static let rows = """
        kubelet = kubelet's own
            allowPrivileged bool ours=true remedy: remove it, it is always on
            allowedUnsafeSysctls texts --allowed-unsafe-sysctls alsoConfig rule=unsafeSysctl shown # Lists the unsafe kernel parameters that pods may set.
            anonymousAuth bool --anonymous-auth = `false` # Admits requests without credentials to kubelet's API.
            apiServers text until=19
            authenticationTokenWebhook bool --authentication-token-webhook = `true` # Accepts tokens at kubelet's API, which the API server checks.
            authenticationTokenWebhookCacheTtl duration --authentication-token-webhook-cache-ttl # Sets how long the check of a token is remembered.
            authorizationMode text --authorization-mode oneOf=AlwaysAllow|Webhook shown = `Webhook` # Says how requests to kubelet's API are authorised.
            babysitDaemons bool until=19
            bootstrapKubeconfig text --bootstrap-kubeconfig ours=/var/lib/kubelet/bootstrap-kubeconfig
            cgroupDriver text --cgroup-driver config=cgroupDriver ours=systemd shown remedy: remove it, it is detected
            cgroupRoot text --cgroup-root alsoConfig rule=path orEmpty # Sets the cgroup below which pods run.
            clientCaFile text noop=/srv/kubernetes/ca.crt --client-ca-file config=authentication.x509.clientCAFile ours=/etc/kubernetes/pki/ca.crt
            cloudProvider text shown idle: nodeup gives each node its cloud's ID and labels
            clusterDNS text --cluster-dns alsoConfig rule=addresses = the address of the cluster's DNS server # Sets the name server that pods get.
            clusterDomain text --cluster-domain config=clusterDomain ours=$domain remedy: set spec.clusterDNSDomain
            configureCbr0 bool until=19
            containerLogMaxFiles int --container-log-max-files alsoConfig range=2... # Sets how many log files each container keeps.
            containerLogMaxSize text --container-log-max-size alsoConfig rule=quantity shown # Sets the size at which a container's log is rotated.
            cpuCFSQuota bool --cpu-cfs-quota alsoConfig # Enforces the CPU limits of containers.
            cpuCFSQuotaPeriod duration --cpu-cfs-quota-period alsoConfig # Sets the period over which CPU limits are enforced.
            cpuManagerPolicy text --cpu-manager-policy alsoConfig oneOf=none|static noop="" shown # With static, gives guaranteed pods CPUs of their own, which needs some reserved CPU.
            crashLoopBackOffMaxContainerRestartPeriod duration config=crashLoopBackOff.maxContainerRestartPeriod from=32 gate=KubeletCrashLoopBackOffMax:35 # Limits the wait before a crashing container is restarted.
            dockerDisableSharedPID bool until=19
            enableCadvisorJsonEndpoints bool --enable-cadvisor-json-endpoints until=20 # Serves cAdvisor's statistics as JSON.
            enableCustomMetrics bool until=19
            enableDebuggingHandlers bool --enable-debugging-handlers alsoConfig # Serves logs, exec and port forwarding.
            enforceNodeAllocatable text --enforce-node-allocatable alsoConfig rule=reservations shown # Lists the reservations that are enforced, separated by commas.
            eventBurst int --event-burst alsoConfig # Sets how many Events kubelet may send in a burst.
            eventQPS int --event-qps # Limits the Events that kubelet sends in a second, by its flag.
            eventRecordQPS int config=eventRecordQPS # Limits the Events that kubelet sends in a second, in its configuration file.
            evictionHard text --eviction-hard alsoConfig rule=thresholds shown = kubelet's own, but no limit for disks in a container # Sets the shortages at which pods are evicted at once, such as memory.available<100Mi.
            evictionMaxPodGracePeriod int --eviction-max-pod-grace-period alsoConfig range=-1... # Limits the seconds that pods get to stop in a soft eviction.
            evictionMinimumReclaim text --eviction-minimum-reclaim alsoConfig rule=reclaims shown # Sets how much an eviction frees beyond its threshold.
            evictionPressureTransitionPeriod duration --eviction-pressure-transition-period alsoConfig # Sets how long a node reports pressure after it has ended.
            evictionSoft text --eviction-soft alsoConfig rule=thresholds shown # Sets the shortages at which pods are evicted after a grace period.
            evictionSoftGracePeriod text --eviction-soft-grace-period alsoConfig rule=gracePeriods shown # Sets how long each shortage of evictionSoft may last.
            experimentalAllocatableIgnoreEviction bool --experimental-allocatable-ignore-eviction # Leaves the thresholds of eviction out when a node's allocatable resources are computed.
            experimentalAllowedUnsafeSysctls texts until=19 remedy: use allowedUnsafeSysctls
            extraArgs map elsewhere = none # Passes any other flags to kubelet, by their names without dashes.
            extraConfig any elsewhere = none # Is merged into kubelet's configuration file.
            failSwapOn bool --fail-swap-on alsoConfig = kubelet's own, but false in a container # Keeps kubelet from starting on a machine with swap.
            featureGates map --feature-gates alsoConfig rule=truth keys=gate shown # Turns features of kubelet on or off.
            hairpinMode text --hairpin-mode alsoConfig oneOf=promiscuous-bridge|hairpin-veth|none # Says how a pod reaches itself through its own Service.
            hostnameOverride text --hostname-override ours= remedy: remove it, a node has the name of its machine
            housekeepingInterval duration --housekeeping-interval # Sets how often the containers' statistics are collected.
            imageGCHighThresholdPercent int --image-gc-high-threshold alsoConfig range=0...100 = kubelet's own, but 100 in a container # Sets the use of the disk at which unused images are deleted.
            imageGCLowThresholdPercent int --image-gc-low-threshold alsoConfig range=0...100 # Sets the use of the disk down to which unused images are deleted.
            imageMaximumGCAge duration config=imageMaximumGCAge from=29 gate=ImageMaximumGCAge:30 # Deletes images that have been unused for this long.
            imageMinimumGCAge duration --minimum-image-ttl-duration alsoConfig # Keeps unused images for at least this long.
            imagePullProgressDeadline duration --image-pull-progress-deadline until=23 # Cancels docker's pull of an image after this long without progress.
            kernelMemcgNotification bool --kernel-memcg-notification alsoConfig # Has the kernel report a shortage of memory, instead of polling for it.
            kubeAPIQPS int --kube-api-qps alsoConfig # Limits kubelet's requests to the API in a second.
            kubeReserved map --kube-reserved alsoConfig rule=quantity keys=resource shown = none, except on control planes that run pods # Keeps these resources from pods, for kubelet and the container runtime.
            kubeReservedCgroup text --kube-reserved-cgroup alsoConfig rule=path orEmpty shown # Names the cgroup on which kubeReserved is enforced.
            kubeconfigPath text --kubeconfig ours=/var/lib/kubelet/kubeconfig
            kubeletCgroups text --kubelet-cgroups alsoConfig rule=path orEmpty # Names the cgroup in which kubelet runs.
            logFormat text --logging-format oneOf=text|json # Chooses text or json for kubelet's log.
            logLevel int --v # Sets how much kubelet logs.
            maxParallelImagePulls int config=maxParallelImagePulls from=27 range=1... # Limits the images that are pulled at once.
            maxPods int --max-pods alsoConfig # Limits the pods on a node.
            memorySwapBehavior text config=memorySwap.swapBehavior from=22 gate=NodeSwap:30 oneOf=NoSwap|LimitedSwap|UnlimitedSwap # Says whether pods may use swap.
            networkPluginMTU int elsewhere range=576...65535 = what suits the machine's interface # Sets the MTU of the pods' interfaces under kubenet.
            networkPluginName text --network-plugin ours=cni|kubenet remedy: set spec.networking
            nodeLabels map elsewhere rule=labelValue keys=labelKey shown = none # Puts these labels on the Nodes.
            nodeLeaseDurationSeconds int config=nodeLeaseDurationSeconds range=1... # Sets how long the Lease that shows a node alive is valid.
            nodeStatusReportFrequency duration config=nodeStatusReportFrequency = `5m0s` # Sets how often kubelet reports its node's status while nothing changes.
            nodeStatusUpdateFrequency duration --node-status-update-frequency alsoConfig = `4s` # Sets how often kubelet computes its node's status.
            nonMasqueradeCIDR text ours=$shared shown remedy: set spec.nonMasqueradeCIDR
            nvidiaGPUs int until=19
            podCIDR text --pod-cidr alsoConfig rule=network shown # Sets the pods' range for a kubelet that has none from its Node.
            podInfraContainerImage text elsewhere rule=image = the pause image of the Kubernetes release # Names the image of the pods' sandboxes.
            podManifestPath text --pod-manifest-path oneOf=/etc/kubernetes/manifests = /etc/kubernetes/manifests on control planes, and none on workers # Sets the folder of static pods.
            podPidsLimit int --pod-max-pids alsoConfig range=-1... = `16384` # Limits the processes in a pod.
            protectKernelDefaults bool --protect-kernel-defaults alsoConfig = true, unless sysctlParameters change what kubelet expects # Makes kubelet fail instead of changing kernel parameters.
            readOnlyPort int --read-only-port alsoConfig range=0...65535 = `0` # Serves kubelet's state without authentication at this port; 0 turns that off.
            reconcileCIDR bool until=19
            registerNode bool --register-node config=registerNode ours=true
            registerSchedulable bool ours=true remedy: set taints in the instance group
            registryBurst int --registry-burst alsoConfig # Sets how many pulls of images may begin in a burst.
            registryPullQPS int --registry-qps alsoConfig # Limits the pulls of images that begin in a second.
            requireKubeconfig bool ours=true
            resolvConf text --resolv-conf alsoConfig rule=path orEmpty shown = the file with the machine's real name servers # Names the file from which pods get the outside's name servers.
            rootDir text --root-dir ours=/var/lib/kubelet remedy: mount a disk at /var/lib/kubelet with the group's volumeMounts
            rotateCertificates bool --rotate-certificates alsoConfig = `true` # Renews kubelet's client certificate before it expires.
            runtimeCgroups text --runtime-cgroups rule=path orEmpty # Names the cgroup in which the container runtime runs.
            runtimeRequestTimeout duration --runtime-request-timeout alsoConfig # Sets how long kubelet waits for the container runtime.
            seccompDefault bool --seccomp-default alsoConfig from=22 gate=SeccompDefault:25 = true where the release has it without a feature gate # Runs containers with the runtime's seccomp profile unless they name another.
            seccompProfileRoot text --seccomp-profile-root until=22 rule=path # Sets the folder of seccomp profiles.
            serializeImagePulls bool --serialize-image-pulls alsoConfig = `false` # Pulls one image at a time.
            shutdownGracePeriod duration config=shutdownGracePeriod gate=GracefulNodeShutdown:21 = 30s in a new cluster, except with amazonvpc or Kubernetes 1.20 # Delays a machine's shutdown for this long, so that its pods can stop.
            shutdownGracePeriodCriticalPods duration config=shutdownGracePeriodCriticalPods gate=GracefulNodeShutdown:21 = 10s along with the default shutdownGracePeriod # Keeps this last part of shutdownGracePeriod for critical pods.
            streamingConnectionIdleTimeout duration --streaming-connection-idle-timeout alsoConfig # Closes an idle exec or port forwarding after this long.
            systemCgroups text --system-cgroups alsoConfig rule=path orEmpty # Names the cgroup for the machine's other processes.
            systemReserved map --system-reserved alsoConfig rule=quantity keys=resource shown = some on control planes that run pods, and memory on the workers of a new cluster # Keeps these resources from pods, for the operating system.
            systemReservedCgroup text --system-reserved-cgroup alsoConfig rule=path orEmpty shown # Names the cgroup on which systemReserved is enforced.
            taints texts elsewhere rule=taint shown = none # Puts these taints on the Nodes, each written as key=value:Effect.
            tlsCertFile text --tls-cert-file config=tlsCertFile ours= remedy: remove it, API servers accept only the cluster's own certificates
            tlsCipherSuites texts --tls-cipher-suites alsoConfig rule=cipherSuite shown = those with ECDHE, and AES-GCM or ChaCha20 # Lists the cipher suites that kubelet accepts for TLS 1.2.
            tlsMinVersion text --tls-min-version alsoConfig oneOf=VersionTLS10|VersionTLS11|VersionTLS12|VersionTLS13 orEmpty shown # Sets the oldest version of TLS that kubelet accepts.
            tlsPrivateKeyFile text --tls-private-key-file config=tlsPrivateKeyFile ours=
            topologyManagerPolicy text --topology-manager-policy alsoConfig oneOf=none|best-effort|restricted|single-numa-node noop="" shown # Says how strictly a pod's CPUs and devices have to share a NUMA node.
            volumePluginDirectory text --volume-plugin-dir rule=path # Sets the folder of FlexVolume plugins.
            volumeStatsAggPeriod duration --volume-stats-agg-period alsoConfig # Sets how often the use of volumes is measured.
            - text --cert-dir ours=/var/lib/kubelet/pki
            - text --config ours= remedy: use extraConfig
            - text --container-runtime-endpoint config=containerRuntimeEndpoint ours=unix:///run/containerd/containerd.sock
            - text --healthz-bind-address config=healthzBindAddress ours=127.0.0.1
            - text --healthz-port config=healthzPort ours=10248
            - text --node-ip ours= remedy: remove it, a node has the address of its machine
            - text --node-labels ours= remedy: set nodeLabels in the instance group
            - text --pod-infra-container-image ours= remedy: use podInfraContainerImage
            - text --provider-id config=providerID ours=
            - text --register-with-taints config=registerWithTaints ours= remedy: set taints in the instance group
            - text --rotate-server-certificates config=serverTLSBootstrap ours=true
            - text config=apiVersion ours=kubelet.config.k8s.io/v1beta1
            - text config=kind ours=KubeletConfiguration
            - text config=staticPodPath ours=/etc/kubernetes/manifests
        """

    /// The keys at the top of kubelet's configuration that no row names.
    ///
    /// - Source: `KubeletConfiguration` of `kubelet.config.k8s.io/v1beta1` in Kubernetes 1.37.
    private static let otherKeys = """
        address authorization cgroupsPerQOS configMapAndSecretChangeDetectionStrategy containerLogMaxWorkers
        containerLogMonitorInterval contentType cpuManagerPolicyOptions cpuManagerReconcilePeriod defaultPodSysctls
        enableContentionProfiling enableControllerAttachDetach enableDebugFlagsHandler enableProfilingHandler
        enableServer enableSystemLogHandler enableSystemLogQuery failCgroupV1 fileCheckFrequency httpCheckFrequency
        imagePullCredentialsVerificationPolicy imageServiceEndpoint iptablesDropBit iptablesMasqueradeBit kubeAPIBurst
        localStorageCapacityIsolation logging makeIPTablesUtilChains maxOpenFiles memoryManagerPolicy
        memoryReservationPolicy memoryThrottlingFactor mergeDefaultEvictionSettings nodeStatusMaxImages
        oomScoreAdj podLogsDir podsPerCore port preloadedImagesVerificationAllowlist
        qosReserved reservedMemory reservedSystemCPUs runOnce showHiddenMetricsForVersion
        shutdownGracePeriodByPodPriority singleProcessOOMKill staticPodURL staticPodURLHeader syncFrequency
        tlsCurvePreferences topologyManagerPolicyOptions topologyManagerScope tracing userNamespaces volumePluginDir
        """.split(whereSeparator: \.isWhitespace).map(String.init)

    /// All keys at the top of kubelet's configuration.
    static let keys = Set(otherKeys + FlagTable.kubelet.settings.compactMap(\.topKey)).sorted()
}
