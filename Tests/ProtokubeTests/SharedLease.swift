// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization

@testable import Protokube

/// A Lease shared by several machines.
final class SharedLease: MachineLeases {
    private let state = Mutex<(lease: MachineLease?, version: Int)>((nil, 0))
    let readiness = SharedValue<@Sendable () throws -> Void>()
    let refusal = SharedValue<any Error>()

    var holder: String? { state.withLock { $0.lease?.holder } }
    func ready() throws { try readiness.value?() }
    func read() -> MachineLease? { state.withLock { $0.lease } }
    func write(_ lease: MachineLease) throws -> MachineLease {
        if let error = refusal.value { throw error }
        return try state.withLock { state in
            guard state.lease?.version == lease.version else { throw Failure(.transient, code: "conflict", "c") }
            state.version += 1
            var lease = lease
            lease.version = "\(state.version)"
            state.lease = lease
            return lease
        }
    }
    func resign(_ known: MachineLease?, of holder: String) -> Bool { known.flatMap { try? write($0) } != nil }
}
