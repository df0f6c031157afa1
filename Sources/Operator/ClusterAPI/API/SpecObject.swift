// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// A part of one of kops' objects.
package protocol SpecObject: FieldObject {}

extension SpecObject {
    package static func isForeign(_ name: String, at path: SpecPath) -> Bool { Schema.isOfKops(name, at: path) }
}

extension Schema {
    static func isOfKops(_ name: String, at path: SpecPath) -> Bool {
        path.parts.first == .key("spec") && kops.names.contains(name)
    }
}

extension FieldWalker {
    /// A component's section, whose fields are those of its ``FlagTable``.
    mutating func flags(_ name: String, of component: Component, _ value: inout [String: FlagValue]) {
        field(name, &value, encode: \.encoded) { FlagTable.read($0, of: component, at: $1, into: &$2) }
    }
}

extension [SpecProblem] {
    /// Whether one of these problems of decoding has left a field without the value that other checks go by.
    var leaveTheRestInDoubt: Bool {
        let foundations = [
            "cloudProvider", "kubernetesVersion", "networkCIDR", "nonMasqueradeCIDR", "subnets", "etcdClusters", "role",
            "zones",
        ]
        return contains { problem in
            if problem.kind == .unknownField || problem.kind == .unsupported { return false }
            return problem.path.parts.count < 2 || foundations.contains { problem.path.parts[1] == .key($0) }
        }
    }

    /// The problems that do not merely follow from others, at the same field or at one around it.
    func besides(_ others: [SpecProblem]) -> [SpecProblem] {
        filter { problem in
            let parts = problem.path.parts
            return parts.count < 2
                || !others.contains { $0.path.parts.starts(with: parts) || parts.starts(with: $0.path.parts) }
        }
    }
}
