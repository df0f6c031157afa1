// SPDX-License-Identifier: Apache-2.0
import Synchronization

@testable import ClusterState
@testable import CommandTesting

/// One way in which one request fails.
struct RequestFault: Sendable {
    /// Each of the first four strikes a part of what the one before it strikes.
    enum Kind: String, CaseIterable {
        case service = "service fails from then on"
        case object = "object fails from then on"
        /// A short outage of the store that outlasts the repetitions of its client.
        case twice = "object fails twice"
        case once = "fails once"
        case lost = "answer is lost"
        case page = "HTML from then on"
    }

    let kind: Kind
    let place: Occurrence

    static func all(at place: Occurrence) -> [Self] {
        let own: [Kind] = place.call.isWrite ? [.lost] : place.call.isHTTP ? [.page] : []
        let outage: [Kind] = place.call.service == .store && !place.call.isWrite ? [.twice] : []
        return ([.service, .object] + outage + [.once] + own).map { Self(kind: $0, place: place) }
    }
}

/// Counts the calls of a command, and lets those fail that a fault strikes.
final class FaultGate: Gate {
    private let fault: RequestFault?
    private let state = Mutex((counts: [Call: Int](), struck: [Call]()))

    init(_ fault: RequestFault? = nil) { self.fault = fault }

    var occurrences: [Occurrence] { Occurrence.all(in: state.withLock { $0.counts }) }
    var struck: [Call] { state.withLock { $0.struck } }

    func fate(of call: Call) -> Fate {
        state.withLock { state in
            state.counts[call, default: 0] += 1
            guard let fault, call.service == fault.place.call.service else { return .answered }
            let goesOn =
                switch fault.kind {
                case .service: true
                case .object: call.subject == fault.place.call.subject
                case .twice: call.subject == fault.place.call.subject && state.struck.count < 2
                case .page: call == fault.place.call
                case .once, .lost: false
                }
            let begins = call == fault.place.call && state.counts[call] == fault.place.number
            guard begins || goesOn && !state.struck.isEmpty else { return .answered }
            state.struck.append(call)
            return fault.kind == .lost ? .lost : fault.kind == .page ? .page : .failed
        }
    }
}

/// Whichever request fails, a command ends as it does without the fault, or it fails and a repetition finishes it.
///
/// A command that succeeds with a further warning may leave the rest to the next update.
struct FailureLaw: Sendable {
    /// What happens without a fault.
    private struct Reference {
        let result: Bench.Result
        let occurrences: [Occurrence]
        let before, after: Contents
        /// After a further update.
        var settled: Contents
        /// What an update may publish: none of the change, or all.
        var publishable: [Contents]
    }

    private let scene: Scene
    private let reference: Reference

    static func check(_ scenes: [Scene], _ sample: Sample) async {
        await sample.check(scenes, named: \.title) { scene in
            try await Stage.copies(on: scene.ground, preparedBy: scene.prepare) { copies in
                let law = Self(scene: scene, reference: try await reference(of: scene, on: copies))
                try await law.check(on: copies, sample)
            }
        }
    }

    private static func reference(of scene: Scene, on copies: Stage.Copies) async throws -> Reference {
        var reference = try await result(on: copies) { stage, observer in
            let gate = FaultGate()
            let result = await stage.run(scene.line, through: gate)
            let hidden = scene.findings.keys.filter { !result.text.contains($0) }
            guard hidden.isEmpty, (result.code == 0) == scene.findings.isEmpty else {
                throw CommandFailure("without a fault: \(result.text)")
            }
            let after = try await observer.look()
            if scene.declares { try await stage.succeed(Stage.update) }
            let settled = scene.declares ? try await observer.look() : after
            return Reference(
                result: result,
                occurrences: gate.occurrences,
                before: observer.before,
                after: after,
                settled: settled,
                publishable: [observer.before.published, settled.published]
            )
        }
        guard scene.declares else { return reference }
        let without = try await result(on: copies) { stage, observer in
            _ = await stage.run(Stage.update)
            return try await observer.look()
        }
        reference.publishable.append(without.published)
        return reference
    }

    private func check(on copies: Stage.Copies, _ sample: Sample) async throws {
        func name(_ fault: RequestFault) -> [String] { scene.title + ["\(fault.place)", fault.kind.rawValue] }
        let all = reference.occurrences.filter(scene.ground.tries).flatMap(RequestFault.all)
        let faults = sample.choose(all, named: name) {
            "\($0.place.call.service) \($0.place.call.isWrite) \($0.kind)"
        }
        var last: (place: Occurrence, struck: [Call])?
        for fault in faults {
            // The wider fault has struck nothing else, so this trial would be the same.
            if let last, last.place == fault.place, !last.struck.isEmpty {
                if [.twice, .once].contains(fault.kind), last.struck.count == 1 { continue }
                if fault.kind == .object, last.struck.allSatisfy({ $0.subject == fault.place.call.subject }) {
                    continue
                }
            }
            let gate = FaultGate(fault)
            var violation = try await result(on: copies) { try await trial(through: gate, on: $0, $1) }
            last = (fault.place, gate.struck)
            if violation == nil, scene.declares, scene.ground.isInMemory,
                gate.occurrences.contains(where: \.call.isWrite)
            {
                violation = try await result(on: copies) { try await trial(withUpdateAfter: fault, on: $0, $1) }
            }
            sample.report(violation, in: name(fault))
        }
    }

    private func trial(through gate: FaultGate, on stage: Stage, _ observer: Contents.Observer) async throws -> String?
    {
        let result = await stage.run(scene.line, through: gate)
        let state = try await observer.look()
        if result.suspectsAttack { return "suspects an attack: \(result.complaint)" }
        guard scene.findings.isEmpty else { return verdict(of: result, despite: gate.struck, leaving: state) }
        if result.code == 0 {
            guard let difference = state.difference(from: reference.after) else { return nil }
            guard result.warnings > reference.result.warnings else { return "succeeds with \(difference)" }
            _ = await stage.run(Stage.update)
            return try await observer.look().difference(from: reference.settled).map { "warns, and leaves \($0)" }
        }
        if let loss = state.loss(between: reference.before, and: reference.after) { return "fails, and loses \(loss)" }
        // The repetition would be the run without a fault.
        if state == reference.before, !gate.occurrences.contains(where: \.call.isWrite) { return nil }
        stage.prepareRepetition()
        var repetition = result
        for line in scene.repetition where repetition.code != 0 { repetition = await stage.run(line) }
        if let violation = objection(to: repetition, try await observer.look().difference(from: reference.after)) {
            return violation
        }
        // Only an update shows whether a mark of the failed write is left.
        return scene.declares ? try await settle(stage, observer) : nil
    }

    private func trial(
        withUpdateAfter fault: RequestFault,
        on stage: Stage,
        _ observer: Contents.Observer
    ) async throws
        -> String?
    {
        guard await stage.run(scene.line, through: FaultGate(fault)).code != 0 else { return nil }
        let update = await stage.run(Stage.update)
        if update.suspectsAttack { return "the next update suspects an attack: \(update.complaint)" }
        if let half = try await observer.look().published.difference(fromAny: reference.publishable) {
            return "the next update publishes half: \(half)"
        }
        if let violation = objection(to: await stage.run(scene.line), nil) { return "after an update, \(violation)" }
        return try await settle(stage, observer)
    }

    private func objection(to repetition: Bench.Result, _ difference: String?) -> String? {
        if repetition.suspectsAttack || repetition.code != 0 && repetition.notes.contains("--force") {
            return "the repetition asks for an option: \(repetition.complaint)"
        }
        return difference.map {
            "the repetition leaves \($0)" + (repetition.code == 0 ? "" : "; \(repetition.complaint)")
        }
    }

    private func settle(_ stage: Stage, _ observer: Contents.Observer) async throws -> String? {
        let update = await stage.run(Stage.update)
        guard update.code == 0 else { return "the update after the repetition fails: \(update.complaint)" }
        return try await observer.look().difference(from: reference.settled).map {
            "the update after the repetition leaves \($0)"
        }
    }

    /// For a command that has to object.
    private func verdict(of result: Bench.Result, despite struck: [Call], leaving state: Contents) -> String? {
        if result.code == 0 { return "succeeds, which it does not without the fault" }
        if let difference = state.difference(from: reference.after) { return "leaves \(difference)" }
        let hidden = scene.findings.filter { finding, sources in
            !result.text.contains(finding) && !struck.contains { call in sources.contains(where: "\(call)".contains) }
        }
        return hidden.isEmpty ? nil : "hides \(hidden.keys.sorted().joined(separator: " and "))"
    }
}

extension Ground {
    /// Whether a request is a place for faults. All clouds treat the many objects of a generation and the keysets alike,
    /// so on a server, which takes seconds for each trial, some stand for the others.
    func tries(_ place: Occurrence) -> Bool {
        let path = place.call.subject
        guard place.call.service == .store, !isInMemory || name == Self.fleet.name else { return true }
        let isOneOfMany = ["/objects/addons/", "pki/", "private/control-plane/"].contains(where: path.contains)
        return !isOneOfMany || ["kubernetes-ca", "kube-dns", "addresses"].contains(where: path.contains)
    }
}
