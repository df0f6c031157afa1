// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import EtcdRecords
import NodeAPI

/// Runs the agent of one member, and remembers between runs whether it leads.
actor EtcdMemberRunner {
    private let make: @Sendable () async throws -> EtcdAgent
    private let spec: @Sendable () async throws -> EtcdSpec
    /// `nil` if the member is never idle.
    private let idling: (store: IdleStore, now: @Sendable () -> Duration)?
    private var agent: EtcdAgent?
    private var lastPass = Duration.zero
    private var isIdle = false
    private nonisolated let settled = SharedValue<Bool>()
    /// The member that is being defragmented, which must be left alone meanwhile.
    nonisolated let paused = SharedValue<String>()

    /// The maximum number of steps per run, so that the pipeline's other steps get their turn.
    private static let steps = 8

    init(
        make: @escaping @Sendable () async throws -> EtcdAgent,
        spec: @escaping @Sendable () async throws -> EtcdSpec,
        idling: (store: IdleStore, now: @Sendable () -> Duration)? = nil
    ) {
        self.idling = idling
        self.make = make
        self.spec = spec
    }

    /// Whether the last run found nothing left to wait for.
    nonisolated var isSettled: Bool { settled.value == true }

    /// Whether this machine leads the cluster, or did when it became idle; that is enough for taking backups.
    var leads: Bool { (isIdle ? agent?.led : agent?.leads) == true }

    /// The cluster as this machine last saw it; `nil` unless it holds the lease now.
    var lastView: MembershipView? { agent?.leads == true ? agent?.lastView : nil }
    /// Whether there is a member to take a backup from, as far as this machine has seen.
    var hasSource: Bool { agent?.lastView.map { !$0.statuses.isEmpty && !$0.record.isRestoring } ?? true }

    /// A problem of this machine's member that needs a person, although the member serves.
    var warning: AgentFailure? { agent?.warning }

    func health() async -> EtcdHealth? { await agent?.health() }

    func look() async throws -> EtcdAgent.Outlook {
        var agent: EtcdAgent
        if let kept = self.agent { agent = kept } else { agent = try await make() }
        defer { self.agent = agent }
        agent.paused = paused.value
        if try await idles(&agent) { return EtcdAgent.Outlook() }
        settled.value = false
        do {
            var outlook = EtcdAgent.Outlook()
            for _ in 0..<Self.steps {
                outlook = try await agent.tick(try await spec())
                guard outlook.hasAdvanced else { break }
            }
            settled.value = outlook == EtcdAgent.Outlook()
            if isSettled, let store = idling?.store, await store.isQuiet(since: lastPass) {
                await store.note(try await spec().etcdCluster, isIdle: true)
            }
            return outlook
        } catch let error as RegisterError {
            throw Failure(error)
        } catch let error as EtcdError {
            throw Failure(error)
        }
    }

    /// Whether the pass can be left out.
    private func idles(_ agent: inout EtcdAgent) async throws -> Bool {
        guard let (store, now) = idling else { return false }
        let spec = try await spec()
        var isCalm = await store.isQuiet(since: lastPass)
        await store.note(spec.etcdCluster, isIdle: isCalm)
        let isDisturbed = if !isSettled { true } else if isCalm { await !agent.isIdle(spec) } else { false }
        if isDisturbed {
            await store.noteChange()
            isCalm = false
        }
        if isIdle, !isCalm { agent.wake() }
        // The leader comes first, so that the others find its lease renewed unless it is gone.
        isIdle = isCalm && now() - lastPass < .seconds(agent.led ? 540 : 600)
        await store.note(spec.etcdCluster, isIdle: isIdle)
        if !isIdle { lastPass = now() }
        return isIdle
    }
}
