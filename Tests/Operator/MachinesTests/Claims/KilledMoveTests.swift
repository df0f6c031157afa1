// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import NodeTesting
import Synchronization
import TestSupport
import Testing

@testable import CommandTesting

/// `toolbox move-claim` is killed at each of its steps, while pods write whenever Kubernetes would let them.
@Suite(.tier(.integration)) struct KilledMoveTests {
    private typealias Command = @Sendable () async throws -> Execution

    /// What becomes of the step during which the program dies.
    private enum Fate: CaseIterable {
        case lost, done
        /// A machine runs it some time later.
        case late
    }

    private struct Killed: Error {}

    /// One run of the program, which changes nothing more once it is dead.
    private final class Life: Sendable {
        private let steps = Mutex(0)
        private let last: Int
        let orphans = Mutex<[Command]>([])

        init(diesAt last: Int) { self.last = last }

        var isDead: Bool { steps.withLock { $0 >= last } }

        /// Whether the step that begins is its last.
        func begin() throws -> Bool {
            try steps.withLock { steps in
                guard steps < last else { throw Killed() }
                steps += 1
                return steps == last
            }
        }
    }

    private func move(
        _ site: ClaimSite,
        to machine: String,
        diesAt step: Int,
        _ fate: Fate
    ) async -> (life: Life, result: Bench.Result) {
        let life = Life(diesAt: step)
        site.kube.hooks.before = { request in
            if life.isDead { throw Killed() }
            try site.write()
            if request.method != "GET", try life.begin(), fate == .lost { throw Killed() }
        }
        site.kube.hooks.after = { _ in if life.isDead { throw Killed() } }
        let result = await site.move(to: machine) { _, command in
            try site.write()
            guard try life.begin() else { return try await command() }
            if fate == .done { _ = try await command() }
            if fate == .late { life.orphans.withLock { $0.append(command) } }
            throw Killed()
        }
        (site.kube.hooks.before, site.kube.hooks.after) = ({ _ in }, { _ in })
        return (life, result)
    }

    /// The claim goes back and forth, so that what is left of one move also meets the later ones.
    @Test(arguments: Seeded.seeds(30, sample: 2))
    func oneWholeCopyStaysAndTheMoveEnds(seed: UInt64) async throws {
        var random = Seeded(seed)
        let site = try await ClaimSite()
        var orphans: [Command] = []
        var trace: [String] = []
        var home = "rack2"

        @discardableResult
        func run(to machine: String, diesAt step: Int = .max) async throws -> (life: Life, result: Bench.Result) {
            let fate = Fate.allCases.randomElement(using: &random) ?? .done
            let run = await move(site, to: machine, diesAt: step, fate)
            trace.append("\(random): to \(machine), dying at \(step), \(fate)\n\(run.result.text)")
            orphans += run.life.orphans.withLock { $0 }
            if !orphans.isEmpty, Int.random(in: 0..<4, using: &random) == 0 { _ = try await orphans.removeFirst()() }
            if Bool.random(using: &random) { site.reconcile() }
            home = ClaimSite.machine(of: site.volume) ?? home
            try #require(site.isWhole(on: home), "\(trace.joined())")
            try site.write()
            return run
        }

        for step in 1..<100 {
            trace = []
            let (source, target) = (home, home == "rack1" ? "rack2" : "rack1")
            guard try await run(to: target, diesAt: step).life.isDead else {
                #expect(step > 12 && site.openMachine == target, "\(trace.joined())")
                break
            }
            let givesUp = home == source && Int.random(in: 0..<3, using: &random) == 0
            let (goal, other) = givesUp ? (source, target) : (target, source)
            if Bool.random(using: &random) { try await run(to: goal, diesAt: .random(in: 1...12, using: &random)) }
            let last = try await run(to: goal).result
            try #require(last.code == 0 && site.openMachine == goal, "\(trace.joined())")
            #expect(site.kube["configmaps"].isEmpty, "\(trace.joined())")
            guard site.has(other) else { continue }
            try #require(givesUp && trace.joined().contains("a copy stays in"), "\(trace.joined())")
            try FileManager.default.removeItem(atPath: site.path(on: other))
        }
        for orphan in orphans { _ = try await orphan() }
        #expect(site.isWhole(on: home))
        #expect(!site.kube.changes.contains { $0.path.contains("persistentvolumeclaims") })
    }
}
