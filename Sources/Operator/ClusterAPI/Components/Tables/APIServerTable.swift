// SPDX-License-Identifier: Apache-2.0
extension FlagTable {
    static let apiServer = FlagTable(
        "kubeAPIServer",
        """
        additionalServiceAccountIssuers elsewhere
        address idle # there is no insecure port
        admissionControl --enable-admission-plugins
        admissionControlConfigFile --admission-control-config-file file
        advertiseAddress --advertise-address ours= # remove it, each API server has the address of its machine
        allowPrivileged --allow-privileged ours=true # remove it, it is always on
        anonymousAuth --anonymous-auth
        apiAudiences elsewhere
        apiServerCount idle # API servers find each other by their leases
        appendAdmissionPlugins --enable-admission-plugins
        auditDynamicConfiguration until=19
        auditLogFormat --audit-log-format
        auditLogMaxAge --audit-log-maxage
        auditLogMaxBackups --audit-log-maxbackup
        auditLogMaxSize --audit-log-maxsize
        auditLogPath --audit-log-path
        auditPolicyFile --audit-policy-file file
        auditWebhookBatchBufferSize --audit-webhook-batch-buffer-size
        auditWebhookBatchMaxSize --audit-webhook-batch-max-size
        auditWebhookBatchMaxWait --audit-webhook-batch-max-wait
        auditWebhookBatchThrottleBurst --audit-webhook-batch-throttle-burst
        auditWebhookBatchThrottleEnable --audit-webhook-batch-throttle-enable
        auditWebhookBatchThrottleQps --audit-webhook-batch-throttle-qps
        auditWebhookConfigFile --audit-webhook-config-file file
        auditWebhookInitialBackoff --audit-webhook-initial-backoff
        auditWebhookMode --audit-webhook-mode
        authenticationConfigFile --authentication-config file from=29 gate=StructuredAuthenticationConfiguration:30
        authenticationTokenWebhookCacheTtl --authentication-token-webhook-cache-ttl
        authenticationTokenWebhookConfigFile --authentication-token-webhook-config-file file
        authorizationMode --authorization-mode beside=Node,RBAC
        authorizationRbacSuperUser until=19
        authorizationWebhookCacheAuthorizedTtl --authorization-webhook-cache-authorized-ttl
        authorizationWebhookCacheUnauthorizedTtl --authorization-webhook-cache-unauthorized-ttl
        authorizationWebhookConfigFile --authorization-webhook-config-file file
        basicAuthFile until=19 # use tokenAuthFile, or the fields for OIDC
        bindAddress --bind-address ours=0.0.0.0
        clientCAFile --client-ca-file ours=/etc/kubernetes/pki/kube-apiserver/client-ca.crt # use the fields for OIDC, or a webhook, for other identities
        cloudProvider idle # the cloud's controller is an add-on
        compactionInterval --etcd-compaction-interval
        corsAllowedOrigins --cors-allowed-origins
        cpuLimit elsewhere
        cpuRequest elsewhere
        memoryLimit elsewhere
        memoryRequest elsewhere
        defaultNotReadyTolerationSeconds --default-not-ready-toleration-seconds
        defaultUnreachableTolerationSeconds --default-unreachable-toleration-seconds
        deleteCollectionWorkers --delete-collection-workers
        disableAdmissionPlugins --disable-admission-plugins
        disableBasicAuth ours=true # remove it, Kubernetes has no basic authentication
        enableAdmissionPlugins --enable-admission-plugins
        enableAggregatorRouting --enable-aggregator-routing
        enableBootstrapTokenAuth --enable-bootstrap-token-auth
        enableContentionProfiling --contention-profiling
        enableProfiling --profiling
        encryptionProviderConfig --encryption-provider-config ours=/etc/kubernetes/pki/kube-apiserver/encryption.yaml # set spec.encryptionConfig
        env elsewhere
        etcdCaFile --etcd-cafile ours=/etc/kubernetes/pki/kube-apiserver/etcd-ca.crt
        etcdCertFile --etcd-certfile ours=/etc/kubernetes/pki/kube-apiserver/etcd-client.crt
        etcdKeyFile --etcd-keyfile ours=/etc/kubernetes/pki/kube-apiserver/etcd-client.key
        etcdQuorumRead ours=true # remove it, it is always on
        etcdServers --etcd-servers ours=https://127.0.0.1:2379 # use spec.etcdClusters
        etcdServersOverrides --etcd-servers-overrides ours=/events#https://127.0.0.1:2382 # use spec.etcdClusters
        eventTTL --event-ttl
        experimentalEncryptionProviderConfig ours= # set spec.encryptionConfig
        featureGates --feature-gates
        goawayChance --goaway-chance
        http2MaxStreamsPerConnection --http2-max-streams-per-connection
        image ours=$image # set spec.kubernetesVersion, or spec.assets.containerRegistry
        insecureBindAddress idle # there is no insecure port
        insecurePort --insecure-port ours=0 # remove it, there is none
        kubeletCertificateAuthority --kubelet-certificate-authority ours=/etc/kubernetes/pki/kube-apiserver/kubelet-ca.crt
        kubeletClientCertificate --kubelet-client-certificate ours=/etc/kubernetes/pki/kube-apiserver/kubelet-client.crt
        kubeletClientKey --kubelet-client-key ours=/etc/kubernetes/pki/kube-apiserver/kubelet-client.key
        kubeletPreferredAddressTypes --kubelet-preferred-address-types
        logFormat --logging-format
        maxMutatingRequestsInflight --max-mutating-requests-inflight
        maxRequestsInflight --max-requests-inflight
        minRequestTimeout --min-request-timeout
        oidcCAFile --oidc-ca-file file
        oidcClientID --oidc-client-id
        oidcGroupsClaim --oidc-groups-claim
        oidcGroupsPrefix --oidc-groups-prefix
        oidcIssuerURL --oidc-issuer-url
        oidcRequiredClaim --oidc-required-claim repeat
        oidcUsernameClaim --oidc-username-claim
        oidcUsernamePrefix --oidc-username-prefix
        proxyClientCertFile --proxy-client-cert-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-client.crt
        proxyClientKeyFile --proxy-client-key-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-client.key
        requestTimeout --request-timeout
        requestheaderAllowedNames --requestheader-allowed-names beside=front-proxy-client
        requestheaderClientCAFile --requestheader-client-ca-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-ca.crt
        requestheaderExtraHeaderPrefixes --requestheader-extra-headers-prefix beside=X-Remote-Extra-
        requestheaderGroupHeaders --requestheader-group-headers beside=X-Remote-Group
        requestheaderUsernameHeaders --requestheader-username-headers beside=X-Remote-User
        runtimeConfig --runtime-config
        securePort --secure-port
        serviceAccountIssuer elsewhere
        serviceAccountJWKSURI --service-account-jwks-uri
        serviceAccountKeyFile --service-account-key-file file repeat beside=/etc/kubernetes/pki/kube-apiserver/service-account.pub
        serviceAccountSigningKeyFile --service-account-signing-key-file ours=/etc/kubernetes/pki/kube-apiserver/service-account.key
        serviceClusterIPRange --service-cluster-ip-range ours=$services # set spec.serviceClusterIPRange
        - --service-node-port-range ours= # use serviceNodePortRange, which the firewalls follow
        serviceNodePortRange --service-node-port-range
        storageBackend --storage-backend ours=etcd3 # remove it, it is always etcd3
        storageInitializationTimeout --storage-initialization-timeout from=31
        targetRamMb --target-ram-mb until=23
        tlsCertFile --tls-cert-file ours=/etc/kubernetes/pki/kube-apiserver/server.crt # set spec.additionalSans, or tls-sni-cert-key in extraArgs
        tlsCipherSuites --tls-cipher-suites
        tlsMinVersion --tls-min-version
        tlsPrivateKeyFile --tls-private-key-file ours=/etc/kubernetes/pki/kube-apiserver/server.key
        tokenAuthFile --token-auth-file file
        watchCache --watch-cache
        watchCacheSizes --watch-cache-sizes
        - --api-audiences ours= # use apiAudiences, which keeps the tokens in use valid
        - --emulated-version ours= # remove it, an upgrade sets it
        - --service-account-issuer ours= # use serviceAccountIssuer, which keeps the tokens in use valid
        """
    )
}
