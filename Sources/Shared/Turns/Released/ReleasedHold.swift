// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials

/// Gets workers with a released nodeup into the waves, by the hold that they know from rolling updates.
///
/// The CLI sets it before it publishes, together with a request, and protokube lifts it when that is granted.
package enum ReleasedHold {
    package static func annotations(
        holding settings: String,
        of generation: Int,
        maxUnavailable: String?,
        at now: Date
    ) throws -> [String: JSONValue] {
        var request = Trial(.waiting, of: settings, kubeletSettings: settings, generation: generation, since: now)
        request.maxUnavailable = maxUnavailable
        request.isReleased = true
        return [Trial.annotation: try request.encoded, TrialNode.holdAnnotation: .string(settings)]
    }

    /// Whether a Node's hold is one of these, and not that of a rolling update.
    package static func isOn(_ node: TrialNode) -> Bool {
        node.trial?.isReleased == true && node.trial?.phase == .waiting
    }

    /// The annotations that outlast a machine on its Node, and say nothing of its successor.
    package static let traces = [ReleasedMark.annotation, Trial.annotation]

    static func lift(from node: TrialNode, in api: any TurnAPI, at now: Date) async throws {
        guard isOn(node), let trial = node.trial?.entering(.trying, at: now) else { return }
        // A mark from before would pass for this trial's verdict.
        let annotations = [
            Trial.annotation: try trial.encoded, TrialNode.holdAnnotation: .null, ReleasedMark.annotation: .null,
        ]
        try await api.annotate(node.name, with: annotations, ifAt: node.version)
    }
}
