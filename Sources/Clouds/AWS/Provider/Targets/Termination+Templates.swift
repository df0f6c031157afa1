// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension EventQueue: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "name": .text(name), "message_retention_seconds": .number(retention), "tags": .map(tags.values),
        ]
        let queue = TF("aws_sqs_queue", name, body).reading("policy", from: (try? policy.encoded()) ?? [])
        return [queue.after(SecurityGroup.terraformType, marked)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "QueueName": .string(name), "MessageRetentionPeriod": .int(retention), "Tags": tags.list(),
        ]
        return [
            CF("SQS::Queue", name, after: [CF.logicalID(SecurityGroup.cloudFormationType, marked)], properties),
            CF("SQS::QueuePolicy", name, ["Queues": [CF.reference("SQS::Queue", name)], "PolicyDocument": policy]),
        ]
    }
}

extension EventRule: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let type = "aws_cloudwatch_event_rule"
        let rule = TF(type, name, ["name": .text(name), "tags": .map(tags.values)])
            .reading("event_pattern", from: Array(pattern.line.utf8))
        let target: [String: HCL] = [
            "rule": TF.reference(type, name, "name"), "target_id": .text(Self.targetID),
            "arn": TF.reference("aws_sqs_queue", queue, "arn"),
        ]
        return [rule.after("aws_sqs_queue", queue), TF("aws_cloudwatch_event_target", "\(name)-Target", target)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "Name": .string(name), "EventPattern": pattern, "State": .string(state), "Tags": tags.list(),
            "Targets": targetList,
        ]
        return [CF("Events::Rule", name, after: [CF.logicalID("SQS::Queue", queue)], properties)]
    }
}
