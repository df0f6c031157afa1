// SPDX-License-Identifier: Apache-2.0
import AWSMachine
package import Clouds
import ClusterAPI
import Core

extension AWSCloud: Autoscaling {
    package func groups(of clusterName: String) async throws -> AutoscaledGroups {
        let client = try await client(clusterName)
        async let instances = client.instances(of: clusterName)
        let groups = try await client.autoscalingGroups(of: clusterName)
        let pools = groups.filter(\.hasWarmPool).map { $0["AutoScalingGroupName"] }
        let warmed = try await client.warmedInstances(of: pools)
        let machines = try await instances.compactMap { instance -> CloudInventory.Machine? in
            // EC2 calls an instance running for as long as its group prepares to terminate it.
            let state = Membership(of: instance.id, among: groups)?.state ?? "Detached"
            guard !state.hasPrefix("Terminat") else { return nil }
            var machine = CloudInventory.Machine(instance)
            machine.isOutsideItsGroup = groups.contains {
                $0.tags[AWSNames.groupTag] == machine.instanceGroup
                    && !$0["VPCZoneIdentifier"].contains(instance.subnet)
            }
            machine.isDetached = instance.tags[DetachedInstance.tag] != nil && state.hasPrefix("Detach")
            return machine
        }
        var found = AutoscaledGroups(machines: machines.filter { !warmed.contains($0.name) })
        found.warmed = machines.filter { warmed.contains($0.name) }
        for group in groups {
            guard let name = group.tags[AWSNames.groupTag], group.tags[AWSNames.bastionTag] == nil else { continue }
            found.capacities[name] = Int(group["DesiredCapacity"])
            found.launchDigests[name] = LaunchTag.digest(in: group.tags)
            found.launchFailures[name] = await client.launchFailure(of: group)
        }
        return found
    }

    package func launchDigests(for desired: DesiredCloud) async throws -> [String: LaunchDigest] {
        guard case .byGroups(let declaration) = desired.launch else { return [:] }
        let images = try await offers.images(of: declaration.cluster, client(desired.clusterName))
        return declaration.cluster.groups.reduce(into: [:]) {
            $0[$1.metadata.name] = declaration.digest(of: $1, images: images)
        }
    }

    /// The tag comes first, so that a detached instance is known as such wherever this process ends.
    package func detach(machine: String, of clusterName: String) async throws {
        let client = try await client(clusterName)
        let groups = try await client.autoscalingGroups(of: clusterName)
        guard let member = Membership(of: machine, among: groups), !member.isLeaving else { return }
        try member.requireSuccessor()
        let tags = Tags([DetachedInstance.tag: member.group["AutoScalingGroupName"]])
        try await client.call(.ec2, "CreateTags", ["ResourceId": [.string(machine)], "Tag": tags.list()])
        let parameters: JSONValue = [
            "AutoScalingGroupName": member.groupName, "InstanceIds": [.string(machine)],
            "ShouldDecrementDesiredCapacity": false,
        ]
        try await client.call(.autoscaling, "DetachInstances", parameters)
    }

    package func deleteMachine(_ machine: String, of clusterName: String) async throws {
        try await terminate(machine, of: clusterName, shrinking: false)
    }

    package func retire(machine: String, of clusterName: String) async throws {
        try await terminate(machine, of: clusterName, shrinking: true)
    }

    /// Auto Scaling refuses to terminate these itself, but replaces them once EC2 has.
    package func discard(warmed instances: [String], of clusterName: String) async throws {
        let client = try await client(clusterName)
        for instance in try await groups(of: clusterName).warmed where instances.contains(instance.name) {
            try await client.unlessAbsent { try await DetachedInstance.terminate(instance.name, with: $0) }
        }
    }

    /// A group takes its instance out of load balancers first, and does not wait for a health check to miss it.
    private func terminate(_ machine: String, of clusterName: String, shrinking: Bool) async throws {
        let client = try await client(clusterName)
        let groups = try await client.autoscalingGroups(of: clusterName)
        guard let member = Membership(of: machine, among: groups), !member.state.hasPrefix("Detach") else {
            try await client.unlessAbsent { try await DetachedInstance.terminate(machine, with: $0) }
            return
        }
        guard !member.isLeaving else { return }
        if !shrinking { try member.requireSuccessor() }
        if shrinking, let size = Int(member.group["DesiredCapacity"]), size > 0, Int(member.group["MinSize"]) == size {
            let limit: JSONValue = ["AutoScalingGroupName": member.groupName, "MinSize": .int(size - 1)]
            try await client.call(.autoscaling, "UpdateAutoScalingGroup", limit)
        }
        let parameters: JSONValue = [
            "InstanceId": .string(machine), "ShouldDecrementDesiredCapacity": .bool(shrinking),
        ]
        try await client.call(.autoscaling, "TerminateInstanceInAutoScalingGroup", parameters)
    }
}

/// An instance's place in an autoscaling group.
struct Membership {
    let group: AWSAnswer
    /// Such as `InService` or `Terminating:Wait`.
    let state: String

    init?(of instance: String, among groups: [AWSAnswer]) {
        let members = groups.flatMap { group in group.list("Instances").map { (group: group, instance: $0) } }
        guard let found = members.first(where: { $0.instance["InstanceId"] == instance }) else { return nil }
        (group, state) = (found.group, found.instance["LifecycleState"])
    }

    var groupName: JSONValue { .string(group["AutoScalingGroupName"]) }
    var isLeaving: Bool { state.hasPrefix("Terminat") || state.hasPrefix("Detach") }

    /// Throws if the group would launch nothing in this instance's place.
    func requireSuccessor() throws {
        guard !group.launches else { return }
        throw Failure(
            .permanent,
            code: "aws-launch-suspended",
            "\(group["AutoScalingGroupName"]) cannot replace a machine, because its process Launch is suspended",
            hint: "take Launch out of the group's spec.suspendProcesses, update the cluster, and try again"
        )
    }
}

extension AWSClient {
    func autoscalingGroups(of cluster: String) async throws -> [AWSAnswer] {
        let filter: JSONValue = ["Name": "tag:\(AWSNames.clusterTag)", "Values": [.string(cluster)]]
        return try await list("AutoScalingGroups", .autoscaling, "DescribeAutoScalingGroups", ["Filters": [filter]])
            .filter { AWSNames(cluster).isOfGroup($0["AutoScalingGroupName"], tags: $0.tags) }
    }

    /// Why a listed group has fewer machines in service than it should; `nil` if it has enough, or AWS gives no reason.
    fileprivate func launchFailure(of group: AWSAnswer) async -> String? {
        let serving = group.list("Instances").count { $0["LifecycleState"] == "InService" }
        guard serving < Int(group["DesiredCapacity"]) ?? 0 else { return nil }
        if !group.launches {
            return "its process Launch is suspended"
        }
        let query: JSONValue = ["AutoScalingGroupName": .string(group["AutoScalingGroupName"]), "MaxRecords": 20]
        do {
            // The newest comes first. A launch that has succeeded since makes a failure history.
            let last = try await call(.autoscaling, "DescribeScalingActivities", query).list("Activities").first {
                $0["Description"].hasPrefix("Launching")
                    && ["Successful", "Failed", "Cancelled"].contains($0["StatusCode"])
            }
            guard let last, last["StatusCode"] != "Successful" else { return nil }
            return "its last launch failed at \(last["StartTime"].prefix(19))Z: \(last["StatusMessage"])"
        } catch let failure as Failure where failure.code == "aws-denied" {
            return "to see why, the caller needs autoscaling:DescribeScalingActivities"
        } catch {
            return nil
        }
    }

    /// Those with up to 50 names, whoever owns them.
    func autoscalingGroups(named names: [String]) async throws -> [AWSAnswer] {
        let query: JSONValue = ["AutoScalingGroupNames": .array(names.map(JSONValue.string))]
        return try await list("AutoScalingGroups", .autoscaling, "DescribeAutoScalingGroups", query)
    }
}
