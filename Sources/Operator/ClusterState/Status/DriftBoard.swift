// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import StateStore

/// The drift reports of a cluster's machines.
package struct DriftBoard: Sendable, Equatable {
    /// The name of a report among a machine's status objects.
    package static let name = "drift.json"

    package var reports: [String: DriftReport] = [:]
    /// The machines whose report cannot be read.
    package var damaged: Set<String> = []
    /// The machines that have reported anything at all.
    package var machines: Set<String> = []

    /// Reads all reports, skipping those that are deleted meanwhile.
    package static func read(of cluster: String, in store: any StateStore) async throws -> DriftBoard {
        var board = DriftBoard()
        let keys = try await store.list(ClusterLayout(clusterName: cluster).statuses())
            .filter { $0.parts.count == 4 && MachineReport.isPlace($0) }
        board.machines = Set(keys.map { $0.parts[2] })
        for (key, object) in try await store.read(keys.filter { $0.parts.last == name }) {
            let machine = key.parts[2]
            if let report = MachineReport.drift(in: object, of: machine) {
                board.reports[machine] = report
            } else {
                board.damaged.insert(machine)
            }
        }
        return board
    }
}
