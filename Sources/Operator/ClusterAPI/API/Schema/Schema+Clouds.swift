// SPDX-License-Identifier: Apache-2.0

extension Schema {
    /// The types for clouds, container runtimes and add-ons.
    static let cloudTypes = """
        cloudConfig
            object awsEBSCSIDriver: azure: csiDriver: gcpPDCSIDriver: openstack:
            bool disableSecurityGroupIngress gceUseStartupScript manageStorageClasses multizone
            text elbSecurityGroup gceServiceAccount nlbSecurityGroupMode nodeInstancePrefix nodeTags
                spotinstOrientation spotinstProduct vSphereCoreDNSServer vSphereDatacenter vSphereDatastore
                vSphereFolder vSphereNetwork vSpherePassword vSphereResourcePool vSphereServer vSphereUsername
            texts nodeIPFamilies
        awsEBSCSIDriver
            bool enabled hostNetwork managed
            int kubeAPIBurst volumeAttachLimit
            quantity kubeAPIQPS
            map podAnnotations
            text version
        azure
            text adminUser resourceGroupName routeTableName storageAccountID subscriptionId tenantId
        csiDriver
            bool enabled
        gcpPDCSIDriver
            text defaultStorageClassName version
            bool enabled
        openstack
            object blockStorage: loadbalancer: metadata: monitor:
                network: router:
            bool insecureSkipVerify
        blockStorage
            text bs-version clusterName csiPluginImage override-volume-az
            bool createStorageClass csiTopologySupport ignore-volume-az ignore-volume-microversion
                metricsEnabled
        loadbalancer
            bool enableIngressHostname manageSecurityGroups useOctavia
            text flavorID floatingNetwork floatingNetworkID floatingSubnet ingressHostnameSuffix method provider
                subnetID
        metadata
            bool configDrive
        monitor
            text delay timeout
            int maxRetries
        network
            text addressSortOrder
            texts availabilityZoneHints internalNetworkNames publicNetworkNames
            bool ipv6SupportDisabled
        router
            texts availabilityZoneHints
            text dnsServers externalNetwork externalSubnet
        containerd
            text address configOverride logLevel root sandboxImage state version
            map configAdditions
            object gvisor: nri: nvidiaGPU: packages: runc:
            bool installCriCtl installNerdCtl selinuxEnabled skipInstall useECRCredentialsForMirrors
            lists registryMirrors
        gvisor
            bool enabled
            text platform
        nri
            bool enabled
            duration pluginRegistrationTimeout pluginRequestTimeout
        nvidiaGPU
            object dcgmExporter:
            bool enabled
            text image package
        dcgmExporter
            bool enabled
        packages
            text hashAmd64 hashArm64 urlAmd64 urlArm64
        runc
            object packages:
            text version
        docker
            texts authorizationPlugins defaultUlimit dns execOpt hosts insecureRegistries logOpt registryMirrors
                runtimes storageOpts
            text bridge bridgeIP dataRoot defaultRuntime execRoot insecureRegistry logDriver logLevel
                metricsAddress storage userNamespaceRemap version
            bool experimental healthCheck ipMasq ipTables liveRestore selinuxEnabled skipInstall
            int maxConcurrentDownloads maxConcurrentUploads maxDownloadAttempts mtu
            object packages:
        awsLoadBalancerController
            quantity cpuLimit cpuRequest memoryLimit memoryRequest
            bool enableShield enableWAF enableWAFv2 enabled
            text version
        certManager
            text defaultIssuer image
            bool enabled managed
            map featureGates
            texts hostedZoneIDs nameservers
        clusterAutoscaler
            bool awsUseStaticInstanceList balanceSimilarNodeGroups cordonNodeBeforeTerminating
                createPriorityExpanderConfig emitPerNodegroupMetrics enabled ignoreDaemonSetsUtilization
                skipNodesWithCustomControllerPods skipNodesWithLocalStorage skipNodesWithSystemPods
            quantity cpuRequest memoryRequest
            lists customPriorityExpanderConfig
            text expander image maxNodeProvisionTime newPodScaleUpDelay scaleDownDelayAfterAdd
                scaleDownUnneededTime scaleDownUnreadyTime scaleDownUtilizationThreshold
            map podAnnotations
        externalDns
            bool disable watchIngress
            text priorityClassName provider watchNamespace
        karpenter
            quantity cpuRequest memoryLimit memoryRequest
            bool enabled
            text featureGates image logEncoding logLevel
        metricsServer
            bool enabled insecure
            text image
        localPathProvisioner
            bool defaultClass enabled
            text helperImage
        metalLB
            texts addresses
        nodeLoadBalancer
            bool enabled
        traefik
            bool enabled
        networkPolicies
            bool enabled failOpen
        drain
            text connectionDelay deregistrationDelay registrationDelay
        reboots
            texts days
            text hours timeZone
            bool onlyControlPlane
        nodeExporter
            bool enabled
            text image
        nodeProblemDetector
            quantity cpuLimit cpuRequest memoryLimit memoryRequest
            bool enabled
            text image
        nodeTerminationHandler
            quantity cpuRequest memoryLimit memoryRequest
            bool deleteSQSMsgIfNodeNotFound enableOutOfServiceTaint enableRebalanceDraining
                enableRebalanceMonitoring enableSQSTerminationDraining enableScheduledEventDraining
                enableSpotInterruptionDraining enabled excludeFromLoadBalancers prometheusEnable taintNode
            text managedASGTag version webhookTemplate webhookURL
            int podTerminationGracePeriod
        podIdentityWebhook
            bool enabled
            int replicas
        snapshotController
            bool enabled installDefaultClass
        nodeAuthorization
            object nodeAuthorizer:
        nodeAuthorizer
            text authorizer image nodeURL
            texts features
            duration interval timeout tokenTTL
            int port
        """
}
