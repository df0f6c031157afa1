// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting

/// The contract of clouds, for a cluster with every kind of object, on a server with small pages and a rate limit.
struct TicketContractTests {
    private func check(
        _ judge: TicketJudge,
        _ law: @escaping @Sendable (CloudContract<TicketBench>) async throws -> Void
    ) async throws {
        try await TicketBench.run(judge) { plain in
            var bench = plain
            bench.options += " \(judge.everything)"
            try await bench.fake("settings", judge.hardships)
            try await bench.declare()
            try await law(CloudContract(judge: bench))
        }
    }

    @Test(.tier(.integration), arguments: TicketJudge.all) func life(_ judge: TicketJudge) async throws {
        try await check(judge) { try await $0.checkLife() }
    }
    @Test(.tier(.tickets), arguments: TicketJudge.all) func faults(_ judge: TicketJudge) async throws {
        try await check(judge) { try await $0.checkFaults() }
    }
}
