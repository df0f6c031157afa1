// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// Keeps an instance group's machines running; their number may vary between its limits.
struct AutoscalingGroup: AWSObject, Tagged {
    static let kind = "autoscaling-group"
    static let lingers = true
    static let latest = "$Latest"
    /// What follows the value of a found tag that machines do not get.
    static let unpropagated = " (not passed on to machines)"

    let name: String
    var minSize: Int
    var maxSize: Int
    let template: String
    let subnets: Links<Subnet>
    var targetGroups: Links<TargetGroup>
    /// The names of classic load balancers.
    var loadBalancers: Set<String>
    let mix: MixedInstances?
    let suspendedProcesses: Set<String>
    /// Whether a spot instance is replaced as soon as it is at risk.
    let rebalances: Bool
    /// Whether machines stay when the group shrinks.
    let protectsMachines: Bool
    /// The seconds after which a machine is replaced; 0 for never.
    let lifetime: Int
    /// Also those of its machines.
    var tags: Tags
    /// The machines that were found in service.
    var machines: [String] = []
    /// Declared with ``adding(_:)``.
    var hooks: [LifecycleHook] = []
    var warmPool: WarmPoolSize?
    /// Whether it was found with a warm pool, even one that is being deleted.
    var mayHaveWarmed = false
    /// The version of the template that it launches.
    var version = Self.latest

    /// Whether the ``LaunchTag`` names a key that is yet to be created.
    var awaitsKeys = false

    /// Retiring a machine lowers it.
    static let volatile: Set = ["min-size"]

    var attributes: [String: AttributeValue] {
        [
            "min-size": .text("\(minSize)"), "max-size": .text("\(maxSize)"),
            "tags": awaitsKeys ? LaunchTag.opening(in: tags) : tags.attribute,
            "template": LaunchTemplate.reference(template), "template-version": .text(version),
            "subnets": subnets.attribute,
            "load-balancers": .stated(["target-groups": targetGroups.attribute, "classic": .set(loadBalancers)]),
            "lifecycle-hooks": hooksAttribute,
            "options": .stated([
                "mixed-instances": mix?.attribute, "suspended": .set(suspendedProcesses),
                "capacity-rebalance": rebalances ? .text("true") : nil,
                "instance-protection": protectsMachines ? .text("true") : nil,
                "max-lifetime": lifetime > 0 ? .text("\(lifetime)s") : nil, "warm-pool": warmPool?.attribute,
            ]),
        ]
    }

    static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost {
        action == .delete ? .drain : .nothing
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await read(account.client.autoscalingGroups(of: account.names.cluster), in: account)
    }

    func current(in account: AWSAccount) async throws -> Self? {
        let listed = try await account.client.autoscalingGroups(named: [name])
        let own = listed.filter { account.names.isOfGroup(name, tags: $0.tags) }
        return try await Self.read(own, in: account).first
    }

    private static func read(_ listed: [AWSAnswer], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for found in listed {
            let policy = found.part("MixedInstancesPolicy")
            let mixed = policy.part("LaunchTemplate", "LaunchTemplateSpecification")
            let template = mixed["LaunchTemplateName"].isEmpty ? found.part("LaunchTemplate") : mixed
            var tags = found.tags
            for tag in found.list("Tags") where tag["PropagateAtLaunch"] == "false" {
                tags[tag["Key"]]? += unpropagated
            }
            all.append(
                Self(
                    name: found["AutoScalingGroupName"],
                    minSize: Int(found["MinSize"]) ?? 0,
                    maxSize: Int(found["MaxSize"]) ?? 0,
                    template: template["LaunchTemplateName"],
                    subnets: await account.links(to: found["VPCZoneIdentifier"].split(separator: ",").map(String.init)),
                    targetGroups: await account.links(to: found.list("TargetGroupARNs").map(\.text)),
                    loadBalancers: Set(found.list("LoadBalancerNames").map(\.text)),
                    mix: MixedInstances(policy),
                    suspendedProcesses: Set(found.list("SuspendedProcesses").map { $0["ProcessName"] }),
                    rebalances: found["CapacityRebalance"] == "true",
                    protectsMachines: found["NewInstancesProtectedFromScaleIn"] == "true",
                    lifetime: Int(found["MaxInstanceLifetime"]) ?? 0,
                    tags: Tags(tags),
                    machines: found.list("Instances").filter { $0["LifecycleState"] == "InService" }.map {
                        $0["InstanceId"]
                    },
                    hooks: try await LifecycleHook.all(of: found, in: account),
                    warmPool: WarmPoolSize(of: found),
                    mayHaveWarmed: found.hasWarmPool,
                    version: template["Version"].isEmpty ? "$Default" : template["Version"]
                )
            )
        }
        return all
    }

    /// Workers and bastions have the same kind of name, but a machine of the one would never become the other.
    func check(against found: Self) throws {
        func role(_ group: Self) -> String { group.tags.values[AWSNames.bastionTag] == nil ? "Node" : "Bastion" }
        try refuseChange(of: "spec.role", from: role(found), to: role(self))
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var group = try await settings(over: found, in: account)
        let targets = try await targetGroups.ids(in: account)
        guard let found else {
            group["Tags"] = tagList
            group["TargetGroupARNs"] = .array(targets)
            group["LoadBalancerNames"] = .array(loadBalancers.sorted().map(JSONValue.string))
            try await call("CreateAutoScalingGroup", group, account)
            try await putHooks(over: nil, account)
            try await putWarmPool(over: nil, account)
            return try await call("SuspendProcesses", "ScalingProcesses", suspendedProcesses, account)
        }
        try await trim(found, account)
        try await retag(from: found.tags, account)
        try await putHooks(over: found, account)
        // Before the group's own setting, which tells a later run whether this is done.
        if protectsMachines != found.protectsMachines { try await found.protect(protectsMachines, account) }
        let oldTargets = try await found.targetGroups.ids(in: account)
        let lists = [
            (
                "AttachLoadBalancerTargetGroups", "DetachLoadBalancerTargetGroups", "TargetGroupARNs",
                Set(oldTargets.compactMap(\.string)), Set(targets.compactMap(\.string))
            ),
            ("AttachLoadBalancers", "DetachLoadBalancers", "LoadBalancerNames", found.loadBalancers, loadBalancers),
            ("SuspendProcesses", "ResumeProcesses", "ScalingProcesses", found.suspendedProcesses, suspendedProcesses),
        ]
        for (adding, removing, list, old, new) in lists {
            try await call(adding, list, new.subtracting(old), account)
            try await call(removing, list, old.subtracting(new), account)
        }
        if !changed.isSubset(of: ["tags", "load-balancers", "lifecycle-hooks"]) {
            try await call("UpdateAutoScalingGroup", group, account)
        }
        try await putWarmPool(over: found, account)
    }

    /// Its hooks and its warm pool go with it.
    func remove(in account: AWSAccount) async throws {
        if protectsMachines { try await protect(false, account) }
        try await call("DeleteAutoScalingGroup", ["ForceDelete": true], account)
    }

    /// Changes the protection of this found group's machines.
    private func protect(_ isOn: Bool, _ account: AWSAccount) async throws {
        let protection: JSONValue = ["ProtectedFromScaleIn": .bool(isOn)]
        try await call("SetInstanceProtection", "InstanceIds", Set(machines), with: protection, account)
    }

    /// What both creating and updating set.
    private func settings(over found: Self?, in account: AWSAccount) async throws -> JSONValue {
        var group: JSONValue = [
            "MinSize": .int(minSize), "MaxSize": .int(maxSize), "CapacityRebalance": .bool(rebalances),
            "NewInstancesProtectedFromScaleIn": .bool(protectsMachines), "MaxInstanceLifetime": .int(lifetime),
            "VPCZoneIdentifier": .string(
                try await subnets.ids(in: account).compactMap(\.string).joined(separator: ",")
            ),
        ]
        let latest: JSONValue = ["LaunchTemplateName": .string(template), "Version": .string(version)]
        group[mix == nil ? "LaunchTemplate" : "MixedInstancesPolicy"] =
            mix?.document(template: latest, clearingPrice: found?.mix != nil) ?? latest
        return group
    }

    private var tagOwner: [String: JSONValue] { ["ResourceId": .string(name), "ResourceType": "auto-scaling-group"] }
    private var tagList: JSONValue { tags.list(with: tagOwner.merging(["PropagateAtLaunch": true]) { $1 }) }

    private func retag(from old: Tags, _ account: AWSAccount) async throws {
        let client = account.client
        if !tags.isPart(of: old) { try await client.call(.autoscaling, "CreateOrUpdateTags", ["Tags": tagList]) }
        let surplus = old.keys(besides: tags).map { JSONValue.object(tagOwner.merging(["Key": $0]) { $1 }) }
        if !surplus.isEmpty { try await client.call(.autoscaling, "DeleteTags", ["Tags": .array(surplus)]) }
    }

    func call(_ action: String, _ parameters: JSONValue, _ account: AWSAccount) async throws {
        var parameters = parameters
        parameters["AutoScalingGroupName"] = .string(name)
        try await account.client.call(.autoscaling, action, parameters)
    }

    /// Makes a call for every ten members of a list, which is all that some take; an empty list would mean all processes.
    private func call(
        _ action: String,
        _ list: String,
        _ members: Set<String>,
        with parameters: JSONValue = [:],
        _ account: AWSAccount
    ) async throws {
        var (parameters, sorted) = (parameters, members.sorted()[...])
        while !sorted.isEmpty {
            parameters[list] = .array(sorted.prefix(10).map(JSONValue.string))
            try await call(action, parameters, account)
            sorted = sorted.dropFirst(10)
        }
    }
}
