// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import NodeAPI
import NodeBuilders

/// Runs this machine's member of an etcd cluster, and manages the cluster while this machine leads it.
struct EtcdStep: Step {
    let etcdCluster: String
    let member: EtcdMemberRunner
    /// Where to find etcd's log.
    let log: String
    var generation = MemberGeneration()
    /// Whether this machine's member has a leader.
    var serves: @Sendable () async -> Bool = { false }
    /// Why the member runs with former settings; `nil` if it does not.
    var rollback: @Sendable () -> Failure? = { nil }
    /// Whether the member served although the last run failed.
    let isServing = SharedValue<Bool>()

    /// The failures that only delay a change.
    private static let delays = [
        "etcd-turn", "etcd-version-refused", "store-unreadable", "etcd-record-contended", "etcd-unhealthy",
    ]

    var name: String { EtcdSteps.name("etcd", of: etcdCluster) }
    var activity: String { "waiting for etcd" }
    var lane: String? { etcdCluster }
    let patience: Duration = .seconds(300)
    /// Short enough for a leader to renew its lease, and shorter still while more steps are to follow.
    var cadence: Duration { member.isSettled ? .seconds(8) : .seconds(1) }

    func blocks(after failure: Failure) -> Bool { isServing.value != true }

    func converge(_ observer: any StepObserver) async throws {
        isServing.value = false
        // Read first: only then does the check cover everything that this generation brings.
        let applied = await generation.applied()
        let outlook: EtcdAgent.Outlook
        do {
            outlook = try await member.look()
        } catch let failure as Failure {
            if Self.delays.contains(failure.code) { isServing.value = await serves() }
            throw (isServing.value == true || failure.kind == .permanent ? nil : rollback()) ?? failure
        }
        if let failure = rollback() {
            isServing.value = outlook.member == nil || outlook.awaitsRestart ? await serves() : false
            throw failure
        }
        if let awaited = outlook.cluster {
            let remedy = outlook.hint.map { "; \($0)" } ?? ""
            await observer.progress("etcd \(etcdCluster) is waiting for \(awaited)\(remedy)")
        }
        // Later steps need only this machine's member; the other members may take their time.
        guard let awaited = outlook.member else {
            if let applied, !outlook.isWithoutStore { await generation.runs(applied) }
            return
        }
        if outlook.awaitsRestart { isServing.value = await serves() }
        throw Failure(
            .waiting,
            code: "etcd-not-as-declared",
            "etcd \(etcdCluster) is waiting for \(awaited)",
            hint: outlook.hint ?? log
        )
    }
}

/// How a step learns which generation nodeup has applied, and tells that the member runs as it says.
struct MemberGeneration: Sendable {
    var applied: @Sendable () async -> Int? = { nil }
    var runs: @Sendable (Int) async -> Void = { _ in }
}

extension Failure {
    /// An unhealthy member, as a failure.
    init(_ error: EtcdError) {
        self.init(
            .waiting,
            code: "etcd-unhealthy",
            "\(error)",
            hint: "this is retried automatically; see etcd's journal on that machine"
        )
    }

    /// A problem with the state store, as a failure.
    init(_ error: RegisterError) {
        let (code, hint) =
            switch error {
            case .conflict:
                ("etcd-record-contended", "another machine wrote it at the same time; this is retried automatically")
            case .damaged:
                (
                    "store-unreadable",
                    "the machine that owns it rewrites it; a record can be restored from the store's older versions"
                )
            case .unavailable: ("store-unreadable", "check that this machine can reach the state store")
            }
        self.init(.transient, code: code, "\(error)", hint: hint)
    }
}
