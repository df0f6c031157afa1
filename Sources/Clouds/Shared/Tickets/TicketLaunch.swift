// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// What the resources of a cluster are made from, where an update launches each machine with a ticket.
package struct TicketLaunch: Sendable, Equatable {
    package typealias Issue = @Sendable (DesiredMachine, [AnnouncedVolume], MachinePlacement) async throws -> String

    package let cluster: ResolvedCluster
    /// Throws if a machine could not be given a ticket.
    let check: @Sendable (DesiredMachine) throws -> Void
    /// Issues a machine's ticket, which voids its earlier ones, and returns its user-data.
    let issue: Issue

    package init(
        of cluster: ResolvedCluster,
        check: @escaping @Sendable (DesiredMachine) throws -> Void,
        issue: @escaping Issue
    ) {
        (self.cluster, self.check, self.issue) = (cluster, check, issue)
    }

    package static func == (left: Self, right: Self) -> Bool { left.cluster == right.cluster }
}

/// All that a cloud needs to launch one machine.
package struct MachineOrder: Sendable {
    package let machine: DesiredMachine
    package let group: InstanceGroup
    package let volumes: [DesiredVolume]
    let tickets: TicketLaunch

    package var cluster: ResolvedCluster { tickets.cluster }

    /// The subnet of its group in its zone.
    package var subnet: SubnetSpec {
        cluster.cluster.spec.subnets.first { group.spec.subnets.contains($0.name) && $0.zone == machine.zone }
            ?? SubnetSpec()
    }

    /// Issues the ticket, and returns the user-data; `locate` says how the machine finds one of its volumes.
    package func userData(
        at placement: MachinePlacement,
        locate: (inout AnnouncedVolume) throws -> Void
    ) async throws -> String {
        let announced = try volumes.map { volume in
            var announced = AnnouncedVolume(name: volume.name, exclusive: true, labels: volume.labels)
            announced.fromSnapshot = false
            try locate(&announced)
            return announced
        }
        return try await tickets.issue(machine, announced, placement)
    }
}
