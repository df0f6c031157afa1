// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import StateStore

/// The right to publish for a cluster and to change its cloud, which one job has at a time.
///
/// It carries no authentication code: a forged one can only make a job wait, and say so.
///
/// - Shape: JSON at `jobs/lease.json`. It stays without a holder, so that a plan can tell that a job has come and gone.
package final class ClusterLease {
    struct Record: LeasedRecord {
        var holder: LeaseHolder?
        /// Whether the holder, or the last one, deletes the cluster.
        var isDeletion: Bool?
        /// Makes the record differ from those that earlier holders have left.
        var mark: String? = UUID().uuidString
    }

    private typealias Found = Lease<Record>.Found

    /// Another job has changed the cluster since a plan was made, and nothing of that plan has been applied.
    package struct Overtaken: Error, CustomStringConvertible {
        package let description: String
    }

    /// For how many seconds a holder may be silent; the least holds even if its date is old, since clocks may be wrong.
    private static let silence = 5.0...25.0
    private static let longestWait = Duration.seconds(1800)

    private let cluster: String
    private let repository: ClusterRepository
    private let world: any World
    private let note: (String) -> Void
    private let lease: Lease<Record>
    /// The record as it was before the plan that has yet to be applied was made; `nil` without such a plan.
    private var planned: Found??

    /// This job's ID while it holds the lease.
    package private(set) var id: String?

    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster) }
    private var store: any StateStore { repository.authenticated.base }

    package var overtaken: Overtaken {
        Overtaken(description: "another job has changed \(cluster) since this one was planned; run the command again")
    }

    /// Reads nothing; `note` is told of each wait.
    package init(
        of cluster: String,
        in repository: ClusterRepository,
        _ world: any World,
        note: @escaping (String) -> Void
    ) throws {
        (self.cluster, self.repository, self.world, self.note) = (cluster, repository, world, note)
        let (key, store) = (try ClusterLayout(clusterName: cluster).lease(), repository.authenticated.base)
        lease = Lease(of: Record(), at: key, in: store, world) { try await Self.read(key, in: store) }
    }

    private static func read(_ key: StoreKey, in store: any StateStore) async throws -> Found? {
        do {
            guard let object = try await store.read(key) else { return nil }
            // No holder writes what cannot be decoded.
            var record = (try? JSONDecoder().decodeBounded(Record.self, from: object.bytes)) ?? Record()
            if let author = record.holder?.author { record.holder?.author = String(author.prefix(100)).onOneLine }
            return (record, object.version)
        } catch let error as StoreError where error.isDamage {
            throw CommandFailure("\(error)", remedy: "remove that object").asDamage
        }
    }

    static func holder(of layout: ClusterLayout, in store: any StateStore) async throws -> LeaseHolder? {
        try await unlessDamaged { try await read(layout.lease(), in: store)?.record.holder }
    }

    /// Waits until a deletion has ended, which would take the objects of a new cluster with it.
    package func awaitDeletion() async throws {
        let found = try await unlessDamaged { try await lease.read() }
        if found?.record.isDeletion == true { try await awaitVacancy(after: found, toDelete: true) }
    }

    /// Removes the lease if a deletion has been interrupted after its last object, and says whether that was so.
    package func removeIfLeftByDeletion() async throws -> Bool {
        guard try await lease.read()?.record.isDeletion == true else { return false }
        return try await removeIfOrphaned()
    }

    /// Plans and applies something, and does so anew whenever another job has come between the two.
    ///
    /// A plan that fails beside another job is made anew too, since it may have seen half of that job's work.
    package func replanning<Value>(isUrgent: Bool = false, _ attempt: () async throws -> Value) async throws -> Value {
        for _ in 1...20 {
            let seen = try await unlessDamaged { try await lease.read() }
            planned = .some(seen)
            do {
                return try await attempt()
            } catch GenerationError.raced {
            } catch is Overtaken {
            } catch let error where !isUrgent && planned != nil {
                let found = await Result { try await lease.read() }
                guard case .success(let found) = found, found?.record.holder != nil || found?.version != seen?.version
                else { throw seen?.record.isDeletion == true ? besideDeletion(error) : error }
                try await awaitVacancy(after: found)
            }
            if !isUrgent, let holder = seen?.record.holder, seen?.record.isDeletion == true {
                throw deleted(by: holder)
            }
            note("planning again, since another job may have changed the cluster")
            // That job may have changed the keyring.
            await repository.keyringPlace(of: cluster).shared?.forget()
            await repository.authenticated.keys.forget(cluster)
        }
        throw overtaken
    }

    /// Throws ``Overtaken`` if a job has had the lease since the plan was begun, once that job has ended.
    package func requireUnchanged() async throws {
        guard let seen = planned else { return }
        let found = try await lease.read()
        guard found?.record.holder != nil || found?.version != seen?.version else { return }
        planned = nil
        try await awaitVacancy(after: found)
        throw overtaken
    }

    /// Waits for the lease, and holds it during some work.
    ///
    /// After a deletion, the lease is removed too.
    ///
    /// - Throws: ``Overtaken`` within ``replanning(isUrgent:_:)``; `Failure` `lease-lost`.
    package func hold<Value>(toDelete isDeletion: Bool = false, _ work: () async throws -> Value) async throws -> Value
    {
        let seen = planned
        while true {
            let found = if let seen { seen } else { try await awaitVacancy(after: lease.read(), toDelete: isDeletion) }
            if found?.record.holder == nil, let keeper = try await take(over: found, toDelete: isDeletion) {
                return try await run(work, under: keeper, isDeletion: isDeletion)
            }
            if seen != nil { try await requireUnchanged() }
        }
    }

    /// Holds the lease during urgent work if nobody else has it; otherwise it returns `nil`, and does nothing.
    package func holdIfVacant<Value>(_ work: () async throws -> Value) async throws -> Value? {
        var keeper: LeaseKeeper?
        do {
            let found = try await lease.read()
            if let found, let holder = found.record.holder {
                let patience = lease.patience(with: holder, within: Self.silence)
                let isDeletion = found.record.isDeletion == true
                guard isDeletion || patience == Int(Self.silence.lowerBound) else { return nil }
                let isSilent = try await lease.watch(found, for: Int(Self.silence.lowerBound))?.version == found.version
                // What is published beside a deletion would be left over.
                if isDeletion, !isSilent { throw deleted(by: holder) }
                guard isSilent, !isDeletion else { return nil }
            }
            keeper = try await take(over: found)
        } catch let error as any PossibleDamage where error.isDamage {
            note("warning: \(CommandFailure.reason(of: error))")
        }
        guard let keeper else { return nil }
        return try await run(work, under: keeper, isDeletion: false)
    }

    /// `nil` if somebody else has been faster.
    private func take(over found: Found?, toDelete: Bool = false) async throws -> LeaseKeeper? {
        var claim = lease
        claim.holder = LeaseHolder(author: world.author, renewed: world.now)
        claim.begin(with: Record(isDeletion: toDelete ? true : nil), over: found?.version)
        do { return try await LeaseKeeper(taking: claim, of: cluster, on: world.clock) } catch is Lease<Record>.Lost {
            return nil
        }
    }

    private func run<Value>(
        _ work: () async throws -> Value,
        under keeper: LeaseKeeper,
        isDeletion: Bool
    ) async throws -> Value {
        (planned, id) = (nil, await keeper.id)
        let renewals = Task { await keeper.keep() }
        defer {
            renewals.cancel()
            id = nil
        }
        let result = await Result {
            if !isDeletion, try await store.read([layout.head(), layout.cluster()]).isEmpty { throw deleted(by: nil) }
            return try await WriteFence.$check.withValue(WriteFence { try await keeper.confirm() }, operation: work)
        }
        if isDeletion, case .success(let value) = result {
            try await keeper.confirm()
            try await store.remove(layout.lease(), when: .always)
            return value
        }
        await keeper.release()
        if let loss = await keeper.loss { throw loss }
        if case .failure = result { _ = try? await removeIfOrphaned() }
        return try result.get()
    }

    /// Returns the record once it has no holder, and ends the lease of one that stays silent.
    ///
    /// - Throws: ``CommandFailure`` if the holder was deleting the cluster, unless this job does so too.
    @discardableResult
    private func awaitVacancy(
        after first: Found?,
        toDelete: Bool = false
    ) async throws -> Found? {
        let elapsed = world.stopwatch()
        var found = first
        var last: LeaseHolder?
        var deleter: LeaseHolder?
        while let held = found, let holder = held.record.holder {
            let isKnown = holder.id == last?.id
            if !isKnown { note(waiting(for: holder, isDeletion: held.record.isDeletion == true)) }
            last = holder
            if held.record.isDeletion == true { deleter = holder }
            guard elapsed() < Self.longestWait else {
                throw CommandFailure(
                    "\(holder.author) still holds the lease of \(cluster), after half an hour",
                    remedy: "wait for that job or stop it; if there is none, check who can write to \(store.url)"
                )
            }
            let patience = isKnown ? Int(Self.silence.upperBound) : lease.patience(with: holder, within: Self.silence)
            found = try await lease.watch(held, for: patience)
            guard found?.version == held.version else { continue }
            if toDelete { return (Record(), held.version) }
            try await take(over: held)?.release()
            found = try await lease.read()
        }
        guard !toDelete, let deleter else { return found }
        try await removeIfOrphaned()
        throw deleted(by: deleter)
    }

    private func waiting(for holder: LeaseHolder, isDeletion: Bool) -> String {
        let end = "if that job has stopped, its lease ends within 30 s"
        if isDeletion { return "waiting for \(holder.author), who is deleting \(cluster); \(end)" }
        return
            "waiting for \(holder.author), who is changing \(cluster); \(end), and an update with --urgent does not wait"
    }

    private func besideDeletion(_ error: any Error) -> CommandFailure {
        CommandFailure(
            reasons: CommandFailure.lines(of: error),
            details: ["a deletion of \(cluster) has failed; to finish it: kopslite delete cluster \(cluster)"]
        )
    }

    private func deleted(by holder: LeaseHolder?) -> CommandFailure {
        CommandFailure(
            "nothing was changed, because \(holder?.author ?? "another job") has been deleting \(cluster)",
            remedy: "if it still exists and is to stay, run the command again"
        )
    }

    @discardableResult
    private func removeIfOrphaned() async throws -> Bool {
        guard try await store.contents(of: layout).isEmpty else { return false }
        try await store.remove(layout.lease(), when: .always)
        return true
    }
}
