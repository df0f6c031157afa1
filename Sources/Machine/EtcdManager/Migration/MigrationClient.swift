// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization

/// Sends each request to a member that responds.
final class MigrationClient: Sendable {
    let gateway: EtcdGateway
    /// A monotonic clock, measured from any fixed instant.
    let now: @Sendable () -> Duration
    private let clock: any Clock<Duration>
    private let endpoints: [String]
    private let current = Atomic(0)
    /// How often all members are tried before giving up; long enough for an election.
    private static let rounds = 6
    private static let backoff = Backoff(first: .milliseconds(200), longest: .seconds(10))

    init(gateway: EtcdGateway, endpoints: [String], clock: any Clock<Duration>) {
        self.gateway = gateway
        self.endpoints = endpoints
        self.clock = clock
        now = clock.stopwatch()
    }

    /// Reads all version 2 keys.
    func snapshot() async throws -> V2Snapshot {
        try await ask { [gateway, now] in try await gateway.v2Snapshot(at: $0, now: now) }
    }

    /// Calls `body` with one member after another until one responds, so the request must be repeatable.
    ///
    /// - Throws: The ``EtcdError`` of the last member, and any other error at once.
    func ask<Answer: Sendable>(
        _ body: @Sendable (_ endpoint: String) async throws -> Answer
    ) async throws -> Answer {
        var last: any Error = EtcdError.unreachable(endpoint: "nowhere", reason: "no members were given")
        for round in 0..<Self.rounds {
            for _ in endpoints {
                let number = current.load(ordering: .relaxed)
                do {
                    return try await body(endpoints[number % endpoints.count])
                } catch let error as EtcdError {
                    guard case .unreachable = error else { throw error }
                    last = error
                    // The first task to notice moves all of them on to the next member.
                    _ = current.compareExchange(expected: number, desired: number + 1, ordering: .relaxed)
                }
            }
            guard round < Self.rounds - 1 else { break }
            try await clock.sleep(for: Self.backoff.wait(after: round + 1))
        }
        throw last
    }
}
