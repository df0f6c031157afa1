// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// A declared group of identical machines; `kind: InstanceGroup` in kops' API.
package struct InstanceGroup: Sendable, Equatable {
    /// The group's name, and the label with its cluster.
    package var metadata: ObjectMeta
    package var spec: InstanceGroupSpec { didSet { written = Written() } }
    var written = Written()

    package init(metadata: ObjectMeta, spec: InstanceGroupSpec) {
        self.metadata = metadata
        self.spec = spec
    }

    package init(name: String, cluster: String, spec: InstanceGroupSpec) {
        self.init(metadata: ObjectMeta(name: name, labels: [ObjectMeta.clusterLabel: cluster]), spec: spec)
    }

    /// Decodes a document, such as the one in the store.
    ///
    /// - Throws: ``SpecError`` with every problem.
    package init(document: JSONValue) throws(SpecError) {
        guard case .instanceGroup(let group) = try APIObject(document: document) else {
            throw SpecError(subject: "document", problems: [SpecProblem(SpecPath("kind"), mustBe: "\(Self.kind)")])
        }
        self = group
    }

    package var document: JSONValue { encoded }

    /// The machine type, as the cloud calls it; empty if none is declared.
    package var machineType: String { document["spec"]?["machineType"]?.scalarText ?? "" }

    /// The role, including those that are not supported here.
    package var roleName: String {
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
package struct InstanceGroupSpec: Sendable, Equatable {
    /// What cloud-init also does on the machines that are launched from now on.
    package var additionalUserData: [UserDataPart] = []
    /// The fields that depend on the cloud.
    package var cloudSettings = CloudSettings()
    package var cloudLabels: [String: String] = [:]
    /// Whether the script that starts nodeup is compressed, which leaves more room for `additionalUserData`.
    package var compressUserData: Bool?
    /// The configuration of containerd, which overrides the cluster's.
    package var containerd: ContainerdSpec?
    package var fileAssets: [FileAssetSpec] = []
    /// The operating system of the machines that are launched from now on; `nil` for the cloud's default.
    package var image: String?
    /// Kubelet flags, which override the cluster's.
    package var kubelet: [String: FlagValue] = [:]
    /// The machine type, such as `t3.medium`.
    package var machineType: String?
    package var maxSize: Int?
    /// The minimum number of machines; the local cloud runs exactly this many.
    package var minSize: Int?
    /// Labels with which kubelet registers the node.
    package var nodeLabels: [String: String] = [:]
    /// Operating system packages, in addition to the cluster's.
    package var packages: [String] = []
    package var role: SpecRole = SpecRole(.node)
    /// How many machines are updated at a time, which overrides the cluster's setting.
    package var rollingUpdate: RollingUpdateSpec?
    /// The size of each machine's own disk, in GiB.
    package var rootVolumeSize: Int?
    /// The subnets over which machines are distributed in turn; empty for all.
    package var subnets: [String] = []
    /// Kernel parameters, each as `key=value`, which override the cluster's.
    package var sysctlParameters: [SysctlSetting] = []
    /// Taints with which kubelet registers the node, each as `key=value:Effect`.
    package var taints: [String] = []
    /// The zones of the machines, if subnets span a region; otherwise the zones whose subnets are used, instead of `subnets`.
    package var zones: [String] = []

    /// The operator's own units and tasks, in addition to the cluster's, which they replace by name.
    package var hooks: [HookSpec] = []
    package var tasks: [JSONValue] = []
    package var volumeMounts: [VolumeMountSpec] = []
    package var updatePolicy: UpdatePolicy?
    /// `nil` if dead workers stay.
    package var repair: RepairSpec?

    package init() {}

    /// Creates the specification of a group with a fixed size.
    package init(role: InstanceRole, size: Int, subnets: [String]) {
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
