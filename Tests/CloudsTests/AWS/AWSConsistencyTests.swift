// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import TestSupport
import Testing

@testable import CommandTesting

/// A private cluster is created while the next three listings miss each change.
@Suite(.tier(.aws))
struct AWSConsistencyTests {
    private static let create = "create cluster --zones us-east-1a,us-east-1b --topology private --bastion"
    private static let update = "update cluster --yes"

    @Test("lost responses double nothing, and leave nothing behind", arguments: [false, true])
    func lostResponses(asTimeouts: Bool) async throws {
        try await AWSBench.run { server in
            let faults = AWSWire.Faults(losesResponses: true, timesOut: asTimeouts, lag: 3)
            let bench = try await expectSameCluster(on: server) { bench in
                bench.wire.inject(faults)
                try await bench.succeed(Self.update)
            }
            bench.wire.inject(faults)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left(withParts: true) == [])
        }
    }

    @Test("a rerun does not create again what a killed run has just created")
    func kills() async throws {
        let actions = [
            "CreateVpc", "CreateDhcpOptions", "CreateVolume", "AllocateAddress", "CreateInternetGateway",
            "CreateNatGateway", "CreateRouteTable",
        ]
        let kills = actions.map { AWSFault(kind: .kill, call: AWSCall(service: "ec2", action: $0, number: 1)) }
        try await AWSBench.run { server in
            try await expectSameCluster(on: server) { bench in
                bench.wire.inject(AWSWire.Faults(lag: 3))
                let schedule = AWSFaultSchedule(kills)
                // A run also fails if AWS refuses a name that it has not listed yet.
                for _ in 0..<(3 * kills.count) {
                    if await FaultyProcess(in: bench, schedule: schedule).run(Self.update).code == 0 { return }
                    _ = schedule.endRun()
                }
                try await bench.succeed(Self.update)
            }
        }
    }

    /// Compares what some updates make in an emptied account with what one without faults makes.
    @discardableResult
    private func expectSameCluster(
        on server: AWSBench,
        after updates: (AWSBench) async throws -> Void
    ) async throws -> AWSBench {
        try await server.succeed(Self.create)
        try await server.succeed(Self.update)
        let whole = try await census(of: server)
        let reset = try await CurlClient().send(HTTPRequest(method: "POST", url: "\(server.endpoint)/moto-api/reset"))
        try #require(reset.status == 200)

        let bench = AWSBench(endpoint: server.endpoint)
        try await bench.succeed(Self.create)
        try await updates(bench)
        bench.wire.inject(AWSWire.Faults())
        #expect(try await census(of: bench) == whole)
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n")
        return bench
    }

    private func census(of bench: AWSBench) async throws -> [String] {
        try await bench.left(withParts: true).map { $0.replacing(/-[0-9a-f]{8,}$/, with: "") }.sorted()
    }
}
