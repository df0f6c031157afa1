// SPDX-License-Identifier: Apache-2.0

/// The settings of the API server; ``Schema/Field`` has the notation.
enum APIServerFields {
    static let rows = """
        kubeAPIServer = the API server's own
            additionalServiceAccountIssuers texts elsewhere rule=issuer = none # Accepts the tokens of these issuers too, which a change of the issuer needs.
            address text idle: there is no insecure port
            admissionControl texts --enable-admission-plugins rule=plugin = none # Enables further admission plugins, as enableAdmissionPlugins does.
            admissionControlConfigFile text --admission-control-config-file file rule=path = a file that limits each user's Events # Names the file that configures admission plugins.
            advertiseAddress text --advertise-address ours= remedy: remove it, each API server has the address of its machine
            allowPrivileged bool --allow-privileged ours=true remedy: remove it, it is always on
            anonymousAuth bool --anonymous-auth = only for health checks where the release can limit it, or else true # Admits requests without credentials.
            apiAudiences texts elsewhere rule=audience = the issuer # Lists the audiences for which tokens are accepted.
            apiServerCount int idle: API servers find each other by their leases
            appendAdmissionPlugins texts --enable-admission-plugins rule=plugin = none # Enables further admission plugins, as enableAdmissionPlugins does.
            auditDynamicConfiguration bool until=19
            auditLogFormat text --audit-log-format oneOf=json|legacy noop="" shown # Chooses json or legacy for the audit log.
            auditLogMaxAge int --audit-log-maxage = `30` # Sets for how many days old audit logs are kept.
            auditLogMaxBackups int --audit-log-maxbackup = `10` # Sets how many old audit logs are kept.
            auditLogMaxSize int --audit-log-maxsize = `100` # Sets the megabytes at which the audit log is rotated.
            auditLogPath text --audit-log-path rule=logPath orEmpty shown = `/var/log/kubernetes/audit/audit.log` # Sets the file of the audit log; a dash means standard output.
            auditPolicyFile text --audit-policy-file file rule=path orEmpty shown = a policy that records who did what, without contents # Names the file that says which requests are audited.
            auditWebhookBatchBufferSize int --audit-webhook-batch-buffer-size range=1... # Sets how many audit events may wait for the webhook.
            auditWebhookBatchMaxSize int --audit-webhook-batch-max-size range=1... # Limits the audit events in one batch.
            auditWebhookBatchMaxWait duration --audit-webhook-batch-max-wait # Sets after how long a batch is sent although it is not full.
            auditWebhookBatchThrottleBurst int --audit-webhook-batch-throttle-burst range=1... # Sets how many batches may be sent in a burst.
            auditWebhookBatchThrottleEnable bool --audit-webhook-batch-throttle-enable # Limits the rate at which batches are sent.
            auditWebhookBatchThrottleQps quantity --audit-webhook-batch-throttle-qps rule=rate # Limits the batches that are sent in a second.
            auditWebhookConfigFile text --audit-webhook-config-file file rule=path = none # Names the kubeconfig of a webhook that receives audit events.
            auditWebhookInitialBackoff duration --audit-webhook-initial-backoff # Sets the wait before a failed batch is first sent again.
            auditWebhookMode text --audit-webhook-mode oneOf=batch|blocking|blocking-strict # Says whether audit events are sent in batches, or requests wait for them.
            authenticationConfigFile text --authentication-config file from=29 gate=StructuredAuthenticationConfiguration:30 rule=path = a file that limits anonymous requests, where the release has that # Names the file that configures issuers of tokens and anonymous requests.
            authenticationTokenWebhookCacheTtl duration --authentication-token-webhook-cache-ttl # Sets how long the webhook's answer about a token is remembered.
            authenticationTokenWebhookConfigFile text --authentication-token-webhook-config-file file rule=path = none, or that of spec.authentication # Names the kubeconfig of a webhook that checks tokens.
            authorizationMode text --authorization-mode beside=Node,RBAC rule=authorizers shown = `Node,RBAC` # Lists the authorisers, among which Node and RBAC always are.
            authorizationRbacSuperUser text until=19
            authorizationWebhookCacheAuthorizedTtl duration --authorization-webhook-cache-authorized-ttl # Sets how long the webhook's permission is remembered.
            authorizationWebhookCacheUnauthorizedTtl duration --authorization-webhook-cache-unauthorized-ttl # Sets how long the webhook's refusal is remembered.
            authorizationWebhookConfigFile text --authorization-webhook-config-file file rule=path = none # Names the kubeconfig of a webhook that authorises requests.
            basicAuthFile text until=19 remedy: use tokenAuthFile, or the fields for OIDC
            bindAddress text --bind-address ours=0.0.0.0 rule=host
            clientCAFile text noop=/srv/kubernetes/ca.crt --client-ca-file ours=/etc/kubernetes/pki/kube-apiserver/client-ca.crt remedy: use the fields for OIDC, or a webhook, for other identities
            cloudProvider text shown idle: the cloud's controller is an add-on
            compactionInterval duration --etcd-compaction-interval # Sets how often old revisions are dropped from etcd.
            corsAllowedOrigins texts --cors-allowed-origins # Lists patterns of the origins from which browsers may call the API.
            cpuRequest quantity elsewhere rule=cpu = `250m` # Sets the CPU time that is reserved for each API server.
            defaultNotReadyTolerationSeconds int --default-not-ready-toleration-seconds # Sets how long pods stay on a node that is not ready.
            defaultUnreachableTolerationSeconds int --default-unreachable-toleration-seconds # Sets how long pods stay on a node that cannot be reached.
            deleteCollectionWorkers int --delete-collection-workers # Sets how many objects of a collection are deleted at once.
            disableAdmissionPlugins texts --disable-admission-plugins rule=plugin shown = none # Turns these admission plugins off.
            disableBasicAuth bool noop=false ours=true remedy: remove it, Kubernetes has no basic authentication
            enableAdmissionPlugins texts --enable-admission-plugins rule=plugin shown = NodeRestriction and EventRateLimit, besides those of Kubernetes # Enables these admission plugins in addition to the default ones.
            enableAggregatorRouting bool --enable-aggregator-routing # Calls extensions of the API at their pods' addresses, instead of their Service's.
            enableBootstrapTokenAuth bool --enable-bootstrap-token-auth # Accepts the bootstrap tokens in kube-system.
            encryptionProviderConfig text --encryption-provider-config ours=/etc/kubernetes/pki/kube-apiserver/encryption.yaml remedy: set spec.encryptionConfig
            env anys elsewhere = none # Sets environment variables of the API server, each with a name and a value.
            etcdCaFile text noop=/srv/kubernetes/kube-apiserver/etcd-ca.crt --etcd-cafile ours=/etc/kubernetes/pki/kube-apiserver/etcd-ca.crt
            etcdCertFile text noop=/srv/kubernetes/kube-apiserver/etcd-client.crt --etcd-certfile ours=/etc/kubernetes/pki/kube-apiserver/etcd-client.crt
            etcdKeyFile text noop=/srv/kubernetes/kube-apiserver/etcd-client.key --etcd-keyfile ours=/etc/kubernetes/pki/kube-apiserver/etcd-client.key
            etcdQuorumRead bool ours=true remedy: remove it, it is always on
            etcdServers texts --etcd-servers ours=https://127.0.0.1:2379 remedy: use spec.etcdClusters
            etcdServersOverrides texts --etcd-servers-overrides ours=/events#https://127.0.0.1:2382 remedy: use spec.etcdClusters
            eventTTL duration --event-ttl # Sets how long Events are kept.
            experimentalEncryptionProviderConfig text ours= remedy: set spec.encryptionConfig
            goawayChance text --goaway-chance rule=chance # Sets the share of requests after which a client is told to reconnect, which spreads the load.
            http2MaxStreamsPerConnection int --http2-max-streams-per-connection # Limits the requests that share one connection.
            image text ours=$image shown remedy: set spec.kubernetesVersion, or spec.assets.containerRegistry
            insecureBindAddress text idle: there is no insecure port
            insecurePort int --insecure-port ours=0 remedy: remove it, there is none
            kubeletCertificateAuthority text --kubelet-certificate-authority ours=/etc/kubernetes/pki/kube-apiserver/kubelet-ca.crt
            kubeletClientCertificate text noop=/srv/kubernetes/kube-apiserver/kubelet-api.crt --kubelet-client-certificate ours=/etc/kubernetes/pki/kube-apiserver/kubelet-client.crt
            kubeletClientKey text noop=/srv/kubernetes/kube-apiserver/kubelet-api.key --kubelet-client-key ours=/etc/kubernetes/pki/kube-apiserver/kubelet-client.key
            kubeletPreferredAddressTypes texts --kubelet-preferred-address-types oneOf=Hostname|InternalDNS|InternalIP|ExternalDNS|ExternalIP = InternalIP, ExternalIP, Hostname # Orders the kinds of address at which kubelets are called.
            maxMutatingRequestsInflight int --max-mutating-requests-inflight # Limits the writing requests that are served at once.
            maxRequestsInflight int --max-requests-inflight # Limits the reading requests that are served at once.
            minRequestTimeout int --min-request-timeout # Sets the fewest seconds for which a watch stays open.
            oidcCAFile text --oidc-ca-file file rule=path = the authorities of the image # Names the file with the authority of the OIDC provider's certificate.
            oidcClientID text --oidc-client-id = none # Names the client for which OIDC tokens have to be issued.
            oidcGroupsClaim text --oidc-groups-claim shown = none # Names the claim that lists a user's groups.
            oidcGroupsPrefix text --oidc-groups-prefix shown = none # Puts this before the names of groups from OIDC.
            oidcIssuerURL text --oidc-issuer-url rule=issuer shown=url = none # Gives the URL of the OIDC provider whose tokens are accepted.
            oidcRequiredClaim texts --oidc-required-claim repeat rule=claim = none # Lists the claims that a token has to have, each written as key=value.
            oidcUsernameClaim text --oidc-username-claim shown # Names the claim that holds a user's name.
            oidcUsernamePrefix text --oidc-username-prefix shown # Puts this before the names of users from OIDC.
            proxyClientCertFile text noop=/srv/kubernetes/kube-apiserver/apiserver-aggregator.crt --proxy-client-cert-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-client.crt
            proxyClientKeyFile text noop=/srv/kubernetes/kube-apiserver/apiserver-aggregator.key --proxy-client-key-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-client.key
            requestTimeout duration --request-timeout # Sets how long an ordinary request may take.
            requestheaderAllowedNames texts --requestheader-allowed-names beside=front-proxy-client = front-proxy-client # Adds names of certificates that may state a user in headers.
            requestheaderClientCAFile text noop=/srv/kubernetes/kube-apiserver/apiserver-aggregator-ca.crt --requestheader-client-ca-file ours=/etc/kubernetes/pki/kube-apiserver/front-proxy-ca.crt
            requestheaderExtraHeaderPrefixes texts --requestheader-extra-headers-prefix beside=X-Remote-Extra- = X-Remote-Extra- # Adds prefixes of the headers in which a proxy states more about a user.
            requestheaderGroupHeaders texts --requestheader-group-headers beside=X-Remote-Group = X-Remote-Group # Adds headers in which a proxy states a user's groups.
            requestheaderUsernameHeaders texts --requestheader-username-headers beside=X-Remote-User = X-Remote-User # Adds headers in which a proxy states a user's name.
            runtimeConfig map --runtime-config rule=truth keys=api shown # Turns groups and versions of the API on or off.
            securePort int --secure-port = `443` # Sets the TCP port of the API, for a new cluster on bare metal.
            serviceAccountIssuer text elsewhere rule=issuer = the URL of discoveryStore, or else that of the Service kubernetes # Sets the issuer of service account tokens; those in use stay valid.
            serviceAccountJWKSURI text --service-account-jwks-uri rule=issuer # Sets the URL that the API gives for the keys of its tokens.
            serviceAccountKeyFile texts --service-account-key-file file repeat beside=/etc/kubernetes/pki/kube-apiserver/service-account.pub rule=path = the cluster's own keys # Adds files with public keys whose tokens are accepted.
            serviceAccountSigningKeyFile text noop=/srv/kubernetes/kube-apiserver/service-account.key --service-account-signing-key-file ours=/etc/kubernetes/pki/kube-apiserver/service-account.key
            serviceClusterIPRange text --service-cluster-ip-range ours=$services shown remedy: set spec.serviceClusterIPRange
            - text --service-node-port-range ours= remedy: use serviceNodePortRange, which the firewalls follow
            serviceNodePortRange text --service-node-port-range rule=portRange shown = `30000-32767` # Sets the range of node ports, which the firewalls follow.
            storageBackend text --storage-backend ours=etcd3 remedy: remove it, it is always etcd3
            storageInitializationTimeout duration --storage-initialization-timeout from=31 # Sets how long a starting API server waits for its storage before it reports ready.
            strictTransportSecurityDirectives texts --strict-transport-security-directives rule=directive from=21 shown # Lists the directives of the header for HSTS, such as max-age=31536000.
            targetRamMb int --target-ram-mb until=23 # Sizes the API server's caches for so many megabytes.
            tlsCertFile text noop=/srv/kubernetes/kube-apiserver/server.crt --tls-cert-file ours=/etc/kubernetes/pki/kube-apiserver/server.crt remedy: set spec.additionalSans, or tls-sni-cert-key in extraArgs
            tlsCipherSuites texts --tls-cipher-suites rule=cipherSuite shown = those with ECDHE, and AES-GCM or ChaCha20 # Lists the cipher suites that the API server accepts for TLS 1.2.
            tlsMinVersion text --tls-min-version oneOf=VersionTLS10|VersionTLS11|VersionTLS12|VersionTLS13 orEmpty shown # Sets the oldest version of TLS that the API server accepts.
            tlsPrivateKeyFile text noop=/srv/kubernetes/kube-apiserver/server.key --tls-private-key-file ours=/etc/kubernetes/pki/kube-apiserver/server.key
            tokenAuthFile text --token-auth-file file rule=path = none # Names a file of fixed tokens and their users.
            watchCache bool --watch-cache # Serves watches and lists from memory.
            watchCacheSizes texts --watch-cache-sizes rule=cacheSize # Sets that cache for single resources, where a size of 0 turns it off.
            - text --api-audiences ours= remedy: use apiAudiences, which keeps the tokens in use valid
            - text --emulated-version ours= remedy: remove it, an upgrade sets it
            - text --service-account-issuer ours= remedy: use serviceAccountIssuer, which keeps the tokens in use valid
        """
}
