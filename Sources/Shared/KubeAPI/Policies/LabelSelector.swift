// SPDX-License-Identifier: Apache-2.0
package import Core

/// A selector of Kubernetes; one without requirements selects everything.
package struct LabelSelector: Hashable, Sendable {
    package struct Requirement: Hashable, Sendable {
        package let key, operation: String
        package let values: [String]
    }

    package let requirements: [Requirement]

    init(_ selector: JSONValue) {
        let labels = selector["matchLabels"]?.texts ?? [:]
        let expressions = selector["matchExpressions"]?.array ?? []
        requirements =
            labels.sorted { $0.key < $1.key }.map { Requirement(key: $0, operation: "In", values: [$1]) }
            + expressions.map {
                Requirement(
                    key: $0["key"]?.string ?? "",
                    operation: $0["operator"]?.string ?? "",
                    values: $0["values"]?.array?.compactMap(\.string) ?? []
                )
            }
    }

    package func matches(_ labels: [String: String]) -> Bool {
        requirements.allSatisfy { requirement in
            let value = labels[requirement.key]
            return switch requirement.operation {
            case "In": value.map(requirement.values.contains) == true
            case "NotIn": value.map(requirement.values.contains) != true
            case "Exists": value != nil
            case "DoesNotExist": value == nil
            default: false
            }
        }
    }
}

extension JSONValue {
    /// The members that are strings, such as labels.
    package var texts: [String: String] { object?.compactMapValues(\.string) ?? [:] }
}
