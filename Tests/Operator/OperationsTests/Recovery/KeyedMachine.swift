// SPDX-License-Identifier: Apache-2.0
@testable import CommandTesting
@testable import Nodeup
@testable import Protokube

extension KeyedCluster.Machine {
    /// Does what protokube does with the sealed copy of the specs and keys.
    func exchangeRecoveryCopy() async throws {
        try await RecoveryCopyStep(
            nodeState: NodeState(node: node),
            clusterState: .init(boot: inputLoader.boot) { [store = inputLoader.store] in store },
            job: BackgroundJob(on: BackgroundQueue())
        ).exchange()
    }
}
