// SPDX-License-Identifier: Apache-2.0
import NodeTesting

@testable import ClusterState
@testable import CommandTesting

/// Two jobs on two runners, and the state in which they begin.
struct Pair: Sendable {
    private typealias Job = (name: String, lines: [String])

    let ground: Ground
    /// The commands of each job, which ends at the first that fails.
    let jobs: [[String]]
    let name: String
    let prepare: Scene.Preparation

    var title: [String] { [ground.name, name] }

    /// Each job is once the one that begins.
    private static func both(
        _ one: Job,
        _ other: Job,
        on ground: Ground,
        after lines: [String],
        then more: @escaping Scene.Preparation = { _ in }
    ) -> [Pair] {
        (one.name == other.name ? [(one, other)] : [(one, other), (other, one)]).map { first, second in
            Pair(
                ground: ground,
                jobs: [first.lines, second.lines],
                name: "\(first.name) beside \(second.name)",
                prepare: Scene.preparation(lines, then: more)
            )
        }
    }

    private static let update: Job = ("update", [Stage.update])

    /// The jobs that change a cloud.
    static func updates(on ground: Ground) -> [Pair] {
        let (first, deletion) = (("first update", update.lines), ("delete cluster", ["delete cluster --yes"]))
        let edit = ("edit and update", ["set ig nodes spec.minSize=3 spec.maxSize=3", Stage.update])
        let pending = ground.running + [Scene.grow]
        return both(first, first, on: ground, after: ground.declared)
            + both(update, edit, on: ground, after: pending)
            + both(update, deletion, on: ground, after: pending)
            + both(first, deletion, on: ground, after: ground.declared)
    }

    static let inMemory: [Pair] = {
        let pending =
            Ground.local.running + [
                "create secret login -f one", Stage.update, Scene.follow, "set ig nodes spec.packages=htop",
            ]
        let revert = ("revert", ["revert 2 --yes"])
        let edit = ("edit", ["set cluster spec.kubelet.maxPods=50"])
        let (replace, rival) = (("replace", ["replace -f a.yaml"]), ("replace", ["replace -f b.yaml"]))
        let secret = ("secret", ["create secret login -f two --force"])
        let keypairs = ("keypairs", ["create keypair all"])
        // No machine follows the update.
        let forced = ("keypairs", ["create keypair all --force"])
        let others: [(Job, Job)] = [
            (update, edit), (update, replace), (update, secret), (update, forced), (replace, rival),
            (keypairs, keypairs), (secret, ("secret", ["create secret login -f three --force"])),
            (secret, ("delete secret", ["delete secret login --yes"])),
        ]
        return updates(on: .local)
            + others.flatMap { both($0, $1, on: .local, after: pending, then: Scene.writeReplacements) }
            + [edit, update].flatMap { both(revert, $0, on: .local, after: pending + [Stage.update]) }
    }()
}

/// Lets one of two jobs make requests at a time.
private actor Baton {
    struct Lane: Gate {
        let baton: Baton
        let job: Int

        func fate(of call: Call) async -> Fate {
            await baton.admit(call, of: job)
            return .answered
        }
    }

    nonisolated let transcripts = [Transcript(), Transcript()]
    /// Before this request, each job lets the other go on.
    private let stops: [Occurrence?]
    private var holder = 0
    private var hasEnded = [false, false]
    private var counts: [[Call: Int]] = [[:], [:]]
    /// How often in a row each has read the lease.
    private var polls = [0, 0]
    private var waiting: [CheckedContinuation<Void, Never>] = []

    init(stops: [Occurrence?]) { self.stops = stops }

    func wait(for job: Int) async {
        while holder != job, !hasEnded[1 - job] { await withCheckedContinuation { waiting.append($0) } }
    }

    func end(_ job: Int) {
        hasEnded[job] = true
        pass(from: job)
    }

    private func admit(_ call: Call, of job: Int) async {
        await wait(for: job)
        counts[job][call, default: 0] += 1
        polls[job] = call.isOfLease && !call.isWrite ? polls[job] + 1 : 0
        // Its clock does not really sleep, so it would soon take over the lease of a job that is only held up.
        let awaitsLease = polls[job] >= 3 && transcripts[job].notes.lowercased().contains("waiting for")
        guard awaitsLease || stops[job]?.call == call && stops[job]?.number == counts[job][call] else { return }
        polls[job] = 0
        pass(from: job)
        await wait(for: job)
    }

    private func pass(from job: Int) {
        holder = 1 - job
        for continuation in exchange(&waiting, with: []) { continuation.resume() }
    }
}

/// However two jobs interleave, they end as in one of their orders, or one fails and says why; and a later update neither
/// suspects an attack nor publishes half of a change.
struct PairLaw: Sendable {
    /// What some of the jobs leave, one after the other.
    private struct Serial {
        let jobs: [Int]
        let after: Contents
        /// After a further update.
        let settled: Contents
        /// The requests of the first.
        let occurrences: [Occurrence]
    }

    private let pair: Pair
    private let serials: [Serial]

    static func check(_ pairs: [Pair], _ sample: Sample) async {
        await sample.check(pairs, named: \.title) { pair in
            try await Stage.copies(on: pair.ground, preparedBy: pair.prepare) { copies in
                var serials: [Serial] = []
                for jobs in [[0, 1], [1, 0]] { serials.append(try await serial(jobs, of: pair, on: copies)) }
                try await Self(pair: pair, serials: serials).check(on: copies, sample)
            }
        }
    }

    private static func run(
        _ lines: [String],
        on stage: Stage,
        _ gate: any Gate,
        _ transcript: Transcript
    ) async
        -> Bench.Result
    {
        var result = Bench.Result(code: 0, output: "", notes: "")
        for line in lines where result.code == 0 {
            result = await stage.run(line, through: gate, transcript: transcript)
        }
        return result
    }

    private static func serial(_ jobs: [Int], of pair: Pair, on copies: Stage.Copies) async throws -> Serial {
        try await result(on: copies) { stage, observer in
            try await stage.onAnotherRunner { other in
                let gate = FaultGate()
                for job in jobs {
                    let isFirst = job == jobs[0]
                    let result = await run(
                        pair.jobs[job],
                        on: [stage, other][job],
                        isFirst ? gate : OpenGate(),
                        Transcript()
                    )
                    if isFirst, result.code != 0 { throw CommandFailure("alone: \(result.text)") }
                }
                let after = try await observer.look()
                _ = await stage.run(Stage.update)
                return Serial(
                    jobs: jobs,
                    after: after,
                    settled: try await observer.look(),
                    occurrences: gate.occurrences
                )
            }
        }
    }

    private func check(on copies: Stage.Copies, _ sample: Sample) async throws {
        func name(_ stops: [Occurrence?]) -> [String] { pair.title + stops.map { $0.map { "at \($0)" } ?? "whole" } }
        var random = sample.random(for: pair.title)
        // The second job runs whole, and up to one of its requests; more often than not, a write.
        let (second, writes) = (serials[1].occurrences, serials[1].occurrences.filter(\.call.isWrite))
        let all = serials[0].occurrences.filter(pair.ground.tries).flatMap { stop -> [[Occurrence?]] in
            let other = (Bool.random(using: &random) ? writes : second).randomElement(using: &random)
            return [[stop, nil], [stop, other]]
        }
        let chosen = sample.choose(all, named: name) {
            "\($0[0]?.call.service == .store) \($0[0]?.call.isWrite == true)"
        }
        var partial: [Serial] = []
        for stops in chosen {
            var violation = try await result(on: copies) { [partial] in try await trial(stops, on: $0, $1, partial) }
            // What only one job leaves, or none, is found out once it is needed.
            if violation != nil, partial.isEmpty {
                for jobs in [[0], [1], []] { partial.append(try await Self.serial(jobs, of: pair, on: copies)) }
                violation = try await result(on: copies) { [partial] in try await trial(stops, on: $0, $1, partial) }
            }
            sample.report(violation, in: name(stops))
        }
    }

    private func trial(
        _ stops: [Occurrence?],
        on stage: Stage,
        _ observer: Contents.Observer,
        _ partial: [Serial]
    )
        async throws -> String?
    {
        try await stage.onAnotherRunner { other in
            let (baton, runners) = (Baton(stops: stops), [stage, other])
            @Sendable func run(_ job: Int) async -> Bench.Result {
                await baton.wait(for: job)
                let lane = Baton.Lane(baton: baton, job: job)
                let result = await Self.run(pair.jobs[job], on: runners[job], lane, baton.transcripts[job])
                await baton.end(job)
                return result
            }
            async let second = run(1)
            let results = await [run(0), second]
            let failed = [0, 1].filter { results[$0].code != 0 }
            if let suspicious = results.first(where: \.suspectsAttack) {
                return "suspects an attack: \(suspicious.complaint)"
            }
            if failed.contains(where: { results[$0].complaint.isEmpty }) { return "fails without a reason" }
            if failed.isEmpty, let difference = try await observer.look().difference(fromAny: serials.map(\.after)) {
                return "both succeed with \(difference)"
            }
            // A job that has failed may have had all of its effect, or none.
            let allowed = (serials + partial).filter { Set($0.jobs + failed).count == 2 }.map(\.settled)
            let update = await stage.run(Stage.update)
            if update.suspectsAttack { return "a later update suspects an attack: \(update.complaint)" }
            let state = try await observer.look()
            guard let difference = state.difference(fromAny: allowed) else { return nil }
            guard !failed.isEmpty else { return "a later update leaves \(difference); \(update.complaint)" }
            if update.code == 0, let half = state.published.difference(fromAny: allowed.map(\.published)) {
                return "a later update publishes half: \(half)"
            }
            for job in failed { _ = await Self.run(pair.jobs[job], on: runners[job], OpenGate(), Transcript()) }
            let last = await stage.run(Stage.update)
            return try await observer.look().difference(fromAny: allowed).map {
                "one fails, and its repetition leaves \($0); \(last.complaint)"
            }
        }
    }
}
