// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import EtcdRecords

/// Members that leave an etcd cluster, one at a time, so that it keeps its quorum.
package struct MemberRemoval: Sendable, Equatable {
    /// `main` or `events`.
    package let etcdCluster: String
    /// In the order in which they can leave.
    package let members: [String]
}

/// Checks whether members can leave etcd before anything is changed.
package struct MemberRemovalPlan {
    package struct Declared: Sendable {
        var name: String
        var group: String
        /// The machine for the member; `nil` if its group has none.
        var machine: String?
        /// Whether it is meant to stay without a machine.
        var isParked: Bool

        package init(name: String, group: String, machine: String? = nil, isParked: Bool = false) {
            self.name = name
            self.group = group
            self.machine = isParked ? nil : machine
            self.isParked = isParked
        }
    }

    let etcdState: EtcdClusterState
    let declared: [Declared]
    /// The machines that will be deleted.
    let surplus: Set<String>
    let commands: UpdateCommands
    /// The number of the current generation, if it declares all current members.
    var published: Int?

    package init(
        etcdState: EtcdClusterState,
        declared: [Declared],
        surplus: Set<String>,
        commands: UpdateCommands,
        published: Int? = nil
    ) {
        self.etcdState = etcdState
        self.declared = declared
        self.surplus = surplus
        self.commands = commands
        self.published = published
    }

    /// The members that will leave; `nil` if there are none.
    ///
    /// - Throws: ``CommandFailure`` if they cannot leave, or if a member that stays would lose its machine.
    package func departure() throws -> MemberRemoval? {
        try refuseLoss()
        let leaving = etcdState.members.filter { declaration(of: $0) == nil }
        guard !leaving.isEmpty else { return nil }
        try refuseRenaming(leaving)
        guard !etcdState.isRestored else {
            throw CommandFailure(
                "\(subject(leaving.map(\.name))) cannot leave \(etcd) while it is restored from a backup",
                remedy: "try again after the restore; see its progress with"
                    + " \(OperatorCommands(etcdState.clusterName, etcdState.etcdCluster).status)"
            )
        }
        try requireDecider(leaving)
        return MemberRemoval(etcdCluster: etcdState.etcdCluster, members: try order(leaving))
    }

    private var etcd: String { "etcd \(etcdState.etcdCluster) of \(etcdState.clusterName)" }

    /// Whether stopped or missing declared machines are started or created before members leave.
    private var startsMachines: Bool { !commands.leavesMachines }

    /// How to undo the change, if the current generation has the same members.
    private var orUndo: String { published.map { "; or \(commands.undo(current: $0))" } ?? "" }

    private func subject(_ names: [String]) -> String {
        (names.count == 1 ? "member " : "members ") + names.joined(separator: ", ")
    }

    private func declaration(of member: EtcdClusterState.Member) -> Declared? {
        declared.first { $0.name == member.name }
    }

    /// Declared members never leave etcd, so their machines must not be deleted, unless they are parked.
    private func refuseLoss() throws {
        let robbed = etcdState.members.compactMap { member -> (member: EtcdClusterState.Member, declared: Declared)? in
            guard let machine = member.machine, surplus.contains(machine) else { return nil }
            guard let declared = declaration(of: member), !declared.isParked else { return nil }
            return (member, declared)
        }
        guard let first = robbed.first else { return }
        guard first.declared.machine == nil else {
            throw CommandFailure(
                "member \(first.member.name) of \(etcd) is on machine \(first.member.machine ?? ""), which is no longer"
                    + " declared, and members cannot move to another group",
                remedy: "give the member of \(first.declared.group) another name in etcdClusters, so that it joins and"
                    + " \(first.member.name) leaves\(orUndo)"
            )
        }
        let groups = declared.filter { $0.machine == nil && !$0.isParked }.map(\.group)
        let names = groups.joined(separator: ", ")
        throw CommandFailure(
            "\(subject(robbed.map(\.member.name))) of \(etcd) would have no machine: etcdClusters still refers to"
                + " \(names)",
            // Other numbers of groups cannot be deleted.
            remedy: EtcdQuorum.sizes.contains(declared.count - groups.count)
                ? "delete the groups together with their members: kopslite delete instancegroup"
                    + " \(groups.joined(separator: " ")) --name \(etcdState.clusterName)"
                : "set minSize and maxSize of \(names) to 1 again\(orUndo)"
        )
    }

    /// A machine's member cannot be renamed.
    private func refuseRenaming(_ leaving: [EtcdClusterState.Member]) throws {
        for member in leaving {
            guard let machine = member.machine, let new = declared.first(where: { $0.machine == machine }) else {
                continue
            }
            throw CommandFailure(
                "machine \(machine) runs member \(member.name) of \(etcd), but \(new.name) is declared for it",
                remedy: "in etcdClusters, rename the member of \(new.group) to \(member.name)\(orUndo)"
            )
        }
    }

    /// Only machines with a declared member can remove others.
    private func requireDecider(_ leaving: [EtcdClusterState.Member]) throws {
        guard !declared.contains(where: decides) else { return }
        let silent = etcdState.members.filter { declaration(of: $0) != nil }
        throw CommandFailure(
            reasons: ["no machine can remove \(subject(leaving.map(\.name))) from \(etcd)"],
            details: silent.compactMap(complaint)
        )
    }

    /// Whether a declared member's machine works, or will by the time members leave.
    private func decides(_ declared: Declared) -> Bool {
        guard declared.machine != nil else { return false }
        guard let member = etcdState.members.first(where: { $0.name == declared.name }) else { return true }
        switch member.trouble {
        case nil, .isDown, .isCutOff: return true
        case .isStopped, .isGone: return startsMachines
        case .isSilent: return false
        }
    }

    /// Simulates the changes in the order in which machines make them: new members join first, then members leave,
    /// starting with those that are down.
    private func order(_ leaving: [EtcdClusterState.Member]) throws -> [String] {
        var voters = Set(etcdState.voters.map(\.name))
        var serving = Set(etcdState.voters.filter(serves).map(\.name))
        var joining = declared.map(\.name).filter { name in !etcdState.members.contains { $0.name == name } }
        var order = leaving.filter { !$0.hasVote }.map(\.name)
        var rest = leaving.filter(\.hasVote).map(\.name)
        while !rest.isEmpty {
            if serving == voters, let next = joining.popLast() {
                voters.insert(next)
                serving.insert(next)
                continue
            }
            let candidates = rest.filter { !serving.contains($0) } + rest.filter(serving.contains)
            guard let next = candidates.first(where: { Self.canLeave($0, voters, serving) }) else {
                throw withoutQuorum(rest)
            }
            order.append(next)
            rest.removeAll { $0 == next }
            voters.remove(next)
            serving.remove(next)
        }
        return order
    }

    /// Whether there is a quorum both to remove a member and after it has left.
    private static func canLeave(_ member: String, _ voters: Set<String>, _ serving: Set<String>) -> Bool {
        voters.count > 1 && serving.count >= EtcdQuorum.majority(of: voters.count)
            && serving.subtracting([member]).count >= EtcdQuorum.majority(of: voters.count - 1)
    }

    /// Whether a member is running, or will be by the time others leave.
    private func serves(_ member: EtcdClusterState.Member) -> Bool {
        switch member.trouble {
        case nil: true
        case .isStopped, .isGone: startsMachines && declaration(of: member)?.machine != nil
        case .isSilent, .isDown, .isCutOff: false
        }
    }

    private func withoutQuorum(_ rest: [String]) -> CommandFailure {
        CommandFailure(
            reasons: ["\(subject(rest)) cannot leave \(etcd): too few members are running to keep a quorum"],
            details: etcdState.voters.filter { !serves($0) }.compactMap(complaint)
        )
    }

    private func complaint(of member: EtcdClusterState.Member) -> String? {
        let back =
            published.map { "restore it with \(commands.revert(to: $0))" }
            ?? "if it will not come back: "
            + OperatorCommands(etcdState.clusterName, etcdState.etcdCluster).restore(lost: [member.name])
        return etcdState.complaint(of: member, back: back)
    }
}
