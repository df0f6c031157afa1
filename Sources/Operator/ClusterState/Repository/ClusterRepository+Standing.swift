// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import StateStore

extension ClusterRepository {
    /// Compares the current generation with what machines report, and with the newest that this operator has seen.
    package func standing(of name: String) async throws -> GenerationHealth {
        try await standing(of: name, beside: StatusBoard.read(of: name, in: store))
    }

    /// The same with given reports, which must have been read before the head, or it could look like a rollback.
    package func standing(of name: String, beside board: StatusBoard) async throws -> GenerationHealth {
        let reader = try await generations(of: name)
        let seen = try await memory(of: name).newest
        var standing = try await reader.standing(followed: max(board.followed, seen?.generation ?? 0))
        guard let manifest = standing.generation?.manifest else { return standing }
        try await remember(manifest)
        let number = manifest.generation
        if standing.fault == nil, board.hasOther(generation: number) || seen?.generation == number && seen != manifest {
            standing.fault = .forked(cluster: name, generation: number)
        }
        let isAsSeen = seen == manifest || seen?.generation ?? 0 < number
        if standing.fault != nil, isAsSeen, let cluster = try await ClusterResolver(in: self).resolvedIfUsable(name) {
            // By the specs, since a report may claim any role.
            let controlPlanes = cluster.machines.filter { $0.role == .controlPlane }.map(\.name)
            let trusted = StatusBoard(reports: board.reports.filter { controlPlanes.contains($0.instance) })
            standing.isOnlyClaimedByWorkers = trusted.followed == number && !trusted.hasOther(generation: number)
        }
        return standing
    }
}

extension StatusBoard {
    /// The highest generation that any machine reports, below which no machine goes back; 0 for none.
    ///
    /// The limit keeps a machine that reports a huge number from using up all generation numbers.
    var followed: Int { reports.compactMap(\.generation).filter { $0 < 1 << 30 }.max() ?? 0 }

    /// Whether a machine has refused a generation because it already runs a different one with the same number.
    func hasOther(generation: Int) -> Bool {
        reports.contains { $0.generation == generation && $0.failure?.code == "generation-forked" }
    }
}
