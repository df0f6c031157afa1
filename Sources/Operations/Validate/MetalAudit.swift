// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

/// The part of a ``StoreAudit`` for the objects that only bare-metal clusters have.
struct MetalAudit {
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

    /// The agents that are missing, and with `reads` also those that are altered.
    func damagedAgents(of generation: Generation, reads: Bool) async throws -> [String] {
        let agents = StoredAgents(store: store, layout: layout)
        var lines: [String] = []
        // A damaged generation is reported elsewhere.
        for agent in (try? await PastGeneration(generation))?.lock.assets.map(\.asset).filter(\.isInStore) ?? [] {
            do {
                if try await !agents.contains(agent) || reads { _ = try await agents.read(agent) }
            } catch let failure as Failure {
                lines += CommandFailure.lines(of: failure)
            }
        }
        return lines
    }
}
