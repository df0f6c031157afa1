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
        /// The programs of which that is not known, since they could not be asked.
        var unasked: Set<String> = []
    }

    /// The answers of the last check by the digests of the starts, so that a machine which waits does not ask every minute.
    private static let memory: FilePath = "/run/kopslite/settings-check.json"

    let node: any NodeWriter
    /// Whether to ask again what has been answered before.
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
        let known: [String: String] = forgets ? [:] : try await node.note(at: Self.memory) ?? [:]
        let began = ContinuousClock.now
        var answers = await answers(of: changed + finished, knowing: known)
        let refusing = Set((changed + finished).filter { answers[$0.digest]?.isEmpty == false }.map(\.component))
        let controls = present.filter { refusing.contains($0.component) }
        answers.merge(await self.answers(of: controls, knowing: known)) { $1 }
        try Task.checkCancellation()
        await remember(answers)

        // A program that runs now, and yet refuses its present settings here, misses something in the sandbox.
        let trusted = Set(controls.filter { answers[$0.digest] == "" }.map(\.component))
        func refusals(among starts: [ProgramStart]) -> [String: String] {
            starts.filter { trusted.contains($0.component) && answers[$0.digest]?.isEmpty == false }
                .reduce(into: [:]) { $0[$1.component.rawValue] = answers[$1.digest] }
        }
        let refused = refusals(among: changed)
        guard refused.isEmpty else {
            return Outcome(refusal: failure(for: refused, of: fresh), unasked: Set(starts.map(\.component.rawValue)))
        }
        if changed.contains(where: { known[$0.digest] == nil }) {
            let names = changed.map(\.component.rawValue).joined(separator: ", ")
            Console.error(
                "nodeup: \(names) have not refused their new settings in \(began.duration(to: .now).components.seconds) s"
            )
        }
        let unasked = finished.filter { answers[$0.digest] == nil }.map(\.component.rawValue)
        return Outcome(finishRefusals: refusals(among: finished), unasked: Set(unasked))
    }

    /// By digest; empty for a program that does not refuse, and missing for one that cannot be asked.
    private func answers(of starts: [ProgramStart], knowing known: [String: String]) async -> [String: String] {
        await withTaskGroup(of: (String, String?).self) { group in
            for start in starts {
                group.addTask {
                    if let answer = known[start.digest] { return (start.digest, answer) }
                    do { return (start.digest, try await ask(start) ?? "") } catch {
                        Console.error("nodeup: warning: \(start.component.rawValue) is tried without a check: \(error)")
                        return (start.digest, nil)
                    }
                }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    /// Without the note, the next run asks again.
    private func remember(_ answers: [String: String]) async {
        try? await node.write(note: answers, to: Self.memory)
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

extension SettingsCheck {
    /// The check of a real machine; Docker's images cannot be mounted, so there only kubelet is asked.
    init(of fresh: NodeInputs, after former: NodeInputs, with run: InputsRun, forgets: Bool) {
        var sandbox = ProgramSandbox(node: run.node, runner: run.runner)
        sandbox.snapshotter = former.config.snapshotter
        let runtime = former.config.containerRuntime
        self.init(node: run.node, forgets: forgets) { [sandbox] start in
            if case .image = start.source, runtime != .containerd { return nil }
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
