// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage
import Turns

/// Starts nodeup-follow.service when the doorbell rings or the machine is called, as its timer would a little later.
struct DoorbellRun: Sendable {
    /// While it exists, `nodeup follow` only acts on something new; nodeup-monitor.service makes the directory.
    static let marker: FilePath = "/run/kopslite/monitor/rung"

    /// How often it looks while a run is under way or a read is due.
    private static let busyInterval = Duration.milliseconds(250)
    /// How soon it notices that a run which it has not started has left the machine waiting.
    private static let restInterval = Duration.seconds(10)

    let node: any NodeWriter
    let watch: DoorbellWatch
    let role: InstanceRole
    let clock: any Clock<Duration>
    let lock: @Sendable () throws -> RunLock.Snapshot
    let log: @Sendable (String) -> Void

    /// Runs until the task is cancelled.
    func run() async {
        let (changes, change) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        async let _ = watch.watchBell(on: clock) { change.yield() }
        let elapsed = clock.stopwatch()
        var filter = DoorbellFilter { [role] in role == .node ? .random(in: 0..<1) : 0 }
        var nodeWatch: Task<Void, Never>?
        var alarm: Task<Void, any Error>?
        defer {
            nodeWatch?.cancel()
            alarm?.cancel()
        }
        change.yield()
        for await _ in changes {
            if let ring = watch.ring { filter.hear(ring, knowing: await newestGeneration(), at: elapsed()) }
            let isIdle = await isIdle()
            if isIdle, await waits() {
                nodeWatch = nodeWatch ?? Task { await watch.watchNode(on: clock) { change.yield() } }
                filter.hear(call: watch.call)
            } else if isIdle {
                nodeWatch?.cancel()
                await nodeWatch?.value
                nodeWatch = nil
                filter.hear(call: nil)
            }
            if isIdle, let reason = filter.take(at: elapsed()) {
                if await follow(for: reason) == false { filter.noteFalse(reason, at: elapsed()) }
                change.yield()
            }
            let pause = filter.isPending ? Self.busyInterval : isIdle ? Self.restInterval : .seconds(1)
            alarm?.cancel()
            alarm = Task {
                try await clock.sleep(for: pause)
                change.yield()
            }
        }
    }

    private func waits() async -> Bool { await StatusReporter.newest(on: node)?.failure?.code == TrialCode.waiting }

    /// What cannot be read counts as old, so that `nodeup follow` runs and reports it.
    private func newestGeneration() async -> Int {
        let applied = await StatusReporter.newest(on: node)?.generation ?? 0
        do { return max(applied, try await FollowRun.lastAttempt(on: node)?.generation ?? 0) } catch { return applied }
    }

    /// During a run, `nodeup follow` does nothing; in doubt, changes wait for its timer.
    private func isIdle() async -> Bool {
        do { return try !lock().isHeld } catch { return false }
    }

    /// Returns whether the reason was true; `nil` if its operator has stopped it from following.
    private func follow(for reason: DoorbellFilter.Reason) async -> Bool? {
        do {
            guard try await node.unit(named: NodeupService.followTimer).active == "active" else { return nil }
            try await awaitFollowService()
            if reason != .turn { try await node.write([], to: Self.marker, attributes: .init(mode: 0o600)) }
            do {
                try await node.changeUnit(NodeupService.follow, .start)
            } catch let failure as Failure where ["unit-failed", "unit-timeout"].contains(failure.code) {
                // The service reports its own failures.
            }
            guard case .generation(let number) = reason else { return await !waits() }
            return await newestGeneration() >= number
        } catch {
            log("cannot answer the doorbell, so changes wait for the timer: \(error)")
            return false
        }
    }

    /// systemd would merge a start into one that is under way, which may have read the store too early.
    private func awaitFollowService() async throws {
        while try await node.unit(named: NodeupService.follow).active == "activating" {
            try await clock.sleep(for: Self.busyInterval)
        }
    }
}
