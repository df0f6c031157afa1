// SPDX-License-Identifier: Apache-2.0
package import Core

extension JSONValue {
    /// The parameters of an EC2 call for the resources that have one of the values of each filter.
    package static func ec2Filters(_ filters: [String: [String]]) -> JSONValue {
        let encoded = filters.sorted { $0.key < $1.key }.map { name, values -> JSONValue in
            ["Name": .string(name), "Value": .array(values.map(JSONValue.string))]
        }
        return ["Filter": .array(encoded)]
    }
}
