// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// Holds up the machines of an autoscaling group as they come or go, until somebody lets them pass or time runs out.
///
/// AWS lists hooks only one group at a time, so the group has a tag for each of ours. That saves a call for every
/// group without one, and leaves the hooks of others alone.
struct LifecycleHook: Sendable, Equatable {
    enum Transition: String {
        case launching = "autoscaling:EC2_INSTANCE_LAUNCHING"
        case terminating = "autoscaling:EC2_INSTANCE_TERMINATING"
    }

    enum Outcome: String {
        case proceed = "CONTINUE"
        case abandon = "ABANDON"
    }

    static let tagPrefix = "kopslite.io/hook/"

    /// Unique in its group.
    let name: String
    let transition: Transition
    /// In seconds.
    let heartbeatTimeout: Int
    /// What happens when the time has run out.
    let defaultResult: Outcome

    var tag: String { Self.tagPrefix + name }
    var attribute: AttributeValue { .text("\(transition)/\(heartbeatTimeout)s/\(defaultResult.rawValue)") }

    /// What the call and CloudFormation spell alike, other than the group.
    var definition: JSONValue {
        [
            "LifecycleHookName": .string(name), "LifecycleTransition": .string(transition.rawValue),
            "HeartbeatTimeout": .int(heartbeatTimeout), "DefaultResult": .string(defaultResult.rawValue),
        ]
    }

    /// Those that the tags of a listed group name; none for a deletion, since they go with their group.
    static func all(of group: AWSAnswer, in account: AWSAccount) async throws -> [Self] {
        let tags = group.tags
        guard !account.isForDeletion, tags.keys.contains(where: { $0.hasPrefix(tagPrefix) }) else { return [] }
        let query: JSONValue = ["AutoScalingGroupName": .string(group["AutoScalingGroupName"])]
        let answer = try await account.client.unlessAbsent {
            try await $0.call(.autoscaling, "DescribeLifecycleHooks", query)
        }
        let hooks = (answer?.list("LifecycleHooks") ?? []).map { found in
            Self(
                name: found["LifecycleHookName"],
                transition: Transition(rawValue: found["LifecycleTransition"]) ?? .launching,
                heartbeatTimeout: Int(found["HeartbeatTimeout"]) ?? 0,
                defaultResult: Outcome(rawValue: found["DefaultResult"]) ?? .abandon
            )
        }
        return hooks.filter { tags[$0.tag] != nil }
    }

    func terraform(of group: String) -> TerraformResource {
        let body: [String: HCL] = [
            "name": .text(name), "lifecycle_transition": .text(transition.rawValue),
            "heartbeat_timeout": .number(heartbeatTimeout), "default_result": .text(defaultResult.rawValue),
            "autoscaling_group_name": TerraformResource.reference("aws_autoscaling_group", group, "name"),
        ]
        return TerraformResource("aws_autoscaling_lifecycle_hook", "\(name)-\(group)", body)
    }

    func cloudFormation(of group: String) -> CloudFormationResource {
        var properties = definition
        properties["AutoScalingGroupName"] = CloudFormationResource.reference("AutoScaling::AutoScalingGroup", group)
        return CloudFormationResource("AutoScaling::LifecycleHook", "\(name)-\(group)", properties)
    }
}

extension AutoscalingGroup {
    /// The declared group with one more hook.
    func adding(_ hook: LifecycleHook) -> Self {
        var group = self
        group.hooks.append(hook)
        group.tags = tags.adding([hook.tag: "1"])
        return group
    }

    var hooksAttribute: AttributeValue {
        .stated(hooks.reduce(into: [String: AttributeValue?]()) { $0[$1.name] = $1.attribute })
    }

    /// Comes after the tags are set, so that no hook is ever without its tag.
    func putHooks(over found: Self?, _ account: AWSAccount) async throws {
        for hook in hooks where found?.hooks.contains(hook) != true {
            try await call("PutLifecycleHook", hook.definition, account)
        }
    }

    /// Comes before the tags are removed.
    func removeSurplusHooks(of found: Self, _ account: AWSAccount) async throws {
        for hook in found.hooks where !hooks.contains(where: { $0.name == hook.name }) {
            try await call("DeleteLifecycleHook", ["LifecycleHookName": .string(hook.name)], account)
        }
    }
}
