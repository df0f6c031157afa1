// SPDX-License-Identifier: Apache-2.0
public import Core
import NodeAPI

/// A declared group of identical machines; `kind: InstanceGroup` in kops' API.
public struct InstanceGroup: Sendable, Equatable {
    /// The group's name, and the label with its cluster.
    public var metadata: ObjectMeta
    /// The declared specification.
    public var spec: InstanceGroupSpec { didSet { written = Written() } }
    var written = Written()

    /// Creates a group from its parts.
    public init(metadata: ObjectMeta, spec: InstanceGroupSpec) {
        self.metadata = metadata
        self.spec = spec
    }

    /// Creates a group in a cluster.
    public init(name: String, cluster: String, spec: InstanceGroupSpec) {
        self.init(metadata: ObjectMeta(name: name, labels: [ObjectMeta.clusterLabel: cluster]), spec: spec)
    }

    /// Decodes a document, such as the one in the store.
    ///
    /// - Throws: ``SpecError`` with every problem.
    public init(document: JSONValue) throws(SpecError) {
        guard case .instanceGroup(let group) = try APIObject(document: document) else {
            throw SpecError(subject: "document", problems: [SpecProblem(SpecPath("kind"), mustBe: "\(Self.kind)")])
        }
        self = group
    }

    /// The object as it is stored and shown.
    public var document: JSONValue { encoded }

    /// The machine type, as the cloud calls it; empty if none is declared.
    public var machineType: String { document["spec"]?["machineType"]?.scalarText ?? "" }

    /// The role, including those that are not supported here.
    public var roleName: String {
        let text = document["spec"]?["role"]?.scalarText ?? ""
        return SpecRole(text)?.description ?? text
    }
}

extension InstanceGroup: TopLevelObject {
    static var kind: String { "InstanceGroup" }
    static var schema: String { "instanceGroup" }
    init() { self.init(metadata: ObjectMeta(), spec: InstanceGroupSpec()) }
}

/// The declared specification of an instance group.
public struct InstanceGroupSpec: Sendable, Equatable {
    /// What cloud-init also does on the machines that are launched from now on.
    public var additionalUserData: [UserDataPart] = []
    /// The fields that depend on the cloud.
    package var cloudSettings = CloudSettings()
    /// Labels for the machines in the cloud.
    public var cloudLabels: [String: String] = [:]
    /// Whether the script that starts nodeup is compressed, which leaves more room for `additionalUserData`.
    public var compressUserData: Bool?
    /// The configuration of containerd, which overrides the cluster's.
    public var containerd: ContainerdSpec?
    /// Files for the group's machines, in addition to the cluster's.
    public var fileAssets: [FileAssetSpec] = []
    /// The operating system of the machines that are launched from now on; `nil` for the cloud's default.
    public var image: String?
    /// Kubelet flags, which override the cluster's.
    public var kubelet: [String: FlagValue] = [:]
    /// The machine type, such as `t3.medium`.
    public var machineType: String?
    /// The maximum number of machines.
    public var maxSize: Int?
    /// The minimum number of machines; the local cloud runs exactly this many.
    public var minSize: Int?
    /// Labels with which kubelet registers the node.
    public var nodeLabels: [String: String] = [:]
    /// Operating system packages, in addition to the cluster's.
    public var packages: [String] = []
    /// The machines' role.
    public var role: SpecRole = SpecRole(.node)
    /// How many machines are updated at a time, which overrides the cluster's setting.
    public var rollingUpdate: RollingUpdateSpec?
    /// The size of each machine's own disk, in GiB.
    public var rootVolumeSize: Int?
    /// The subnets over which machines are distributed in turn; empty for all.
    public var subnets: [String] = []
    /// Kernel parameters, each as `key=value`, which override the cluster's.
    public var sysctlParameters: [SysctlSetting] = []
    /// Taints with which kubelet registers the node, each as `key=value:Effect`.
    public var taints: [String] = []
    /// The zones of the machines, if subnets span a region; otherwise the zones whose subnets are used, instead of `subnets`.
    public var zones: [String] = []

    /// The operator's own units and tasks, in addition to the cluster's, which they replace by name.
    package var hooks: [HookSpec] = []
    package var tasks: [JSONValue] = []
    package var volumeMounts: [VolumeMountSpec] = []
    package var updatePolicy: UpdatePolicy?
    /// `nil` if dead workers stay.
    package var repair: RepairSpec?

    /// Creates a specification without any field set.
    public init() {}

    /// Creates the specification of a group with a fixed size.
    public init(role: InstanceRole, size: Int, subnets: [String]) {
        self.role = SpecRole(role)
        self.minSize = size
        self.maxSize = size
        self.subnets = subnets
    }
}

extension InstanceGroupSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("additionalUserData", &additionalUserData)
        cloudSettings.walk(&fields, names: Schema.groupSettings)
        fields.field("cloudLabels", &cloudLabels)
        fields.field("compressUserData", &compressUserData)
        fields.field("containerd", &containerd)
        fields.field("fileAssets", &fileAssets)
        fields.field("image", &image)
        fields.flags("kubelet", of: .kubelet, &kubelet)
        fields.field("machineType", &machineType)
        fields.fixed("manager", "CloudGroup")
        fields.field("maxSize", &maxSize)
        fields.field("minSize", &minSize)
        fields.field("nodeLabels", &nodeLabels)
        fields.field("packages", &packages)
        fields.required("role", &role, remedy: "use ControlPlane or Node")
        fields.field("rollingUpdate", &rollingUpdate)
        fields.field("rootVolumeSize", &rootVolumeSize)
        fields.field("subnets", &subnets)
        fields.field("sysctlParameters", &sysctlParameters)
        fields.field("taints", &taints)
        fields.field("zones", &zones)
        fields.field("hooks", &hooks)
        fields.field("tasks", &tasks)
        fields.field("repair", &repair)
        fields.field("updatePolicy", &updatePolicy)
        fields.field("volumeMounts", &volumeMounts)
        fields.remedy = UnsupportedFields.pendingRemedy
    }
}

extension Launching {
    /// How many machines a group may have without a change of its spec.
    package func capacity(of group: InstanceGroupSpec) -> Int? { launchesSuccessors ? group.maxSize : group.minSize }
}
