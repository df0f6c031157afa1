// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials

/// What a machine says about the last change that restarts its kubelet, its runtime or its agents.
///
/// - Shape: JSON in the annotation `kopslite.io/trial` of its Node.
package struct Trial: Codable, Sendable, Equatable {
    package enum Phase: String, Codable, Sendable {
        case waiting, trying
        /// It has applied the change, so a control plane can try to reach it.
        case checking
        case passed
        /// It does not work with the change, whether or not it has gone back.
        case failed
        case withdrawn
    }

    package static let annotation = "kopslite.io/trial"
    /// Agents of 0.5.0 repeat their trial here, and would believe an outdated one on a Node that has no other.
    package static let formerAnnotation = "kopslite.io/kubelet-settings"

    package var phase: Phase
    /// The digest of the settings and agents.
    package let change: String
    /// Agents of 0.5.0 ignore a trial without this member.
    private let kubeletSettings: String
    package let generation: Int
    /// When the phase has begun.
    package var since: Date
    /// The limit of the machine's group; `nil` if it has none.
    package var maxUnavailable: String?
    /// The machine's instance group, which may share its label with a copy; `nil` from older releases.
    package var group: String?
    /// Whether the machine has worked with these settings before; `nil` means no.
    package var isReturn: Bool?
    /// Whether workers cannot pass the change before the control planes have it, as with a new signer; `nil` means no.
    package var precedesWorkers: Bool?
    /// The generation whose settings the machine had when it said this; `nil` after a rollback, and from older releases.
    package var settingsGeneration: Int?

    package init(_ phase: Phase, of change: String, generation: Int, since: Date) {
        self.phase = phase
        self.change = change
        kubeletSettings = change
        self.generation = generation
        self.since = since
    }

    var hasBegun: Bool { phase == .trying || phase == .checking }

    /// Other groups have other digests for the same change, so a trial also speaks for its whole generation.
    func concerns(_ request: Trial) -> Bool { change == request.change || generation == request.generation }

    /// What has gone wrong in an earlier generation says nothing against settings that the asking machine has worked with.
    func counts(against request: Trial) -> Bool {
        request.isReturn == true ? generation == request.generation : concerns(request)
    }

    package func entering(_ phase: Phase, at now: Date) -> Trial {
        var trial = self
        trial.phase = phase
        trial.since = now
        return trial
    }

    /// The value of the annotation.
    package var encoded: JSONValue { get throws { .string(try AnnotationCoding.text(of: self)) } }
}

/// JSON in an annotation, with dates that people can read.
enum AnnotationCoding {
    static func text(of value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        encoder.dateEncodingStrategy = .iso8601
        return String(decoding: try encoder.encode(value), as: UTF8.self)
    }

    static func value<Value: Decodable>(in text: String) throws -> Value {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        return try decoder.decodeBounded(Value.self, from: Array(text.utf8))
    }
}
