// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import NodeAPI

/// Checks a machine's file against the data on its volume and against the other members.
extension StandaloneEtcdSite {
    /// Refuses a declaration that contradicts the data on the volume or what the other members know.
    ///
    /// The release is not checked here. The manager's own rules keep etcd from running on data of the wrong release,
    /// and restoring a backup of an older release begins with declaring that release.
    ///
    /// - Throws: ``Failure`` `etcd-config-invalid` (permanent).
    func check(_ machine: StandaloneEtcdConfig) async throws {
        let volume = try await volume()
        if let label = try await volume.membership(), label.member != machine.member {
            try refuse(
                SpecPath("member"),
                "is \(machine.member), but the disk of this machine is labelled for member \(label.member)",
                "attach the disk of \(machine.member), or set it to \(label.member)"
            )
        }
        guard case .mounted(let note, _) = try await volume.look() else { return }
        if let note { try check(machine, note) }
        try await compare(machine)
    }

    private func check(_ machine: StandaloneEtcdConfig, _ note: VolumeNote) throws {
        if (note.clusterName, note.etcdCluster) != (machine.cluster, machine.name) {
            try refuse(
                SpecPath("cluster"),
                "is \(machine.cluster) (\(machine.name)), but the volume holds data of \(note.clusterName)"
                    + " (\(note.etcdCluster))",
                "set it to that, or give \(machine.cluster) a volume of its own"
            )
        }
        if note.member != machine.member {
            try refuse(
                SpecPath("member"),
                "is \(machine.member), but the volume holds data of member \(note.member)",
                "set it to that, or give \(machine.member) a volume of its own"
            )
        }
    }

    /// Asks the other members once after each change of the file.
    private func compare(_ machine: StandaloneEtcdConfig) async throws {
        let others = machine.members.filter { $0.name != machine.member }.map(\.clientURL)
        if others.isEmpty || compared.value == machine { return }
        let gateway = try await gateway()
        let statuses = await gateway.statuses(of: others)
        // A member without a vote or a leader cannot tell who the members are, nor can one that awaits a restore.
        let informed = statuses.filter { $1.leader != 0 && !$1.isLearner && !$1.errors.joined().contains("CORRUPT") }
        guard let endpoint = informed.keys.min() else { return }
        try check(machine, listed: await gateway.members(at: endpoint).members)
        compared.value = machine
    }

    /// Members reach each other at the peer URLs they joined with, so one that changes its URL would be cut off.
    private func check(_ machine: StandaloneEtcdConfig, listed: [EtcdMember]) throws {
        for (number, member) in machine.members.enumerated() {
            guard let known = listed.first(where: { $0.name == member.name }), !known.peerURLs.contains(member.peerURL)
            else { continue }
            try refuse(
                SpecPath("members").index(number).key("peerURL"),
                "is \(member.peerURL), but the other members reach \(member.name) at"
                    + " \(known.peerURLs.joined(separator: ", "))",
                "set it to that; to move a member, first remove it with \"ensure\": \"absent\""
            )
        }
    }

    private func refuse(_ path: SpecPath, _ message: String, _ remedy: String) throws {
        throw file.refused([SpecProblem(path, message, remedy: remedy)])
    }
}
