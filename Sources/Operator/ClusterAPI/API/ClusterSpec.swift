// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// The declared specification of a cluster.
///
/// - Source: kops v1alpha2, limited to the fields supported here; ``Cluster/completed(with:)`` adds the defaults.
package struct ClusterSpec: Sendable, Equatable {
    /// Additional names and addresses in the API server's certificate.
    package var additionalSans: [String] = []
    package var addons: [AddonSpec] = []
    /// What the operator changes about any add-ons.
    package var addonOverrides: [AddonOverride] = []
    /// The fields that switch on add-ons of the catalogue.
    package var addonSettings = CloudSettings()
    /// The certificates that machines trust besides the system's, in PEM.
    package var additionalTrustBundle: String?
    package var api: APIAccess?
    package var assets: AssetSource?
    package var authorization: Authorization?
    /// The fields that depend on the cloud.
    package var cloudSettings = CloudSettings()
    /// The program that sets up kubelet and the control plane; `nil` means nodeup.
    package var bootstrapper: Bootstrapper?
    /// What recommends releases to an upgrade: `stable`, `none`, or the name, URL or path of a channel file.
    package var channel = "stable"
    package var cloudLabels: [String: String] = [:]
    /// The cloud's name, such as `local`.
    package var cloudProvider: String = ""
    package var clusterDNSDomain: String?
    /// The cluster's URL in the state store, as kops writes it.
    package var configBase: String?
    package var containerRuntime: RuntimeName?
    package var containerd: ContainerdSpec?
    /// Kubelet flags for the control plane only, which override `kubelet`; kops calls them `masterKubelet`.
    package var controlPlaneKubelet: [String: FlagValue] = [:]
    /// The name or ID of the hosted zone of Route 53 that gets the names of the load balancers.
    package var dnsZone: String?
    /// The HTTP proxy through which machines reach everything outside of the cluster.
    package var egressProxy: EgressProxySpec?
    package var encryptionConfig: Bool?
    /// The etcd clusters: `main`, and `events` if events are stored separately.
    package var etcdClusters: [EtcdClusterSpec] = []
    /// The URL of the keysets, as kops writes it.
    package var keyStore: String?
    package var kubeAPIServer: [String: FlagValue] = [:]
    package var kubeControllerManager: [String: FlagValue] = [:]
    package var kubeDNS: KubeDNSSpec?
    package var kubeProxy: [String: FlagValue] = [:]
    package var kubeScheduler: [String: FlagValue] = [:]
    package var kubelet: [String: FlagValue] = [:]
    package var kubernetesApiAccess: [String] = []
    package var kubernetesVersion: KubernetesVersion = .standard
    package var masterInternalName: String?
    package var masterPublicName: String?
    package var networkCIDR: IPv4CIDR?
    /// The ID of an existing VPC, which is never changed.
    package var networkID: String?
    package var networking: NetworkingSpec?
    /// The networks from which the workers' node ports are reachable.
    package var nodePortAccess: [String] = []
    package var nonMasqueradeCIDR: IPv4CIDR?
    package var packages: [String] = []
    package var podCIDR: IPv4CIDR?
    package var rollingUpdate: RollingUpdateSpec?
    /// The URL of the secrets, as kops writes it.
    package var secretStore: String?
    package var serviceClusterIPRange: IPv4CIDR?
    package var sshAccess: [String] = []
    package var fileAssets: [FileAssetSpec] = []
    package var subnets: [SubnetSpec] = []
    /// Kernel parameters, each as `key=value`.
    package var sysctlParameters: [SysctlSetting] = []
    package var topology: TopologySpec?

    /// The operator's own units.
    package var hooks: [HookSpec] = []
    /// The operator's own tasks, as in a tasks file.
    package var tasks: [JSONValue] = []
    package var ntp: NTPSpec?
    /// Whether `delete cluster` refuses; `nil` means no.
    package var deletionProtection: Bool?
    /// Whether control planes run ordinary pods; `nil` means no.
    package var allowSchedulingOnControlPlanes: Bool?
    package var updatePolicy: UpdatePolicy?
    /// `nil` if only an operator reboots machines.
    package var reboots: RebootSpec?
    package var drain: DrainSpec?
    package var nodeLoadBalancer: NodeLoadBalancerSpec?

    package init() {}
}

extension ClusterSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("additionalSans", &additionalSans)
        fields.field("additionalTrustBundle", &additionalTrustBundle)
        fields.field("addonOverrides", &addonOverrides)
        addonSettings.walk(&fields, names: Schema.addonSettings)
        if addonSettings.part("authentication")?.values["kopeio"] != nil {
            fields.reject("authentication", remedy: "remove kopeio, and use the fields for OIDC in spec.kubeAPIServer")
        }
        fields.field("addons", &addons)
        fields.field("allowSchedulingOnControlPlanes", &allowSchedulingOnControlPlanes)
        fields.field("api", &api)
        fields.field("assets", &assets)
        fields.field("authorization", &authorization)
        cloudSettings.walk(&fields, names: Schema.clusterSettings)
        fields.field("bootstrapper", &bootstrapper)
        fields.defaulted("channel", &channel)
        fields.field("cloudLabels", &cloudLabels)
        fields.required("cloudProvider", &cloudProvider, remedy: "use local")
        fields.field("clusterDNSDomain", &clusterDNSDomain)
        fields.field("configBase", &configBase)
        fields.field("containerRuntime", &containerRuntime)
        fields.field("containerd", &containerd)
        walkComponents(&fields)
        fields.field("dnsZone", &dnsZone)
        fields.field("drain", &drain)
        fields.field("egressProxy", &egressProxy)
        fields.field("deletionProtection", &deletionProtection)
        fields.field("encryptionConfig", &encryptionConfig)
        fields.field("etcdClusters", &etcdClusters)
        fields.field("fileAssets", &fileAssets)
        fields.field("keyStore", &keyStore)
        fields.field("kubeDNS", &kubeDNS)
        fields.field("kubernetesApiAccess", &kubernetesApiAccess)
        fields.required("kubernetesVersion", &kubernetesVersion, remedy: "use \(KubernetesVersion.standard)")
        fields.field("masterInternalName", &masterInternalName)
        fields.field("masterPublicName", &masterPublicName)
        fields.field("networkCIDR", &networkCIDR)
        fields.field("networkID", &networkID)
        fields.field("networking", &networking)
        fields.field("nodePortAccess", &nodePortAccess)
        fields.field("nonMasqueradeCIDR", &nonMasqueradeCIDR)
        fields.field("packages", &packages)
        fields.field("podCIDR", &podCIDR)
        fields.field("rollingUpdate", &rollingUpdate)
        fields.field("secretStore", &secretStore)
        fields.field("serviceClusterIPRange", &serviceClusterIPRange)
        fields.field("sshAccess", &sshAccess)
        fields.field("subnets", &subnets)
        fields.field("sysctlParameters", &sysctlParameters)
        fields.field("topology", &topology)
        fields.field("hooks", &hooks)
        fields.field("nodeLoadBalancer", &nodeLoadBalancer)
        fields.field("ntp", &ntp)
        fields.field("tasks", &tasks)
        fields.field("reboots", &reboots)
        fields.field("updatePolicy", &updatePolicy)
        fields.refuse("docker", remedy: "remove it, the runtime is configured automatically")
    }

    private mutating func walkComponents(_ fields: inout FieldWalker) {
        fields.flags("masterKubelet", of: .kubelet, &controlPlaneKubelet)
        fields.flags("kubeAPIServer", of: .apiServer, &kubeAPIServer)
        fields.flags("kubeControllerManager", of: .controllerManager, &kubeControllerManager)
        fields.flags("kubeProxy", of: .proxy, &kubeProxy)
        fields.flags("kubeScheduler", of: .scheduler, &kubeScheduler)
        fields.flags("kubelet", of: .kubelet, &kubelet)
    }
}
