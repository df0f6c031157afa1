// SPDX-License-Identifier: Apache-2.0

extension Schema {
    /// The types for the cluster, its API access and its machines.
    static let clusterTypes = """
        cluster
            bool DisableSubnetTags allowSchedulingOnControlPlanes deletionProtection encryptionConfig isolateMasters
                useHostCertificates
            texts additionalNetworkCIDRs additionalSans kubernetesApiAccess nodePortAccess packages sshAccess
                sysctlParameters
            map additionalPolicies cloudLabels
            list addonOverrides:addonOverride addons:addon  etcdClusters:etcdCluster fileAssets:fileAsset hooks:hook subnets:clusterSubnet
            object api: assets: authentication: authorization:
                awsLoadBalancerController: certManager:
                cloudConfig: cloudControllerManager:
                clusterAutoscaler: containerd:
                dnsControllerGossipConfig: docker: drain: egressProxy:
                externalDns: gossipConfig: iam: karpenter:
                kubeAPIServer: kubeControllerManager: kubeDNS:
                kubeProxy: kubeScheduler: kubelet: masterKubelet:kubelet
                metricsServer: networking: nodeAuthorization: nodeExporter:
                nodeProblemDetector: nodeTerminationHandler: ntp:
                localPathProvisioner: metalLB: networkPolicies: nodeLoadBalancer: traefik:
                podIdentityWebhook: reboots: rollingUpdate:
                serviceAccountIssuerDiscovery:
                snapshotController: target: topology: warmPool:
            text bootstrapper channel cloudProvider clusterDNSDomain configBase configStore containerRuntime dnsZone
                keyStore kubernetesVersion masterInternalName masterPublicName networkCIDR networkID nonMasqueradeCIDR
                podCIDR project secretStore serviceClusterIPRange sshKeyName updatePolicy
            lists externalPolicies
            anys tasks
        addonOverride
            text name version
            bool enabled managed
            anys patches
            any values
        addon
            text chart manifest name namespace repository version
            bool skipHooks
            any values
        api
            any dns
            object loadBalancer:
        loadBalancer
            object accessLog:
            texts additionalSecurityGroups
            text class securityGroupOverride sslCertificate sslPolicy type
            bool crossZoneLoadBalancing useForInternalApi
            int idleTimeoutSeconds
            list subnets:loadBalancerSubnet
        accessLog
            text bucket bucketPrefix
            int interval
        loadBalancerSubnet
            text allocationId name privateIPv4Address
        assets
            text containerProxy containerRegistry fileRepository
            texts mirrors
            bool sealed
        authentication
            object aws:
            any kopeio
        aws
            text backendMode clusterID image
            quantity cpuLimit cpuRequest memoryLimit memoryRequest
            list identityMappings:identityMapping
        identityMapping
            text arn username
            texts groups
        authorization
            any alwaysAllow rbac
        dnsControllerGossipConfig
            text listen protocol secret seed
            object secondary:
        secondary
            text listen protocol secret seed
        egressProxy
            text excludes
            object httpProxy:
        httpProxy
            text host
            int port
        etcdCluster
            object backups: manager:
            quantity cpuRequest memoryRequest
            bool enableEtcdTLS enableTLSAuth
            list etcdMembers:etcdMember
            duration heartbeatInterval leaderElectionTimeout
            text image name provider version
        backups
            text backupStore image
            bool encrypted
        etcdMember
            bool encryptedVolume
            text instanceGroup kmsKeyId name volumeType
            int volumeIops volumeSize volumeThroughput
        manager
            duration backupInterval discoveryPollInterval
            int backupRetentionDays logLevel
            list env:
            text image
            texts listenClientHTTPURLs listenMetricsURLs
        fileAsset
            text content mode name path
            bool isBase64
            texts roles
        gossipConfig
            text listen protocol secret
            object secondary:gossipSecondary
        gossipSecondary
            text listen protocol secret
        hook
            texts before requires roles
            bool disabled useRawManifest
            object execContainer:
            text manifest name
        execContainer
            texts command
            map environment
            text image
        iam
            bool allowContainerRegistry legacy useServiceAccountExternalPermissions
            text permissionsBoundary
            list serviceAccountExternalPermissions:serviceAccountExternalPermission
        serviceAccountExternalPermission
            object aws:awsPermission
            text name namespace
        awsPermission
            text inlinePolicy
            texts policyARNs
        ntp
            bool managed
        rollingUpdate
            bool drainAndTerminate
            textOrInt maxSurge maxUnavailable
        serviceAccountIssuerDiscovery
            texts additionalAudiences
            object discoveryService:
            text discoveryStore
            bool enableAWSOIDCProvider
        discoveryService
            text url
        clusterSubnet
            list additionalRoutes:additionalRoute
            text cidr egress id ipv6CIDR name publicIP region type zone
        additionalRoute
            text cidr target
        target
            object terraform:
        terraform
            map filesProviderExtraConfig providerExtraConfig
        topology
            object bastion: dns:
            text masters nodes
        bastion
            text bastionPublicName
            int idleTimeoutSeconds
            object loadBalancer:bastionLoadBalancer
        bastionLoadBalancer
            texts additionalSecurityGroups
            text type
        dns
            text type
        warmPool
            texts additionalImages
            bool enableLifecycleHook
            int lifecycleHookTimeout maxSize minSize
        """
}
