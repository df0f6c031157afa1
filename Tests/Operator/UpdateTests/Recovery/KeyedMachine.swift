// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import Logging
import NodeTesting
import StateStore

@testable import CommandTesting
@testable import Nodeup
@testable import Protokube

extension KeyedCluster.Machine {
    private var clusterState: ClusterState {
        .init(boot: inputLoader.boot) { [store = inputLoader.store] in store }
    }

    /// Does what protokube does with the sealed copy of the specs and keys.
    func exchangeRecoveryCopy() async throws {
        let job = BackgroundJob<Void>(on: BackgroundQueue())
        try await RecoveryCopyStep(nodeState: NodeState(node: node), clusterState: clusterState, job: job).exchange()
    }

    /// What copies the backups of etcd's main cluster on its leader.
    func copier(to bucket: any StateStore, clock: SimulatedClock, date: @escaping @Sendable () -> Date) -> BackupCopier
    {
        let run = Run(node: node, boot: inputLoader.boot, http: CurlClient(), clock: clock, log: Logger(label: "test"))
        let place = run.etcdPlaces(clusterState, ["main"], BackgroundQueue(), AddressSuspension())[0]
        return BackupCopier(of: place, leads: { true }, open: { _ in bucket }, date: date)
    }
}
