// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core

/// What a plan has to know of the ``EventQueue`` and its rules, at no call for a cluster that has never had them.
///
/// A tag of the control plane's security group says that they may exist. It is set before they are created and is never
/// removed, so no interrupted run can lose them.
struct QueueSurvey {
    static let tag = "kopslite.io/termination-queue"

    /// Whether the security group has the tag, or is to get it.
    var isMarked = false
    /// The ID of the account, if the spec has the queue.
    var accountID = ""
    /// What the snapshot lacks, since it has found no tag.
    var overlooked: [AWSSnapshot.Target.Object] = []

    /// The queue and the rules, if one of the cluster's security groups tells of them.
    static func objects(
        markedOn groups: [SecurityGroup],
        in account: AWSAccount
    ) async throws -> [AWSSnapshot.Target.Object] {
        guard groups.contains(where: { $0.tags.values[tag] != nil }) else { return [] }
        return try await objects(in: account)
    }

    private static func objects(in account: AWSAccount) async throws -> [AWSSnapshot.Target.Object] {
        async let rules = EventRule.all(in: account)
        var objects: [AWSSnapshot.Target.Object] = try await EventQueue.all(in: account)
        objects += try await rules as [AWSSnapshot.Target.Object]
        return objects
    }
}

extension QueueSurvey {
    init(for spec: ClusterSpec, after snapshot: AWSSnapshot) async throws {
        self.init()
        isMarked = snapshot.objects.contains { ($0 as? SecurityGroup)?.tags.values[Self.tag] != nil }
        guard spec.terminationHandler != nil else { return }
        accountID = try await snapshot.account.number()
        // This also notes the names that others have, whose rules a call would simply overwrite.
        if !isMarked { overlooked = try await Self.objects(in: snapshot.account) }
        isMarked = true
    }
}
