// SPDX-License-Identifier: Apache-2.0

/// The fields of kubelet and kube-proxy.
enum KubeletDescriptions {
    static let rows = """
        kubelet = kubelet's own
            allowedUnsafeSysctls # Lists the unsafe kernel parameters that pods may set.
            anonymousAuth = `false` # Admits requests without credentials to kubelet's API.
            authenticationTokenWebhook = `true` # Accepts tokens at kubelet's API, which the API server checks.
            authenticationTokenWebhookCacheTtl # Sets how long the check of a token is remembered.
            authorizationMode = `Webhook` # Says how requests to kubelet's API are authorised.
            cgroupRoot # Sets the cgroup below which pods run.
            clusterDNS = the address of the cluster's DNS server # Sets the name server that pods get.
            containerLogMaxFiles # Sets how many log files each container keeps.
            containerLogMaxSize # Sets the size at which a container's log is rotated.
            cpuCFSQuota # Enforces the CPU limits of containers.
            cpuCFSQuotaPeriod # Sets the period over which CPU limits are enforced.
            cpuManagerPolicy # With static, gives guaranteed pods CPUs of their own, which needs some reserved CPU.
            crashLoopBackOffMaxContainerRestartPeriod # Limits the wait before a crashing container is restarted.
            enableCadvisorJsonEndpoints # Serves cAdvisor's statistics as JSON.
            enableDebuggingHandlers # Serves logs, exec and port forwarding.
            enforceNodeAllocatable # Lists the reservations that are enforced, separated by commas.
            eventBurst # Sets how many Events kubelet may send in a burst.
            eventQPS # Limits the Events that kubelet sends in a second, by its flag.
            eventRecordQPS # Limits the Events that kubelet sends in a second, in its configuration file.
            evictionHard = kubelet's own, but no limit for disks in a container # Sets the shortages at which pods are evicted at once, such as memory.available<100Mi.
            evictionMaxPodGracePeriod # Limits the seconds that pods get to stop in a soft eviction.
            evictionMinimumReclaim # Sets how much an eviction frees beyond its threshold.
            evictionPressureTransitionPeriod # Sets how long a node reports pressure after it has ended.
            evictionSoft # Sets the shortages at which pods are evicted after a grace period.
            evictionSoftGracePeriod # Sets how long each shortage of evictionSoft may last.
            experimentalAllocatableIgnoreEviction # Leaves the thresholds of eviction out when a node's allocatable resources are computed.
            extraArgs = none # Passes any other flags to kubelet, by their names without dashes.
            extraConfig = none # Is merged into kubelet's configuration file.
            failSwapOn = kubelet's own, but false in a container # Keeps kubelet from starting on a machine with swap.
            featureGates # Turns features of kubelet on or off.
            hairpinMode # Says how a pod reaches itself through its own Service.
            housekeepingInterval # Sets how often the containers' statistics are collected.
            imageGCHighThresholdPercent = kubelet's own, but 100 in a container # Sets the use of the disk at which unused images are deleted.
            imageGCLowThresholdPercent # Sets the use of the disk down to which unused images are deleted.
            imageMaximumGCAge # Deletes images that have been unused for this long.
            imageMinimumGCAge # Keeps unused images for at least this long.
            imagePullProgressDeadline # Cancels docker's pull of an image after this long without progress.
            kernelMemcgNotification # Has the kernel report a shortage of memory, instead of polling for it.
            kubeAPIQPS # Limits kubelet's requests to the API in a second.
            kubeReserved = none, except on control planes that run pods # Keeps these resources from pods, for kubelet and the container runtime.
            kubeReservedCgroup # Names the cgroup on which kubeReserved is enforced.
            kubeletCgroups # Names the cgroup in which kubelet runs.
            logFormat # Chooses text or json for kubelet's log.
            logLevel # Sets how much kubelet logs.
            maxParallelImagePulls # Limits the images that are pulled at once.
            maxPods # Limits the pods on a node.
            memorySwapBehavior # Says whether pods may use swap.
            networkPluginMTU = what suits the machine's interface # Sets the MTU of the pods' interfaces under kubenet.
            nodeLabels = none # Puts these labels on the Nodes.
            nodeLeaseDurationSeconds # Sets how long the Lease that shows a node alive is valid.
            nodeStatusUpdateFrequency = `4s` # Sets how often kubelet computes its node's status.
            podCIDR # Sets the pods' range for a kubelet that has none from its Node.
            podInfraContainerImage = the pause image of the Kubernetes release # Names the image of the pods' sandboxes.
            podManifestPath = /etc/kubernetes/manifests on control planes, and none on workers # Sets the folder of static pods.
            podPidsLimit = `16384` # Limits the processes in a pod.
            protectKernelDefaults = true, unless sysctlParameters change what kubelet expects # Makes kubelet fail instead of changing kernel parameters.
            readOnlyPort = `0` # Serves kubelet's state without authentication at this port; 0 turns that off.
            registryBurst # Sets how many pulls of images may begin in a burst.
            registryPullQPS # Limits the pulls of images that begin in a second.
            resolvConf = the file with the machine's real name servers # Names the file from which pods get the outside's name servers.
            rotateCertificates = `true` # Renews kubelet's client certificate before it expires.
            runtimeCgroups # Names the cgroup in which the container runtime runs.
            runtimeRequestTimeout # Sets how long kubelet waits for the container runtime.
            seccompDefault = true where the release has it without a feature gate # Runs containers with the runtime's seccomp profile unless they name another.
            seccompProfileRoot # Sets the folder of seccomp profiles.
            serializeImagePulls = `false` # Pulls one image at a time.
            shutdownGracePeriod = 30s in a new cluster, except with amazonvpc or Kubernetes 1.20 # Delays a machine's shutdown for this long, so that its pods can stop.
            shutdownGracePeriodCriticalPods = 10s along with the default shutdownGracePeriod # Keeps this last part of shutdownGracePeriod for critical pods.
            streamingConnectionIdleTimeout # Closes an idle exec or port forwarding after this long.
            systemCgroups # Names the cgroup for the machine's other processes.
            systemReserved = none, except on control planes that run pods # Keeps these resources from pods, for the operating system.
            systemReservedCgroup # Names the cgroup on which systemReserved is enforced.
            taints = none # Puts these taints on the Nodes, each written as key=value:Effect.
            tlsCipherSuites = those with ECDHE, and AES-GCM or ChaCha20 # Lists the cipher suites that kubelet accepts for TLS 1.2.
            tlsMinVersion # Sets the oldest version of TLS that kubelet accepts.
            topologyManagerPolicy # Says how strictly a pod's CPUs and devices have to share a NUMA node.
            volumePluginDirectory # Sets the folder of FlexVolume plugins.
            volumeStatsAggPeriod # Sets how often the use of volumes is measured.
        kubeProxy = kube-proxy's own
            bindAddress = `0.0.0.0` # Sets the address from which kube-proxy learns its node's address and family.
            conntrackMaxPerCore = 0, or 32768 with conntrackMin # Sets how many connections the kernel tracks for each CPU; 0 leaves its limit alone.
            conntrackMin # Sets the fewest connections that the kernel can track.
            cpuRequest = `100m` # Sets the CPU time that is reserved for kube-proxy on each node.
            enabled = `true` # With false, runs no kube-proxy, so the pod network has to serve Services.
            ipvsExcludeCidrs # Lists the networks whose IPVS rules kube-proxy leaves alone.
            ipvsMinSyncPeriod # Sets the least time between two changes of the IPVS rules.
            ipvsScheduler # Chooses how IPVS picks the backend of a Service.
            ipvsSyncPeriod # Sets how often all IPVS rules are written again.
            masqueradeAll # Masquerades all traffic to Services.
            metricsBindAddress # Sets the address and the port of kube-proxy's metrics.
            proxyMode = `iptables` # Chooses iptables, ipvs or nftables for the rules of Services.
        """
}
