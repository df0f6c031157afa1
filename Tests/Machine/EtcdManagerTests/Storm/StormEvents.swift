// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import Synchronization

/// Records what the machines of a cluster do, and makes their agents crash.
final class StormEvents: Sendable {
    private struct State {
        var startedWith: [String: String] = [:]
        var absentAtLook: [String: Set<String>] = [:]
        var restarts: [String] = []
        var violations: [String] = []
        var outlooks: [String: EtcdAgent.Outlook] = [:]
        var failures: Set<String> = []
        var lives: [String: Int] = [:]
        var dying: [String: CheckedContinuation<Void, Never>] = [:]
    }

    private let state = Mutex(State())

    // MARK: etcd

    /// What a member's process was started with.
    func startedWith(_ member: String) -> String? { state.withLock { $0.startedWith[member] } }
    func started(_ member: String, with stamp: String) { state.withLock { $0.startedWith[member] = stamp } }
    /// Notes that an agent looks at its member while others are not running.
    func looked(at member: String, absent: Set<String>) { state.withLock { $0.absentAtLook[member] = absent } }

    /// Notes a restart; no other member may have been down ever since the agent looked.
    func willRestart(_ member: String, absent: Set<String>) {
        state.withLock { state in
            state.restarts.append(member)
            let missed = absent.intersection(state.absentAtLook[member] ?? [])
            if !missed.isEmpty { state.violations.append("\(member) restarts without \(missed.sorted())") }
        }
    }

    /// The members restarted by agents, in order.
    var restarts: [String] { state.withLock { $0.restarts } }
    /// Restarts that should not have happened.
    var violations: [String] { state.withLock { $0.violations } }

    // MARK: Agents

    func saw(_ outlook: EtcdAgent.Outlook, at member: String) { state.withLock { $0.outlooks[member] = outlook } }
    /// The last outlook of a member's agent.
    func outlook(at member: String) -> EtcdAgent.Outlook? { state.withLock { $0.outlooks[member] } }

    func failed(_ error: any Error) {
        guard let failure = error as? Failure else { return }
        state.withLock { _ = $0.failures.insert(failure.code) }
    }
    /// The codes of the agents' failures.
    var failures: Set<String> { state.withLock { $0.failures } }

    /// Makes an agent crash wherever it is waiting; it then starts again without any memory.
    func crash(_ member: String) {
        let dying = state.withLock { state in
            state.lives[member, default: 0] += 1
            return state.dying.removeValue(forKey: member)
        }
        dying?.resume()
    }

    /// Returns when an agent's life has ended, or the task is cancelled.
    func untilCrash(of member: String, after life: Int) async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isOver = state.withLock { state in
                    guard !Task.isCancelled, state.lives[member, default: 0] <= life else { return true }
                    state.dying[member] = continuation
                    return false
                }
                if isOver { continuation.resume() }
            }
        } onCancel: {
            state.withLock { $0.dying.removeValue(forKey: member) }?.resume()
        }
    }
}
