// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A rule of EventBridge with its target, which sends one kind of event to the ``EventQueue``.
struct EventRule: AWSObject, Tagged {
    static let kind = "event-rule"
    /// The ID of its one target, as in kops.
    static let targetID = "1"

    let name: String
    let pattern: JSONValue
    let queue: String
    /// ARNs by ID.
    let targets: [String: String]
    var tags: Tags
    var state = "ENABLED"
    var arn = ""

    var attributes: [String: AttributeValue] {
        [
            "pattern": .text(pattern.line), "state": .text(state), "queue": EventQueue.reference(queue),
            "targets": .map(targets.mapValues(AttributeValue.text)), "tags": tags.attribute,
        ]
    }

    /// EventBridge cannot filter by tag, but the names are known.
    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for event in TerminationEvent.allCases {
            if let rule = try await named(account.names.eventRulePrefix + event.rawValue, in: account) {
                all.append(rule)
            }
        }
        return all
    }

    func current(in account: AWSAccount) async throws -> Self? { try await Self.named(name, in: account) }

    private static func named(_ name: String, in account: AWSAccount) async throws -> Self? {
        let found = try await account.client.unlessAbsent { _ in try await read(name, in: account) }
        guard let found else { return nil }
        if account.names.owns(found.tags.values) { return found }
        await account.note(taken: reference(name))
        return nil
    }

    private static func read(_ name: String, in account: AWSAccount) async throws -> Self {
        let client = account.client
        let rule = try await client.json(.events, "DescribeRule", ["Name": .string(name)])
        let (arn, pattern) = (rule["Arn"]?.string ?? "", rule["EventPattern"]?.string ?? "")
        let tags = try await client.json(.events, "ListTagsForResource", ["ResourceARN": .string(arn)])
        let targets = try await client.json(.events, "ListTargetsByRule", ["Rule": .string(name)])
        return Self(
            name: name,
            pattern: (try? JSONValue(parsing: Array(pattern.utf8))) ?? [:],
            queue: account.names.terminationQueue,
            targets: pairs(in: targets["Targets"], "Id", "Arn"),
            tags: Tags(pairs(in: tags["Tags"], "Key", "Value")),
            state: rule["State"]?.string ?? "",
            arn: arn
        )
    }

    private static func pairs(in list: JSONValue?, _ key: String, _ value: String) -> [String: String] {
        var pairs: [String: String] = [:]
        for member in list?.array ?? [] { pairs[member[key]?.string ?? ""] = member[value]?.string }
        return pairs
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let client = account.client
        if !changed.isDisjoint(with: ["pattern", "state"]) {
            var rule: JSONValue = [
                "Name": .string(name), "EventPattern": .string(pattern.line), "State": .string(state),
            ]
            if found == nil { rule["Tags"] = tags.list() }
            try await client.json(.events, "PutRule", rule)
        }
        if let found { try await retag(found, client) }
        guard changed.contains("targets") else { return }
        try await removeTargets((found?.targets ?? [:]).keys.filter { targets[$0] == nil }, client)
        let answer = try await client.json(.events, "PutTargets", ["Rule": .string(name), "Targets": targetList])
        try Self.refuseFailedEntries(in: answer, to: "PutTargets")
    }

    func remove(in account: AWSAccount) async throws {
        try await removeTargets(Array(targets.keys), account.client)
        try await account.client.json(.events, "DeleteRule", ["Name": .string(name)])
    }

    /// As the call and CloudFormation take them.
    var targetList: JSONValue {
        let sorted = targets.sorted { $0.key < $1.key }
        return .array(sorted.map { id, arn -> JSONValue in ["Id": .string(id), "Arn": .string(arn)] })
    }

    private func removeTargets(_ ids: [String], _ client: AWSClient) async throws {
        guard !ids.isEmpty else { return }
        let list = JSONValue.array(ids.sorted().map(JSONValue.string))
        let answer = try await client.json(.events, "RemoveTargets", ["Rule": .string(name), "Ids": list])
        try Self.refuseFailedEntries(in: answer, to: "RemoveTargets")
    }

    /// EventBridge answers with status 200 even if it has not changed a target, as when many calls come at once.
    static func refuseFailedEntries(in answer: JSONValue, to action: String) throws {
        guard let entry = answer["FailedEntries"]?.array?.first else { return }
        let reason = (entry["ErrorMessage"] ?? entry["ErrorCode"])?.string ?? ""
        throw Failure(.transient, code: "aws-unavailable", "events:\(action) failed: \(reason)", hint: "try again")
    }

    private func retag(_ found: Self, _ client: AWSClient) async throws {
        let (arn, surplus) = (JSONValue.string(found.arn), found.tags.keys(besides: tags))
        if !tags.isPart(of: found.tags) {
            try await client.json(.events, "TagResource", ["ResourceARN": arn, "Tags": tags.list()])
        }
        guard !surplus.isEmpty else { return }
        try await client.json(.events, "UntagResource", ["ResourceARN": arn, "TagKeys": .array(surplus)])
    }
}
