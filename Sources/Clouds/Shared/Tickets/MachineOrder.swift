// SPDX-License-Identifier: Apache-2.0
package import CloudClients
package import CloudObjects
package import ClusterAPI
package import Core
import FoundationEssentials

/// All that a cloud needs to launch one machine.
package struct MachineOrder: Sendable {
    package let machine: DesiredMachine
    package let group: InstanceGroup
    package let volumes: [DesiredVolume]
    let launch: TicketLaunch
    let now: @Sendable () -> Date

    package var cluster: ResolvedCluster { launch.cluster }

    /// The subnet of its group in its zone.
    package var subnet: SubnetSpec {
        cluster.cluster.spec.subnets.first { group.spec.subnets.contains($0.name) && $0.zone == machine.zone }
            ?? SubnetSpec()
    }

    /// Throws if the machine could not get a ticket.
    func requireTicket() throws {
        if let obstacle = launch.obstacles[machine.name] { throw obstacle }
    }

    /// Issues the ticket, and returns the user-data; `locate` says how the machine finds one of its volumes.
    package func issueTicket(
        at placement: MachinePlacement,
        locate: (inout AnnouncedVolume) throws -> Void
    ) async throws -> String {
        try requireTicket()
        guard let ticket = launch.tickets[machine.name] else {
            throw Failure.cloudRefused("it is gone", hint: "run the update again")
        }
        let announced = try volumes.map { volume in
            var announced = AnnouncedVolume(name: volume.name, exclusive: true, labels: volume.labels)
            announced.fromSnapshot = false
            try locate(&announced)
            return announced
        }
        let script = try await ticket.issue(at: placement, volumes: announced, now: now())
        return UserData.combining(script, with: group.spec.additionalUserData, compressing: group.spec.compressUserData)
    }

    /// The refusal of a field of the machine's group.
    package func refusal(of field: String, _ message: String, hint: String) -> Failure {
        .cloudRefused("InstanceGroup \(group.metadata.name): spec.\(field): \(message)", hint: hint)
    }
}

/// A cluster's part of a cloud that launches with tickets.
package protocol TicketAccount: CloudAccount {
    /// The machines of the plan that is being applied.
    var orders: [MachineOrder] { get set }
    var calls: CloudClient { get }
}

extension TicketAccount {
    package func awaitCreation(because reason: String, of find: () async throws -> Resource?) async throws {
        _ = try await calls.wait(upTo: .seconds(15), because: reason, for: find)
    }

    /// What a declared machine is launched from.
    package func order(of machine: Resource) throws -> MachineOrder {
        guard let order = orders.first(where: { $0.machine.name == machine.name }) else {
            throw Failure.cloudRefused("it is gone", hint: "run the update again")
        }
        return order
    }
}
