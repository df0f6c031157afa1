// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import FoundationEssentials
import NodeAPI

/// What a move means to do; how far it has come is found by looking at the volume.
///
/// - Shape: JSON in the key `move` of a ConfigMap in `kube-system`, which the users of the claim's namespace cannot write.
struct MoveRecord: Codable, Sendable {
    private static let collection = "/api/v1/namespaces/kube-system/configmaps"

    let claim: String
    let from: String
    let to: String
    /// What the target has for the label of the volume's node affinity.
    let pin: String
    /// Tells the source's directory from a later one with its name.
    var identity = ""
    /// The volume as it was, since it does not exist for a moment.
    let volume: JSONValue

    static func path(of claim: ClaimName) -> String { "\(collection)/\(claim.moveName)" }

    /// `nil` unless a move of the claim is unfinished.
    static func read(of claim: ClaimName, in api: any KubernetesAPI) async throws -> (Self, PinnedVolume)? {
        let found = try await api.get(path(of: claim))
        guard found != .null else { return nil }
        let bytes = Array((found.member(at: "data.move")?.string ?? "").utf8)
        try StoredFormat.check(bytes, of: "the record of the move of \(claim)")
        guard let record = try? JSONDecoder().decode(Self.self, from: Data(bytes)),
            let volume = PinnedVolume(record.volume)
        else {
            throw CommandFailure(
                "the record of an unfinished move of \(claim) is damaged",
                remedy:
                    "see kubectl get configmap \(claim.moveName) --namespace kube-system --output yaml, and delete it"
                    + " if the claim's volume exists"
            ).asDamage
        }
        return (record, volume)
    }

    /// Stores it unless it is there; throws if the claim is on another way.
    func store(for claim: ClaimName, in api: any KubernetesAPI) async throws {
        if let (other, _) = try await Self.read(of: claim, in: api) {
            guard (other.from, other.to) == (from, to) else { throw other.inTheWay(of: claim) }
            return
        }
        let text = String(decoding: try JSONEncoder().encode(self), as: UTF8.self)
        let object: JSONValue = [
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(claim.moveName)],
            "data": ["move": .string(text)],
        ]
        try await api.create(object, in: Self.collection)
    }

    /// The two ways out of it.
    func remedies(for claim: ClaimName) -> [String] {
        ["to finish the move: \(claim.moveCommand(to: to))", "to give it up: \(claim.moveCommand(to: from))"]
    }

    func inTheWay(of claim: ClaimName) -> CommandFailure {
        CommandFailure(reasons: ["\(claim) is moving from \(from) to \(to) already"], details: remedies(for: claim))
    }
}
