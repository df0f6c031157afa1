// SPDX-License-Identifier: Apache-2.0
public import Core
public import FoundationEssentials

/// The configuration of an instance group's machines: everything `nodeup` needs to set up a node, resolved by the CLI.
///
/// - Shape: JSON; the object `nodes/<instance group>.json` of a generation.
/// - Differs: kops nodes read the whole cluster specification; here a node reads only this object and the secrets of
///   its role.
public struct NodeConfig: Codable, Sendable, Equatable {
    /// The cluster's DNS name, such as `demo.example.com`.
    public var clusterName: String
    /// The name of the instance group.
    public var instanceGroup: String
    /// The machines' role.
    public var role: InstanceRole
    /// The cloud's name, such as `local`.
    public var cloud: String
    /// The ``facts``, unless they follow from the name of the cloud.
    var cloudFacts: CloudFacts?
    /// The Kubernetes release without a leading `v`, such as `1.20.2`.
    public var kubernetesVersion: String
    /// The container runtime.
    public var containerRuntime: ContainerRuntime
    /// The declared configuration of containerd; `nil` if there is none.
    public var containerd: ContainerdSpec?
    /// The program that sets up kubelet and the control plane; `nil` means nodeup.
    public var bootstrapper: Bootstrapper?
    /// The cluster's network.
    public var network: NetworkConfig
    /// The MTU of the pods on nodeup's own network; `nil` means that it follows from the machine's link.
    public var podMTU: Int?
    /// A worker's copy of the cluster's upstream name servers, for pods that its own resolver cannot serve.
    public var upstreamNameservers: [String]?
    /// The proxy for everything outside of the cluster; `nil` if there is none.
    public var egressProxy: EgressProxy?
    /// The certificates that the machine trusts besides the system's, in PEM; `nil` if there are none.
    package var trustBundle: String?
    /// Whether a registry that has mirrors is never asked itself; `nil` means no.
    package var endsAtMirrors: Bool?
    /// The CA certificates in PEM, by keyset name, such as `kubernetes-ca`.
    public var certificateAuthorities: [String: String]
    /// The identifier of the key pair that signs, by keyset name, for the keysets of the role.
    public var signingPairs: [String: String]
    /// The identifiers of the trusted key pairs, by keyset name, for the keysets of the role.
    ///
    /// `nil` in generations of older releases.
    public var trustedPairs: [String: [String]]?
    /// The revisions of the keysets that have been changed, by keyset name, for the keysets of the role.
    ///
    /// `nil` in generations of older releases.
    public var keysetRevisions: [String: Int]?
    /// The CA certificate that currently signs kubelet certificates, PEM; `nil` in generations of older releases.
    public var kubeletSigner: String?
    /// The names of the secrets that are written to files, readable by root only.
    public var secrets: [String]
    /// The SHA-256 of each sealed object that the machines may open, by its name in the store.
    ///
    /// `nil` in generations of older releases, whose machines accept any object.
    public var secretDigests: [String: String]?
    /// The files to download, by asset name, such as `kubelet`; in a generation, those for amd64.
    public var assets: [String: Asset]
    /// The same for arm64; `nil` if the group has no such machines.
    package var arm64Assets: [String: Asset]?
    /// The architectures of the group's machines; `nil` means amd64 alone.
    package var architectures: [Architecture]?
    /// Whether the machine refuses to download from any address that is not in the generation's lock file.
    public var assetsSealed: Bool
    /// Additional files; `nil` in generations of older releases.
    public var files: [NodeFile]?
    /// Additional operating system packages, besides those for the runtime and kubelet.
    public var packages: [String]
    /// Labels with which kubelet registers the node.
    public var nodeLabels: [String: String]
    /// Taints with which kubelet registers the node, each as `key=value:Effect`.
    public var taints: [String]
    /// Additional kernel parameters.
    public var sysctls: [String: String]
    /// Flags that override the defaults of the release, by component and flag name without dashes; each line of a value
    /// is passed as a separate flag.
    public var flags: [String: [String: String]]
    /// Whether every machine has its own key, so that kubelets and etcd's records can be verified; `nil` while machines
    /// of an older release remain.
    public var hasMachineKeys: Bool?
    /// The IDs of the control plane's trusted reader keys, of which the first one writes; `nil` until they are rotated.
    public var readerKeys: [String]?
    /// The public keys of which one must have signed an API server's address; `nil` on control planes and from older releases.
    public var endpointKeys: [Data]?
    /// Whether the machines also spread the API servers' addresses by gossip; `nil` means no.
    public var usesGossip: Bool?
    /// The fingerprints of the keys of which one must have signed a new machine's image; `nil` allows any image.
    public var imageKeys: [String]?
    /// The types of the file systems that add-ons need, by their mount points; `nil` if they need none.
    package var mounts: [String: String]?
    /// The directories that only root may enter, since add-ons keep data there; `nil` if there are none.
    package var privateDirectories: [String]?
    /// The digests of the add-ons that take effect only when the node is drained, by name; `nil` if there are none.
    package var addonDigests: [String: String]?
    /// The chains of iptables that show that add-ons work; `nil` if there are none.
    package var addonChains: [AddonChain]?
    /// What is laid over kubelet's configuration; `nil` if there is nothing.
    package var kubeletConfiguration: JSONValue?
    /// The operator's own tasks; `nil` if there are none.
    package var tasks: [OperatorTask]?
    /// The images that are pulled under other names than the release's, by component; `nil` if there are none.
    package var images: [String: String]?
    /// The patterns of the registries for which the machine asks its cloud for credentials; `nil` if there are none.
    package var cloudRegistries: [String]?
    /// The servers by which the clock is set, or none for the distribution's; `nil` leaves the clock alone.
    package var timeServers: [String]?
    /// The declared policy for security updates.
    package var updatePolicy: UpdatePolicy?
    /// Whether the cluster has begun with graceful shutdown, a managed clock and security updates; `nil` means no.
    package var hasNodeDefaults: Bool?
    /// Whether the cluster has begun with workers that keep memory from their pods; `nil` means no.
    package var reservesMemory: Bool?
    /// Whether LoadBalancers get the nodes' addresses; `nil` means no.
    package var hasNodeBalancer: Bool?
    /// Whether the machine enforces the NetworkPolicies that control planes publish; `nil` means no.
    package var enforcesPolicies: Bool?
    /// The nodeup that the machines should run, by architecture; `nil` in generations of older releases.
    package var nodeup: [String: Asset]?
    /// The group's limit for restarts in place, as a ``MachineCount``; `nil` if it has none.
    package var maxUnavailable: String?
    /// The configuration of the control plane; `nil` on workers.
    public var controlPlane: ControlPlaneConfig?

    /// Where machines keep the secrets, one file each.
    package static let secretsDirectory = "/etc/kopslite/secrets"

    /// The secret with the key that encrypts gossip.
    public static let gossipSecret = "gossip-key"

    /// Creates a configuration from its parts.
    public init(
        clusterName: String,
        instanceGroup: String,
        role: InstanceRole,
        cloud: String,
        kubernetesVersion: String,
        containerRuntime: ContainerRuntime,
        network: NetworkConfig,
        certificateAuthorities: [String: String],
        signingPairs: [String: String] = [:],
        trustedPairs: [String: [String]]? = nil,
        kubeletSigner: String? = nil,
        secrets: [String] = [],
        assets: [String: Asset],
        assetsSealed: Bool = false,
        packages: [String] = [],
        nodeLabels: [String: String] = [:],
        taints: [String] = [],
        sysctls: [String: String] = [:],
        flags: [String: [String: String]] = [:],
        controlPlane: ControlPlaneConfig? = nil
    ) {
        self.clusterName = clusterName
        self.instanceGroup = instanceGroup
        self.role = role
        self.cloud = cloud
        self.kubernetesVersion = kubernetesVersion
        self.containerRuntime = containerRuntime
        self.network = network
        self.certificateAuthorities = certificateAuthorities
        self.signingPairs = signingPairs
        self.trustedPairs = trustedPairs
        self.kubeletSigner = kubeletSigner
        self.secrets = secrets
        self.assets = assets
        self.assetsSealed = assetsSealed
        self.packages = packages
        self.nodeLabels = nodeLabels
        self.taints = taints
        self.sysctls = sysctls
        self.flags = flags
        self.controlPlane = controlPlane
    }
}

/// A declared file for machines.
public struct NodeFile: Codable, Sendable, Equatable {
    /// The absolute path.
    public var path: String
    /// The permission bits.
    public var mode: UInt16
    /// The content.
    public var contents: Data

    /// Creates a file from its parts.
    public init(path: String, mode: UInt16, contents: Data) {
        self.path = path
        self.mode = mode
        self.contents = contents
    }
}

/// The role of a machine in the cluster.
public enum InstanceRole: String, Codable, Sendable, CaseIterable {
    /// Runs etcd and the API server; `Master` and `ControlPlane` in kops' API.
    case controlPlane = "control-plane"
    /// Runs workloads; `Node` in kops' API.
    case node
}

/// The container runtime for kubelet.
public enum ContainerRuntime: String, Codable, Sendable, CaseIterable {
    /// Docker with kubelet's dockershim, only before Kubernetes 1.24.
    case docker
    /// containerd over CRI.
    case containerd
}
