// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// Keeps an instance group's machines running; their number may vary between its limits.
struct AutoscalingGroup: AWSObject {
    static let kind = "autoscaling-group"
    static let lingers = true

    let name: String
    let minSize: Int
    let maxSize: Int
    let template: String
    let subnet: String
    /// Also those of its machines.
    let tags: Tags

    var attributes: [String: AttributeValue] {
        [
            "min-size": .text("\(minSize)"), "max-size": .text("\(maxSize)"), "tags": tags.attribute,
            "template": LaunchTemplate.reference(template), "subnet": Subnet.reference(subnet),
        ]
    }

    static func cost(of action: ResourceChange.Action, changing attributes: Set<String>) -> MachineCost {
        action == .delete ? .drain : .nothing
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let filter: JSONValue = ["Name": "tag:\(AWSNames.clusterTag)", "Values": [.string(account.names.cluster)]]
        let listed = try await account.client.list(
            "AutoScalingGroups",
            .autoscaling,
            "DescribeAutoScalingGroups",
            ["Filters": [filter]]
        )
        var all: [Self] = []
        for found in listed where found.tags[AWSNames.clusterTag] == account.names.cluster {
            all.append(
                Self(
                    name: found["AutoScalingGroupName"],
                    minSize: Int(found["MinSize"]) ?? 0,
                    maxSize: Int(found["MaxSize"]) ?? 0,
                    template: found["LaunchTemplate", "LaunchTemplateName"],
                    subnet: await account.name(of: found["VPCZoneIdentifier"]),
                    tags: Tags(found.tags)
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let client = account.client
        var group: JSONValue = [
            "AutoScalingGroupName": .string(name), "MinSize": .int(minSize), "MaxSize": .int(maxSize),
            "LaunchTemplate": ["LaunchTemplateName": .string(template), "Version": "$Latest"],
            "VPCZoneIdentifier": try await account.id(of: Subnet.kind, subnet),
        ]
        let owner: [String: JSONValue] = ["ResourceId": .string(name), "ResourceType": "auto-scaling-group"]
        let tagList = tags.list(with: owner.merging(["PropagateAtLaunch": true]) { $1 })
        guard let found else {
            group["Tags"] = tagList
            try await client.call(.autoscaling, "CreateAutoScalingGroup", group)
            return
        }
        if !tags.isPart(of: found.tags) { try await client.call(.autoscaling, "CreateOrUpdateTags", ["Tags": tagList]) }
        let surplus = found.tags.keys(besides: tags).map { JSONValue.object(owner.merging(["Key": $0]) { $1 }) }
        if !surplus.isEmpty { try await client.call(.autoscaling, "DeleteTags", ["Tags": .array(surplus)]) }
        if changed != ["tags"] { try await client.call(.autoscaling, "UpdateAutoScalingGroup", group) }
    }

    func remove(in account: AWSAccount) async throws {
        let parameters: JSONValue = ["AutoScalingGroupName": .string(name), "ForceDelete": true]
        try await account.client.call(.autoscaling, "DeleteAutoScalingGroup", parameters)
    }
}
