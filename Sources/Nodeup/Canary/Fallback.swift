// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import Peers
import StateStore
import SystemPackage

/// The last settings with which kubelet and the runtime have worked, kept until newer ones have been seen to work.
///
/// - Shape: JSON at ``path``.
struct Fallback: Codable, Sendable {
    /// A generation that has failed on this machine.
    struct Rollback: Codable {
        var generation: Int
        /// The digest of its settings, keys and agents.
        var settings: String
        /// Whether it has other agents; `nil` means no.
        var changesAgents: Bool?
        var cause: AgentFailure
        /// Whether the way back has been gone to its end.
        var isFinished = false
        /// Why the former settings do not work either.
        var failure: AgentFailure?
    }

    static let path: FilePath = "/var/lib/kopslite/fallback.json"

    /// The generation whose settings these are.
    let generation: Int
    let config: NodeConfig
    private let lock: AssetLock?
    /// The secrets that these settings name, since the store keeps only the newest; `nil` from older releases.
    private let secrets: [String: [UInt8]]?
    /// The tasks that were not as declared before the change; `nil` from older releases.
    var earlierFailures: [String]?
    /// Those among them whose failure speaks neither for nor against the change.
    var doubtfulFailures: [String]?
    /// Those that the former nodeup has left to its successor.
    var inheritedFailures: [String]?
    /// Whether other machines have been told that the trial is over, although it has not passed; `nil` means no.
    var isConcluded: Bool?
    /// The subjects of the symptoms that the machine had before the change, which is not to blame for them.
    var earlierSymptoms: [String]
    /// The links of a control plane that worked before the change.
    var links: [ControlPlaneProbe.Link]?
    /// The subjects of the paths on which packets passed before the change; `nil` if the machine could not look.
    var paths: [String]?
    /// When the protokube had started that worked before the change; `nil` if none did.
    var protokubeStart: Date?
    var rollback: Rollback?

    init(to inputs: NodeInputs, earlierSymptoms: [String]) {
        generation = inputs.settingsGeneration
        config = inputs.config
        lock = inputs.lock
        secrets = inputs.secrets.filter { inputs.config.revocableSecrets.contains($0.key) }
        self.earlierSymptoms = earlierSymptoms
    }

    /// Whether the machine is on trial, so that others wait for it.
    var isRunning: Bool { rollback == nil && isConcluded != true }

    /// Whether the change may be to blame for a symptom; for a path, that takes having seen it work.
    func isNew(_ subject: String) -> Bool {
        subject.hasPrefix(PathReport.Subject.prefix)
            ? paths?.contains(subject) == true : !earlierSymptoms.contains(subject)
    }

    static func read(on node: any NodeReader) async throws -> Self? {
        guard let bytes = try await node.record(at: path) else { return nil }
        try StoredFormat.check(bytes, of: path)
        do {
            return try JSONDecoder().decode(Self.self, from: Data(bytes))
        } catch {
            throw Failure(
                .permanent,
                code: "fallback-damaged",
                "\(path) cannot be parsed",
                hint:
                    "delete it, or publish a generation with \(Urgency.option); the machine then cannot go back beyond its present settings"
            )
        }
    }

    func write(on node: any NodeWriter) async throws {
        try await node.write(note: self, to: Self.path)
    }

    /// The same inputs with these settings.
    func restored(in inputs: NodeInputs) -> NodeInputs {
        var restored = inputs.goingBack(to: config, secrets: secrets ?? inputs.secrets)
        restored.keptGeneration = generation == inputs.followed.number ? nil : generation
        let known = Set(inputs.lock?.assets.map(\.sha256) ?? [])
        restored.lock?.assets += (lock?.assets ?? []).filter { !known.contains($0.sha256) }
        return restored
    }

    /// What the machine reports of its rollback; `nil` if there is none.
    func failure(on boot: BootConfig) -> Failure? {
        guard let rollback else { return nil }
        let outcome =
            rollback.failure.map {
                "the settings of generation \(generation) fail too, so nodeup has stopped trying: \($0.message)"
            }
            ?? "the machine has gone back to the settings of generation \(generation)"
        let advice = MachineAdvice(for: boot.clusterName, config.facts)
        let retry = advice.running("nodeup apply", on: boot.instance)
        let agents =
            rollback.changesAgents == true
            ? "if the new agents are the cause, update the cluster with a release that works; otherwise " : ""
        var failure = Failure(
            .permanent,
            code: rollback.cause.code,
            "with generation \(rollback.generation), \(rollback.cause.message); \(outcome)",
            hint: "\(agents)correct the spec, or run \(advice.reverting(to: generation)); to try again: \(retry)"
        )
        failure.revertTo = generation
        return failure
    }
}
