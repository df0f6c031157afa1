// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Etcd
import EtcdRecords
import FoundationEssentials
import KubeAPI
import StateStore

/// What a deleted machine leaves behind: its reports, the address of its API server, its etcd member's report and its
/// Node.
package struct MachineLeftovers: Sendable {
    let clusterName: String
    let store: any StateStore
    let kubeAPI: @Sendable () async throws -> any KubernetesAPI
    let clock: any Clock<Duration>
    let now: Date

    private var layout: ClusterLayout { ClusterLayout(clusterName: clusterName) }

    /// Whether a missing machine has left anything behind; if the API server does not answer, its Node does not count.
    func exist(of machine: String) async throws -> Bool {
        if try await !store.list(layout.statuses(on: machine)).isEmpty { return true }
        if try await APIEndpoints(store: store, layout: layout).records()[machine] != nil { return true }
        do {
            return try await kubeAPI().get(Self.node(machine)).objectName == machine
        } catch let error where !(error is KubeError || error.isOutage) {
            return false
        }
    }

    /// Removes what deleted machines have left behind; their Nodes can only be deleted if an API server answers.
    ///
    /// - Parameters:
    ///   - machines: The names of the machines.
    ///   - tries: How often to try to reach an API server, every two seconds, since their address may be moving to
    ///     another machine.
    /// - Returns: A line for each Node that remains, with the command that deletes it.
    /// - Throws: ``StoreError``, ``RegisterError``.
    package func remove(of machines: [String], tries: Int = 1) async throws -> [String] {
        for machine in machines { try await forget(machine) }
        var left = machines[...]
        var reason = ""
        for number in 0..<tries where !left.isEmpty {
            if number > 0 { try await clock.sleep(for: .seconds(2)) }
            do {
                let api = try await kubeAPI()
                while let machine = left.first {
                    try await api.delete(Self.node(machine))
                    left.removeFirst()
                }
            } catch let error as CancellationError {
                throw error
            } catch {
                reason = CommandFailure.reason(of: error)
            }
        }
        return left.map { machine in
            "node/\(machine) was not deleted, because the API server does not answer: \(reason); once it does: kopslite"
                + " delete instance \(machine) --name \(clusterName)"
        }
    }

    private static func node(_ machine: String) -> String { "/api/v1/nodes/\(machine)" }

    /// Deletes the machine's reports, which would otherwise be taken for those of its successor.
    package func forget(_ machine: String) async throws {
        // First, since the machine's status tells when its members last served.
        for name in EtcdClusterConfig.names { try await forget(machine, in: EtcdPlace(clusterName, name, in: store)) }
        for key in try await store.list(layout.statuses(on: machine)) { try await store.remove(key, when: .always) }
        try await APIEndpoints(store: store, layout: layout).remove(machine)
    }

    /// The report of a current member is marked as not running; that of a former member is deleted.
    private func forget(_ machine: String, in place: EtcdPlace) async throws {
        let names = try await place.reporting()
        guard !names.isEmpty else { return }
        let record = try await place.registers.read(.record)?.value
        for name in names {
            guard let held = try await place.intact(.report(of: name)), held.value.machine == machine else { continue }
            guard record == nil || record?.members[name] != nil else {
                try await store.remove(layout.etcdRegister(place.etcdCluster, "reports/\(name).json"), when: .always)
                continue
            }
            var report = held.value
            if report.isRunning {
                // A restore needs this to tell how much an older backup gives up.
                let lastServed = try await place.statuses(of: [name], now: now).first?.lastServed
                report.ended = (lastServed ?? now).formatted(.iso8601)
            }
            report.isRunning = false
            if report != held.value {
                try await place.registers.write(report, to: .report(of: name), replacing: held.version)
            }
        }
    }
}

extension MachineLeftovers {
    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) {
        self.init(
            clusterName: cluster.name,
            store: repository.store,
            kubeAPI: { try await world.kubeAPI(of: cluster, in: repository) },
            clock: world.clock,
            now: world.now
        )
    }
}
