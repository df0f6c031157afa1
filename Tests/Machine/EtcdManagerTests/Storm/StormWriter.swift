// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import HTTP
import NodeTesting
import Synchronization

/// A client that writes one key after another, and remembers which writes were acknowledged.
final class StormWriter: Sendable {
    private let state = Mutex<(acknowledged: [Int], last: ContinuousClock.Instant?, gap: Duration)>(([], nil, .zero))

    /// The acknowledged writes.
    var acknowledged: [Int] { state.withLock { $0.acknowledged } }
    /// The longest time between two acknowledgements.
    var longestGap: Duration { state.withLock { $0.gap } }

    /// Writes through any member that accepts it until it is cancelled, with the client's current certificate.
    func run(on cluster: RealEtcdCluster, by names: [String], as credentials: StormCredentials) async {
        var number = 0
        var member = 0
        // A client may be this impatient: longer waits count as an outage.
        let timeouts = Timeouts(connect: .milliseconds(500), total: .seconds(1), stall: .seconds(1))
        while !Task.isCancelled {
            number += 1
            let bytes = Array("key-\(number)".utf8)
            let gateway = EtcdGateway(http: cluster.http, identity: credentials.identity, timeouts: timeouts)
            do {
                try await gateway.put(bytes, bytes, at: cluster.endpoint(names[member]))
                note(number)
                // At full speed, the writes take all the processor time that other tests would have.
                if !Seeded.isThorough { try await ContinuousClock().sleep(for: .milliseconds(20)) }
            } catch {
                member = (member + 1) % names.count
                try? await ContinuousClock().sleep(for: .milliseconds(20))
            }
        }
    }

    /// Returns after this many more writes were acknowledged.
    func untilMore(_ count: Int) async throws {
        let before = acknowledged.count
        while acknowledged.count < before + count { try await ContinuousClock().sleep(for: .milliseconds(50)) }
    }

    private func note(_ number: Int) {
        let now = ContinuousClock().now
        state.withLock { state in
            if let last = state.last { state.gap = max(state.gap, last.duration(to: now)) }
            state.last = now
            state.acknowledged.append(number)
        }
    }
}
