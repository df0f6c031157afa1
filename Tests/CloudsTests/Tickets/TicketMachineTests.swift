// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import Synchronization
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import Update

/// Machines that an update launches, in each cloud that has it do so.
@Suite(.tier(.tickets))
struct TicketMachineTests {
    private func document(in userData: String) throws -> JoinDocument {
        let text = try #require(userData.firstMatch(of: /(?s)<<'JOIN_DOCUMENT'\n(.*?)\nJOIN_DOCUMENT/)?.1)
        return try JoinDocument(verifying: Array(text.utf8), now: Date())
    }

    @Test("a ticket works once, and a successor gets a new one and the old volumes", arguments: TicketJudge.all)
    func tickets(_ judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { bench in
            try await bench.world.run("create cluster \(bench.options)")
            var calls: [Int] = []
            for line in ["update cluster --yes", "update cluster"] {
                try await bench.world.run(line)
                calls.append(bench.world.wire.calls.count)
            }
            let plane = try #require(await bench.machines().first)
            let userData = try await bench.machine(plane).userData
            let first = try document(in: userData)
            #expect(
                String(decoding: first.credentials ?? Data(), as: UTF8.self).contains("secret-of-join")
                    && first.volumes.count == 2
            )
            let keys = try await JoinTicket(of: first, in: bench.world.store).redeem()
            #expect(String(decoding: keys.credentials ?? Data(), as: UTF8.self).contains("secret-of-control-plane"))
            await #expect(throws: Failure.self) { try await JoinTicket(of: first, in: bench.world.store).redeem() }

            let worker = try await bench.machine("nodes-2")
            try await judge.destroy(bench, worker.path)
            try await bench.cloud().deleteMachine(plane, of: CloudWorld.cluster)
            let plan = try await bench.world.run("update cluster")
            #expect(
                plan.contains("machine/nodes-2") && plan.contains("machine/\(plane)") && !plan.contains("volume/"),
                "\(plan)"
            )
            try await bench.converge()
            #expect(try await document(in: bench.machine(plane).userData).volumes == first.volumes)
            await #expect(throws: Failure.self) {
                try await JoinTicket(of: document(in: worker.userData), in: bench.world.store).redeem()
            }

            try await bench.world.run("edit ig nodes --set spec.minSize=1")
            if judge.testDescription != "vsphere" {
                try await bench.world.run("edit cluster --set spec.etcdClusters[0].etcdMembers[0].volumeSize=30")
            }
            try await bench.converge()
            #expect(try await bench.machines() == [plane, "nodes-1"])
            try await bench.world.run("delete cluster --yes")
            print(
                "calls on \(judge.testDescription) to create, plan and delete: \(calls + [bench.world.wire.calls.count])"
            )
            #expect(try await bench.objects() == [])
        }
    }

    @Test(
        "a launch removes its predecessor's reports, but never those of a machine that is there",
        arguments: TicketJudge.all
    )
    func reports(_ judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { bench in
            try await bench.create()
            let store: any StateStore = bench.world.store
            let report = try ClusterLayout(clusterName: CloudWorld.cluster).drift(on: "nodes-2")
            try await store.write(Array("{}".utf8), to: report, when: .always)
            try await judge.destroy(bench, bench.machine("nodes-2").path)
            let cluster = try await bench.repository.resolved(CloudWorld.cluster)
            let late = try UpdatePlanner(UpdateRequest(repository: bench.repository, cluster: cluster), in: bench.world)
            let outdated = try await late.plan()
            try #require(outdated.changes.contains { $0.description == "create machine nodes-2" })

            try await bench.converge()
            #expect(try await store.read(report) == nil)
            try await store.write(Array("{}".utf8), to: report, when: .always)
            let lease = try ClusterLease(of: CloudWorld.cluster, in: bench.repository, bench.world) { _ in }
            try await UpdateApplier(of: outdated) { _ in }.apply(under: lease)
            #expect(try await store.read(report) != nil)
        }
    }

    @Test("a rolling update with a surge is resumed wherever it is killed", arguments: TicketJudge.all)
    func surge(_ judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { plain in
            try await plain.create()
            let (fleet, cloud) = (Fleet(plain.repository, now: Date()), try plain.cloud())
            let seen = Mutex(-1)
            var world = plain.world
            world.fleet = fleet
            world.clock = TestClock { _ in
                // The listing is repeated until the calls have come to rest.
                let count = plain.world.wire.calls.count
                if seen.withLock({ exchange(&$0, with: count) != count }),
                    let found = try? await cloud.machines(of: CloudWorld.cluster)
                {
                    await fleet.adopt(found.filter { $0.state == "running" })
                }
                try? await fleet.tick()
            }
            for _ in 0..<4 { try await world.clock.sleep(for: .seconds(1)) }
            let (roll, count) = (
                "rolling-update cluster --instance-group nodes --yes --post-drain-delay 0s",
                try await plain.objects().count
            )
            for changes in Seeded.isThorough ? Array(0..<200) : [9, 16, 200] {
                let before = try await plain.machines()
                await fleet.kill(after: changes)
                _ = try? await world.run("\(roll) --force")
                let wasKilled = await fleet.isKilled
                await fleet.kill(after: .max)
                let isRecorded = try await plain.repository.rollout(of: CloudWorld.cluster)?.record != nil
                let isUntouched = try await plain.machines() == before
                if wasKilled { try await world.run(isRecorded || isUntouched ? "\(roll) --force" : roll) }
                let after = try await plain.machines()
                #expect(after.count == 3 && Set(after).intersection(before).count == 1, "after \(changes): \(after)")
                #expect(await fleet.peak == 4)
                #expect(await fleet.nodes.keys.sorted() == after, "after \(changes)")
                // What was deleted with a machine may have been cut short.
                if wasKilled { try await plain.world.run("update cluster --yes") }
                #expect(try await plain.world.run("update cluster") == TicketBench.unchanged)
                #expect(try await plain.objects().count == count, "after \(changes)")
                #expect(try await plain.machines() == after)
                guard wasKilled else { break }
            }
        }
    }

    @Test("what no such cloud can do is refused before anything is created", arguments: TicketJudge.all)
    func refusals(_ judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { plain in
            var bench = plain
            try await bench.declare()
            #expect(
                await bench.world.refusal(of: "update cluster --target terraform").contains(
                    "its state would hold the tickets"
                )
            )
            bench.world.variables["AWS_SECRET_ACCESS_KEY"] = "secret-of-node"
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("your own key"))
            bench.world.variables["KOPSLITE_MACHINE_CREDENTIALS"] = nil
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("have no keys for the state store"))
            #expect(try await bench.world.run("update cluster").contains("cannot be launched yet"))
            let part = "spec.additionalUserData[0]"
            try await plain.world.run(
                "edit ig nodes --set \(part).name=a --set \(part).type=text/x-shellscript --set \(part).content=\(String(repeating: "a", count: plain.cloud().userDataLimit * 3 / 4))"
            )
            #expect(await plain.world.refusal(of: "update cluster --yes").contains("spec.additionalUserData: takes"))
            #expect(try await bench.objects() == [])
        }
    }

    @Test("a cluster belongs to its store, and can be deleted when that has lost it", arguments: TicketJudge.all)
    func ownership(_ judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { bench in
            try await bench.create("--node-count 0")
            var other = bench
            other.world.store = MemoryStore(url: "s3://other")
            try await other.declare()
            #expect(
                await other.world.refusal(of: "update cluster --yes").contains(
                    "belong to the cluster of that name in s3://state/team"
                )
            )
            other.world.store = MemoryStore(url: bench.world.store.url)
            try await other.world.run("delete cluster --external --cloud \(judge.testDescription) --yes")
            #expect(try await bench.objects() == [])
        }
    }
}
