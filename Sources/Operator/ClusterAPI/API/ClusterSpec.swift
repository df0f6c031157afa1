// SPDX-License-Identifier: Apache-2.0
public import Core
import NodeAPI

/// The declared specification of a cluster.
///
/// - Source: kops v1alpha2, limited to the fields supported here; ``Cluster/completed(with:)`` adds the defaults.
public struct ClusterSpec: Sendable, Equatable {
    /// Additional names and addresses in the API server's certificate.
    public var additionalSans: [String] = []
    /// The channels and manifests of the operator's own add-ons.
    public var addons: [AddonSpec] = []
    /// What the operator changes about any add-ons.
    package var addonOverrides: [AddonOverride] = []
    /// The fields that switch on add-ons of the catalogue.
    package var addonSettings = CloudSettings()
    /// How clients find the API server.
    public var api: APIAccess?
    /// Where files are downloaded from.
    public var assets: AssetSource?
    /// How requests to the API are authorized.
    public var authorization: Authorization?
    /// The fields that depend on the cloud.
    package var cloudSettings = CloudSettings()
    /// The program that sets up kubelet and the control plane; `nil` means nodeup.
    public var bootstrapper: Bootstrapper?
    /// What recommends releases to an upgrade: `stable`, `none`, or the name, URL or path of a channel file.
    public var channel = "stable"
    /// Labels for all of the cluster's cloud resources.
    public var cloudLabels: [String: String] = [:]
    /// The cloud's name, such as `local`.
    public var cloudProvider: String = ""
    /// The DNS domain of Services.
    public var clusterDNSDomain: String?
    /// The cluster's URL in the state store, as kops writes it.
    public var configBase: String?
    /// The container runtime.
    public var containerRuntime: RuntimeName?
    /// The configuration of containerd.
    public var containerd: ContainerdSpec?
    /// Kubelet flags for the control plane only, which override `kubelet`; kops calls them `masterKubelet`.
    public var controlPlaneKubelet: [String: FlagValue] = [:]
    /// The name or ID of the hosted zone of Route 53 that gets the names of the load balancers.
    public var dnsZone: String?
    /// The HTTP proxy through which machines reach everything outside of the cluster.
    public var egressProxy: EgressProxySpec?
    /// Whether Kubernetes Secrets are encrypted in etcd.
    public var encryptionConfig: Bool?
    /// The etcd clusters: `main`, and `events` if events are stored separately.
    public var etcdClusters: [EtcdClusterSpec] = []
    /// The URL of the keysets, as kops writes it.
    public var keyStore: String?
    /// API server flags.
    public var kubeAPIServer: [String: FlagValue] = [:]
    /// Controller manager flags.
    public var kubeControllerManager: [String: FlagValue] = [:]
    /// The cluster's DNS server.
    public var kubeDNS: KubeDNSSpec?
    /// kube-proxy flags.
    public var kubeProxy: [String: FlagValue] = [:]
    /// Scheduler flags.
    public var kubeScheduler: [String: FlagValue] = [:]
    /// Kubelet flags on every machine.
    public var kubelet: [String: FlagValue] = [:]
    /// The networks from which the API server is reachable.
    public var kubernetesApiAccess: [String] = []
    /// The Kubernetes release.
    public var kubernetesVersion: KubernetesVersion = .standard
    /// The API server's name inside the cluster.
    public var masterInternalName: String?
    /// The API server's public name.
    public var masterPublicName: String?
    /// The machines' network.
    public var networkCIDR: IPv4CIDR?
    /// The ID of an existing VPC, which is never changed.
    public var networkID: String?
    /// The network between pods.
    public var networking: NetworkingSpec?
    /// The networks from which the workers' node ports are reachable.
    public var nodePortAccess: [String] = []
    /// The network that contains those of pods and Services.
    public var nonMasqueradeCIDR: IPv4CIDR?
    /// Operating system packages for every machine.
    public var packages: [String] = []
    /// The pods' network.
    public var podCIDR: IPv4CIDR?
    /// How many machines of each group are updated at a time.
    public var rollingUpdate: RollingUpdateSpec?
    /// The URL of the secrets, as kops writes it.
    public var secretStore: String?
    /// The Services' network.
    public var serviceClusterIPRange: IPv4CIDR?
    /// The networks from which machines are reachable by SSH.
    public var sshAccess: [String] = []
    /// Files for machines, optionally by role.
    public var fileAssets: [FileAssetSpec] = []
    /// The subnets for machines.
    public var subnets: [SubnetSpec] = []
    /// Kernel parameters, each as `key=value`.
    public var sysctlParameters: [SysctlSetting] = []
    /// What is reachable from outside the cluster.
    public var topology: TopologySpec?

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

    /// Creates a specification without any field set.
    public init() {}
}

extension ClusterSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("additionalSans", &additionalSans)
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
