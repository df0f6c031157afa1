// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdManager
import NodeBuilders

/// Runs this machine's member of an etcd cluster, and manages the cluster while this machine leads it.
struct EtcdStep: Step {
    let etcdCluster: String
    let member: EtcdMemberRunner
    /// Where to find etcd's log.
    let log: String
    var generation = MemberGeneration()

    var name: String { EtcdSteps.name("etcd", of: etcdCluster) }
    var activity: String { "waiting for etcd" }
    let patience: Duration = .seconds(300)
    /// Short enough for a leader to renew its lease, and shorter still while more steps are to follow.
    var cadence: Duration { member.isSettled ? .seconds(8) : .seconds(1) }

    func converge(_ observer: any StepObserver) async throws {
        // Read first: only then does the check cover everything that this generation brings.
        let applied = await generation.applied()
        let outlook = try await member.look()
        if let awaited = outlook.cluster {
            let remedy = outlook.hint.map { "; \($0)" } ?? ""
            await observer.progress("etcd \(etcdCluster) is waiting for \(awaited)\(remedy)")
        }
        // Later steps need only this machine's member; the other members may take their time.
        guard let awaited = outlook.member else {
            if let applied { await generation.runs(applied) }
            return
        }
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

/// Runs the agent of one member, and remembers between runs whether it leads.
actor EtcdMemberRunner {
    private let make: @Sendable () async throws -> EtcdAgent
    private let spec: @Sendable () async throws -> EtcdSpec
    private var agent: EtcdAgent?
    private nonisolated let settled = SharedValue<Bool>()
    /// The member that is being defragmented, which must be left alone meanwhile.
    nonisolated let paused = SharedValue<String>()

    /// The maximum number of steps per run, so that the pipeline's other steps get their turn.
    private static let steps = 8

    init(
        make: @escaping @Sendable () async throws -> EtcdAgent,
        spec: @escaping @Sendable () async throws -> EtcdSpec
    ) {
        self.make = make
        self.spec = spec
    }

    /// Whether the last run found nothing left to wait for.
    nonisolated var isSettled: Bool { settled.value == true }

    /// Whether this machine leads the cluster.
    var leads: Bool { agent?.leads == true }

    /// The cluster as this machine last saw it; `nil` while another machine leads.
    var sight: MembershipView? { leads ? agent?.sight : nil }
    /// A problem of this machine's member that needs a person, although the member serves.
    var warning: AgentFailure? { agent?.warning }

    func look() async throws -> EtcdAgent.Outlook {
        var agent: EtcdAgent
        if let kept = self.agent { agent = kept } else { agent = try await make() }
        defer { self.agent = agent }
        settled.value = false
        do {
            var outlook = EtcdAgent.Outlook()
            agent.paused = paused.value
            for _ in 0..<Self.steps {
                outlook = try await agent.tick(try await spec())
                guard outlook.hasAdvanced else { break }
            }
            settled.value = outlook == EtcdAgent.Outlook()
            return outlook
        } catch let error as RegisterError {
            throw Failure(error)
        } catch let error as EtcdError {
            throw Failure(error)
        }
    }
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
