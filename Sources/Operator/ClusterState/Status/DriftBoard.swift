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
        for key in try await store.list(ClusterLayout(clusterName: cluster).statuses()) {
            guard key.parts.count == 4, MachineReport.isPlace(key), let machine = key.parts.dropLast().last else {
                continue
            }
            board.machines.insert(machine)
            guard key.parts.last == name, let object = try await store.read(key) else { continue }
            if let report = MachineReport.drift(in: object, of: machine) {
                board.reports[machine] = report
            } else {
                board.damaged.insert(machine)
            }
        }
        return board
    }
}
