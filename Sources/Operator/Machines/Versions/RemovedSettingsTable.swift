// SPDX-License-Identifier: Apache-2.0
extension RemovedSettings {
    /// The first minor release that refuses some settings, their kind, and their names.
    ///
    /// The kind is `gate`, `locked-on`, `locked-off`, `api`, `plugin`, or the component of a flag. A row of 1.30 may hold for
    /// earlier releases too.
    ///
    /// - Source: from 1.35 on, `Tests/tools/removed-gates` writes the rows about gates from Kubernetes' own lists. From 1.30 to 1.34,
    ///   `Tests/tools/removed-settings` asks the real programs. The rest is from Kubernetes' changelogs and its API packages.
    static let table = """
        21 gate AttachVolumeLimit BlockVolume CSIBlockVolume CSIDriverRegistry CSIMigrationAWSComplete
        21 gate CSIMigrationAzureDiskComplete CSIMigrationAzureFileComplete CSIMigrationGCEComplete
        21 gate CSIMigrationOpenStackComplete CSINodeInfo EvenPodsSpread HyperVContainer
        21 gate RotateKubeletClientCertificate TokenRequest TokenRequestProjection VolumePVCDataSource WindowsGMSA
        21 gate WindowsRunAsUserName
        22 gate BalanceAttachedNodeVolumes CRIContainerLogRotation CSIMigrationvSphereComplete
        22 gate ExternalPolicyForExternalIP LegacyNodeRoleBehavior NodeDisruptionExclusion RootCAConfigMap RunAsGroup
        22 gate SCTPSupport ServiceAppProtocol ServiceNodeExclusion ServiceTopology VolumeSnapshotDataSource
        23 gate AllowInsecureBackendProxy BoundServiceAccountTokenVolume CronJobControllerV2 NodeLease
        23 gate ServiceAccountIssuerDiscovery StartupProbe SupportNodePidsLimit SupportPodPidsLimit Sysctls
        24 gate HugePageStorageMediumSize ImmutableEphemeralVolumes NamespaceDefaultLabelName RuntimeClass
        24 gate SetHostnameAsFQDN StreamingProxyRedirects ValidateProxyRedirects WarningHeaders
        24 kube-apiserver address insecure-bind-address insecure-port port
        24 kubelet cni-bin-dir cni-cache-dir cni-conf-dir docker-endpoint experimental-dockershim-root-directory
        24 kubelet image-pull-progress-deadline network-plugin network-plugin-mtu non-masquerade-cidr
        25 gate CSIServiceAccountToken CSIVolumeFSGroupPolicy ConfigurableFSGroupPolicy EndpointSlice
        25 gate EndpointSliceNodeName EndpointSliceProxying GenericEphemeralVolume IngressClassNamespacedParams
        25 gate PodDisruptionBudget SelectorIndex StorageObjectInUseProtection TTLAfterFinished VolumeSubpath
        25 gate WindowsEndpointSliceProxying
        25 kube-apiserver service-account-api-audiences
        25 kube-controller-manager deleting-pods-burst deleting-pods-qps register-retry-count
        25 plugin PodSecurityPolicy
        26 all add-dir-header alsologtostderr log-backtrace-at log-dir log-file log-file-max-size logtostderr
        26 all one-output skip-headers skip-log-headers stderrthreshold
        26 gate CSIMigrationOpenStack CSRDuration DefaultPodTopologySpread DynamicKubeletConfig IndexedJob
        26 gate NonPreemptingPriority PodAffinityNamespaceSelector PodOverhead PreferNominatedNode
        26 gate ServiceLBNodePortControl ServiceLoadBalancerClass SuspendJob
        27 gate CSIInlineVolume CSIMigration CSIMigrationAWS CSIMigrationAzureDisk ControllerManagerLeaderMigration
        27 gate DaemonSetUpdateSurge EphemeralContainers ExpandCSIVolumes ExpandInUsePersistentVolumes
        27 gate ExpandPersistentVolumes IPv6DualStack IdentifyPodOS LocalStorageCapacityIsolation NetworkPolicyEndPort
        27 gate StatefulSetMinReadySeconds
        27 kube-controller-manager enable-taint-manager pod-eviction-timeout
        27 kubelet container-runtime master-service-namespace
        28 gate AdvancedAuditing CSIMigrationGCE CSIStorageCapacity DelegateFSGroupToCSIDriver DevicePlugins
        28 gate DisableAcceleratorUsageMetrics DryRun EndpointSliceTerminatingCondition KubeletCredentialProviders
        28 gate MixedProtocolLBService NetworkPolicyStatus PodHasNetworkCondition PodSecurity ServiceIPStaticSubrange
        28 gate ServiceInternalTrafficPolicy UserNamespacesStatelessPodsSupport WindowsHostProcessContainers
        29 gate CSIMigrationvSphere CronJobTimeZone DownwardAPIHugePages GRPCContainerProbe
        29 gate JobMutableNodeSchedulingDirectives JobTrackingWithFinalizers LegacyServiceAccountTokenNoAutoGeneration
        29 gate MultiCIDRRangeAllocator OpenAPIV3 ProbeTerminationGracePeriod RetroactiveDefaultStorageClass
        29 gate SeccompDefault TopologyManager
        30 gate APISelfSubjectReview CSIMigrationAzureFile ExpandedDNSConfig ExperimentalHostUserNamespaceDefaulting
        30 gate IPTablesOwnershipCleanup KubeletPodResources KubeletPodResourcesGetAllocatable
        30 gate LegacyServiceAccountTokenTracking MinimizeIPTablesRestore ProxyTerminatingEndpoints RemoveSelfLink
        30 gate SecurityContextDeny
        30 locked-on APIListChunking APIPriorityAndFairness AdmissionWebhookMatchConditions
        30 locked-on AggregatedDiscoveryEndpoint CPUManager CSINodeExpandSecret CloudDualStackNodeIPs
        30 locked-on ConsistentHTTPGetHandlers CustomResourceValidationExpressions EfficientWatchResumption
        30 locked-on HPAContainerMetrics JobReadyPods KMSv2 KMSv2KDF LegacyServiceAccountTokenCleanUp
        30 locked-on MinDomainsInPodTopologySpread NewVolumeManagerReconstruction NodeOutOfServiceVolumeDetach
        30 locked-on PodHostIPs ReadWriteOncePod RemainingItemCount ServerSideApply ServerSideFieldValidation
        30 locked-on ServiceNodePortStaticSubrange StableLoadBalancerNodeSet ValidatingAdmissionPolicy WatchBookmark
        30 locked-on PodSchedulingReadiness ZeroLimitedNominalConcurrencyShares
        30 plugin SecurityContextDeny
        31 api resource.k8s.io/v1alpha2
        31 gate APIPriorityAndFairness CSIMigrationRBD CSINodeExpandSecret ConsistentHTTPGetHandlers
        31 gate CustomResourceValidationExpressions DefaultHostNetworkHostPortsInPodTemplates
        31 gate InTreePluginAWSUnregister InTreePluginAzureDiskUnregister InTreePluginAzureFileUnregister
        31 gate InTreePluginGCEUnregister InTreePluginOpenStackUnregister InTreePluginRBDUnregister
        31 gate InTreePluginvSphereUnregister JobReadyPods ReadWriteOncePod ServiceNodePortStaticSubrange
        31 gate SkipReadOnlyValidationGCE
        31 kube-apiserver cloud-provider-gce-l7lb-src-cidrs
        31 kube-controller-manager horizontal-pod-autoscaler-downscale-delay horizontal-pod-autoscaler-upscale-delay
        31 kube-controller-manager volume-host-allow-local-loopback volume-host-cidr-denylist
        31 kubelet iptables-drop-bit iptables-masquerade-bit keep-terminated-pod-volumes
        31 locked-on AppArmor AppArmorFields DevicePluginCDIDevices DisableCloudProviders
        31 locked-on DisableKubeletCloudCredentialProviders ElasticIndexedJob JobPodFailurePolicy
        31 locked-on KubeProxyDrainingTerminatingNodes LogarithmicScaleDown PDBUnhealthyPodEvictionPolicy
        31 locked-on PersistentVolumeLastPhaseTransitionTime PodDisruptionConditions StatefulSetStartOrdinal
        31 plugin PersistentVolumeLabel
        32 api coordination.k8s.io/v1alpha1
        32 gate CloudDualStackNodeIPs DRAControlPlaneController HPAContainerMetrics KMSv2 KMSv2KDF
        32 gate LegacyServiceAccountTokenCleanUp MinDomainsInPodTopologySpread NewVolumeManagerReconstruction
        32 gate NodeOutOfServiceVolumeDetach PodHostIPs ServerSideApply ServerSideFieldValidation
        32 gate StableLoadBalancerNodeSet ValidatingAdmissionPolicy ZeroLimitedNominalConcurrencyShares
        32 locked-off AllowServiceLBStatusOnNonLB
        32 locked-on ComponentSLIs CronJobsScheduledAnnotation CustomResourceFieldSelectors LoadBalancerIPMode
        32 locked-on MemoryManager PodIndexLabel RetryGenerateName ServiceAccountTokenJTI
        32 locked-on ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo SizeMemoryBackedVolumes
        32 locked-on StatefulSetAutoDeletePVC StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks
        32 locked-on StructuredAuthorizationConfiguration
        33 gate APIListChunking AdmissionWebhookMatchConditions AggregatedDiscoveryEndpoint AppArmor AppArmorFields
        33 gate CPUManager DisableCloudProviders DisableKubeletCloudCredentialProviders EfficientWatchResumption
        33 gate JobPodFailurePolicy KubeProxyDrainingTerminatingNodes PDBUnhealthyPodEvictionPolicy
        33 gate PersistentVolumeLastPhaseTransitionTime RemainingItemCount VolumeCapacityPriority WatchBookmark
        33 kube-apiserver cloud-config cloud-provider
        33 locked-off WatchFromStorageWithoutResourceVersion
        33 locked-on AnyVolumeDataSource BtreeWatchCache CPUManagerPolicyOptions CRDValidationRatcheting
        33 locked-on CSIMigrationPortworx HonorPVReclaimPolicy JobBackoffLimitPerIndex JobSuccessPolicy
        33 locked-on MatchLabelKeysInPodAffinity NFTablesProxyMode NodeInclusionPolicyInPodTopologySpread
        33 locked-on RecursiveReadOnlyMounts ServiceAccountTokenNodeBinding ServiceTrafficDistribution
        33 locked-on SidecarContainers TopologyAwareHints
        34 api networking.k8s.io/v1alpha1
        34 gate DevicePluginCDIDevices ElasticIndexedJob LegacySidecarContainers PodDisruptionConditions
        34 gate StatefulSetStartOrdinal
        34 kubelet cloud-config register-schedulable
        34 locked-on APIServerTracing AnonymousAuthConfigurableEndpoints AuthorizeNodeWithSelectors
        34 locked-on AuthorizeWithSelectors ConsistentListFromCache JobPodReplacementPolicy KubeletCgroupDriverFromCRI
        34 locked-on KubeletTracing MultiCIDRServiceAllocator NodeSwap OrderedNamespaceDeletion
        34 locked-on PodLifecycleSleepAction PodLifecycleSleepActionAllowZero RecoverVolumeExpansionFailure
        34 locked-on RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation ResilientWatchCacheInitialization
        34 locked-on SchedulerQueueingHints SeparateTaintEvictionController StreamingCollectionEncodingToJSON
        34 locked-on StreamingCollectionEncodingToProtobuf StructuredAuthenticationConfiguration WinDSR WinOverlay
        35 api storagemigration.k8s.io/v1alpha1
        35 gate AllowServiceLBStatusOnNonLB ComponentSLIs CronJobsScheduledAnnotation LoadBalancerIPMode PodIndexLabel
        35 gate ProbeHostPodSecurityStandards SizeMemoryBackedVolumes StatefulSetAutoDeletePVC
        35 gate StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks UserNamespacesPodSecurityStandards
        35 kubelet pod-infra-container-image
        35 locked-off AllowOverwriteTerminationGracePeriodSeconds
        35 locked-on AggregatedDiscoveryRemoveBetaType DisableAllocatorDualWrite DynamicResourceAllocation
        35 locked-on ExecProbeTimeout ImageMaximumGCAge InPlacePodVerticalScaling JobManagedBy
        35 locked-on PodObservedGenerationTracking PreferSameTrafficDistribution SupplementalGroupsPolicy
        35 locked-on SystemdWatchdog
        36 api autoscaling/v2beta1 autoscaling/v2beta2 scheduling.k8s.io/v1alpha1
        36 gate CSIMigrationPortworx HonorPVReclaimPolicy InPlacePodVerticalScalingAllocatedStatus
        36 gate InTreePluginPortworxUnregister MemoryManager ServiceTrafficDistribution
        36 gate StructuredAuthorizationConfiguration TopologyAwareHints WatchFromStorageWithoutResourceVersion
        36 locked-off GitRepoVolumeDriver SeparateCacheWatchRPC
        36 locked-on CSIServiceAccountTokenSecrets DRAAdminAccess DeclarativeValidation DisableNodeKubeProxyVersion
        36 locked-on ExternalServiceAccountTokenSigner ImageVolume KubeletFineGrainedAuthz KubeletPSI
        36 locked-on KubeletPodResourcesDynamicResources KubeletPodResourcesGet MutableCSINodeAllocatableCount
        36 locked-on NodeLogQuery ProcMountType SELinuxChangePolicy SELinuxMountReadWriteOncePod
        36 locked-on TopologyManagerPolicyOptions UserNamespacesSupport VolumeAttributesClass
        37 api scheduling.k8s.io/v1alpha2
        37 gate APIServerTracing AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeNodeWithSelectors
        37 gate AuthorizeWithSelectors BtreeWatchCache ConsistentListFromCache GangScheduling JobBackoffLimitPerIndex
        37 gate JobPodReplacementPolicy JobSuccessPolicy LogarithmicScaleDown OrderedNamespaceDeletion
        37 gate PodLifecycleSleepAction PodLifecycleSleepActionAllowZero PreventStaticPodAPIReferences
        37 gate RelaxedDNSSearchValidation ResilientWatchCacheInitialization RetryGenerateName SchedulerQueueingHints
        37 gate SidecarContainers StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
        37 gate StructuredAuthenticationConfiguration WorkloadAwarePreemption
        37 kube-controller-manager concurrent-service-syncs
        37 kubelet application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace
        37 kubelet enable-load-reader event-storage-age-limit event-storage-event-limit global-housekeeping-interval
        37 kubelet log-cadvisor-usage machine-id-file storage-driver-buffer-duration storage-driver-db
        37 kubelet storage-driver-host storage-driver-password storage-driver-secure storage-driver-table
        37 kubelet storage-driver-user
        37 locked-off DeclarativeValidationTakeover
        37 locked-on DRAExtendedResource DRAPrioritizedList DRAResourceClaimDeviceStatus
        37 locked-on DisableCPUQuotaWithExclusiveCPUs HPAConfigurableTolerance HostnameOverride
        37 locked-on InPlacePodVerticalScalingInitContainers NodeDeclaredFeatures PLEGOnDemandRelist
        37 locked-on PodReadyToStartContainersCondition RelaxedServiceNameValidation
        37 locked-on WatchCacheInitializationPostStartHook
        38 api resource.k8s.io/v1beta1
        38 gate AggregatedDiscoveryRemoveBetaType AllowOverwriteTerminationGracePeriodSeconds CRDValidationRatcheting
        38 gate CustomResourceFieldSelectors DisableAllocatorDualWrite DynamicResourceAllocation ExecProbeTimeout
        38 gate InPlacePodVerticalScaling JobManagedBy KubeletTracing MatchLabelKeysInPodAffinity
        38 gate MultiCIDRServiceAllocator NFTablesProxyMode NodeSwap PodGroupPreemptionPolicy PodSchedulingReadiness
        38 gate PreferSameTrafficDistribution RecoverVolumeExpansionFailure RecursiveReadOnlyMounts
        38 gate RelaxedEnvironmentVariableValidation SeparateTaintEvictionController ServiceAccountTokenJTI
        38 gate ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo
        38 gate SupplementalGroupsPolicy SystemdWatchdog WinDSR WinOverlay WindowsHostNetwork
        38 locked-on AuthorizePodWebsocketUpgradeCreatePermission DRADeviceBindingConditions DRADeviceTaintRules
        38 locked-on DRADeviceTaints DRAPartitionableDevices ExtendWebSocketsToKubelet HPAGeneration
        38 locked-on InPlacePodLevelResourcesVerticalScaling PodCertificateRequest PodLevelResources
        38 locked-on PodLevelResourcesFixDefaulting PodLevelResourcesFixKubeletQOSClass PortForwardWebsockets
        38 locked-on StrictIPCIDRValidation TranslateStreamCloseWebsocketRequests WatchList
        """
}
