// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import EtcdRecords
import StateStore

/// Has control planes put the rest of their audit logs into the store before they are deleted.
package struct AuditHandover {
    private let cluster: String
    private let store: any StateStore
    private let world: any World

    package init(of cluster: String, in repository: ClusterRepository, _ world: any World) {
        (self.cluster, store, self.world) = (cluster, repository.store, world)
    }

    /// What a plan says of the machines whose copies the store denies.
    package static func warnings(about machines: [String], on board: StatusBoard) -> [String] {
        machines.compactMap { machine in
            guard let failure = board.report(of: "protokube", on: machine)?.failure,
                failure.code == AuditArchive.deniedCode
            else { return nil }
            return "\(machine): \(failure.message); \(failure.hint)"
        }
    }

    /// Waits for those that run and have made copies before, but never for more than a minute, and never fails.
    package func run(for machines: [String], progress: (String) -> Void) async throws {
        guard !machines.isEmpty else { return }
        let (archive, elapsed) = (AuditArchive(of: cluster, in: store), world.stopwatch())
        do {
            let copying = Set(try await archive.segments().map(\.machine)).intersection(machines)
            guard !copying.isEmpty else { return }
            let board = try await StatusBoard.read(of: cluster, in: store)
            var waiting = copying.sorted().filter {
                board.report(of: "protokube", on: $0)?.isStale(at: world.now) == false
            }
            for machine in copying.subtracting(waiting).sorted() {
                progress("warning: protokube does not report on \(machine), so the end of its audit log is lost")
            }
            for machine in waiting {
                progress("saving the audit log of \(machine)")
                try await archive.setRequested(true, of: machine)
            }
            await ChangeMarker(store: store, layout: ClusterLayout(clusterName: cluster)).touch()
            while !waiting.isEmpty, elapsed() < .seconds(55) {
                try await world.clock.sleep(for: .seconds(1))
                waiting = try await archive.requested().filter(waiting.contains)
            }
            for machine in waiting {
                progress("warning: \(machine) has not saved its audit log in time, so what it has not copied is lost")
                try await archive.setRequested(false, of: machine)
            }
        } catch let error as StoreError {
            progress("warning: the rest of the audit log cannot be saved: \(error)")
        }
    }
}
