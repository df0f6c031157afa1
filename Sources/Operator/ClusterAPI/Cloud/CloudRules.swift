// SPDX-License-Identifier: Apache-2.0
package import Core
package import NodeAPI

/// What a cloud makes of specs, as far as that takes no request.
package protocol CloudRules: Sendable {
    /// The name in specs.
    var name: String { get }
    /// The name in sentences.
    var title: String { get }
    var facts: CloudFacts { get }
    var defaults: CloudDefaults { get }
    var support: FieldSupport { get }

    /// Whether the cloud may have a zone.
    func hasZone(_ zone: String) -> Bool
    /// The region of a zone; `nil` if the cloud has no regions, or no such zone.
    func region(ofZone zone: String) -> String?

    /// Adds the cloud's own defaults to a spec that has the common ones.
    func complete(_ spec: inout ClusterSpec, from declared: ClusterSpec)
    /// Fills the cloud's own fields that a complete spec leaves to what is published.
    func complete(_ spec: inout ClusterSpec, with defaults: PublishedDefaults)
    /// The labels that kops gives every node of a group on this cloud.
    func kopsLabels(of spec: InstanceGroupSpec) -> [String: String]
    /// Adds the cloud's own defaults to a group that has the common ones.
    func complete(_ spec: inout InstanceGroupSpec)
    /// The architecture of the machines that a spec launches; `nil` if the spec does not tell.
    func architecture(of spec: InstanceGroupSpec) -> Architecture?

    /// What the cloud does not allow in a cluster.
    func problems(in check: ClusterCheck) -> [SpecProblem]
    /// What the cloud does not allow in one of etcd's members.
    func problems(of member: EtcdMemberSpec, at path: SpecPath) -> [SpecProblem]
    /// What the cloud does not allow in a group.
    func problems(in check: GroupCheck) -> [SpecProblem]
    /// The fields that are accepted, although they deserve a word.
    func warnings(in check: ClusterCheck) -> [SpecProblem]
    /// What a running cluster risks for want of a default that new ones get.
    func warnings(about cluster: ResolvedCluster) -> [String]
    /// Why the cloud's machines cannot use a state store; `nil` if they can.
    func problem(ofStore url: String) -> SpecProblem?
    /// Why an update will refuse a cluster in a state store, although it can be declared there; `nil` if it will not.
    func conflict(of cluster: Cluster, withStore url: String) -> SpecProblem?

    /// The settings of a cluster that its machines are launched with, and cannot change.
    func launchSettings(of spec: ClusterSpec) -> [String: JSONValue]
    /// The public issuer of service account tokens; `nil` if there is none.
    func issuer(of cluster: Cluster) -> String?
    /// The queue in which the cloud announces that it takes machines away; `nil` if there is none.
    func noticeQueue(of cluster: Cluster) -> String?
    /// How the machines that these notices name are treated.
    func terminationSettings(of cluster: Cluster) -> TerminationSettings
    /// The patterns of the registries from which machines pull with their own identity, as kubelet takes them.
    var registries: [String] { get }
    /// The load balancers of Services for which a drain has to wait longer.
    var balancerKinds: [BalancerKind] { get }
    var timeServers: [String] { get }
    /// What entries of the catalogue find below `cloud`, given the ID of the account.
    func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue]
    /// The patch of a pod's spec that gives it credentials of its own; `nil` if it has to use its machine's.
    func credentials(for identity: AddonNeeds.Identity, in cluster: Cluster, account: String) -> JSONValue?
    /// The groups of the cloud that an instance group consists of.
    func scalingGroups(of group: InstanceGroup, in cluster: Cluster) -> [ScalingGroup]
}

extension CloudRules {
    package func region(ofZone zone: String) -> String? { nil }
    package func complete(_ spec: inout ClusterSpec, from declared: ClusterSpec) {}
    package func complete(_ spec: inout ClusterSpec, with defaults: PublishedDefaults) {}
    package func kopsLabels(of spec: InstanceGroupSpec) -> [String: String] { [:] }
    package func complete(_ spec: inout InstanceGroupSpec) {}
    package func architecture(of spec: InstanceGroupSpec) -> Architecture? {
        facts.launching.architecture
    }
    package func problems(of member: EtcdMemberSpec, at path: SpecPath) -> [SpecProblem] { [] }
    package func warnings(in check: ClusterCheck) -> [SpecProblem] { [] }
    package func warnings(about cluster: ResolvedCluster) -> [String] { [] }
    package func problem(ofStore url: String) -> SpecProblem? { nil }
    package func conflict(of cluster: Cluster, withStore url: String) -> SpecProblem? { nil }
    package func launchSettings(of spec: ClusterSpec) -> [String: JSONValue] { [:] }
    package func issuer(of cluster: Cluster) -> String? { nil }
    package func noticeQueue(of cluster: Cluster) -> String? { nil }
    package func terminationSettings(of cluster: Cluster) -> TerminationSettings { TerminationSettings() }
    package var registries: [String] { [] }
    package var balancerKinds: [BalancerKind] { [] }
    package var timeServers: [String] { [] }
    package func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue] { [:] }
    package func credentials(for identity: AddonNeeds.Identity, in cluster: Cluster, account: String) -> JSONValue? {
        .none
    }
    package func scalingGroups(of group: InstanceGroup, in cluster: Cluster) -> [ScalingGroup] { [] }

    package func has(_ feature: FieldSupport.Feature) -> Bool { support.features.contains(feature) }

    /// Whether zones belong to regions, so that the default zones are only examples.
    package var hasRegions: Bool { defaults.zones.contains { region(ofZone: $0) != nil } }

    /// The regions of some zones, sorted.
    package func regions(of zones: [String]) -> [String] { Set(zones.compactMap(region(ofZone:))).sorted() }

    /// The region of a cluster; `nil` if the cloud has none, or the spec names none.
    package func region(of spec: ClusterSpec) -> String? {
        spec.subnets.first.flatMap { $0.region ?? region(ofZone: $0.zone) }
    }

    /// The problem of a zone that the cloud does not have.
    package func unknownZone(_ zone: String, at path: SpecPath) -> SpecProblem {
        let near = Spelling.nearest(to: zone, in: defaults.zones).map { "did you mean \($0)? " } ?? ""
        return SpecProblem(
            path,
            "cloud \(name) has no zone \"\(zone)\"",
            remedy: near + "\(hasRegions ? "use one such as" : "zones:") \(defaults.zones.joined(separator: ", "))"
        )
    }
}

/// What a cloud's specs may leave open.
package struct CloudDefaults: Sendable {
    /// The zones of a new cluster, or examples of zones in a cloud with regions.
    package let zones: [String]
    /// The zone that is suggested to an operator who has named none.
    package let suggestedZone: String
    /// The machines' network; `nil` if the operator has to name it.
    package let networkCIDR: IPv4CIDR?
    /// The size of etcd's volumes in GiB.
    package let etcdVolumeSize: Int
    /// The image of groups that name none; `nil` if machines are not launched.
    package let image: String?
    /// The image that is written into the specs of new groups; `nil` if they name none.
    package let imageOfNewGroups: String?

    package init(
        zones: [String],
        suggestedZone: String? = nil,
        networkCIDR: IPv4CIDR?,
        etcdVolumeSize: Int,
        image: String?,
        imageOfNewGroups: String?
    ) {
        self.zones = zones
        self.suggestedZone = suggestedZone ?? zones.first ?? ""
        self.networkCIDR = networkCIDR
        self.etcdVolumeSize = etcdVolumeSize
        self.image = image
        self.imageOfNewGroups = imageOfNewGroups
    }
}
