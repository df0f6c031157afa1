// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import StateStore

/// Launches each machine in a cloud without groups, with a ticket in its user-data; see <doc:0007-join-documents>.
struct TicketLauncher: Launcher {
    let objectionToTemplates: String? = "its state would hold the tickets in the machines' user-data"

    func machines(_ machines: [ResolvedMachine], from renderer: MachineRenderer) throws -> [DesiredMachine] {
        let volumes = DesiredVolumes(cluster: renderer.cluster).all
        return try machines.map { machine in
            try self.machine(machine, with: volumes.filter { $0.machine == machine.name }, from: renderer)
        }
    }

    func launch(
        of machines: [DesiredMachine],
        from renderer: MachineRenderer,
        in context: LaunchContext
    )
        -> MachineLaunch
    {
        var launch = TicketLaunch(of: renderer.cluster)
        let writer = TicketWriter(renderer: renderer)
        for machine in machines {
            do { _ = try writer.credentials(of: machine) } catch { launch.obstacles[machine.name] = error }
        }
        return .withTickets(launch)
    }

    /// Prepares the tickets of the machines that the changes may launch, and removes what their predecessors have left.
    func equipping(
        _ desired: DesiredCloud,
        for changes: [PlanEntry],
        in cloud: any Cloud,
        from renderer: MachineRenderer
    ) async throws -> DesiredCloud {
        guard case .withTickets(var launch) = desired.launch else { return desired }
        // Any change of a machine may finish a launch that was interrupted before its ticket.
        let changed = Set(changes.filter { $0.kind == LaunchedMachine.kind }.map(\.name))
        let machines = desired.machines.filter { changed.contains($0.name) && launch.obstacles[$0.name] == nil }
        guard !machines.isEmpty else { return desired }
        launch.tickets = try await TicketWriter(renderer: renderer).tickets(of: machines)
        let new = changes.createdMachines
        try await forgetPredecessors(of: machines.filter { new.contains($0.name) }, desired, in: cloud, renderer)
        var desired = desired
        desired.launch = .withTickets(launch)
        return desired
    }

    func launched(of cluster: String, in cloud: any Cloud) async throws -> [CloudInventory.Machine] {
        guard let cloud = cloud as? any APIAddressing else { return try await cloud.inventory(of: cluster).machines }
        return try await cloud.machines(of: cluster)
    }

    /// A machine with only the operator's part of its user-data; its ticket brings the rest.
    private func machine(
        _ machine: ResolvedMachine,
        with volumes: [DesiredVolume],
        from renderer: MachineRenderer
    ) throws -> DesiredMachine {
        let group = renderer.group(machine.group)
        var desired = DesiredMachine(
            name: machine.name,
            instanceGroup: machine.group,
            role: machine.role,
            zone: machine.zone,
            userData: UserData.combining("", with: group?.spec.additionalUserData ?? []),
            labels: renderer.cluster.cloudLabels(of: machine.group)
        )
        desired.image = group?.spec.image
        // All parts together have to fit into a tag of the cloud's.
        func short(_ text: String) -> String { String(text.utf8.sha256.prefix(8)) }
        var digest = try group.map(renderer.digest) ?? LaunchDigest()
        digest[.image] = short(desired.image ?? "")
        digest[.zone] = short(machine.zone)
        digest[.disk] = short("\(digest[.disk] ?? "") \(volumes.map(\.name).sorted().joined(separator: " "))")
        desired.launchDigest = digest
        return desired
    }

    /// Their reports would be taken for the new machines', and a worker's Node has a provider ID that cannot be changed.
    private func forgetPredecessors(
        of machines: [DesiredMachine],
        _ desired: DesiredCloud,
        in cloud: any Cloud,
        _ renderer: MachineRenderer
    ) async throws {
        let store = renderer.repository.store
        var successors: [DesiredMachine] = []
        for machine in machines {
            let ticket = try await store.read(renderer.layout.joinTicket(of: machine.name, as: machine.role))
            if ticket != nil { successors.append(machine) }
        }
        guard !successors.isEmpty else { return }
        // Somebody else may have launched one since the plan was made, and its Node must stay.
        let stillNew = try await cloud.snapshot(of: desired.clusterName).plan(desired).createdMachines
        let leftovers = MachineLeftovers(of: renderer.cluster, in: renderer.repository, renderer.world)
        for machine in successors where stillNew.contains(machine.name) {
            _ = try await leftovers.remove(of: [machine.name], tries: machine.role == .node ? 1 : 0)
        }
    }
}

extension [PlanEntry] {
    fileprivate var createdMachines: Set<String> {
        Set(filter { $0.kind == LaunchedMachine.kind && $0.action == .create }.map(\.name))
    }
}
