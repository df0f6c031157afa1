// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import Clouds
import ClusterAPI
import Core
package import FoundationEssentials
package import StateStore

/// Machines that operators have enrolled; their list in the store takes the place of a cloud's API.
///
/// Deleting a machine only takes it off the list: `nodeup reset` cleans up the machine itself.
package struct MetalCloud: MachineControl, ForegroundExecution {
    package let name = MetalProvider().name

    private let store: any StateStore
    private let shell: any RemoteShell
    private let now: Date

    /// Opens the machines in a store, which has to authenticate its objects.
    package init(store: any StateStore, shell: any RemoteShell, now: Date) {
        self.store = store
        self.shell = shell
        self.now = now
    }

    private struct Snapshot: CloudSnapshot {
        let cloud: MetalCloud
        let inventory: CloudInventory

        func plan(_ desired: DesiredCloud) async throws -> [PlanEntry] {
            let layout = ClusterLayout(clusterName: desired.clusterName)
            let tickets = try await JoinTicket.expired(in: cloud.store, layout, now: cloud.now)
                .map { PlanEntry(.delete, "\($0)", notes: ["expired without being used"]) }
            let machines = inventory.machines
                .filter { !desired.groups.contains($0.instanceGroup) && !desired.retained.contains($0.name) }
                .map {
                    PlanEntry(.delete, "machine", $0.name, notes: ["afterwards, run nodeup reset on \($0.address)"])
                }
            return (tickets + machines).sorted()
        }
    }

    /// The enrolled machines, which count as running because only their reports can tell.
    package func snapshot(of clusterName: String) async throws -> any CloudSnapshot {
        let machines = try await list(of: clusterName).hosts().map { host in
            CloudInventory.Machine(
                name: host.name,
                instanceGroup: host.group,
                role: host.role,
                zone: "",
                address: host.login.address,
                state: "running"
            )
        }
        return Snapshot(cloud: self, inventory: CloudInventory(machines: machines))
    }

    /// Deletes the machines of groups that are gone, and expired tickets.
    package func apply(
        _ desired: DesiredCloud,
        approved: [PlanEntry],
        progress: @Sendable (PlanEntry) -> Void
    ) async throws {
        let cluster = desired.clusterName
        for change in try await snapshot(of: cluster).plan(desired) where approved.contains(change) {
            if change.kind == "machine" {
                try await deleteMachine(change.name, of: cluster)
            } else {
                let ticket = try StoreKey(change.resource)
                try await list(of: cluster).record(nil, of: String((ticket.parts.last ?? "").dropLast(".json".count)))
                try await store.remove(ticket, when: .always)
            }
            progress(change)
        }
    }

    /// Does nothing, since the list goes with the rest of the cluster's state.
    package func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) {}

    /// Takes a machine off the list, and makes its join document and its token useless.
    package func deleteMachine(_ machine: String, of clusterName: String) async throws {
        let layout = ClusterLayout(clusterName: clusterName)
        for role in InstanceRole.allCases {
            try await store.remove(layout.joinTicket(of: machine, as: role), when: .always)
        }
        if try await store.read(layout.token(of: machine)) != nil {
            try await store.remove(layout.token(of: machine), when: .always)
        }
        try await list(of: clusterName).changeHosts { $0.removeAll { $0.name == machine } }
    }

    /// Runs a program over ssh.
    package func execute(_ arguments: [String], in machine: String, of clusterName: String) async throws -> Execution {
        try await shell.execute(arguments, at: login(of: machine, in: clusterName), input: [])
    }

    package func commandLine(
        running arguments: [String],
        in machine: String,
        of clusterName: String
    ) async throws -> [String]? {
        try await (shell as? any ForegroundShell)?.commandLine(arguments, at: login(of: machine, in: clusterName))
    }

    private func login(of machine: String, in clusterName: String) async throws -> SSHLogin {
        guard let host = try await list(of: clusterName).hosts().first(where: { $0.name == machine }) else {
            throw Failure(.permanent, code: "no-such-machine", "no machine \(machine) is enrolled in \(clusterName)")
        }
        return host.login
    }

    /// Throws, since nothing could start the machine again.
    package func stop(machine: String, of clusterName: String) throws { throw unreachable("power switch", of: machine) }
    package func start(machine: String, of clusterName: String) throws {
        throw unreachable("power switch", of: machine)
    }
    package func console(of machine: String, of clusterName: String) throws -> [UInt8] {
        throw unreachable("console", of: machine)
    }

    private func unreachable(_ part: String, of machine: String) -> Failure {
        Failure(
            .permanent,
            code: "not-on-metal",
            "there is no access to the \(part) of the bare-metal machine \(machine)",
            hint: "use its management controller"
        )
    }

    private func list(of cluster: String) -> MachineAddresses {
        MachineAddresses(store: store, layout: ClusterLayout(clusterName: cluster))
    }
}
