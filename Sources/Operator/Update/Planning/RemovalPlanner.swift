// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import FoundationEssentials
import Machines
import StateStore

/// Refuses changes that machines cannot apply in place, and finds the machines that an update removes.
struct RemovalPlanner: UpdatePart {
    let context: UpdateContext
    let stored: StoredCluster
    let launched: [CloudInventory.Machine]

    private var inForce: CurrentConfiguration? { stored.inForce }

    /// - Throws: ``CommandFailure`` as ``InPlaceCheck`` and ``MemberRemovalPlan`` do.
    func plan() async throws -> MachineRemoval {
        if let inForce {
            let there =
                options.leavesMachines
                ? reporting(on: stored.board) : launched.map { (group: $0.instanceGroup, name: $0.name) }
            // Without a current generation, only the machines tell which groups there were.
            if options.leavesMachines, inForce.number == nil { try refuseLostGroups(of: there) }
            let hasData = there.isEmpty ? try await hasEtcdData() : false
            try InPlaceCheck(
                cluster: cluster,
                inForce: inForce,
                machines: Dictionary(grouping: there, by: \.group).mapValues { $0.map(\.name).sorted() },
                addresses: launched.map(\.address),
                hasData: hasData,
                commands: commands
            ).run()
        } else if cluster.takeover == nil {
            try await refuseLostStore()
        }
        var removal = try await undeclared()
        removal.candidates += try await stranded()
        return options.isUrgent ? MachineRemoval(spared: removal.endangered) : removal
    }

    /// Whether the store has a trace of etcd's data, or may have one that is damaged.
    private func hasEtcdData() async throws -> Bool {
        let place = EtcdPlace(cluster.name, EtcdClusterConfig.names[0], in: store)
        return try await unlessDamaged { try await place.isThere() } ?? true
    }

    /// Refuses to create new keys beside machines that trust others: a generation is published before the first machine
    /// is created, so a store without one is not theirs, or has lost everything.
    private func refuseLostStore() async throws {
        let name = cluster.name
        guard let machine = launched.first?.name,
            try await repository.keyringPlace(of: name).isBeforeFirstUpdate()
        else { return }
        throw CommandFailure(
            reasons: [
                "\(store.url) has never had a generation of \(name), but the cloud \(cloud.name) has machines of it,"
                    + " such as \(machine), which would not trust new keys"
            ],
            details: [
                "if the store has lost it, restore \(store.url)/\(name) from a backup; if the machines belong to"
                    + " another store, pass that with --state URL",
                "only if the cluster is really gone: kopslite delete cluster \(name), which deletes its machines"
                    + " and volumes as well; then create it again",
            ]
        )
    }

    /// The machines that report, since no cloud can list them.
    private func reporting(on board: StatusBoard) -> [(group: String, name: String)] {
        board.reports.filter { $0.agent == "nodeup" }.map { ($0.instanceGroup, $0.instance) }
    }

    /// Machines are deleted with their group only if somebody has deleted the group, and not because the store has lost
    /// it or is an old copy.
    private func refuseLostGroups(of surplus: [(group: String, name: String)]) throws {
        let deleted = request.edit?.deletedGroups ?? []
        let known = Set((cluster.groups + cluster.bastions).map(\.metadata.name)).union(deleted)
        let lost = Dictionary(grouping: surplus.filter { !known.contains($0.group) }, by: \.group)
        guard request.past == nil, !lost.isEmpty else { return }
        // All of them at once, since deleting one is refused while another is lost.
        var deletion = commands
        deletion.deletedGroups = deleted.union(lost.keys).sorted()
        throw CommandFailure(
            reasons: lost.sorted { $0.key < $1.key }.map { group, machines in
                "the spec of instance group \(group) of \(cluster.name) is missing, but its machines exist:"
                    + " \(machines.map(\.name).sorted().joined(separator: ", "))"
            },
            details: [
                "create what is missing again with kopslite create -f FILE; or, if nobody needs it, delete it with its"
                    + " machines: \(deletion.resume)"
            ]
        )
    }

    /// While no machine runs an etcd cluster, its members cannot leave.
    private func refuseReturn(of etcdState: EtcdClusterState, with declared: [String]) throws {
        guard let inForce, inForce.number != nil, !inForce.etcdClusters.contains(etcdState.etcdCluster),
            etcdState.members.contains(where: { !declared.contains($0.name) })
        else { return }
        throw CommandFailure(
            "etcd \(etcdState.etcdCluster) of \(cluster.name) was removed from the spec, and its data still belongs"
                + " to the members \(etcdState.members.map(\.name).joined(separator: ", "))",
            remedy: "declare all of them again, or \(commands.undo(current: inForce.number))"
        )
    }

    /// Where groups delete their machines, members leave before the cloud changes, so those that should join first would
    /// have no machines yet.
    private func refuseExchange(in etcdState: EtcdClusterState, for declared: [String]) throws {
        let joining = declared.filter { name in !etcdState.members.contains { $0.name == name } }
        guard cluster.launching.launchesSuccessors, !joining.isEmpty else { return }
        throw CommandFailure(
            "on \(cluster.rules.title), members cannot leave etcd \(etcdState.etcdCluster) of \(cluster.name) while others have yet"
                + " to join: \(joining.joined(separator: ", "))",
            remedy: "add members in one update, and remove members in another"
        )
    }

    private func undeclared() async throws -> MachineRemoval {
        let records = stored.etcdRecords
        let declared = Set(cluster.machines.map(\.name))
        let groups = Set(cluster.groups.map(\.metadata.name))
        // A host may have been enrolled since the specs were read.
        var surplus = launched.filter {
            cluster.launching.namesMachines ? !declared.contains($0.name) : !groups.contains($0.instanceGroup)
        }
        let crowded = try await crowdedGroups()
        // A template takes effect later, and the cloud then chooses.
        let excess = options.cloudTarget == nil ? crowded.flatMap { $0.members.prefix($0.excess) } : []
        surplus += excess
        let deleted = try await LossCheck(in: repository)
            .deletedControlPlanes(besides: cluster.groups, in: inForce, of: cluster.name)
        try refuseLostGroups(
            of: surplus.filter { !deleted.contains($0.instanceGroup) }.map { ($0.instanceGroup, $0.name) }
        )
        var removal = MachineRemoval(
            machines: surplus.map(\.name).sorted(),
            controlPlanes: Set(surplus.filter { $0.role == .controlPlane }.map(\.name)),
            retired: excess.map(\.name)
        )
        if options.cloudTarget != nil { removal.candidates = crowded.flatMap(\.members).map(\.name) }
        removal.parking = Parking(of: cluster, among: launched)
        try await Parking.refuseMemberChanges(of: cluster, from: records, inForce, in: store)
        // Pods have nowhere to go, and no quorum is needed.
        guard !cluster.isParked else { return removal }
        let parked = cluster.parkedGroups
        if cloud is any MachineDeleting {
            removal.drained = surplus.filter { !$0.isStopped && ($0.role != .node || !options.defersWorkers) }
                .map(\.name).sorted()
        }
        for etcd in cluster.cluster.spec.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: store)
            let names = etcd.etcdMembers.map(\.name)
            let hasOthers = records[etcd.name]?.members.keys.contains { !names.contains($0) } ?? false
            let isConcerned = hasOthers || !removal.controlPlanes.isEmpty || !removal.parking.controlPlanes.isEmpty
            // The record may be lost, although volumes and backups have the data of the published members.
            let known = inForce?.members(of: etcd.name) ?? []
            guard isConcerned || known.contains(where: { !names.contains($0) }) else { continue }
            // A quorum is judged by the newest reports and record.
            let board = try await StatusBoard.read(of: cluster.name, in: store)
            let facts = MachineHealth(launched: launched, board: board, now: now, cloud: cluster.facts)
            guard let etcdState = try await EtcdClusterState(of: place, facts) else { continue }
            try refuseReturn(of: etcdState, with: names)
            try removal.parking.requireQuorum(of: etcdState, in: cluster)
            let plan = MemberRemovalPlan(
                etcdState: etcdState,
                declared: etcd.etcdMembers.map { member in
                    let machine = cluster.machines.first { $0.group == member.instanceGroup }?.name
                    let isParked = parked.contains(member.instanceGroup)
                    return .init(name: member.name, group: member.instanceGroup, machine: machine, isParked: isParked)
                },
                surplus: removal.controlPlanes,
                commands: commands,
                published: etcdState.members.allSatisfy { known.contains($0.name) } ? inForce?.number : nil
            )
            guard let departure = try plan.departure() else { continue }
            try refuseExchange(in: etcdState, for: names)
            removal.departures.append(departure)
        }
        return removal
    }

    /// The groups that exceed their new maximum, each with its machines, of which the oldest come first.
    private func crowdedGroups() async throws -> [(members: [CloudInventory.Machine], excess: Int)] {
        let crowded = cluster.groups.filter { group in
            group.spec.cloudSettings.flag("instanceProtection") != true
                && launched.count { $0.instanceGroup == group.metadata.name } > group.spec.maxSize ?? .max
        }
        guard !crowded.isEmpty else { return [] }
        let found = try await cluster.launcher.groups(of: cluster.name, in: cloud)
        return crowded.compactMap { group in
            let members = found.members(of: group.metadata.name)
                .sorted { ($0.launched ?? .distantPast, $0.name) < ($1.launched ?? .distantPast, $1.name) }
            let size = min(members.count, found.capacities[group.metadata.name] ?? 0)
            let excess = size - (group.spec.maxSize ?? size)
            return excess > 0 ? (members, excess) : nil
        }
    }

    /// The machines in zones that this update takes from their groups, which the cloud may then replace by itself.
    private func stranded() async throws -> [String] {
        func isOutsideItsZones(_ machine: CloudInventory.Machine) -> Bool {
            guard let group = cluster.groups.first(where: { $0.metadata.name == machine.instanceGroup }) else {
                return false
            }
            return !cluster.cluster.spec.subnets(of: group).contains { $0.covers(zone: machine.zone) }
        }
        guard launched.contains(where: isOutsideItsZones) else { return [] }
        // The cloud's groups tell, since a spec may have been published without them.
        return try await cluster.launcher.groups(of: cluster.name, in: cloud).machines
            .filter { isOutsideItsZones($0) && !$0.isOutsideItsGroup && !$0.isDetached }.map(\.name)
    }

    /// The rule for the machines that a removal endangers.
    func deletionGuard(for removal: MachineRemoval) -> DeletionGuard {
        let hasTerminationHandler =
            inForce?.nodes.values.contains { $0.controlPlane?.terminationQueue != nil } == true
            && cluster.rules.noticeQueue(of: cluster.cluster) != nil
        let endangered = Set(removal.endangered)
        var rule = DeletionGuard(
            of: launched.filter { endangered.contains($0.name) },
            in: cluster,
            isCloudOnly: options.isCloudOnly,
            command: commands.preview,
            repository,
            world
        )
        // The handler drains, but saves no volume.
        if options.reliesOnTerminationHandler, hasTerminationHandler, !cluster.hasLocalPathProvisioner {
            rule.drainedByCloud = Set(removal.retired + removal.candidates)
        }
        return rule
    }
}
