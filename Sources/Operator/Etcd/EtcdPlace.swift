// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
package import EtcdRecords
package import StateStore

/// One etcd cluster's records and backups in the state store.
package struct EtcdPlace: Sendable {
    package let clusterName: String
    package let etcdCluster: String
    package let registers: StoreRegisters
    package let backups: BackupStore
    private let store: any StateStore
    private let layout: ClusterLayout

    package init(_ clusterName: String, _ etcdCluster: String, in store: any StateStore) {
        let layout = ClusterLayout(clusterName: clusterName)
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.store = store
        self.layout = layout
        registers = StoreRegisters(layout: layout, etcdCluster: etcdCluster, open: { store })
        backups = BackupStore(store: store, layout: layout, etcdCluster: etcdCluster)
    }

    /// The commands that operate on it.
    package var commands: OperatorCommands { OperatorCommands(clusterName, etcdCluster) }

    /// The last report of protokube on a machine; `nil` if there is none that can be read.
    package func agent(on machine: String) async throws -> AgentStatus? {
        let key = try layout.status(of: "protokube", on: machine)
        return try await store.read(key).flatMap { MachineReport.status(in: $0, at: key) }
    }

    /// The content of a slot; `nil` if it is empty or damaged.
    package func intact<Value>(_ slot: Slot<Value>) async throws -> Held<Value>? {
        do { return try await registers.read(slot) } catch let error as RegisterError {
            // The registers call an object that is too large unavailable.
            let key = try layout.etcdRegister(etcdCluster, slot.path)
            if error.isOutage, try await store.readUnlessOversized(key) != nil { throw error }
            return nil
        }
    }

    /// Whether the store has any trace of the etcd cluster.
    package func isThere() async throws -> Bool {
        if try await store.read(layout.etcdRegister(etcdCluster, Slot.record.path)) != nil { return true }
        for name in try await reporting() {
            if let report = try await registers.readReplaceable(.report(of: name)).value, report.data != .none {
                return true
            }
        }
        return try await !store.list(layout.backups(of: etcdCluster)).isEmpty
    }

    /// The membership record.
    ///
    /// - Throws: ``CommandFailure`` if etcd was never started, or if the record is lost.
    package func record() async throws -> ClusterRecord {
        let held = try await registers.readReplaceable(.record)
        if let record = held.value { return record }
        let isKnown = if held.version != nil { true } else { try await isThere() }
        if isKnown {
            throw CommandFailure(
                "the state store has lost the list of members of etcd \(clusterName)/\(etcdCluster)",
                remedy:
                    "wait two minutes: if enough members run for a quorum, their machines write it again; if not,"
                    + " restore etcd from a backup: \(commands.restore())"
            )
        }
        throw CommandFailure("etcd \(clusterName)/\(etcdCluster) has not been started yet")
    }

    /// The names of the members that machines have reported.
    package func reporting() async throws -> [String] {
        let keys = try await store.list(layout.etcdRegister(etcdCluster, "reports"))
        return keys.compactMap { $0.parts.last.flatMap { $0.hasSuffix(".json") ? String($0.dropLast(5)) : nil } }
            .sorted()
    }
}
