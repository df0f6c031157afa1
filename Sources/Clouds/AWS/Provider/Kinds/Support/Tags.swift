// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

/// The tags of a resource, without those that AWS sets.
struct Tags: Sendable, Equatable {
    let values: [String: String]

    init(_ values: [String: String]) { self.values = values.filter { !$0.key.hasPrefix("aws:") } }

    var attribute: AttributeValue { .map(values.mapValues(AttributeValue.text)) }

    func adding(_ others: [String: String]) -> Self { Self(values.merging(others) { $1 }) }

    func isPart(of other: Self) -> Bool { values.allSatisfy { other.values[$0] == $1 } }

    func keys(besides other: Self) -> [JSONValue] {
        values.keys.filter { other.values[$0] == nil }.sorted().map(JSONValue.string)
    }

    /// As calls and CloudFormation take them, each with some further members.
    func list(with members: [String: JSONValue] = [:]) -> JSONValue {
        .array(
            values.sorted { $0.key < $1.key }.map { key, value in
                .object(members.merging(["Key": .string(key), "Value": .string(value)]) { $1 })
            }
        )
    }
}

/// A resource with tags.
protocol Tagged: AWSObject {
    var tags: Tags { get set }
}
