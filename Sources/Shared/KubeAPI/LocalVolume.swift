// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// A claimed PersistentVolume whose data is on a machine, and is lost with it.
package struct LocalVolume: Sendable, Equatable, CustomStringConvertible {
    /// With the value `true` on a volume or on its StorageClass, the operator has given its data up.
    package static let discardAnnotation = "kopslite.io/discard"

    package let name: String
    package let node: String
    /// With its namespace.
    package let claim: String
    /// Where the machine has it; `nil` if only a driver knows.
    package let directory: String?
    package let isDiscarded: Bool

    package var description: String { "\(name) (claim \(claim)) on \(node)" }

    /// Those that would be lost with some nodes, whoever has made them; `list` returns the items of a collection.
    package static func all(
        on names: [String],
        list: (String) async throws -> [JSONValue]
    ) async throws -> [Self] {
        let volumes = try await list("/api/v1/persistentvolumes").map(Candidate.init).filter { $0.claim != nil }
        guard !volumes.isEmpty else { return [] }
        var nodes: [Node] = []
        for name in names {
            let found = try await list("/api/v1/nodes?fieldSelector=metadata.name%3D\(name)").first
            var node = Node(name: name, labels: found?["metadata"]?["labels"]?.object ?? [:])
            if volumes.contains(where: \.followsPods) {
                node.claims = try await list("/api/v1/pods?fieldSelector=spec.nodeName%3D\(name)").flatMap(claims)
            }
            nodes.append(node)
        }
        let lost = volumes.compactMap { volume in volume.holder(among: nodes).map { (volume, $0) } }
        guard !lost.isEmpty else { return [] }
        let scratch = try await list("/apis/storage.k8s.io/v1/storageclasses").filter(isGivenUp).map(\.objectName)
        return lost.map { volume, node in
            Self(
                name: volume.object.objectName,
                node: node.name,
                claim: volume.claim ?? "",
                directory: volume.directory,
                isDiscarded: isGivenUp(volume.object) || volume.storageClass.map(scratch.contains) == true
            )
        }
    }

    private static func isGivenUp(_ object: JSONValue) -> Bool { object.annotation(discardAnnotation) == "true" }

    private static func claims(of pod: JSONValue) -> [String] {
        let namespace = pod["metadata"]?["namespace"]?.string ?? ""
        return (pod["spec"]?["volumes"]?.array ?? []).compactMap {
            $0["persistentVolumeClaim"]?["claimName"]?.string.map { "\(namespace)/\($0)" }
        }
    }
}

private struct Node {
    let name: String
    let labels: [String: JSONValue]
    /// Those of its pods, with their namespaces.
    var claims: [String] = []

    /// Whether a requirement's value is this node's name, which it stays even if the Node is gone.
    func isNamed(_ value: JSONValue) -> Bool { value == .string(name) || value == labels["kubernetes.io/hostname"] }

    /// Whether it meets a requirement of a node selector.
    func meets(_ requirement: JSONValue) -> Bool {
        let label = labels[requirement["key"]?.string ?? ""]
        let isListed = (requirement["values"]?.array ?? []).contains { $0 == label || isNamed($0) }
        return switch requirement["operator"]?.string {
        case "In": isListed
        case "NotIn": !isListed
        case "DoesNotExist": label == .none
        default: label != .none
        }
    }
}

/// A PersistentVolume of any kind.
private struct Candidate {
    let object: JSONValue

    var storageClass: String? { object["spec"]?["storageClassName"]?.string }
    var directory: String? {
        object.member(at: "spec.local.path")?.string ?? object.member(at: "spec.hostPath.path")?.string
    }
    var claim: String? {
        object["spec"]?["claimRef"].map {
            [$0["namespace"], $0["name"]].compactMap { $0?.string }.joined(separator: "/")
        }
    }
    /// Whether it is a directory of whichever node runs its pod.
    var followsPods: Bool { directory != nil && terms.isEmpty }

    /// The alternatives of its node affinity, each with its requirements.
    private var terms: [[JSONValue]] {
        (object.member(at: "spec.nodeAffinity.required.nodeSelectorTerms")?.array ?? []).map {
            ($0["matchExpressions"]?.array ?? []) + ($0["matchFields"]?.array ?? [])
        }
    }

    /// The one of some nodes with which its data goes.
    func holder(among nodes: [Node]) -> Node? {
        if followsPods { return nodes.first { $0.claims.contains(claim ?? "") } }
        if directory != nil {
            return nodes.first { node in terms.contains { $0.allSatisfy(node.meets) } }
        }
        // A driver's volume that is bound to a zone, or has a replica on another node, outlives these.
        let pins = terms.map { term in
            term.filter { $0["operator"] == "In" }.compactMap { $0["values"]?.array }.first { values in
                values.allSatisfy { value in nodes.contains { $0.isNamed(value) } }
            }
        }
        guard !pins.contains(nil), let value = pins.first??.first else { return nil }
        return nodes.first { $0.isNamed(value) }
    }
}
