// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import TestSupport
import Testing

@testable import CommandTesting

/// Rolling updates against moto, of a ``Fleet`` that checks that neither its pods nor etcd get hurt.
@Suite(.tier(.aws))
struct AWSRollingUpdateTests {
    /// Each look at a cluster that does not get ready costs real calls.
    private static let patience = "--validation-timeout 20s --drain-timeout 20s"
    private static let roll = "rolling-update cluster --yes \(patience)"
    private static let workers = "\(roll) --force --instance-group nodes"

    /// Aborts a surge that could not terminate its machine.
    private static func leaveDetached(in world: AWSFleetWorld) async throws {
        world.bench.wire.inject(AWSWire.Faults(denied: "TerminateInstances"))
        #expect(await world.run(workers).code != 0)
        world.bench.wire.inject(AWSWire.Faults())
        let output = try await world.succeed("rolling-update cluster --abort --yes")
        #expect(output.contains("keeps running outside of its group"))
    }

    /// A dump changes nothing, and lacks only the logs.
    private static func dump(_ world: AWSFleetWorld, of machines: Set<String>) async throws {
        let file = NSTemporaryDirectory() + "dump-\(UUID()).tar"
        defer { try? FileManager.default.removeItem(atPath: file) }
        _ = world.bench.wire.takeCalls()
        let result = await world.run("toolbox dump --out \(file)")
        try #require(result.code == 0, "\(result.text)")
        #expect(world.bench.wire.takeCalls().filter(AWSWire.isWrite) == [])
        #expect(!result.notes.contains("missing: "), "\(result.text)")
        let archive = try Data(contentsOf: URL(fileURLWithPath: file))
        let parts = ["plan.txt", "validation.txt", "nodes.json", "cloud.json", "vpc-", "Linux version"]
        let logs = machines.flatMap { ["machines/\($0)/console.log", "/nodes/\($0)/proxy/logs/kopslite/agents.log"] }
        for part in parts + logs {
            let isFound = archive.range(of: Data(part.utf8)) != nil
            #expect(isFound, "\(part)")
        }
    }

    @Test("machines are replaced only when they have to be, and drained before their groups let them go")
    func changes() async throws {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 2)
            try await world.edit("ig nodes", "role: Node", "role: Node\n  kubelet: {maxPods: 50}")
            try await world.succeed("reconcile cluster --yes \(Self.patience)")
            #expect(await world.verbs == ["apply", "apply"])

            try await world.idle()
            try await world.edit("ig nodes", "role: Node", "role: Node\n  machineType: m5.large\n  rootVolumeSize: 50")
            let reason = "it was launched with a different disk and machine type"
            let step = "nodes: drain and replace 2 machines, 1 at a time, with 1 extra machine (\(reason))"
            #expect(try await world.succeed("reconcile cluster").contains(step))
            // As when a template has not been applied, the generation is ahead of the groups.
            bench.wire.inject(AWSWire.Faults(denied: "CreateLaunchTemplateVersion"))
            #expect(await world.run("update cluster --yes").code != 0)
            bench.wire.inject(AWSWire.Faults())
            await world.run(Self.roll).expectRefusal("instance group nodes does not launch its machines as")
            try await world.succeed("update cluster --yes")
            #expect(try await world.succeed("get instances").ranges(of: reason).count == 2)
            let old = await world.machines(.node).sorted()
            try await world.succeed("\(Self.roll) --pre-hook pre --post-hook post")
            #expect(await world.verbs == ["launch", "delete", "launch", "delete"])
            let new = await world.fleet.log.filter { $0.hasPrefix("launch") }.map { $0.dropFirst(7) }
            #expect(world.hooks.all == zip(old, new).flatMap { ["pre \($0) ", "post \($0) \($1)"] })
            #expect(try await !world.succeed("get instances").contains("NeedsUpdate"))

            try await world.idle()
            try await world.edit("ig nodes", "Size: 2", "Size: 1")
            #expect(try await world.succeed("update cluster --yes").contains("drain i-"))
            #expect(await world.verbs == ["delete"])
            try await world.expectTidy(workers: 1)

            try await world.idle()
            await world.fleet.removePods()
            let worker = try #require(await world.machines(.node).first)
            try await world.succeed("delete instance \(worker) --yes")
            #expect(await world.verbs == ["delete", "launch"])

            try await Self.leaveDetached(in: world)
            try await world.succeed("create ig more --edit=false")
            let lines = try await world.succeed("delete instancegroup nodes --yes").split(separator: "\n")
            let order = ["drain i-", "delete autoscaling-group", "delete instance i-"].map { start in
                lines.firstIndex { $0.hasPrefix(start) } ?? -1
            }
            #expect(order[0] >= 0 && order[0] < min(order[1], order[2]), "\(lines)")
            #expect(await !world.fleet.machines.values.contains { $0.found.instanceGroup == "nodes" })
        }
    }

    @Test("a private cluster's control planes are replaced one at a time, then its workers, although listings lag")
    func upgrade() async throws {
        try await AWSBench.run { bench in
            let shape = "--topology private --bastion"
            let world = try await AWSFleetWorld(bench, zones: ["a", "b", "c"], workers: 3, options: shape)
            let (controlPlanes, workers) = await (world.machines(.controlPlane), world.machines(.node))
            let instances = try await bench.left().filter { $0.hasPrefix("i-") }
            let bastions = Set(instances).subtracting(controlPlanes).subtracting(workers)
            try await Self.dump(world, of: controlPlanes.union(workers))
            try await world.succeed("upgrade cluster --to 1.21.14 --yes \(Self.patience)")
            let deleted = await world.fleet.log.filter { $0.hasPrefix("delete") }.map { String($0.dropFirst(7)) }
            #expect(Set(deleted.prefix(3)) == controlPlanes && Set(deleted.dropFirst(3)) == workers)
            try await world.expectTidy(workers: 3)

            try await world.edit("ig nodes", "role: Node", "role: Node\n  rollingUpdate: {maxSurge: 2}")
            try await world.succeed("update cluster --yes")
            try await world.idle()
            bench.wire.inject(AWSWire.Faults(lag: 2))
            let output = try await world.succeed(Self.workers)
            #expect(output.ranges(of: "replaced by i-").count == 3, "\(output)")
            #expect(await world.fleet.peak == 8)
            try await world.expectTidy(workers: 3)

            bench.wire.inject(AWSWire.Faults())
            let refused = await world.run("\(Self.roll) --force --instance-group bastions").exited(1)
            #expect(refused.notes.contains("terminate a bastion in the cloud"), "\(refused.text)")
            let left = try await bench.left()
            #expect(bastions.count == 1 && bastions.isSubset(of: left))
            #expect(try await world.succeed("update cluster") == "No changes need to be applied\n")
            // Past the simulated machines, which object to losing their pods and their quorum.
            try await world.bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("a resumed update deletes no machine whose successor has frozen during its trial")
    func frozenSuccessor() async throws {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 2)
            await world.fleet.pretend(trials: Fleet.Trials(ticks: 16, killsAtEarlyDrain: true))
            #expect(await world.run(Self.workers).code != 0)
            let drained = try #require(await world.fleet.drainedEarly.first)
            await world.fleet.freezeTrials()
            await world.fleet.pretend(trials: Fleet.Trials(ticks: 16))
            await world.fleet.kill(after: .max)
            let result = await world.run("\(Self.roll) --instance-group nodes")
            #expect(result.code == 1, "\(result.text)")
            #expect(await world.verbs == ["launch", "delete", "launch"])
            #expect(await world.fleet.nodes[drained]?.isCordoned == false)
        }
    }

    @Test("the CLI may be killed before any of its changes, and a detached machine is never forgotten")
    func killed() async throws {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 1)
            await world.fleet.removePods()
            let isThorough = ProcessInfo.processInfo.environment["TEST_THOROUGH"] == "1"
            let line = "\(Self.roll) --force --post-hook post"
            for changes in stride(from: isThorough ? 1 : 5, to: .max, by: isThorough ? 1 : 4) {
                let old = await world.fleet.machines.keys
                await world.fleet.clearLog()
                await world.fleet.kill(after: changes)
                _ = await world.run(line)
                let isKilled = await world.fleet.isKilled
                await world.fleet.kill(after: .max)
                if isKilled { try await world.succeed(line) }
                #expect(await world.verbs == ["delete", "launch", "launch", "delete"], "after \(changes)")
                #expect(old.allSatisfy { name in world.hooks.all.contains { $0.hasPrefix("post \(name)") } })
                try await world.expectTidy(workers: 1, "after \(changes)")
                if !isKilled { break }
            }

            try await Self.leaveDetached(in: world)
            #expect(try await world.succeed("get instances").contains("Detached"))
            #expect(try await world.succeed("update cluster") == "No changes need to be applied\n")
            try await world.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }
}
