// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// What the resources of a cluster are made from, where an update launches each machine with a ticket.
package struct TicketLaunch: Sendable, Equatable {
    package let cluster: ResolvedCluster
    /// Why some machines could not get a ticket, by their names; that matters only to those that have to be launched.
    package var obstacles: [String: any Error] = [:]
    /// The tickets of the machines that an approved plan may launch, by their names; none while it is only planned.
    package var tickets: [String: PendingTicket] = [:]

    package init(of cluster: ResolvedCluster) { self.cluster = cluster }

    package static func == (left: Self, right: Self) -> Bool { left.cluster == right.cluster }
}
