// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore
import SystemPackage

/// Asks kubelet and the static pods about their new settings before anything is restarted.
struct SettingsCheck: Sendable {
    struct Outcome {
        /// Why the machine does not take the generation.
        var refusal: Failure?
        /// The words of the programs that would refuse their settings at the end of the upgrade, by their names.
        var finishRefusals: [String: String] = [:]
        /// The programs that have run with those settings, and have not refused them.
        var finishAcceptances: [String] = []
        /// Why programs could not be asked about their new settings or about those, by their names.
        var unasked: [String: String] = [:]
    }

    private enum Answer: Equatable {
        case accepts
        case refuses(String)
        /// With the reason.
        case missing(String)

        /// As it is remembered: the words of a refusal, which are empty for an acceptance.
        init(words: String) { self = words.isEmpty ? .accepts : .refuses(words) }

        var words: String? { self == .accepts ? "" : refusal }
        var refusal: String? { if case .refuses(let words) = self { words } else { nil } }
        var obstacle: String? { if case .missing(let reason) = self { reason } else { nil } }
    }

    /// The answers of the last check by the digests of the starts.
    ///
    /// So a machine that waits does not ask every minute, and a refusal holds at a boot, when the runtime may not answer.
    static let memory: FilePath = "/var/lib/kopslite/settings-check.json"

    let node: any NodeWriter
    /// Whether to ask again what has been answered before; the earlier answer stands if there is no other.
    var forgets = false
    /// Returns the program's refusal, or throws if it cannot be asked.
    let ask: @Sendable (ProgramStart) async throws -> String?

    func run(_ fresh: NodeInputs, after former: NodeInputs) async throws -> Outcome {
        guard fresh.skipsPreflight != true else { return Outcome() }
        // The run reports inputs from which no tasks can be built.
        guard let starts = try? ProgramStart.all(for: fresh), let present = try? ProgramStart.all(for: former) else {
            return Outcome()
        }
        let changed = starts.filter { !present.contains($0) }
        let finished = starts.compactMap(\.withoutEmulation)
        guard !(changed + finished).isEmpty else { return Outcome() }
        let known: [String: String] = try await node.note(at: Self.memory) ?? [:]
        let began = ContinuousClock.now
        var answers = await answers(of: changed + finished, knowing: known)
        let refusing = (changed + finished).filter { answers[$0.digest]?.refusal != nil }
        let controls = present.filter { refusing.map(\.component).contains($0.component) }
        answers.merge(await self.answers(of: controls, knowing: known)) { $1 }
        try Task.checkCancellation()
        // Without the note, the next run asks again.
        try? await node.write(note: answers.compactMapValues(\.words), to: Self.memory)

        // A program that runs now, and yet refuses its present settings here, misses something in the sandbox.
        let trusted = Set(controls.filter { answers[$0.digest] == .accepts }.map(\.component))
        for start in refusing where !trusted.contains(start.component) {
            answers[start.digest] = .missing("it does not pass the check with its present settings either")
        }
        func byName(_ starts: [ProgramStart]) -> [String: Answer] {
            starts.reduce(into: [:]) { $0[$1.component.rawValue] = answers[$1.digest] }
        }
        let (now, later) = (byName(changed), byName(finished))
        let refused = now.compactMapValues(\.refusal)
        guard refused.isEmpty else { return Outcome(refusal: failure(for: refused, of: fresh)) }
        let passed = changed.filter { answers[$0.digest] == .accepts }
        if passed.contains(where: { forgets || known[$0.digest] == nil }) {
            let names = passed.map(\.component.rawValue).joined(separator: ", ")
            Console.error(
                "nodeup: \(names) have not refused their new settings in \(began.duration(to: .now).components.seconds) s"
            )
        }
        let unasked = now.compactMapValues(\.obstacle).merging(later.compactMapValues(\.obstacle)) { first, _ in first }
        for (name, reason) in unasked.sorted(by: <) {
            Console.error("nodeup: warning: \(name) is tried without a check: \(reason)")
        }
        return Outcome(
            finishRefusals: later.compactMapValues(\.refusal),
            finishAcceptances: later.filter { $0.value == .accepts }.keys.sorted(),
            unasked: unasked
        )
    }

    /// By digest.
    private func answers(of starts: [ProgramStart], knowing known: [String: String]) async -> [String: Answer] {
        await withTaskGroup(of: (String, Answer).self) { group in
            for start in starts {
                group.addTask {
                    let earlier = known[start.digest].map(Answer.init(words:))
                    if let earlier, !forgets { return (start.digest, earlier) }
                    do { return (start.digest, Answer(words: try await ask(start) ?? "")) } catch {
                        return (start.digest, earlier ?? .missing((error as? Failure)?.chain ?? "\(error)"))
                    }
                }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private func failure(for refusals: [String: String], of inputs: NodeInputs) -> Failure {
        let words = refusals.sorted(by: <).map { "\($0.key) says: \($0.value)" }.joined(separator: "; ")
        return Failure(
            .permanent,
            code: "settings-refused",
            "generation \(inputs.followed.number) is not applied, and nothing was restarted, because \(words)",
            hint:
                "correct the spec; if the settings are right, publish them without this check: kopslite update cluster"
                + " \(inputs.boot.clusterName) --skip-preflight --yes"
        )
    }
}

extension AgentStatus {
    /// Takes the outcome of a generation's check; a refusal of the upgrade's end stands until the program answers again.
    mutating func note(_ check: SettingsCheck.Outcome, of generation: Int) {
        refusedGeneration = check.refusal == nil ? nil : generation
        let earlier = (finishRefusals ?? [:]).filter { name, _ in
            check.refusal != nil || check.unasked[name] != nil && !check.finishAcceptances.contains(name)
        }
        let refusals = check.finishRefusals.merging(earlier) { new, _ in new }
        finishRefusals = refusals.isEmpty ? nil : refusals
        finishAcceptances = check.finishAcceptances.isEmpty ? nil : check.finishAcceptances
        unaskedPrograms = check.unasked.isEmpty ? nil : check.unasked
    }
}

extension SettingsCheck {
    /// The check of a real machine; Docker's images cannot be mounted, so there only kubelet is asked.
    init(of fresh: NodeInputs, after former: NodeInputs, with run: InputsRun, forgets: Bool) {
        var sandbox = ProgramSandbox(node: run.node, runner: run.runner)
        sandbox.snapshotter = former.config.snapshotter
        let runtime = former.config.containerRuntime
        self.init(node: run.node, forgets: forgets) { [sandbox] start in
            if case .image = start.source, runtime != .containerd {
                throw Failure(.permanent, code: "sandbox-failed", "Docker's images cannot be mounted in a sandbox")
            }
            return try await sandbox.refusal(of: start)
        }
    }

    /// Imports the archives of static pods whose images are new, as the generation's tasks would later.
    static func importImages(of fresh: NodeInputs, after former: NodeInputs, on node: any NodeWriter) async throws {
        let known = Set(former.config.assets.values.compactMap(\.image))
        let pods: [Component] = [.apiServer, .controllerManager, .scheduler]
        let archives = pods.compactMap { fresh.config.assets[$0.rawValue] }.filter { !known.contains($0.image ?? "") }
        guard !archives.isEmpty else { return }
        for task in try NodeRequirements(fresh).images
        where archives.contains(where: { task.source.lastComponent?.string == $0.sha256 }) {
            for step in try await task.plan(from: task.find(on: node)) { try await task.apply(step, on: node) }
        }
    }
}
