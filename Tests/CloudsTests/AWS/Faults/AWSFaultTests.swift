// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import HTTP
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import CommandTesting

/// Each call of creating and deleting a cluster fails once in each way; `make test` takes a sample.
struct AWSFaultTests {
    private typealias Life = (calls: [[AWSCall]], census: [String])

    private static let shapes = [
        "--zones us-east-1c",
        "--zones us-east-1a,us-east-1b,us-east-1c --control-plane-count 3 --topology private --bastion",
    ]
    /// The kinds of resource that the other shapes lack.
    private static let extras =
        "--zones us-east-1c --set spec.subnets[0].ipv6CIDR=/64#1 --set spec.additionalNetworkCIDRs=172.21.0.0/16"
        + " --set spec.nodeTerminationHandler.enabled=true --set spec.warmPool.enableLifecycleHook=true"
    private static let sample = ProcessInfo.processInfo.environment["TEST_FAULTS"].flatMap { Int($0) } ?? 1
    /// Words of the faults to try, for replaying one.
    private static let replayed = ProcessInfo.processInfo.environment["TEST_FAULT"]
    private static let (update, delete) = ("update cluster --yes", "delete cluster --yes")

    @Test("after one fault, a second run converges, and nothing is doubled or left", .tier(.aws), arguments: shapes)
    func singleFaults(options: String) async throws {
        try await AWSBench.run { server in
            let whole = try await life(options, on: server.endpoint)
            var random = Seeded(Seeded.seeds(1)[0])
            let faults = whole.calls.map { Self.chosen(AWSFault.ranked(at: $0, using: &random)) }
            print("AWS: \(options): \(faults.map(\.count)) faults, \(random)")
            for index in 0..<min(faults.map(\.count).max() ?? 0, Self.sample) {
                let schedules = faults.map { AWSFaultSchedule($0.dropFirst(index).prefix(1)) }
                try await goingOn { _ = try await life(options, on: server.endpoint, with: schedules, like: whole) }
            }
        }
    }

    /// A life for each fault would take hours. Here each rerun meets the next fault, until none is left.
    @Test(
        "whichever call fails, reruns converge",
        .tier(.soak),
        arguments: shapes + [extras]
    )
    func everyFault(options: String) async throws {
        try await AWSBench.run { server in
            let whole = try await life(options, on: server.endpoint)
            for kind in AWSFault.Kind.allCases {
                let faults = whole.calls.map { Self.chosen($0.map { AWSFault(kind: kind, call: $0) }) }
                try await goingOn {
                    let missed = try await exhaust(faults, of: options, on: server.endpoint, like: whole)
                    let count = faults.joined().count
                    print("AWS: \(options): \(kind) at \(count - missed.count) of \(count) calls; missed: \(missed)")
                    // How often something is awaited may vary, and with it the number of listings.
                    #expect(missed.filter(\.call.isWrite) == [])
                    #expect(missed.count * 20 < count || count == 0 && Self.replayed != nil)
                }
            }
        }
    }

    static func chosen(_ faults: [AWSFault]) -> [AWSFault] {
        faults.filter { $0.description.contains(replayed ?? " at ") }
    }

    /// Keeps one finding from hiding the others.
    private func goingOn(_ body: () async throws -> Void) async throws {
        do { try await body() } catch { if !(error is ExpectationFailedError) { throw error } }
    }

    /// Repeats the life while it meets further faults, and returns those that it never met.
    private func exhaust(
        _ faults: [[AWSFault]],
        of options: String,
        on endpoint: String,
        like whole: Life
    ) async throws -> [AWSFault] {
        guard !faults.joined().isEmpty else { return [] }
        let schedules = faults.map { AWSFaultSchedule($0) }
        _ = try await life(options, on: endpoint, with: schedules, like: whole)
        let rest = schedules.map(\.pending)
        guard rest.joined().count < faults.joined().count else { return Array(rest.joined()) }
        return try await exhaust(rest, of: options, on: endpoint, like: whole)
    }

    /// Creates and deletes a cluster in an empty account, with faults for each; returns their calls and what existed.
    private func life(
        _ options: String,
        on endpoint: String,
        with faults: [AWSFaultSchedule] = [AWSFaultSchedule([]), AWSFaultSchedule([])],
        like whole: Life? = nil
    ) async throws -> Life {
        let reset = try await CurlClient().send(HTTPRequest(method: "POST", url: "\(endpoint)/moto-api/reset"))
        try #require(reset.status == 200)
        let bench = AWSBench(endpoint: endpoint)
        var story: Comment { "\(options): \(faults.map(\.description).joined(separator: ", then "))" }
        try await bench.succeed("create cluster \(options)")
        var existing: [String] = []
        try await converge(Self.update, despite: faults[0], in: bench) {
            // After every run, since the next one could hide that something was doubled, or deleted and created again.
            let now = try await bench.left(withParts: true)
            #expect(Self.surplus(of: existing, over: now) == [], story)
            if let whole { #expect(Self.surplus(of: Self.census(of: now), over: whole.census) == [], story) }
            existing = now
        }
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n", story)
        let census = Self.census(of: existing)
        #expect(census == whole?.census ?? census, story)
        try await converge(Self.delete, despite: faults[1], in: bench) {}
        #expect(try await bench.left(withParts: true) == [], story)
        #expect(try await bench.store.list(ClusterLayout(clusterName: "demo.example.com").root()) == [], story)
        print("AWS: \(story)")
        return (faults.map(\.calls), census)
    }

    static func census(of resources: [String]) -> [String] {
        resources.map { $0.replacing(/-[0-9a-f]{8,}$/, with: "") }.sorted()
    }

    static func surplus(of names: [String], over others: [String]) -> [String] {
        others.reduce(into: names) { rest, other in
            if let index = rest.firstIndex(of: other) { rest.remove(at: index) }
        }
    }

    /// Runs a command until it succeeds, which only a fault in the same run may keep it from.
    private func converge(
        _ line: String,
        despite schedule: AWSFaultSchedule,
        in bench: AWSBench,
        afterEachRun check: () async throws -> Void
    ) async throws {
        while true {
            let result = await FaultyProcess(in: bench, schedule: schedule).run(line)
            let struck = schedule.endRun()
            let story: Comment = "\(line), \(schedule), in this run \(struck): \(result.text)"
            for fault in struck where fault.kind == .denial && (result.code != 0 || !fault.call.mayBeOptional) {
                #expect(result.code != 0 && result.notes.contains(#""Action": "\#(fault.call.permission)""#), story)
            }
            try await check()
            guard result.code != 0 else { return }
            try #require(struck.contains { $0.kind != .throttling }, story)
        }
    }
}
