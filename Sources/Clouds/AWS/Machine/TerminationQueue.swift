// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import Platform
import Synchronization

/// The cluster's queue in SQS.
final class TerminationQueue: NoticeSource {
    let client: AWSClient
    let names: AWSNames
    let name: String
    private let knownURL = Mutex<JSONValue?>(nil)

    init(_ name: String, of cluster: String, client: AWSClient) {
        self.client = client
        names = AWSNames(cluster)
        self.name = name
    }

    func receive(briefly: Bool) async throws -> [QueuedMessage] {
        // Without any wait, SQS would ask only some of its servers.
        let seconds = briefly ? 1 : 10
        let answer = try await client.unlessAbsent { _ in
            // The wait has to end well before the client's time for a call does.
            try await call(
                "ReceiveMessage",
                [
                    "MaxNumberOfMessages": 10, "WaitTimeSeconds": .int(seconds), "VisibilityTimeout": 5,
                    "MessageSystemAttributeNames": ["SentTimestamp"],
                ]
            )
        }
        guard let answer else {
            throw Failure(
                .permanent,
                code: "termination-queue-missing",
                "the queue \(name) does not exist, so no machine is drained before AWS terminates it",
                hint: "update the cluster, and apply its template if it has one"
            )
        }
        return (answer["Messages"]?.array ?? []).map { message -> QueuedMessage in
            let milliseconds = Int(message["Attributes"]?["SentTimestamp"]?.string ?? "") ?? 0
            return QueuedMessage(
                body: message["Body"]?.string ?? "",
                receipt: message["ReceiptHandle"]?.string ?? "",
                sent: Date(timeIntervalSince1970: Double(milliseconds) / 1000)
            )
        }
    }

    func delete(_ message: QueuedMessage) async throws {
        _ = try await call("DeleteMessage", ["ReceiptHandle": .string(message.receipt)])
    }

    func notice(in message: QueuedMessage) async throws -> TerminationNotice? {
        guard let event = QueuedEvent(parsing: message.body) else { return nil }
        return event.notice(for: try await machines(among: event.instances))
    }

    /// Those among some instances that are this cluster's, even if they are terminated.
    private func machines(among instances: [String]) async throws -> [NoticedMachine] {
        let query = JSONValue.ec2Filters(["instance-id": instances])
        let reservations = try await client.list("reservationSet", .ec2, "DescribeInstances", query)
        return reservations.flatMap { $0.list("instancesSet") }.compactMap { found -> NoticedMachine? in
            let (id, tags) = (found["instanceId"], found.tags)
            guard instances.contains(id), names.owns(tags), let group = tags[AWSNames.groupTag] else { return nil }
            guard tags[AWSNames.bastionTag] == nil else { return nil }
            let role: InstanceRole = tags[AWSNames.controlPlaneTag] == nil ? .node : .controlPlane
            return NoticedMachine(
                id: id,
                autoscalingGroup: names.group(group, role: role),
                hook: AWSNames.terminationHook(of: group),
                isRunning: ["pending", "running"].contains(found["instanceState", "name"])
            )
        }
    }

    func release(_ machine: NoticedMachine) async throws {
        let action: JSONValue = [
            "AutoScalingGroupName": .string(machine.autoscalingGroup), "LifecycleHookName": .string(machine.hook),
            "InstanceId": .string(machine.id), "LifecycleActionResult": "CONTINUE",
        ]
        do {
            try await client.unlessAbsent { try await $0.call(.autoscaling, "CompleteLifecycleAction", action) }
        } catch let failure as Failure where failure.message.contains("No active Lifecycle Action") {
            // Another control plane was faster, or the hook's time has run out.
        }
    }

    private func call(_ action: String, _ parameters: JSONValue) async throws -> JSONValue {
        if knownURL.withLock({ $0 }) == nil {
            let url = try await client.json(.queues, "GetQueueUrl", ["QueueName": .string(name)])["QueueUrl"]
            knownURL.withLock { $0 = url }
        }
        var parameters = parameters
        parameters["QueueUrl"] = knownURL.withLock { $0 }
        return try await client.json(.queues, action, parameters)
    }
}
