// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The queue in SQS from which the control plane learns that AWS is about to take a machine away.
struct EventQueue: AWSObject, Tagged {
    static let kind = "queue"

    let name: String
    /// The seconds after which a message is dropped.
    let retention: Int
    /// Who may send to it.
    let policy: JSONValue
    /// The security group whose tag tells of the queue, and which is therefore written before it and deleted after it.
    let marked: String
    var tags: Tags
    var url = ""

    var attributes: [String: AttributeValue] {
        [
            "retention": .text("\(retention)s"), "policy": .text(policy["Statement"]?.line ?? "none"),
            "marked-on": SecurityGroup.reference(marked), "tags": tags.attribute,
        ]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let found = try await account.client.unlessAbsent { try await read(account.names, with: $0) }
        guard let found else { return [] }
        guard account.names.owns(found.tags.values) else {
            await account.note(taken: reference(found.name))
            return []
        }
        return [found]
    }

    private static func read(_ names: AWSNames, with client: AWSClient) async throws -> Self {
        let place = try await client.json(.queues, "GetQueueUrl", ["QueueName": .string(names.terminationQueue)])
        let url = place["QueueUrl"]?.string ?? ""
        let tags = try await client.json(.queues, "ListQueueTags", ["QueueUrl": .string(url)])
        let query: JSONValue = ["QueueUrl": .string(url), "AttributeNames": ["All"]]
        let settings = try await client.json(.queues, "GetQueueAttributes", query)["Attributes"]
        let policy = settings?["Policy"]?.string ?? ""
        return Self(
            name: names.terminationQueue,
            retention: Int(settings?["MessageRetentionPeriod"]?.string ?? "") ?? 0,
            policy: (try? JSONValue(parsing: Array(policy.utf8))) ?? [:],
            marked: names.role(.controlPlane),
            tags: Tags(tags["Tags"]?.object?.compactMapValues(\.string) ?? [:]),
            url: url
        )
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let settings: JSONValue = ["MessageRetentionPeriod": .string("\(retention)"), "Policy": .string(policy.line)]
        let labels = JSONValue.object(tags.values.mapValues(JSONValue.string))
        guard let found else {
            let queue: JSONValue = ["QueueName": .string(name), "Attributes": settings, "tags": labels]
            try await account.client.json(.queues, "CreateQueue", queue)
            return
        }
        if !changed.isSubset(of: ["tags"]) {
            try await found.call("SetQueueAttributes", ["Attributes": settings], account)
        }
        if !tags.isPart(of: found.tags) { try await found.call("TagQueue", ["Tags": labels], account) }
        let surplus = found.tags.keys(besides: tags)
        if !surplus.isEmpty { try await found.call("UntagQueue", ["TagKeys": .array(surplus)], account) }
    }

    func remove(in account: AWSAccount) async throws { try await call("DeleteQueue", [:], account) }

    private func call(_ action: String, _ parameters: JSONValue, _ account: AWSAccount) async throws {
        var parameters = parameters
        parameters["QueueUrl"] = .string(url)
        try await account.client.json(.queues, action, parameters)
    }
}
