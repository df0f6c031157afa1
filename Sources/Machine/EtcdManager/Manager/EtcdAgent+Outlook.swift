// SPDX-License-Identifier: Apache-2.0
import Core

extension EtcdAgent {
    /// What is still awaited after a pass.
    public struct Outlook: Sendable, Equatable {
        /// What this machine's member is waiting for; `nil` once it serves as declared.
        public var member: String?
        /// What the cluster is waiting for, as far as this machine knows; `nil` once it is as declared.
        public var cluster: String?
        /// What to do if waiting may not be enough.
        public var hint: String?
        /// Whether the pass made progress, so that another one should follow at once.
        public var hasAdvanced: Bool
        /// Whether the store could not be read, so that the member runs, but perhaps not as declared.
        public internal(set) var isWithoutStore = false
        /// Whether the member is a running voter that only waits to be restarted.
        package internal(set) var awaitsRestart = false

        /// Creates an outlook; by default nothing is awaited.
        public init(member: String? = nil, cluster: String? = nil, hint: String? = nil, hasAdvanced: Bool = false) {
            self.member = member
            self.cluster = cluster
            self.hint = hint
            self.hasAdvanced = hasAdvanced
        }
    }

    mutating func outlook(_ report: MemberReport, _ round: Round, _ lead: LeaderResult) async -> Outlook {
        let record = round.record
        var outlook = Outlook(
            member: awaited(report, round),
            cluster: lead.step ?? record.operation.map { "the \($0.text) to finish" },
            hasAdvanced: lead.step != nil
        )
        outlook.awaitsRestart =
            record.members[place.member]?.state == .voter && report.data == .good && report.isRunning
            && !report.isCurrent
        if let trouble = lead.trouble {
            outlook.cluster = trouble.text
            outlook.hint = trouble.hint
        }
        if let hold = await hold(report, round) {
            outlook.member = hold
            outlook.hint = hint(record, place.member)
        }
        if let wait = upgradeWait, outlook.member != nil, !record.isRestoring {
            outlook.member = "its upgrade: \(wait.chain)"
            outlook.hint = wait.hint
        }
        if lead.step == nil, let first = lead.silent.first {
            outlook.cluster = outlook.cluster ?? "member \(lead.silent.joined(separator: ", ")) to become healthy"
            outlook.hint = outlook.hint ?? hint(record, first)
        }
        return outlook
    }

    /// Why this machine's member still holds the turn to restart; `nil` if it does not, or if nothing is wrong.
    private mutating func hold(_ report: MemberReport, _ round: Round) async -> String? {
        guard round.record.operation == .restart(member: place.member), report.isRunning, report.data == .good else {
            return nil
        }
        guard report.isCurrent else {
            let act = RiskyAction.restart(member: place.member, view: await view(of: round))
            return rules.objection(to: act).map { "its restart: \($0)" }
        }
        do {
            guard try await dependencies.etcd.status(of: place.clientURL).leader == 0 else { return nil }
            return "etcd to become healthy after its restart: it sees no leader"
        } catch {
            return "etcd to become healthy after its restart: \(error)"
        }
    }

    private func hint(_ record: ClusterRecord, _ member: String) -> String {
        "see journalctl -u etcd-\(record.etcdCluster) on the machine of member \(member); members can only work"
            + " together if each one trusts the CAs that signed the others' certificates"
    }
}

extension MemberReport {
    /// What a member is waiting for; `nil` once it serves as declared.
    func awaited(as member: MemberRecord?) -> String? {
        guard let member else { return "this member to be added to the cluster" }
        if data == .lost { return "this member to be replaced, since its data is gone" }
        if data == .none || data == .stale || data == .foreign { return "its data" }
        guard isRunning else { return "etcd to start" }
        switch member.state {
        case .founding: return "the cluster to form"
        case .joining: return "the leader's data"
        case .voter: return isCurrent ? nil : "its turn to restart"
        }
    }
}
