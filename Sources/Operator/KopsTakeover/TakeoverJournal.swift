// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import HTTP
import KubeAPI
import Rollout
import StateStore

/// Records the steps of a takeover under the lease of rolling updates, so that one operator at a time works on the cluster.
final class TakeoverJournal {
    /// How often the lease is renewed.
    private static let round = Duration.seconds(5)

    private(set) var record: TakeoverRecord
    let name: String
    let repository: ClusterRepository
    let world: any World
    let progress: @Sendable (String) -> Void
    /// What else has to hear at each round that the operator is still there.
    var heartbeat: () async throws -> Void = {}
    private let lease: RolloutLease
    private var condition: WriteCondition

    /// Takes the lease, and reads the record, or else writes the first one.
    init(
        of name: String,
        beginning first: TakeoverRecord? = nil,
        in repository: ClusterRepository,
        _ world: any World,
        progress: @escaping @Sendable (String) -> Void
    ) async throws {
        (self.name, self.repository, self.world, self.progress) = (name, repository, world, progress)
        lease = try await RolloutLease(of: name, in: repository, world, isTakeover: true, note: progress)
        let found = try await repository.takeover(of: name)
        guard let record = found?.record ?? first else {
            try await lease.finish()
            throw CommandFailure(
                "somebody else has ended the takeover of \(name)",
                remedy: "see kopslite adopt cluster \(name)"
            )
        }
        (self.record, condition) = (record, found.map { .version($0.version) } ?? .absent)
        if found == nil { try await change { _ in } }
    }

    var site: TakeoverSite {
        get throws { try TakeoverSite(of: Cluster(document: record.cluster), in: repository, world) }
    }

    var store: TakeoverImport { TakeoverImport(name: name, repository: repository, world: world) }

    /// The cluster's API, with the imported CA.
    func api() async throws -> any KubernetesAPI {
        try await site.api(with: repository.secrets(of: name).keyset(KeysetName.kubernetes).keyset)
    }

    /// Throws if somebody else has taken the lease.
    func change(_ edit: (inout TakeoverRecord) -> Void) async throws {
        try await lease.change { _ in }
        var next = record
        edit(&next)
        let key = try ClusterLayout(clusterName: name).takeover()
        condition = .version(try await repository.store.write(next.encoded(), to: key, when: condition))
        record = next
    }

    func reach(_ progress: TakeoverProgress) async throws { try await change { $0.progress = progress } }

    func renew() async throws {
        try await lease.change { _ in }
        try await heartbeat()
    }

    func close() async throws { try await lease.finish() }

    /// Runs work that may take longer than the lease lasts.
    func renewing<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
        try await renew()
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await work() }
            while true {
                // The work takes real time, whatever the world's clock is.
                group.addTask {
                    try await Task.sleep(for: Self.round)
                    return nil
                }
                if let value = try await group.next() ?? nil { return value }
                try await renew()
            }
        }
    }

    /// Waits until a check returns `nil` instead of a reason to wait.
    func wait(
        _ failure: String,
        within limit: Duration,
        every pause: Duration = .seconds(2),
        _ check: () async throws -> String?
    ) async throws {
        let elapsed = world.stopwatch()
        var (lastRound, said) = (Duration.zero, "")
        while let reason = try await check() {
            guard elapsed() < limit else {
                throw CommandFailure("\(failure) within \(limit.components.seconds) s: \(reason)")
            }
            if elapsed() - lastRound >= Self.round {
                lastRound = elapsed()
                try await renew()
                if reason != said { progress("waiting: \(reason)") }
                said = reason
            }
            try await world.clock.sleep(for: pause)
        }
    }

    /// Whether the API is seen to serve the cluster's data.
    func hasAPI() async -> Bool { await forHint { try await api().clusterIdentity() } == record.identity }

    /// Runs a check of the API, for which one that does not answer is a reason to wait.
    func asking(_ check: (any KubernetesAPI) async throws -> String?) async throws -> String? {
        do {
            let api = try await api()
            guard try await api.clusterIdentity() == record.identity else {
                return "the API does not serve the cluster's data"
            }
            return try await check(api)
        } catch let error where error is FetchError || error is KubeError || (error as? Failure)?.kind == .waiting {
            return "the API does not answer (\(CommandFailure.reason(of: error)))"
        }
    }
}
