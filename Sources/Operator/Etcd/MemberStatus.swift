// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
package import EtcdRecords
package import FoundationEssentials
import StateStore

/// What the store knows of an etcd member: its last report, which remains when its machine is gone, and the state of
/// that machine.
package struct MemberStatus {
    package let name: String
    package let report: MemberReport?
    /// The last report of protokube on its machine; `nil` if there is none that can be read.
    var agent: AgentStatus?
    let now: Date

    /// How long ago its machine last reported, such as `12s ago`.
    package var seen: String { agent.map { "\(Age.text($0.age(at: now))) ago" } ?? "never" }

    /// When it was last known to take writes; `nil` if it never was.
    package var lastServed: Date? {
        guard let report else { return nil }
        if report.isRunning { return isHeard ? now : agent?.updated }
        return report.ended.flatMap { try? Date($0, strategy: .iso8601) }
    }

    /// Whether its machine still reports.
    package var isHeard: Bool { agent.map { !$0.isStale(at: now) } ?? false }

    /// Why the member cannot be asked for its data; `nil` if it answers.
    var silence: String? {
        guard let report else { return "has never reported" }
        guard isHeard else { return agent == nil ? "is on a machine that has never reported" : "was last seen \(seen)" }
        if report.isSilent, report.isLeaderless != true { return "does not answer" }
        return report.isRunning ? nil : "is not running"
    }

    /// What has become of its data, for a table.
    package var data: String {
        guard let report, isHeard else { return "unknown" }
        return report.trouble?.code == MemberReport.damagedCode ? "damaged" : report.data.rawValue
    }

    /// Whether etcd is running, for a table.
    package var runs: String {
        guard let report, isHeard else { return "unknown" }
        guard report.isRunning else { return "no" }
        if report.isLeaderless == true { return "has no leader" }
        if report.isSilent { return "does not answer" }
        return report.isCurrent ? "yes" : "needs a restart"
    }

    /// What needs an operator's attention, in one line; `nil` if nothing does.
    package var trouble: String? {
        // protokube may have failed over something other than this etcd cluster.
        let stopped = agent.flatMap { $0.phase == .converged ? nil : $0.failure }.flatMap { failure in
            let isOfEtcd = ["etcd-", "volume-"].contains { failure.code.hasPrefix($0) }
            return isOfEtcd || report?.isRunning != true ? failure : nil
        }
        return (report?.trouble ?? stopped).map {
            "[\($0.code)] \($0.message)" + ($0.hint.isEmpty ? "" : "; \($0.hint)")
        }
    }
}

extension EtcdPlace {
    package func statuses(of members: some Sequence<String>, now: Date) async throws -> [MemberStatus] {
        var statuses: [MemberStatus] = []
        for name in members.sorted() {
            let report = try await registers.readReplaceable(.report(of: name)).value
            var status = MemberStatus(name: name, report: report, now: now)
            if let report { status.agent = try await agent(on: report.machine) }
            statuses.append(status)
        }
        return statuses
    }
}
