// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import StateStore

/// Keeps the operators' sealed copy of the specs and keys on this disk, and puts it back if the store loses it.
///
/// `kopslite recover cluster` then finds the newest state, however old the operator's own file is.
struct RecoveryCopyStep: Step {
    let nodeState: NodeState
    let clusterState: ClusterState
    let job: BackgroundJob<Void>

    let name = "recovery-copy"
    let activity = "keeping a copy of the specs and keys"
    let patience: Duration = .seconds(1800)
    let cadence: Duration = .seconds(30)
    let isEssential = false
    let isIndependent = true

    private var kept: KeptRecoveryCopy { KeptRecoveryCopy(node: nodeState.node) }
    private var layout: ClusterLayout { ClusterLayout(clusterName: clusterState.boot.clusterName) }

    func poll(after failure: Failure) -> Duration? { .seconds(10) }

    func converge(_ observer: any StepObserver) async throws {
        job.begin { [self] in
            // Other steps report a store that is down.
            do { try await exchange() } catch is StoreError {}
        }
        try job.last
    }

    func exchange() async throws {
        let store = clusterState.authenticated(try clusterState.open(), with: nodeState)
        // Before the receipt is read: an operator removes a copy only once the receipt names the next one.
        let listed = try await RecoveryCopyName.all(of: layout, in: store)
        let (offered, replacing) = try await RecoveryReceipt.read(of: layout, in: store)
        if let offered, listed.contains(offered.name), try await kept.yields(to: offered.name),
            let copy = try await offered.copy(of: layout, in: store)
        {
            return try await kept.replace(by: copy, with: offered)
        }
        let receipt = try await kept.receipt()
        let newest = try await kept.newest()
        guard let own = receipt?.name ?? newest else { return }
        // Without a receipt, this one may be out of date although the store's has none either.
        var isDue = !listed.contains(own) && (receipt != nil || listed.allSatisfy { $0 < own })
        // A copy may be large, so it is only compared in a store that awaits a recovery.
        if let receipt, !isDue, try await store.read(layout.head()) == nil {
            isDue = try await receipt.copy(of: layout, in: store) == nil
        }
        if isDue {
            try await store.write(kept.read(own), to: layout.recoveryCopy("\(own)"), when: .always)
        }
        if let receipt, offered.map({ $0.name < own }) ?? true {
            try await store.write(receipt.encoded(), to: layout.recoveryReceipt(), when: replacing)
        }
    }
}
