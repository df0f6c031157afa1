// SPDX-License-Identifier: Apache-2.0

/// The fields of the API server, the controller manager and the scheduler.
enum ControlPlaneDescriptions {
    static let rows = """
        kubeAPIServer kubeControllerManager kubeScheduler kubeProxy = the component's own
            cpuLimit = no limit # Limits the CPU time of each of the component's pods.
            extraArgs = none # Passes any other flags to the component, by their names without dashes.
            featureGates # Turns features of the component on or off.
            logLevel # Sets how much the component logs.
            memoryLimit = no limit # Limits the memory of each of the component's pods.
            memoryRequest = none # Sets the memory that is reserved for each of the component's pods.
        kubeAPIServer kubeControllerManager kubeScheduler = the component's own
            enableContentionProfiling # Adds the waits for locks to the profiles, if enableProfiling is set.
            enableProfiling = `false` # Serves Go's profiles below /debug/pprof.
            logFormat # Chooses text or json for the component's log.
        kubeAPIServer = the API server's own
            additionalServiceAccountIssuers = none # Accepts the tokens of these issuers too, which a change of the issuer needs.
            admissionControl = none # Enables further admission plugins, as enableAdmissionPlugins does.
            admissionControlConfigFile = a file that limits each user's Events # Names the file that configures admission plugins.
            anonymousAuth = only for health checks where the release can limit it, or else true # Admits requests without credentials.
            apiAudiences = the issuer # Lists the audiences for which tokens are accepted.
            appendAdmissionPlugins = none # Enables further admission plugins, as enableAdmissionPlugins does.
            auditLogFormat # Chooses json or legacy for the audit log.
            auditLogMaxAge = `30` # Sets for how many days old audit logs are kept.
            auditLogMaxBackups = `10` # Sets how many old audit logs are kept.
            auditLogMaxSize = `100` # Sets the megabytes at which the audit log is rotated.
            auditLogPath = `/var/log/kubernetes/audit/audit.log` # Sets the file of the audit log; a dash means standard output.
            auditPolicyFile = a policy that records who did what, without contents # Names the file that says which requests are audited.
            auditWebhookBatchBufferSize # Sets how many audit events may wait for the webhook.
            auditWebhookBatchMaxSize # Limits the audit events in one batch.
            auditWebhookBatchMaxWait # Sets after how long a batch is sent although it is not full.
            auditWebhookBatchThrottleBurst # Sets how many batches may be sent in a burst.
            auditWebhookBatchThrottleEnable # Limits the rate at which batches are sent.
            auditWebhookBatchThrottleQps # Limits the batches that are sent in a second.
            auditWebhookConfigFile = none # Names the kubeconfig of a webhook that receives audit events.
            auditWebhookInitialBackoff # Sets the wait before a failed batch is first sent again.
            auditWebhookMode # Says whether audit events are sent in batches, or requests wait for them.
            authenticationConfigFile = a file that limits anonymous requests, where the release has that # Names the file that configures issuers of tokens and anonymous requests.
            authenticationTokenWebhookCacheTtl # Sets how long the webhook's answer about a token is remembered.
            authenticationTokenWebhookConfigFile = none, or that of spec.authentication # Names the kubeconfig of a webhook that checks tokens.
            authorizationMode = `Node,RBAC` # Lists the authorisers, among which Node and RBAC always are.
            authorizationWebhookCacheAuthorizedTtl # Sets how long the webhook's permission is remembered.
            authorizationWebhookCacheUnauthorizedTtl # Sets how long the webhook's refusal is remembered.
            authorizationWebhookConfigFile = none # Names the kubeconfig of a webhook that authorises requests.
            compactionInterval # Sets how often old revisions are dropped from etcd.
            corsAllowedOrigins # Lists patterns of the origins from which browsers may call the API.
            cpuRequest = `250m` # Sets the CPU time that is reserved for each API server.
            defaultNotReadyTolerationSeconds # Sets how long pods stay on a node that is not ready.
            defaultUnreachableTolerationSeconds # Sets how long pods stay on a node that cannot be reached.
            deleteCollectionWorkers # Sets how many objects of a collection are deleted at once.
            disableAdmissionPlugins = none # Turns these admission plugins off.
            enableAdmissionPlugins = NodeRestriction and EventRateLimit, besides those of Kubernetes # Enables these admission plugins in addition to the default ones.
            enableAggregatorRouting # Calls extensions of the API at their pods' addresses, instead of their Service's.
            enableBootstrapTokenAuth # Accepts the bootstrap tokens in kube-system.
            env = none # Sets environment variables of the API server, each with a name and a value.
            eventTTL # Sets how long Events are kept.
            goawayChance # Sets the share of requests after which a client is told to reconnect, which spreads the load.
            http2MaxStreamsPerConnection # Limits the requests that share one connection.
            kubeletPreferredAddressTypes = InternalIP, ExternalIP, Hostname # Orders the kinds of address at which kubelets are called.
            maxMutatingRequestsInflight # Limits the writing requests that are served at once.
            maxRequestsInflight # Limits the reading requests that are served at once.
            minRequestTimeout # Sets the fewest seconds for which a watch stays open.
            oidcCAFile = the authorities of the image # Names the file with the authority of the OIDC provider's certificate.
            oidcClientID = none # Names the client for which OIDC tokens have to be issued.
            oidcGroupsClaim = none # Names the claim that lists a user's groups.
            oidcGroupsPrefix = none # Puts this before the names of groups from OIDC.
            oidcIssuerURL = none # Gives the URL of the OIDC provider whose tokens are accepted.
            oidcRequiredClaim = none # Lists the claims that a token has to have, each written as key=value.
            oidcUsernameClaim # Names the claim that holds a user's name.
            oidcUsernamePrefix # Puts this before the names of users from OIDC.
            requestTimeout # Sets how long an ordinary request may take.
            requestheaderAllowedNames = front-proxy-client # Adds names of certificates that may state a user in headers.
            requestheaderExtraHeaderPrefixes = X-Remote-Extra- # Adds prefixes of the headers in which a proxy states more about a user.
            requestheaderGroupHeaders = X-Remote-Group # Adds headers in which a proxy states a user's groups.
            requestheaderUsernameHeaders = X-Remote-User # Adds headers in which a proxy states a user's name.
            runtimeConfig # Turns groups and versions of the API on or off.
            securePort = `443` # Sets the TCP port of the API, for a new cluster on bare metal.
            serviceAccountIssuer = the URL of discoveryStore, or else that of the Service kubernetes # Sets the issuer of service account tokens; those in use stay valid.
            serviceAccountJWKSURI # Sets the URL that the API gives for the keys of its tokens.
            serviceAccountKeyFile = the cluster's own keys # Adds files with public keys whose tokens are accepted.
            serviceNodePortRange = `30000-32767` # Sets the range of node ports, which the firewalls follow.
            storageInitializationTimeout # Sets how long a starting API server waits for its storage before it reports ready.
            targetRamMb # Sizes the API server's caches for so many megabytes.
            tlsCipherSuites = those with ECDHE, and AES-GCM or ChaCha20 # Lists the cipher suites that the API server accepts for TLS 1.2.
            tlsMinVersion # Sets the oldest version of TLS that the API server accepts.
            tokenAuthFile = none # Names a file of fixed tokens and their users.
            watchCache # Serves watches and lists from memory.
            watchCacheSizes # Sets that cache for single resources, where a size of 0 turns it off.
        kubeControllerManager kubeScheduler = the component's own
            authenticationKubeconfig = the kubeconfig that nodeup writes # Names the kubeconfig with which callers of the component's port are identified.
            authorizationAlwaysAllowPaths # Lists the paths that anybody may call, among which /healthz always is.
            authorizationKubeconfig = the kubeconfig that nodeup writes # Names the kubeconfig with which callers of the component's port are authorised.
            leaderElection = none # Tunes how the component's replicas choose the one that works.
            tlsCertFile = a self-signed certificate # Names the file with the certificate of the component's port.
            tlsPrivateKeyFile = none # Names the file with the key of tlsCertFile.
        leaderElection = the component's own
            leaderElect = `true` # States that only one replica works at a time, which cannot be turned off.
            leaderElectLeaseDuration # Sets how long the others wait for a silent leader.
            leaderElectRenewDeadlineDuration # Sets how long a leader tries to renew its Lease before it gives up.
            leaderElectResourceLock # Chooses the kind of object that records the leader.
            leaderElectResourceName # Names the Lease of the controller manager or the scheduler.
            leaderElectResourceNamespace # Sets the namespace of the Lease of the controller manager or the scheduler.
            leaderElectRetryPeriod # Sets the time between two attempts to get or renew the Lease.
        kubeControllerManager = the controller manager's own
            ClusterSigningDuration # Sets how long the certificates that it signs are valid, such as those of kubelets.
            attachDetachReconcileSyncPeriod # Sets how often it checks that volumes are still attached.
            cidrAllocatorType # Chooses how nodes get their ranges for pods.
            concurrentDeploymentSyncs # Sets how many Deployments it works on at once.
            concurrentEndpointSyncs # Sets how many Endpoints it works on at once.
            concurrentHorizontalPodAustoscalerSyncs # Sets how many HorizontalPodAutoscalers it works on at once.
            concurrentJobSyncs # Sets how many Jobs it works on at once.
            concurrentNamespaceSyncs # Sets how many Namespaces it works on at once.
            concurrentRcSyncs # Sets how many ReplicationControllers it works on at once.
            concurrentReplicasetSyncs # Sets how many ReplicaSets it works on at once.
            concurrentResourceQuotaSyncs # Sets how many ResourceQuotas it works on at once.
            concurrentServiceSyncs # Sets how many Services it works on at once.
            concurrentServiceaccountTokenSyncs # Sets how many tokens of service accounts it works on at once.
            controllers # Lists the controllers that run; * stands for the usual ones, and a leading dash turns one off.
            cpuRequest = `200m` # Sets the CPU time that is reserved for each controller manager.
            disableAttachDetachReconcileSync # Stops the checks that volumes are still attached.
            enableLeaderMigration # Lets controllers move to the cloud's controller without running twice.
            endpointSliceUpdatesBatchPeriod # Collects changes of pods for this long before EndpointSlices are updated.
            endpointUpdatesBatchPeriod # Collects changes of pods for this long before Endpoints are updated.
            experimentalClusterSigningDuration # Is the former name of ClusterSigningDuration.
            externalCloudVolumePlugin # Names the cloud whose built-in volume plugin is used beside an external controller.
            horizontalPodAutoscalerCpuInitializationPeriod # Sets for how long after a pod's start its use of CPU may be left out.
            horizontalPodAutoscalerDownscaleDelay # Sets the wait between two steps down, which the stabilisation has replaced.
            horizontalPodAutoscalerDownscaleStabilization # Sets how long the load has to stay low before pods are removed.
            horizontalPodAutoscalerInitialReadinessDelay # Sets for how long after its start a pod's readiness counts as unsettled.
            horizontalPodAutoscalerSyncPeriod # Sets how often the pods' autoscalers are computed.
            horizontalPodAutoscalerTolerance # Sets how far a metric may miss its target before pods are added or removed.
            horizontalPodAutoscalerUpscaleDelay # Sets the wait between two steps up, which later releases do without.
            horizontalPodAutoscalerUseRestClients # Makes the pods' autoscalers read the metrics API.
            kubeAPIBurst = `300` # Sets how many requests it may send to the API in a burst.
            kubeAPIQPS = `100` # Limits its requests to the API in a second.
            minResyncPeriod # Sets the least time after which controllers go through all their objects again.
            nodeCIDRMaskSize # Sets the prefix length of each node's range for pods.
            nodeMonitorGracePeriod # Sets how long a node may be silent before it counts as unreachable.
            nodeMonitorPeriod # Sets how often the nodes' signs of life are checked.
            podEvictionTimeout # Sets how long pods stay on a failed node where taints do not evict them.
            terminatedPodGCThreshold = `1000` # Sets how many finished pods are kept.
            tlsCipherSuites # Lists the cipher suites that its port accepts for TLS 1.2.
            tlsMinVersion # Sets the oldest version of TLS that its port accepts.
        kubeScheduler = the scheduler's own
            burst # Is another name for kubeAPIBurst.
            cpuRequest = `100m` # Sets the CPU time that is reserved for each scheduler.
            kubeAPIBurst # Sets how many requests it may send to the API in a burst.
            kubeAPIQPS # Limits its requests to the API in a second.
            maxPersistentVolumes # Limits the cloud's volumes that it plans for one node.
            qps # Is another name for kubeAPIQPS.
        """
}
