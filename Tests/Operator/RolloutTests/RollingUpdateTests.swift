// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import LocalProvider
import NodeBuilders
import StateStore
import TestSupport
import Testing
import Turns

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Machines
@testable import Rollout

/// Rolling updates of a ``Fleet``, which also checks that neither its pods nor etcd get hurt.
@Suite(.tier(.integration)) struct RollingUpdateTests {
    private static let roll = "rolling-update cluster demo.example.com"
    private static let reconcile = "reconcile cluster demo.example.com"
    private static let update = "update cluster demo.example.com"
    private static let controlPlanes = EtcdScene.controlPlanes.map { "\($0)-1" }

    @Test("another runtime replaces every machine, control planes first")
    func runtime() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.declare("containerRuntime: containerd")
        #expect(try await world.succeed(Self.update).contains("nodes: drain and replace 2 machines, 1 at a time"))
        try await world.succeed("\(Self.update) --yes")
        var text = await world.run(Self.roll).text + world.run("get instances demo.example.com").text
        #expect(await world.fleet.log.isEmpty)
        text += await world.run("\(Self.roll) --yes").text + world.run(Self.roll).text
        try expectGolden(text, "rolling-update.txt")
        let names = Self.controlPlanes + ["nodes-1", "nodes-2"]
        #expect(await world.fleet.log == names.flatMap { ["delete \($0)", "launch \($0)"] })
        try await world.expectTidy(workers: 2)
    }

    static let costs = [
        ("  nodeLabels:\n", "  packages: [jq]\n  nodeLabels:\n", "reload 2 machines", "apply"),
        ("  nodeLabels:\n", "  nodeLabels:\n    team: blue\n", "restart services on 2 machines", "apply"),
        (
            "  nodeLabels:\n", "  taints: [\"a=b:NoExecute\"]\n  nodeLabels:\n",
            "restart services on 2 machines, 1 at a time (the taint a=b:NoExecute evicts pods", "apply"
        ),
        (
            "  nodeLabels:\n",
            "  fileAssets: [{name: a, path: /etc/systemd/system/a.service.d/a.conf, content: x}]\n  nodeLabels:\n",
            "restart services on 2 machines", "apply"
        ),
        ("  nodeLabels:\n", "  kubelet: {maxPods: 50}\n  nodeLabels:\n", "restart services on 2 machines", "apply"),
        ("  nodeLabels:\n", "  image: debian-13\n  nodeLabels:\n", "drain and replace 2 machines", "launch"),
    ]

    @Test("machines are disturbed no more than the plan says", arguments: costs.indices)
    func cost(index: Int) async throws {
        let (old, new, step, verb) = Self.costs[index]
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit("ig nodes", old, new.replacing("debian-13", with: LocalProvider.images[1]))
        #expect(try await world.succeed(Self.reconcile).contains("nodes: \(step)"))
        try await world.succeed("\(Self.update) --yes")
        try await world.succeed("\(Self.roll) --yes")
        let log = await world.fleet.log.filter { $0.contains("nodes") && !$0.hasPrefix("delete") }
        #expect(log == ["\(verb) nodes-1", "\(verb) nodes-2"])
        #expect(await !world.fleet.log.contains { $0.hasPrefix("delete control") })
        try await world.expectTidy(workers: 2)
    }

    @Test("containerd restarts for its configuration, but not for another mirror")
    func containerd() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.declare("containerRuntime: containerd")
        try await world.succeed("\(Self.reconcile) --yes")
        let mirrors = "  containerd: {registryMirrors: {docker.io: [\"https://first.example.com\"]}}\n  role:"
        try await world.bench.edit("ig nodes", "  role:", mirrors)
        let text = try await world.succeed(Self.reconcile)
        #expect(text.contains("nodes: restart services on 2 machines") && text.contains("containerd's configuration"))
        try await world.succeed("\(Self.reconcile) --yes")
        try await world.bench.edit("ig nodes", "first.example.com", "second.example.com")
        #expect(try await world.succeed(Self.reconcile).contains("nodes: reload 2 machines"))
    }

    @Test("one machine reloads before the others are told to")
    func firstReload() async throws {
        var world = try await FleetWorld(workers: 3)
        try await world.bench.edit("ig nodes", "  role:", "  packages: [jq]\n  role:")
        let text = try await world.succeed("\(Self.reconcile) --yes")
        #expect(text.contains("\nnodes-1: up to date") && text.contains("\nnodes-2, nodes-3: up to date"), "\(text)")
    }

    @Test("a machine keeps an earlier default image, until its group names another or no longer names one")
    func defaultImage() async throws {
        var world = try await FleetWorld(workers: 1)
        await world.fleet.removePods()
        await world.fleet.pretend("nodes-1", hasImage: "bookworm")
        try await world.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log.isEmpty)
        for (old, new) in [
            ("  role:", "  image: trixie\n  role:"), ("trixie", "bookworm"), ("  image: bookworm\n", ""),
        ] {
            try await world.bench.edit("ig nodes", old, new)
            try await world.succeed("\(Self.update) --yes")
            try await world.succeed("\(Self.roll) --yes")
        }
        #expect(await world.fleet.log.count { $0 == "launch nodes-1" } == 3)
    }

    @Test("no machine is given up for an image that does not exist", arguments: ["/no/such/image", "/etc"])
    func missingImage(path: String) async throws {
        var world = try await FleetWorld(workers: 1)
        try await world.bench.edit("ig nodes", "  role:", "  image: \(path)\n  role:")
        try await world.succeed("\(Self.update) --yes")
        #expect(await world.run("\(Self.roll) --yes").exited(1).text.contains("no root file system"))
        #expect(await world.fleet.log.isEmpty)
    }

    @Test("another minor release drains nodes, and keeps their machines")
    func minor() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit("all", "kubernetesVersion: 1.20.2", "kubernetesVersion: 1.21.14")
        try await world.succeed("\(Self.update) --yes")
        try await world.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log == (Self.controlPlanes + ["nodes-1", "nodes-2"]).map { "apply \($0)" })
    }

    @Test("reconcile adds workers after the control plane, and drains those that it deletes")
    func resizing() async throws {
        var world = try await FleetWorld(workers: 2)
        for (old, new, log) in [(2, 3, "launch nodes-3"), (3, 1, "delete nodes-3")] {
            try await world.bench.edit("ig nodes", "Size: \(old)", "Size: \(new)")
            try await world.bench.edit("all", "kubernetesVersion: 1.20.\(old)", "kubernetesVersion: 1.20.\(old + 1)")
            await world.fleet.clearLog()
            try await world.succeed("\(Self.reconcile) --yes")
            #expect(await Array(world.fleet.log.prefix(3)) == Self.controlPlanes.map { "apply \($0)" })
            #expect(await world.fleet.log.contains(log))
            try await world.expectTidy(workers: new)
        }
        #expect(try await world.succeed(Self.reconcile) == "No changes need to be applied\n")
    }

    @Test(
        "the CLI may be killed before any of its changes: no machine is left cordoned, or replaced twice",
        arguments: [("maxSurge: 1", ["nodes-1b", "nodes-2b"]), ("maxSurge: 1, maxUnavailable: 1", [])]
    )
    func killed(pace: String, successors: [String]) async throws {
        let isThorough = ProcessInfo.processInfo.environment["TEST_THOROUGH"] == "1"
        let groups = successors.isEmpty ? "nodes" : "control-plane-local-a,nodes"
        let line = "\(Self.roll) --yes --force --instance-group \(groups)"
        for changes in stride(from: 1, to: .max, by: isThorough ? 1 : 9) {
            let world = try await FleetWorld(workers: 2, rollingUpdate: pace)
            await world.fleet.kill(after: changes)
            _ = await world.run(line)
            guard await world.fleet.isKilled else { return #expect(changes > 20) }
            await world.fleet.kill(after: .max)
            try await world.succeed(line)
            let launched = await world.fleet.log.filter { $0.hasPrefix("launch") }.map { String($0.dropFirst(7)) }
            if successors.isEmpty {
                #expect(launched.map { $0.prefix(7) }.sorted() == ["nodes-1", "nodes-2"], "after \(changes)")
            } else {
                #expect(launched == [Self.controlPlanes[0]] + successors, "after \(changes)")
            }
            #expect(await world.fleet.peak == 6, "after \(changes)")
            try await world.expectTidy(workers: 2, "after \(changes)")
        }
    }

    @Test("a bad generation stops at the first machine, and a revert heals that")
    func badGeneration() async throws {
        var world = try await FleetWorld(workers: 3, rollingUpdate: "maxUnavailable: 3")
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {featureGates: {Bogus: \"true\"}}\n  role:")
        for line in [Self.reconcile, Self.roll] {
            let result = await world.run("\(line) --yes").exited(1)
            #expect(
                result.notes.contains("nodes-1 has failed to apply generation 3: [kubelet-unhealthy]")
                    && result.notes.contains("the last generation that worked: kopslite revert 1 "),
                "\(result.text)"
            )
        }
        try await world.succeed("revert 2 --name demo.example.com --yes")
        try await world.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log == ["apply nodes-1", "apply nodes-1"])
        try await world.expectTidy(workers: 3)
    }

    @Test("no machine is replaced while the change of an add-on is stopped")
    func stoppedAddon() async throws {
        var world = try await FleetWorld(workers: 2)
        try await world.bench.edit(
            "ig nodes",
            "  nodeLabels:\n",
            "  image: \(LocalProvider.images[1])\n  nodeLabels:\n"
        )
        try await world.succeed("\(Self.update) --yes")
        let generation = try await world.bench.repository.generations(of: "demo.example.com").current()
        let verdict: JSONValue = ["reason": "pod a crashes", "log": [], "workingGeneration": 1, "isTakenBack": false]
        world.fleet.api["configmaps"] = [try await generation.inventory(ofProxyWith: verdict)]
        for line in [Self.reconcile, Self.roll] {
            let result = await world.run("\(line) --yes").exited(1)
            #expect(result.notes.contains("has been stopped, since pod a crashes"), "\(result.text)")
        }
        #expect(await world.fleet.log.isEmpty)
    }

    @Test("a budget that cannot be met is named with the pod, and nothing is deleted")
    func budget() async throws {
        let world = try await FleetWorld(workers: 2, rollingUpdate: "maxSurge: 1")
        await world.fleet.require(available: 3)
        let result = await world.run("\(Self.roll) --yes --force --instance-group-roles node --drain-timeout 5s")
        try expectGolden(result.text, "rolling-update-budget.txt")
        #expect(await world.fleet.log == ["launch nodes-1b"])
        #expect(await world.fleet.nodes.values.allSatisfy { !$0.isCordoned })
        // The extra machine belongs to the cluster until the update ends.
        #expect(try await world.succeed(Self.update) == "No changes need to be applied\n")
        #expect(
            await world.run("validate cluster demo.example.com").exited(0).output.contains(
                "is not finished; it stopped"
            )
        )
        try await world.succeed("\(Self.roll) --abort --yes")
        try await world.expectTidy(workers: 2)
    }

    @Test("an operator's own cordon stays, and kops' annotation replaces one machine once")
    func annotated() async throws {
        let world = try await FleetWorld(workers: 3)
        await world.fleet.edit("nodes-2") { $0.annotations[NodeDrain.needsUpdate] = "" }
        await world.fleet.edit("nodes-2") { $0.isCordoned = true }
        for _ in 0..<2 { try await world.succeed("\(Self.roll) --yes") }
        #expect(await world.fleet.log == ["delete nodes-2", "launch nodes-2"])
        #expect(await world.fleet.nodes["nodes-2"]?.isCordoned == true)
    }

    @Test("a second operator cannot run at the same time, but can pause and then resume")
    func twoOperators() async throws {
        var world = try await FleetWorld(workers: 2)
        var other = world
        other.author = "other@laptop"
        // The first operator is alive, and so renews the lease while the second waits.
        other.clock = TestClock { [bench = world.bench] _ in
            guard let key = try? ClusterLayout(clusterName: Fleet.cluster).rollout(),
                var record = try? await bench.repository.rollout(of: Fleet.cluster)?.record
            else { return }
            record.holder?.renewed += 1
            _ = try? await bench.repository.store.write(encodeForStore(record), to: key, when: .always)
        }
        world.clock = TestClock { [other] number in
            try? await other.fleet.tick()
            guard number == 1 else { return }
            await other.run("\(Self.roll) --yes").expectRefusal("test@host is running a rolling update")
            #expect(await other.run("\(Self.roll) --pause").exited(0).output.contains("test@host will pause"))
        }
        #expect(try await world.succeed("\(Self.roll) --yes --force").contains("Rolling update paused"))
        #expect(await world.fleet.log.count == 2)
        other.clock = TestClock { [fleet = world.fleet] _ in try? await fleet.tick() }
        try await other.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log.count == 10)
    }

    @Test("whoever has lost the lease stops before the next step")
    func fenced() async throws {
        let world = try await FleetWorld(workers: 1)
        let slow = try await RolloutLease(of: Fleet.cluster, in: world.bench.repository, world) { _ in }
        _ = try await RolloutLease(of: Fleet.cluster, in: world.bench.repository, world) { _ in }
        await #expect(throws: CommandFailure.self) { try await slow.change { _ in } }
    }

    @Test("hooks surround each turn, a failing one stops the update, and so does the operator's no")
    func hooksAndQuestions() async throws {
        var world = try await FleetWorld(workers: 2)
        let line = "\(Self.roll) --yes --force --instance-group nodes --pre-hook pre --post-hook post --interactive"
        world.hookStatus = 3
        await world.run(line).expectRefusal("the hook pre failed for nodes-1 with status 3")
        #expect(await world.fleet.log.isEmpty)
        (world.hookStatus, world.answer) = (0, "n")
        #expect(try await world.succeed(line).contains("Continue? (Y)es, (N)o, (A)lwaysYes: [Y] Rolling update paused"))
        #expect(world.hooks.all == ["pre nodes-1 replace", "pre nodes-1 replace", "post nodes-1 replace"])
    }

    @Test("with a surge of three, ten workers take four rounds instead of ten, and one launch each")
    func surge() async throws {
        var ticks: [Int] = []
        for surge in [0, 3] {
            var world = try await FleetWorld(
                workers: 10,
                rollingUpdate: "maxSurge: \(surge), maxUnavailable: \(surge == 0 ? 1 : 0)"
            )
            await world.fleet.removePods()
            try await world.bench.edit("ig nodes", "  role:", "  image: \(LocalProvider.images[1])\n  role:")
            try await world.succeed("\(Self.update) --yes")
            let start = await world.fleet.ticks
            try await world.succeed("\(Self.roll) --yes --instance-group nodes")
            ticks.append(await world.fleet.ticks - start)
            #expect(await world.fleet.log.count == 20)
            #expect(await world.fleet.peak == 13 + surge)
            try await world.expectTidy(workers: 10)
        }
        #expect(ticks == [10, 4].map { $0 * Fleet.bootTicks })
    }

    @Test("machines are told to leave kubelet's settings to their turn, until the update is aborted")
    func holds() async throws {
        var world = try await FleetWorld(workers: 3)
        try await world.bench.edit("ig nodes", "  role:", "  kubelet: {maxPods: 50}\n  role:")
        world.answer = "n"
        try await world.succeed("\(Self.reconcile) --yes --interactive")
        let held = await world.fleet.nodes.filter { $1.annotations.keys.contains(TrialNode.holdAnnotation) }
        #expect(held.keys.sorted() == ["nodes-2", "nodes-3"])
        #expect(held.values.allSatisfy { $0.annotations.keys.contains(TrialNode.holdEndAnnotation) })
        try await world.succeed("\(Self.roll) --abort --yes")
        for name in held.keys { #expect(await world.fleet.nodes[name]?.annotations[TurnCall.annotation] == "released") }
        try await world.expectTidy(workers: 3)
    }

    @Test("validate --count starts over after a failure")
    func count() async throws {
        var world = try await FleetWorld(workers: 1)
        world.clock = TestClock { [fleet = world.fleet] number in
            if number == 1 { await fleet.stop(machine: "nodes-1", of: Fleet.cluster) }
            if number == 2 { await fleet.start(machine: "nodes-1", of: Fleet.cluster) }
        }
        let result = await world.run("validate cluster demo.example.com --wait 5m --count 2 --interval 7s")
        #expect(result.code == 0 && result.notes.ranges(of: "valid 1 of 2 times").count == 2, "\(result.text)")
    }

    @Test("there are pauses only on request")
    func pauses() async throws {
        let world = try await FleetWorld(workers: 1)
        await world.fleet.removePods()
        for (options, seconds) in [
            ("--fail-on-drain-error=true", 0), ("--post-drain-delay 2s --node-interval=3s", 5),
            ("--validate-count 2", 10),
        ] {
            let start = await world.fleet.ticks
            try await world.succeed("\(Self.roll) --yes --force --instance-group nodes \(options)")
            #expect(await world.fleet.ticks - start == Fleet.bootTicks + 2 * seconds)
        }
    }

    @Test("successors belong to the cluster, and the next surge gives the first names back")
    func twins() async throws {
        let world = try await FleetWorld(workers: 1, rollingUpdate: "maxSurge: 1")
        for (old, new) in [("nodes-1", "nodes-1b"), ("nodes-1b", "nodes-1")] {
            await world.fleet.clearLog()
            try await world.succeed("\(Self.roll) --yes --force --instance-group nodes")
            #expect(try await world.succeed("\(Self.reconcile) --yes").hasPrefix("No changes"))
            #expect(await world.fleet.log == ["launch \(new)", "delete \(old)"])
        }
    }

    @Test("a successor that fails costs no machine, and goes away after a revert")
    func badSuccessor() async throws {
        var world = try await FleetWorld(workers: 3, rollingUpdate: "maxSurge: 3")
        let bad = "  image: \(LocalProvider.images[1])\n  kubelet: {featureGates: {Bogus: \"true\"}}\n  role:"
        try await world.bench.edit("ig nodes", "  role:", bad)
        await world.run("\(Self.reconcile) --yes").expectRefusal("nodes-1b has failed to apply")
        try await world.succeed("revert 2 --name demo.example.com --yes")
        try await world.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log == ["launch nodes-1b", "delete nodes-1b"])
        try await world.expectTidy(workers: 3)
    }

    /// A cluster whose only worker has a successor, and cannot be drained.
    private func stuckSurge() async throws -> FleetWorld {
        let world = try await FleetWorld(workers: 1, rollingUpdate: "maxSurge: 1")
        await world.fleet.require(available: 3)
        #expect(await world.run("\(Self.roll) --yes --force --instance-group nodes --drain-timeout 2s").code == 1)
        await world.fleet.require(available: 0)
        await world.fleet.clearLog()
        return world
    }

    @Test("a successor is listed beside its predecessor")
    func listedSuccessor() async throws {
        let text = try await stuckSurge().succeed("get instances demo.example.com")
        #expect(text.contains(/\nnodes-1\t+NeedsUpdate.*\nnodes-1b\t+Extra/), "\(text)")
    }

    @Test("a run for other groups leaves a surge to the next run")
    func otherGroups() async throws {
        let world = try await stuckSurge()
        try await world.succeed("\(Self.roll) --yes --cloudonly --instance-group-roles control-plane")
        #expect(await world.fleet.log.isEmpty)
        try await world.succeed("\(Self.roll) --yes")
        #expect(await world.fleet.log == ["delete nodes-1"])
        try await world.expectTidy(workers: 1)
    }

    @Test("an abort keeps the twin that works")
    func abortBesideBrokenMachine() async throws {
        let world = try await stuckSurge()
        await world.fleet.stop(machine: "nodes-1", of: Fleet.cluster)
        try await world.succeed("\(Self.roll) --abort --yes")
        #expect(await world.fleet.log == ["delete nodes-1"])
    }

    @Test("a successor that is deleted by hand does not come back by itself")
    func deletedSuccessor() async throws {
        let world = try await stuckSurge()
        try await world.succeed("delete instance nodes-1b --name demo.example.com --yes")
        #expect(try await world.succeed(Self.update) == "No changes need to be applied\n")
    }

    @Test("neither lost addresses nor an old record cost a successor its place")
    func forgottenSuccessor() async throws {
        let world = try await stuckSurge()
        try await world.succeed("\(Self.roll) --yes")
        await world.fleet.clearLog()
        try await world.bench.store.remove(try ClusterLayout(clusterName: Fleet.cluster).addresses(), when: .always)
        let dead = try await RolloutLease(of: Fleet.cluster, in: world.bench.repository, world) { _ in }
        try await dead.change { ($0.turns["nodes-1"], $0.leaving) = (.init(step: .launching), ["nodes-1b"]) }
        try await world.succeed("\(Self.reconcile) --yes")
        #expect(await world.fleet.log.isEmpty)
        try await world.expectTidy(workers: 1)
    }

    @Test("update drains the workers that it deletes, and deletes none whose pods cannot leave")
    func scalingDown() async throws {
        var world = try await FleetWorld(workers: 3)
        try await world.bench.edit("ig nodes", "Size: 3", "Size: 2")
        #expect(try await world.succeed(Self.update).contains("1. machine/nodes-3: drained"))
        await world.fleet.require(available: 3)
        await world.run("\(Self.update) --yes").expectRefusal("on nodes-3 cannot be evicted")
        #expect(await world.fleet.nodes["nodes-3"]?.isCordoned == false)
        await world.fleet.require(available: 2)
        try await world.succeed("\(Self.update) --yes")
        try await world.expectTidy(workers: 2)
    }

    @Test("a group can shrink and be replaced at once")
    func shrinkingWithSurge() async throws {
        var world = try await FleetWorld(workers: 3, rollingUpdate: "maxSurge: 1")
        try await world.bench.edit("ig nodes", "Size: 3", "Size: 2")
        try await world.declare("containerRuntime: containerd")
        try await world.succeed("\(Self.reconcile) --yes --validation-timeout 20s")
        #expect(await world.fleet.machines.values.allSatisfy { $0.config?.containerRuntime == .containerd })
        try await world.expectTidy(workers: 2)
    }

    @Test("an old record does not get a running machine deleted, and an abort does not rely on a dead holder")
    func oldRecord() async throws {
        let world = try await FleetWorld(workers: 2)
        let dead = try await RolloutLease(of: Fleet.cluster, in: world.bench.repository, world) { _ in }
        try await dead.change { $0.turns["nodes-1"] = .init(step: .deleting) }
        #expect(try await world.succeed("\(Self.roll) --abort --yes").hasSuffix("Rolling update aborted.\n"))
        #expect(await world.fleet.log.isEmpty)
        try await world.expectTidy(workers: 2)
    }

    @Test("a control plane that is down is replaced first, and a forgotten cordon is lifted")
    func brokenFirst() async throws {
        let world = try await FleetWorld(workers: 2)
        await world.fleet.stop(machine: Self.controlPlanes[2], of: Fleet.cluster)
        try await world.succeed("\(Self.roll) --yes --force --instance-group-roles master")
        #expect(await world.fleet.log.first == "delete \(Self.controlPlanes[2])")
        try await NodeDrain(api: world.fleet.api).cordon("nodes-2")
        try await world.succeed("\(Self.roll) --yes")
        try await world.expectTidy(workers: 2)
    }

    @Test("bad input is refused by name")
    func badInput() async throws {
        var world = try await FleetWorld(workers: 2)
        for (options, message) in [
            ("--instance-group gone", "has no published instance group gone"), ("--pause", "no unfinished rolling"),
            ("--instance-group-roles gateway", "is not a role"), ("--abort --yes", "no unfinished rolling"),
            ("--fail-on-validate-error=false", "always stops at an error"),
            ("--instance-group ,", "cannot be empty"), ("--instance-group-roles ,", "cannot be empty"),
        ] {
            #expect(
                await world.run("\(Self.roll) \(options)").exited(options.hasPrefix("--fail-on") ? 0 : 1).notes
                    .contains(message),
                "\(options)"
            )
        }
        let shown = await world.run("get ig nodes --name demo.example.com -o yaml").exited(0).output
        for (settings, message) in [
            ("maxSurge: 3", "maxSurge: 3 is more than the group has"), ("maxSurge: 0, maxUnavailable: 0%", "both 0"),
            ("maxUnavailable: -1", "is not a number of machines"), ("maxSurge: 200%", "is not a number of machines"),
        ] {
            world.bench.files["bad.yaml"] = shown.replacing("  role:", with: "  rollingUpdate: {\(settings)}\n  role:")
            await world.bench.refuse("replace -f bad.yaml", saying: message)
        }
    }

    @Test("reconcile fails on an invalid cluster, also when there is nothing to change")
    func invalid() async throws {
        let world = try await FleetWorld(workers: 2)
        try await world.fleet.api.delete("/api/v1/nodes/nodes-1")
        let result = await world.run("\(Self.reconcile) --yes --validation-timeout 3s").exited(1)
        #expect(result.output.hasPrefix("No changes") && result.notes.contains("is not valid"), "\(result.text)")
    }

    @Test("validate tolerates as many unready workers as it is told to")
    func unready() async throws {
        let world = try await FleetWorld(workers: 2)
        let line = "validate cluster demo.example.com --max-unready-nodes 1"
        await world.fleet.stop(machine: "nodes-1", of: Fleet.cluster)
        let errors = { (text: String) in text.split(separator: "VALIDATION ERRORS").dropFirst().joined() }
        #expect(await !errors(world.run(line).exited(0).output).contains("nodes-1"))
        await world.fleet.stop(machine: "nodes-2", of: Fleet.cluster)
        #expect(await errors(world.run(line).exited(2).output).contains("nodes-1"))
    }
}
