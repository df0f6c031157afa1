// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import EtcdRecords

/// The state of an etcd cluster as seen from outside: its members, their machines, and which of them are running.
package struct EtcdClusterState: Sendable {
    /// A member in the etcd cluster's record.
    package struct Member: Sendable, Equatable {
        package var name: String
        /// The machine with the member's volume; `nil` if unknown.
        package var machine: String?
        /// Whether the member counts for the quorum.
        package var hasVote: Bool
        /// Why the member is not running; `nil` if it is.
        package var trouble: MachineHealth.Trouble?
    }

    let clusterName: String
    package let etcdCluster: String
    /// Whether a restore from a backup is under way.
    let isRestored: Bool
    /// Sorted by name.
    package let members: [Member]
    private var cloud: CloudFacts?

    init(clusterName: String, etcdCluster: String, members: [Member], isRestored: Bool = false) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.members = members
        self.isRestored = isRestored
    }

    /// Reads the state from the store; `nil` if etcd was never started.
    ///
    /// - Throws: ``CommandFailure`` if the etcd cluster's record is lost.
    package init?(of place: EtcdPlace, _ machines: MachineHealth) async throws {
        guard try await place.isThere() else { return nil }
        let record = try await place.record()
        let claims = try await place.registers.readReplaceable(.claims).value
        var members: [Member] = []
        // What each member that serves has seen of the others.
        var witnesses: [String: [String]] = [:]
        for (name, found) in record.members.sorted(by: { $0.key < $1.key }) {
            let report = try await place.registers.readReplaceable(.report(of: name)).value
            let machine = report?.machine ?? claims?.holders["\(name).etcd-\(place.etcdCluster)"]?.machine
            let trouble = machines.trouble(of: report, on: machine)
            if trouble == nil { witnesses[name] = report?.unhealthyPeers ?? [] }
            members.append(
                Member(
                    name: name,
                    machine: machine,
                    hasVote: found.state != .joining,
                    trouble: trouble
                )
            )
        }
        for (index, member) in members.enumerated() where member.trouble == nil {
            let others = witnesses.filter { $0.key != member.name }.values
            if others.count(where: { $0.contains(member.name) }) * 2 > others.count {
                members[index].trouble = .isCutOff
            }
        }
        let isRestored = if case .restore? = record.operation { true } else { false }
        self.init(
            clusterName: place.clusterName,
            etcdCluster: place.etcdCluster,
            members: members,
            isRestored: isRestored
        )
        cloud = machines.cloud
    }

    /// The members that count for the quorum.
    package var voters: [Member] { members.filter(\.hasVote) }

    /// Why a machine cannot be deleted, because etcd would lose its quorum; `nil` if it can.
    ///
    /// The machine of the only member can be deleted, since its data stays on its volume.
    package func objection(toLosing machine: String) -> CommandFailure? {
        // A member whose machine does not report may serve all the same.
        guard let member = voters.first(where: { $0.machine == machine }), voters.count > 1,
            [nil, .isSilent, .isCutOff].contains(member.trouble)
        else { return nil }
        let others = voters.filter { $0.machine != machine }
        guard others.count(where: { $0.trouble == nil }) < EtcdQuorum.majority(of: voters.count) else { return nil }
        return CommandFailure(
            reasons: ["without machine \(machine), etcd \(etcdCluster) of \(clusterName) would have no quorum"],
            details: others.compactMap {
                complaint(of: $0, back: "create it again with kopslite update cluster \(clusterName) --yes")
            }
        )
    }

    /// Why a member is not running, and the command that helps; `nil` if it is running.
    ///
    /// - Parameters:
    ///   - member: The member.
    ///   - back: How to get a missing machine back.
    /// - Returns: A line for the operator.
    package func complaint(of member: Member, back: String) -> String? {
        let machine = member.machine ?? "MACHINE"
        let advice = MachineAdvice(for: clusterName, cloud)
        let reason =
            switch member.trouble {
            case nil: String?.none
            case .isStopped:
                "machine \(machine) is stopped; \(advice.starting(machine))"
            case .isGone: "machine \(machine) does not exist; \(back)"
            case .isSilent:
                "protokube on machine \(machine) does not report; restart it with "
                    + advice.running("systemctl restart protokube.service", on: machine)
            case .isCutOff:
                "etcd on machine \(machine) has no leader, or does not answer the others; check the network between the"
                    + " control planes, and see its log with "
                    + advice.running("journalctl -u etcd-\(etcdCluster) -n 50", on: machine)
            case .isDown:
                "etcd is not running on machine \(machine); see its log with "
                    + advice.running("journalctl -u etcd-\(etcdCluster) -n 50", on: machine)
            }
        let states: [MachineHealth.Trouble?: String] = [.isCutOff: "does not serve", .isSilent: "is not heard from"]
        return reason.map { "member \(member.name) \(states[member.trouble] ?? "is not running"): \($0)" }
    }
}
