// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Validation

/// How each command reports machines that have not applied the current generation.
@Suite struct FollowTests {
    private static let machines = ["control-plane-local-a-1", "nodes-1"]

    private func report(
        _ machine: String,
        at generation: Int,
        _ bench: Bench,
        failure: AgentFailure? = nil
    ) async throws {
        var status = AgentStatus.sample(machine, .converged, failure: failure)
        status.generation = generation
        try await bench.report(status)
        guard machine == Self.machines[0] else { return }
        var protokube = AgentStatus.sample(machine, .converged, agent: "protokube")
        protokube.generation = generation
        try await bench.report(protokube)
    }

    private static let waits = AgentFailure(
        code: "waits-for-operator",
        message: "pods have to leave first",
        hint: "kubectl drain nodes-1"
    )

    @Test func anUpdateSaysWhoFollowsAndWhoDoesNot() async throws {
        var bench = try await Bench.withGeneration()
        for machine in Self.machines {
            try await report(machine, at: 1, bench, failure: machine == "nodes-1" ? Self.waits : nil)
        }
        try await bench.edit("instancegroups nodes", "  nodeLabels:\n", "  nodeLabels:\n    team: blue\n")
        let updated = await bench.run("update cluster demo.example.com --yes")
        #expect(updated.code == 0, "\(updated.text)")
        #expect(
            updated.output.contains(
                """
                Generation 2 is published; 1 machine applies it automatically.
                 * nodes-1 needs attention: [waits-for-operator] pods have to leave first; kubectl drain nodes-1
                """
            ),
            "\(updated.output)"
        )
    }

    /// Right after an update, machines still report that they have converged, but to the previous generation.
    @Test func watchingGoesOnUntilTheGenerationInForceIsFollowed() async throws {
        let bench = try await Bench.withGeneration()
        let watch = "watch cluster demo.example.com --until-converged --timeout 2s"
        for machine in Self.machines { try await report(machine, at: 0, bench) }
        var protokube = AgentStatus.sample(Self.machines[0], .converged, agent: "protokube")
        protokube.generation = 1
        try await bench.report(protokube)
        await bench.refuse(watch, saying: "still runs generation 0, but 1 is current")
        for machine in Self.machines { try await report(machine, at: 1, bench) }
        #expect(await bench.run(watch).code == 0)
    }

    @Test func anUpdateWaitsUntilAllHaveFollowed() async throws {
        var bench = try await Bench.withGeneration()
        let teller = bench
        bench.clock = TestClock { number in
            if number <= 2 { try? await report(Self.machines[number - 1], at: 1, teller) }
        }
        let waited = await bench.run("update cluster demo.example.com --yes --wait 5m")
        #expect(
            waited.code == 0 && waited.output.hasSuffix("Every machine has applied generation 1.\n"),
            "\(waited.text)"
        )
        #expect(waited.notes.contains("waiting: nodes-1 (has not reported)\n"), "\(waited.notes)")
    }

    @Test func anUpdateDoesNotWaitForWhatOnlyAPersonDoes() async throws {
        let bench = try await Bench.withGeneration()
        try await report(Self.machines[0], at: 1, bench)
        try await report("nodes-1", at: 0, bench, failure: Self.waits)
        let waited = await bench.run("update cluster demo.example.com --yes --wait 5m")
        #expect(waited.code == 1 && waited.notes.contains("kubectl drain nodes-1"), "\(waited.text)")
        #expect(await bench.run("update cluster demo.example.com --wait 5m").code == 1)
    }

    /// What `validate` says about one worker, as problems and as warnings.
    private func rows(
        followed: Int,
        settings: Int? = nil,
        age: TimeInterval,
        failure: AgentFailure? = nil
    ) async throws -> (problems: [String], warnings: [String]) {
        let bench = try await Bench.withGeneration()
        let cluster = try await ClusterRepository(store: bench.store).resolved("demo.example.com")
        var observation = ClusterObservation(taken: Date(timeIntervalSince1970: 1_700_000_000))
        observation.generation = (number: 2, since: observation.taken.addingTimeInterval(-age))
        var status = AgentStatus.sample("nodes-1", .converged, failure: failure)
        status.generation = followed
        status.settingsGeneration = settings
        observation.board.reports = [status]
        let validation = ClusterValidation(cluster: cluster, observation: observation)
        return (
            validation.generationProblems().map(\.message),
            (validation.generationWarnings() + validation.agentWarnings()).map(\.message)
        )
    }

    @Test func aMachineThatHasOnlyReadAGenerationLags() async throws {
        let kept = try await rows(followed: 2, settings: 1, age: 600)
        #expect(kept.problems.first?.hasPrefix("runs generation 1, but 2 is current") == true)
    }

    @Test func aMachineThatLagsIsAProblemOnceItShouldHaveFollowed() async throws {
        let followed = try await rows(followed: 2, age: 3600)
        #expect(followed.problems.isEmpty && followed.warnings.isEmpty)
        let early = try await rows(followed: 1, age: 60)
        #expect(early.problems.isEmpty)
        #expect(
            early.warnings == [
                "runs generation 1, but 2 is current: it will be applied automatically; if not: kopslite toolbox"
                    + " exec nodes-1 --name demo.example.com -- nodeup apply"
            ]
        )
        let late = try await rows(followed: 1, age: 600)
        #expect(late.warnings.isEmpty)
        #expect(
            late.problems == [
                "runs generation 1, but 2 is current: [generation-not-followed] it should have been applied by now;"
                    + " kopslite toolbox exec nodes-1 --name demo.example.com -- nodeup apply"
            ]
        )
    }

    @Test func whoNeedsAPersonIsAProblemAtOnceAndOnce() async throws {
        let waits = try await rows(followed: 1, age: 1, failure: Self.waits)
        #expect(waits.problems.count == 1 && waits.warnings.isEmpty)
        #expect(waits.problems[0].hasSuffix("[waits-for-operator] pods have to leave first; kubectl drain nodes-1"))
    }
}

/// Waiting for machines that work, but have not applied the last update.
@Suite("laggards") struct LaggardTests {
    private static let machines = ["control-plane-local-a-1", "nodes-1"]
    private static let update = "update cluster demo.example.com"
    private static let validate = "validate cluster demo.example.com"
    private static let command = "toolbox exec nodes-1 --name demo.example.com -- nodeup apply"

    private static func report(
        _ machine: String,
        at generation: Int,
        _ bench: Bench,
        phase: AgentPhase = .converged,
        failure: AgentFailure? = nil
    ) async throws {
        for agent in machine.hasPrefix("control") ? ["nodeup", "protokube"] : ["nodeup"] {
            var status = AgentStatus.sample(machine, phase, agent: agent, failure: failure)
            status.generation = generation
            try await bench.report(status)
        }
    }

    /// A working cluster whose machines still run the first of two generations; a run of nodeup applies the second.
    private func bench() async throws -> Bench {
        var bench = try await Bench.withGeneration()
        let store = bench
        bench.cloud = TestCloud(
            machines: Self.machines.map { name in
                CloudInventory.Machine(
                    name: name,
                    instanceGroup: String(name.dropLast(2)),
                    role: name.hasPrefix("control") ? .controlPlane : .node,
                    zone: "local-a",
                    address: "10.64.0.2",
                    state: "running"
                )
            },
            outputs: ["nodes-1 nodeup apply": []],
            onExecute: { line in
                if line == "nodes-1 nodeup apply" { try? await Self.report("nodes-1", at: 2, store) }
            }
        )
        bench.kube.nodes = Self.machines.map { name -> JSONValue in
            [
                "metadata": ["name": .string(name), "labels": [:]],
                "status": ["conditions": [["type": "Ready", "status": "True"]]],
            ]
        }
        for machine in Self.machines { try await Self.report(machine, at: 1, bench) }
        try await bench.edit("instancegroups nodes", "  nodeLabels:\n", "  nodeLabels:\n    team: blue\n")
        let updated = await bench.run(Self.update, "--yes")
        try #require(updated.code == 0, "\(updated.text)")
        return bench
    }

    @Test("update and validate name the machine, with the command that makes it follow")
    func named() async throws {
        let bench = try await bench()
        try await Self.report(Self.machines[0], at: 2, bench)
        for line in [Self.update, Self.validate] {
            let result = await bench.run(line)
            #expect(result.code == 0 && Remedy.commands(in: result.text) == [Self.command], "\(result.text)")
        }
        #expect(await bench.run(Self.command).code == 0)
        for line in [Self.update, Self.validate] {
            let result = await bench.run(line)
            #expect(result.code == 0 && Remedy.commands(in: result.text).isEmpty, "\(result.text)")
        }
    }

    @Test("validate --wait waits until every machine has applied the last update, and says for whom")
    func awaited() async throws {
        var bench = try await bench()
        let late = await bench.run(Self.validate, "--wait 1m")
        #expect(late.code == 2 && late.output.contains("runs generation 1, but 2 is current"), "\(late.text)")
        let store = bench
        bench.clock = TestClock { number in
            if number <= 2 { try? await Self.report(Self.machines[number - 1], at: 2, store) }
        }
        let waited = await bench.run(Self.validate, "--wait 10m")
        #expect(waited.code == 0, "\(waited.text)")
        #expect(
            waited.notes == "waiting for control-plane-local-a-1, nodes-1\nwaiting for nodes-1\n",
            "\(waited.notes)"
        )
    }

    @Test("a machine that is still applying the update has not applied it")
    func unfinished() async throws {
        let bench = try await bench()
        try await Self.report(Self.machines[0], at: 2, bench)
        try await Self.report("nodes-1", at: 2, bench, phase: .converging)
        let plain = await bench.run(Self.validate)
        #expect(plain.code == 0 && plain.output.contains("is still applying generation 2"), "\(plain.text)")
        #expect(await bench.run(Self.validate, "--wait 1m").code == 2)
    }

    @Test("validate --wait does not wait for what only a person does")
    func hindered() async throws {
        let bench = try await bench()
        try await Self.report(Self.machines[0], at: 2, bench)
        let failure = AgentFailure(code: "waits-for-operator", message: "m", hint: "kubectl drain nodes-1")
        try await Self.report("nodes-1", at: 1, bench, failure: failure)
        let result = await bench.run(Self.validate, "--wait 10m")
        #expect(result.code == 2 && result.notes.isEmpty && result.output.contains("kubectl drain nodes-1"))
    }
}
