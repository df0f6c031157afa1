// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

/// Checks the objects in the store that only bare-metal clusters have.
struct EnrollmentAudit {
    let cluster: ResolvedCluster
    let store: any StateStore
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    /// Every enrolled machine has a ticket, used or not, so the tickets show what the list has lost.
    func unlistedMachines() async throws -> [String] {
        let listed = try Set(cluster.hosts.map { try layout.joinTicket(of: $0.name, as: $0.role) })
        return try await store.list(layout.joinTickets()).filter { !listed.contains($0) }.map {
            "\($0) is for a machine that \(try layout.addresses()) does not list; if it is yours, restore that list or"
                + " export the machine's join document again, and otherwise delete the ticket"
        }
    }

    /// The tickets that are not as they were issued, or that would let somebody else become a machine that has joined.
    func alteredTickets() async throws -> [String] {
        let tickets = try await MachineAddresses(store: store, layout: layout).tickets()
        var lines: [String] = []
        for host in cluster.hosts {
            guard let ticket = tickets[host.name] else { continue }
            let key = try layout.joinTicket(of: host.name, as: host.role)
            let digest = try await store.read(key)?.bytes.sha256
            if digest != ticket.used, digest != ticket.unused {
                lines.append(
                    "\(key) is missing or altered, or \(try layout.addresses()) is an older copy; check who can write to"
                        + " the store, and export the machine's join document again if it has not joined yet"
                )
            } else if digest == ticket.unused, try await !store.list(layout.statuses(on: host.name)).isEmpty {
                lines.append(
                    "\(key) lets whoever has its join document become \(host.name), which has joined already; unless you"
                        + " have exported that document again, it is an older copy"
                )
            }
        }
        return lines
    }
}
