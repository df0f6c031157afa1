// SPDX-License-Identifier: Apache-2.0
package import Core

/// A PersistentVolume whose data is on one machine, and is lost with it.
package struct LocalVolume: Sendable, Equatable, CustomStringConvertible {
    package static let collection = "/api/v1/persistentvolumes"
    /// With the value `true`, the operator has given its data up.
    package static let discardAnnotation = "kopslite.io/discard"

    package let name: String
    package let node: String
    /// With its namespace.
    package let claim: String
    package let isDiscarded: Bool

    /// Those among all volumes that have been claimed, and that only one of some nodes can use.
    package static func all(on nodes: [String], among volumes: [JSONValue]) -> [Self] {
        volumes.compactMap { volume in
            let terms = volume["spec"]?["nodeAffinity"]?["required"]?["nodeSelectorTerms"]?.array ?? []
            let demands = terms.flatMap { ($0["matchExpressions"]?.array ?? []) + ($0["matchFields"]?.array ?? []) }
            let single = demands.filter { $0["operator"] == "In" && $0["values"]?.array?.count == 1 }.compactMap {
                $0["values"]?[0]?.string
            }
            guard terms.count == 1, let node = single.first(where: nodes.contains),
                let claim = volume["spec"]?["claimRef"]
            else { return nil }
            return Self(
                name: volume.objectName,
                node: node,
                claim: [claim["namespace"], claim["name"]].compactMap { $0?.string }.joined(separator: "/"),
                isDiscarded: volume.annotation(discardAnnotation) == "true"
            )
        }
    }

    package var description: String { "\(name) (claim \(claim)) on \(node)" }
}
