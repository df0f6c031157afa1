// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI
import Core

extension AWSModel {
    /// The seconds for which a hook holds up a machine, after which its message is of no use either.
    private static let patience = 300

    /// The queue and the rules of `nodeTerminationHandler`.
    var termination: [any AWSResource] {
        guard let handler = spec.terminationHandler else { return [] }
        let name = names.terminationQueue
        let arn = "arn:aws:sqs:\(region):\(queueSurvey.accountID):\(name)"
        let queue = EventQueue(
            name: name,
            retention: Self.patience,
            policy: policy(ofQueue: arn),
            marked: names.role(.controlPlane),
            tags: tags(name)
        )
        var all: [any AWSResource] = [queue]
        for event in TerminationEvent.allCases where event.isWanted(by: handler) {
            let (rule, targets) = (names.eventRulePrefix + event.rawValue, [EventRule.targetID: arn])
            all.append(EventRule(name: rule, pattern: event.pattern, queue: name, targets: targets, tags: tags(rule)))
        }
        return all
    }

    /// The tag of a security group that tells of the queue.
    func queueMark(on group: String) -> [String: String] {
        queueSurvey.isMarked && group == names.role(.controlPlane) ? [QueueSurvey.tag: "1"] : [:]
    }

    /// An autoscaling group whose machines wait until they are drained; a bastion has no pods to wait for.
    func draining(_ scaling: AutoscalingGroup, of group: InstanceGroup) -> AutoscalingGroup {
        guard spec.terminationHandler != nil, !group.spec.role.isBastion else { return scaling }
        let name = AWSNames.terminationHook(of: group.metadata.name)
        var scaling = scaling
        if let key = spec.terminationHandler?.text("managedASGTag"), key != names.ownershipTag {
            scaling.tags = scaling.tags.adding([key: ""])
        }
        return scaling.adding(
            LifecycleHook(
                name: name,
                transition: .terminating,
                heartbeatTimeout: Self.patience,
                defaultResult: .proceed
            )
        )
    }

    /// - Differs: kops admits the rules of every account.
    private func policy(ofQueue arn: String) -> JSONValue {
        let rules = "arn:aws:events:\(region):\(queueSurvey.accountID):rule/\(names.eventRulePrefix)*"
        let statement: JSONValue = [
            "Effect": "Allow", "Principal": ["Service": "events.amazonaws.com"], "Action": "sqs:SendMessage",
            "Resource": .string(arn), "Condition": ["ArnLike": ["aws:SourceArn": .string(rules)]],
        ]
        return ["Version": "2012-10-17", "Statement": [statement]]
    }
}
