// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage
import Turns

/// Keeps a change that restarts kubelet, the runtime or an agent from this machine until it is its turn.
struct ChangeGate: Sendable {
    enum Decision {
        case proceeds
        case waits(Failure)
        /// It keeps its settings and agents but takes the rest, since new keys may be its way back to the API.
        case takesKeys(Failure)
    }

    /// What the run knows of its machine.
    struct Situation {
        var stage = NodeStage.serving
        /// Whether it goes ahead whatever other machines do.
        var isUrged = false
        /// Whether it has settings that it has not been seen to work with.
        var isOnTrial = false
        var needsNodeup = false
    }

    /// What lasts from run to run.
    ///
    /// - Shape: JSON at ``path``.
    private struct Note: Codable, Equatable {
        /// The kubelet settings before the present ones, to which the machine may return while the API is down.
        var former: String?
        /// What the Node has to say once the machine neither waits nor tries anything.
        var owed: Trial?
        /// Since when each request for a turn has failed.
        var unansweredSince: Date?
        /// The change with which the machine has once lost the API, and got it back without.
        var suspect: String?
        /// The failure of the present trial, which later generations with the same settings do not renew.
        var failure: Trial?
    }

    static let path: FilePath = "/var/lib/kopslite/trial.json"
    /// Longer than an API server takes to restart, in seconds.
    private static let outage: TimeInterval = 120

    let boot: BootConfig
    let node: any NodeWriter
    let admission: TrialAdmission
    let clock: any Clock<Duration>
    var cloud: CloudFacts?

    /// Whether other machines have been told how the last trial has ended.
    static func isSettled(on node: any NodeReader) async -> Bool { await read(on: node).owed == nil }

    func admit(_ new: NodeInputs, after old: NodeConfig, _ situation: Situation) async throws -> Decision {
        let request = trial(.waiting, of: new)
        guard old.trialSettings != request.change || situation.needsNodeup && !situation.isOnTrial else {
            try await note { $0.unansweredSince = nil }
            return .proceeds
        }
        try await note { $0.owed = trial(.withdrawn, of: new) }
        if situation.isUrged {
            await force(new)
        } else if let decision = try await hold(request, of: new, after: old, situation) {
            return decision
        }
        try await note { note in
            note.unansweredSince = nil
            note.failure = nil
            let isNew = ![old.kubeletSettings, note.former].contains(request.kubeletSettings)
            if isNew, !situation.isOnTrial { note.former = old.kubeletSettings }
        }
        return .proceeds
    }

    /// Begins a trial that waits for nobody; others wait for it if the API can be told.
    private func force(_ inputs: NodeInputs) async {
        do {
            try await admission.force(trial(.trying, of: inputs))
        } catch {
            Console.error("nodeup: cannot tell other machines of this trial: \(error)")
        }
    }

    /// Tells other machines how a trial has ended.
    ///
    /// - Returns: Why they could not be told; the next run then tries again.
    @discardableResult
    func finish(_ trial: Trial) async throws -> Failure? {
        try await note { note in
            let isKnown = trial.phase == .failed && note.failure?.change == trial.change
            note.owed = isKnown ? note.failure : trial
            note.failure = trial.phase == .failed ? note.owed : nil
            note.suspect = nil
        }
        return try await settle()
    }

    /// Tells other machines what an earlier run could not, or withdraws a request that is no longer needed.
    func settle() async throws -> Failure? {
        guard let owed = await read().owed else { return nil }
        do {
            try await admission.finish(owed)
        } catch {
            return waiting("\(boot.instance) cannot tell other machines that its trial is over: \(error)")
        }
        try await note { $0.owed = nil }
        return nil
    }

    /// Notes that going back from a change has brought the API back, and returns whether that has happened before.
    func suspect(_ change: String) async throws -> Bool {
        let isRepeated = await read().suspect == change
        try await note { $0.suspect = change }
        return isRepeated
    }

    func reachesAPI() async -> Bool { await admission.turn.api.answers(about: boot.instance) }

    func trial(_ phase: Trial.Phase, of inputs: NodeInputs) -> Trial {
        var trial = Trial(
            phase,
            of: inputs.config.trialSettings,
            kubeletSettings: inputs.config.kubeletSettings,
            generation: inputs.followed.number,
            since: admission.turn.now()
        )
        trial.maxUnavailable = inputs.config.maxUnavailable
        return trial
    }

    /// How the machine has to hold back; `nil` if it may go ahead.
    private func hold(
        _ request: Trial,
        of new: NodeInputs,
        after old: NodeConfig,
        _ situation: Situation
    ) async throws -> Decision? {
        // Unasked, a disruptive change only gets this far at a boot, which is its one chance.
        let isDue = DisruptiveChange(from: old, to: new.config) != nil
        let obstacle: Obstacle
        do {
            guard let found = try await ask(for: request, after: old) else { return nil }
            if isDue, try await !admission.hasFailedElsewhere(request) {
                await force(new)
                return nil
            }
            obstacle = found
        } catch {
            if error is CancellationError { throw error }
            let isReturning =
                await read().former == request.kubeletSettings && request.kubeletSettings != old.kubeletSettings
            // A machine that is cut off in its trial has nothing to lose.
            if isDue || isReturning || situation.isOnTrial { return nil }
            return try await holdWithoutAPI(error, role: new.config.role, at: situation.stage)
        }
        try await note { $0.unansweredSince = nil }
        return .waits(unapplied(because: "\(obstacle)"))
    }

    /// A control plane answers a worker's request within seconds.
    private func ask(for request: Trial, after old: NodeConfig) async throws -> Obstacle? {
        let changesKubelet = request.kubeletSettings != old.kubeletSettings
        for _ in 0..<10 {
            let obstacle = try await admission.ask(for: request, changesKubelet: changesKubelet)
            guard obstacle == .unanswered || obstacle == .contended else { return obstacle }
            try await clock.sleep(for: .seconds(1))
        }
        return try await admission.ask(for: request, changesKubelet: changesKubelet)
    }

    private func holdWithoutAPI(_ error: any Error, role: InstanceRole, at stage: NodeStage) async throws -> Decision {
        let failure = unapplied(because: "the API server does not say whether it is its turn: \(error)")
        let now = admission.turn.now()
        let since = stage == .serving ? await read().unansweredSince ?? now : now
        try await note { $0.unansweredSince = since }
        guard now.timeIntervalSince(since) >= Self.outage else { return .waits(failure) }
        // A control plane's other settings may be the remedy even if the API only refuses writes.
        if role == .node, await reachesAPI() { return .waits(failure) }
        return .takesKeys(failure)
    }

    private func unapplied(because reason: String) -> Failure {
        waiting("\(boot.instance) has not applied its new settings yet, because \(reason)")
    }

    private func waiting(_ message: String) -> Failure {
        Failure(
            .waiting,
            code: TrialCode.waiting,
            message,
            hint: "it looks again every minute; to go ahead regardless: "
                + MachineAdvice(for: boot.clusterName, cloud).running("nodeup apply", on: boot.instance)
        )
    }

    /// A note that is missing or damaged only makes the machine wait longer.
    private static func read(on node: any NodeReader) async -> Note {
        (try? await JSONDecoder().decode(Note.self, from: Data(node.read(path)))) ?? Note()
    }

    private func read() async -> Note { await Self.read(on: node) }

    private func note(_ edit: (inout Note) -> Void) async throws {
        let old = await read()
        var new = old
        edit(&new)
        guard new != old else { return }
        try await node.write([UInt8](JSONEncoder().encode(new)), to: Self.path, attributes: FileAttributes(mode: 0o600))
    }
}
