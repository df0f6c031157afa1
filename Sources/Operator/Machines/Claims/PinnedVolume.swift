// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI
import NodeAPI

/// A PersistentVolume that is a directory, with a node affinity for one value of one label.
package struct PinnedVolume: Sendable {
    static let collection = "/api/v1/persistentvolumes"
    /// Names the attempt at a move that has closed the volume.
    static let attemptAnnotation = "kopslite.io/move"
    /// Names the machine with whose directory a move has compared this one.
    static let originAnnotation = "kopslite.io/moved-from"
    private static let provisionersNode = "local.path.provisioner/selected-node"

    let object: JSONValue
    let directory: String
    let label: String
    /// The value that its machine has for that label.
    let pin: String

    /// Returns `nil` for any other volume.
    package init?(_ object: JSONValue) {
        let terms = object.member(at: "spec.nodeAffinity.required.nodeSelectorTerms")?.array ?? []
        let demands = terms.flatMap { ($0["matchExpressions"]?.array ?? []) + ($0["matchFields"]?.array ?? []) }
        guard let path = (object.member(at: "spec.local.path") ?? object.member(at: "spec.hostPath.path"))?.string,
            path.hasPrefix("/"), object.member(at: "spec.volumeMode")?.string != "Block",
            demands.count == 1, demands[0]["operator"]?.string == "In", let label = demands[0]["key"]?.string,
            let values = demands[0]["values"]?.array, values.count == 1, let pin = values[0].string
        else { return nil }
        self.object = object
        directory = "/" + path.split(separator: "/").filter { $0 != "." }.joined(separator: "/")
        self.label = label
        self.pin = pin
    }

    var name: String { object.objectName }
    var attempt: String? { object.annotation(Self.attemptAnnotation) }
    var isBeingDeleted: Bool { object.member(at: "metadata.deletionTimestamp")?.string != nil }
    /// Whether a provisioner has made its directory, which then has no other use.
    var isProvisioned: Bool { object.annotation("pv.kubernetes.io/provisioned-by") != nil }

    /// Whether a move keeps pods from starting on it.
    package var isClosed: Bool {
        attempt != nil && object.member(at: "spec.claimRef.name")?.string != nil
            && object.member(at: "spec.claimRef.uid")?.string == nil
    }

    /// What a node has for its label.
    func pin(of node: JSONValue) -> String? { node["metadata"]?["labels"]?[label]?.string }

    /// What makes it anew, reserved for a claim.
    func manifest(claimRef: JSONValue, attempt: String? = nil) -> JSONValue {
        var annotations = object.member(at: "metadata.annotations")?.object ?? [:]
        annotations[Self.attemptAnnotation] = attempt.map(JSONValue.string)
        // A volume that belongs to a Node would be deleted with it.
        let owners = object.member(at: "metadata.ownerReferences")?.array?.filter { $0["kind"]?.string != "Node" }
        let metadata: JSONValue = [
            "name": .string(name), "labels": object.member(at: "metadata.labels") ?? [:],
            "annotations": .object(annotations), "ownerReferences": .array(owners ?? []),
        ]
        var spec = object["spec"] ?? [:]
        spec["claimRef"] = claimRef
        return ["apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": spec]
    }

    /// The same on the machine to which a move leads; whoever has given up its data has meant the former machine.
    func successor(after move: MoveRecord, claimRef: JSONValue) -> JSONValue {
        let demand: JSONValue = ["key": .string(label), "operator": "In", "values": [.string(move.pin)]]
        var new = manifest(claimRef: claimRef)
            .setting("spec.nodeAffinity.required.nodeSelectorTerms", to: [["matchExpressions": [demand]]])
        var annotations = new.member(at: "metadata.annotations")?.object ?? [:]
        annotations.removeValue(forKey: LocalVolume.discardAnnotation)
        annotations[Self.originAnnotation] = .string(move.from)
        if annotations.keys.contains(Self.provisionersNode) { annotations[Self.provisionersNode] = .string(move.to) }
        new["metadata"]?["annotations"] = .object(annotations)
        return new
    }
}
