// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// A generation expires only if the spec asks for it.
@Suite(.tier(.integration)) struct GenerationLifetimeTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"

    private func declare(_ lifetime: String, in bench: inout Bench) async throws -> Bench.Result {
        var cluster = try JSONValue(parsing: Array(await bench.succeed("get cluster \(name) -o json").utf8))
        cluster["metadata"]?["annotations"] = ["kopslite.io/generation-lifetime": .string(lifetime)]
        bench.files["cluster.json"] = String(decoding: try cluster.encoded(), as: UTF8.self)
        return await bench.run("replace -f cluster.json")
    }

    @Test func aGenerationStillHoldsAfter400Days() async throws {
        var bench = try await Bench.withGeneration()
        bench.now += 400 * 86400
        let current = try await bench.repository.generations(of: name).current()
        #expect(current.followed.expiry(of: name, at: bench.now) == nil)
        #expect(await !bench.run("validate cluster \(name)").exited(2).text.contains("expire"))
        #expect(try await bench.succeed(update).contains("No changes"))
    }

    @Test(arguments: [1.0, 400]) func theNextUpdateLiftsTheDateOfAnEarlierRelease(days: Double) async throws {
        var bench = try await Bench.withGeneration()
        let reader = try await bench.repository.generations(of: name)
        let keyring = try await bench.repository.keyringPlace(of: name).existing()
        try await GenerationWriter(store: bench.store, keyring: keyring, author: "a@b")
            .publish(objects: reader.current().objects(), previous: reader.head(), message: "m", now: bench.now)
        try #require(await reader.current().manifest.expires != nil)
        bench.now += days * 86400
        #expect(try await bench.succeed("update cluster \(name)").contains("the next one does not expire"))
        try await bench.succeed(update)
        #expect(try await reader.current().manifest.expires == nil)
    }

    @Test func aDeclaredLifetimeEndsUnlessItIsRenewed() async throws {
        var bench = try await Bench.withGeneration()
        try #require(await declare("180d", in: &bench).code == 0)
        try await bench.succeed(update)
        bench.now += 89 * 86400
        #expect(try await bench.succeed(update).contains("No changes"))
        bench.now += 92 * 86400
        #expect(
            await bench.run("validate cluster \(name)").exited(2).text.contains(
                "generation 2 of cluster \(name) expired"
            )
        )
        #expect(try await bench.succeed(update).contains("publish generation 3"))
    }

    @Test(arguments: ["", "180", "59d", "-90d", "6 months"]) func otherLifetimesAreRefused(text: String) async throws {
        var bench = try await Bench.withGeneration()
        let result = try await declare(text, in: &bench)
        #expect(result.code == 1 && result.notes.contains("use a value such as 180d"), "\(result.text)")
    }

    @Test func theSigningKeyWarns90DaysAhead() async throws {
        var bench = try await Bench.withGeneration()
        let end = try #require(await bench.repository.generations(of: name).current().manifest.trust.signingEnd)
        for days in [91.0, 89] {
            bench.now = end - days * 86400
            #expect(
                await bench.run("validate cluster \(name)").exited(2).text.contains("create keypair signing")
                    == (days < 90)
            )
        }
    }
}
