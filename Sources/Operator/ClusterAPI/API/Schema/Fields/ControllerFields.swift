// SPDX-License-Identifier: Apache-2.0

/// The settings of the controller manager and of the scheduler; ``Schema/Field`` has the notation.
enum ControllerFields {
    static let rows = """
        kubeControllerManager kubeScheduler = the component's own
            authenticationKubeconfig text --authentication-kubeconfig file rule=path = the kubeconfig that nodeup writes # Names the kubeconfig with which callers of the component's port are identified.
            authorizationAlwaysAllowPaths texts --authorization-always-allow-paths beside=/healthz rule=urlPath # Lists the paths that anybody may call, among which /healthz always is.
            authorizationKubeconfig text --authorization-kubeconfig file rule=path = the kubeconfig that nodeup writes # Names the kubeconfig with which callers of the component's port are authorised.
            image text ours=$image shown remedy: set spec.kubernetesVersion, or spec.assets.containerRegistry
            leaderElection object elsewhere = none # Tunes how the component's replicas choose the one that works.
            master text --master ours=https://127.0.0.1|https://127.0.0.1:443 remedy: remove it, each uses its machine's API server
            - text --bind-address rule=probedAddress
            tlsCertFile text --tls-cert-file file rule=path = a self-signed certificate # Names the file with the certificate of the component's port.
            tlsPrivateKeyFile text --tls-private-key-file file rule=path = none # Names the file with the key of tlsCertFile.
            - text --emulated-version ours= remedy: remove it, an upgrade sets it
            - text --kubeconfig ours=
        kubeControllerManager = the controller manager's own
            ClusterSigningDuration duration --cluster-signing-duration # Sets how long the certificates that it signs are valid, such as those of kubelets.
            allocateNodeCIDRs bool --allocate-node-cidrs ours=true remedy: remove it, it is always on
            attachDetachReconcileSyncPeriod duration --attach-detach-reconcile-sync-period # Sets how often it checks that volumes are still attached.
            cidrAllocatorType text --cidr-allocator-type oneOf=RangeAllocator|CloudAllocator # Chooses how nodes get their ranges for pods.
            cloudProvider text shown idle: the cloud's controller is an add-on
            clusterCIDR text --cluster-cidr ours=$pods remedy: set spec.podCIDR
            clusterName text --cluster-name ours=$name shown remedy: remove it, it is always the cluster's name
            concurrentDeploymentSyncs int --concurrent-deployment-syncs range=1... # Sets how many Deployments it works on at once.
            concurrentEndpointSyncs int --concurrent-endpoint-syncs range=1... # Sets how many Endpoints it works on at once.
            concurrentHorizontalPodAustoscalerSyncs int --concurrent-horizontal-pod-autoscaler-syncs from=26 range=1... # Sets how many HorizontalPodAutoscalers it works on at once.
            concurrentJobSyncs int --concurrent-job-syncs from=28 range=1... # Sets how many Jobs it works on at once.
            concurrentNamespaceSyncs int --concurrent-namespace-syncs range=1... # Sets how many Namespaces it works on at once.
            concurrentRcSyncs int --concurrent-rc-syncs from=23 # Sets how many ReplicationControllers it works on at once.
            concurrentReplicasetSyncs int --concurrent-replicaset-syncs range=1... # Sets how many ReplicaSets it works on at once.
            concurrentResourceQuotaSyncs int --concurrent-resource-quota-syncs # Sets how many ResourceQuotas it works on at once.
            concurrentServiceSyncs int --concurrent-service-syncs until=36 # Sets how many Services it works on at once.
            concurrentServiceaccountTokenSyncs int --concurrent-serviceaccount-token-syncs # Sets how many tokens of service accounts it works on at once.
            configureCloudRoutes bool idle: no pod network here needs the cloud's routes
            controllers texts --controllers rule=controller shown # Lists the controllers that run; * stands for the usual ones, and a leading dash turns one off.
            cpuRequest quantity elsewhere rule=cpu = `200m` # Sets the CPU time that is reserved for each controller manager.
            disableAttachDetachReconcileSync bool --disable-attach-detach-reconcile-sync # Stops the checks that volumes are still attached.
            enableLeaderMigration bool --enable-leader-migration from=22 # Lets controllers move to the cloud's controller without running twice.
            endpointSliceUpdatesBatchPeriod duration --endpointslice-updates-batch-period # Collects changes of pods for this long before EndpointSlices are updated.
            endpointUpdatesBatchPeriod duration --endpoint-updates-batch-period # Collects changes of pods for this long before Endpoints are updated.
            experimentalClusterSigningDuration duration --experimental-cluster-signing-duration until=24 remedy: use ClusterSigningDuration # Is the former name of ClusterSigningDuration.
            externalCloudVolumePlugin text --external-cloud-volume-plugin # Names the cloud whose built-in volume plugin is used beside an external controller.
            horizontalPodAutoscalerCpuInitializationPeriod duration --horizontal-pod-autoscaler-cpu-initialization-period # Sets for how long after a pod's start its use of CPU may be left out.
            horizontalPodAutoscalerDownscaleDelay duration --horizontal-pod-autoscaler-downscale-delay until=29 # Sets the wait between two steps down, which the stabilisation has replaced.
            horizontalPodAutoscalerDownscaleStabilization duration --horizontal-pod-autoscaler-downscale-stabilization # Sets how long the load has to stay low before pods are removed.
            horizontalPodAutoscalerInitialReadinessDelay duration --horizontal-pod-autoscaler-initial-readiness-delay # Sets for how long after its start a pod's readiness counts as unsettled.
            horizontalPodAutoscalerSyncPeriod duration --horizontal-pod-autoscaler-sync-period # Sets how often the pods' autoscalers are computed.
            horizontalPodAutoscalerTolerance quantity --horizontal-pod-autoscaler-tolerance # Sets how far a metric may miss its target before pods are added or removed.
            horizontalPodAutoscalerUpscaleDelay duration --horizontal-pod-autoscaler-upscale-delay until=29 # Sets the wait between two steps up, which later releases do without.
            horizontalPodAutoscalerUseRestClients bool --horizontal-pod-autoscaler-use-rest-clients until=20 # Makes the pods' autoscalers read the metrics API.
            kubeAPIBurst int --kube-api-burst = `300` # Sets how many requests it may send to the API in a burst.
            kubeAPIQPS quantity --kube-api-qps rule=rate = `100` # Limits its requests to the API in a second.
            minResyncPeriod text --min-resync-period rule=duration shown # Sets the least time after which controllers go through all their objects again.
            nodeCIDRMaskSize int --node-cidr-mask-size range=1...32 # Sets the prefix length of each node's range for pods.
            nodeMonitorGracePeriod duration --node-monitor-grace-period # Sets how long a node may be silent before it counts as unreachable.
            nodeMonitorPeriod duration --node-monitor-period # Sets how often the nodes' signs of life are checked.
            podEvictionTimeout duration --pod-eviction-timeout until=26 remedy: use kubeAPIServer.defaultNotReadyTolerationSeconds # Sets how long pods stay on a failed node where taints do not evict them.
            rootCAFile text noop=/srv/kubernetes/ca.crt --root-ca-file ours=/etc/kubernetes/pki/kube-controller-manager/root-ca.crt
            serviceAccountPrivateKeyFile text noop=/srv/kubernetes/kube-controller-manager/service-account.key --service-account-private-key-file ours=/etc/kubernetes/pki/kube-controller-manager/service-account.key
            terminatedPodGCThreshold int --terminated-pod-gc-threshold range=-1... = `1000` # Sets how many finished pods are kept.
            tlsCipherSuites texts --tls-cipher-suites rule=cipherSuite shown # Lists the cipher suites that its port accepts for TLS 1.2.
            tlsMinVersion text --tls-min-version oneOf=VersionTLS10|VersionTLS11|VersionTLS12|VersionTLS13 orEmpty shown # Sets the oldest version of TLS that its port accepts.
            useServiceAccountCredentials bool --use-service-account-credentials ours=true remedy: remove it, it is always on
            - text --cluster-signing-cert-file ours=/etc/kubernetes/pki/kube-controller-manager/signing-ca.crt
            - text --cluster-signing-key-file ours=/etc/kubernetes/pki/kube-controller-manager/signing-ca.key
            - text --secure-port ours=10257
            - text --service-cluster-ip-range ours=$services remedy: set spec.serviceClusterIPRange
        kubeScheduler = the scheduler's own
            cpuRequest quantity elsewhere rule=cpu = `100m` # Sets the CPU time that is reserved for each scheduler.
            kubeAPIBurst int --kube-api-burst # Sets how many requests it may send to the API in a burst.
            kubeAPIQPS quantity --kube-api-qps rule=rate # Limits its requests to the API in a second.
            burst int --kube-api-burst # Is another name for kubeAPIBurst.
            maxPersistentVolumes int variable=KUBE_MAX_PD_VOLS # Limits the cloud's volumes that it plans for one node.
            qps quantity --kube-api-qps rule=rate # Is another name for kubeAPIQPS.
            usePolicyConfigMap bool ours=false remedy: name a file of fileAssets as config in extraArgs
            - text --config file
            - text --secure-port ours=10259
        leaderElection = the component's own
            leaderElect bool --leader-elect ours=true remedy: remove it, it is always on = `true` # States that only one replica works at a time, which cannot be turned off.
            leaderElectLeaseDuration duration --leader-elect-lease-duration # Sets how long the others wait for a silent leader.
            leaderElectRenewDeadlineDuration duration --leader-elect-renew-deadline # Sets how long a leader tries to renew its Lease before it gives up.
            leaderElectResourceLock text --leader-elect-resource-lock # Chooses the kind of object that records the leader.
            leaderElectResourceName text --leader-elect-resource-name # Names the Lease of the controller manager or the scheduler.
            leaderElectResourceNamespace text --leader-elect-resource-namespace # Sets the namespace of the Lease of the controller manager or the scheduler.
            leaderElectRetryPeriod duration --leader-elect-retry-period # Sets the time between two attempts to get or renew the Lease.
        """
}
