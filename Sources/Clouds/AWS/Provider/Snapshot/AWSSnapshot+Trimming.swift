// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Core

extension AWSSnapshot {
    /// Removes the pools and hooks that the declared groups lack, before anything else changes.
    ///
    /// References would put a group after its launch template and its role. With the new ones no instance passes the old
    /// hook, so AWS would terminate each that it launches until an interrupted update is finished.
    func trim(to declared: [AutoscalingGroup]) async throws {
        for case let found as AutoscalingGroup in objects {
            guard let group = declared.first(where: { $0.name == found.name }) else { continue }
            try await group.explaining("write") { try await group.makeWay(in: found, account) }
        }
    }

    /// The names of the groups that ``trim(to:)`` changes or waits for.
    func groupsToTrim(to declared: [AutoscalingGroup]) -> Set<String> {
        let existing = objects.compactMap { $0 as? AutoscalingGroup }
        let groups = declared.filter { new in existing.contains { $0.name == new.name && new.needsTrimming(of: $0) } }
        return Set(groups.map(\.name))
    }
}

extension AutoscalingGroup {
    private static let backoff = Backoff(first: .seconds(5), longest: .seconds(5))

    /// Removes the pool and the hooks of the found group that this one lacks, unless that has been done.
    func trim(_ found: Self, _ account: AWSAccount) async throws {
        guard await !account.trimmed.contains(name) else { return }
        try await removeSurplusWarmPool(of: found, account)
        try await removeSurplusHooks(of: found, account)
        await account.note(trimmed: name)
    }

    fileprivate func needsTrimming(of found: Self) -> Bool {
        let losesPool = warmPool == nil && found.warmPool != nil
        let losesHooks = !Set(found.hooks.map(\.name)).isSubset(of: hooks.map(\.name))
        return losesPool || losesHooks || isHeldUp(byPoolOf: found)
    }

    /// Trims the found group despite transient failures, and waits up to ten minutes for a pool that is in the way.
    fileprivate func makeWay(in found: Self, _ account: AWSAccount) async throws {
        try await Self.backoff.retry(attempts: 120, on: account.client.clock) { isRetry -> Void in
            let listed: Self? = if isRetry { try await current(in: account) } else { found }
            guard let listed else { return }
            try await trim(listed, account)
            guard isHeldUp(byPoolOf: listed) else { return }
            throw Failure(.waiting, code: "aws-deleting", "its warm pool is still being deleted", hint: "try again")
        }
    }

    /// A pool is only gone when its instances are; until then, the group can have neither mixed instances nor a new pool.
    private func isHeldUp(byPoolOf found: Self) -> Bool {
        found.mayHaveWarmed && (mix != nil || (warmPool != nil && found.warmPool == nil))
    }
}
