// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import StateStore
import Synchronization
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover

/// What has to hold for the takeover of any cluster.
extension KopsScene {
    func takeOverAndDelete() async throws {
        let (before, objects) = (try await account.state(), try await lasting())
        let plan = try await succeed(adopt)
        #expect(plan.hasPrefix(TakeoverPlan.caution) && plan.contains("could all be read"), "\(plan)")
        #expect(try await account.state() == before, "the plan only reads")
        #expect(try await stored() == [])

        let digest = try #require(plan.firstMatch(of: /--expect-plan (\w+)/)?.1, "\(plan)")
        #expect(try await succeed("\(adopt) --yes --expect-plan \(digest)").contains("kopslite runs the control plane"))
        #expect(await machines.replicas["aws-node-termination-handler"] == 0)
        #expect(try await succeed("update cluster") == "No changes need to be applied\n")
        for line in ["delete cluster --yes", "upgrade cluster --yes", "create keypair kubernetes-ca"] {
            let result = await run(line)
            #expect(result.code != 0 && result.text.contains("can still be given back"), "\(line): \(result.text)")
        }

        #expect(try await succeed("adopt cluster --commit").contains("Must specify --yes"))
        let leftOfKops = try await succeed("adopt cluster --commit --yes")
        #expect(leftOfKops.contains("in clear"))
        #expect(try await before.filter { $0.contains(" kubernetes.io/role/") }.isSubset(of: account.state()))
        try await expectCommitted()
        #expect(await run("adopt cluster --abandon --yes").exited(1).text.contains("cannot be given back"))

        try await replaceWorkers()
        #expect(try await objects.subtracting(lasting()).filter { !$0.hasPrefix("kops-controller-") } == [])

        try await succeed("delete cluster --yes")
        let left = try await bench.left(withParts: true)
        #expect(left.count { $0.hasPrefix("vol-") } == objects.count { $0.hasPrefix("vol-") }, "kops' volumes stay")
        #expect(left.filter { !objects.contains($0) || !leftOfKops.contains($0) } == [])
    }

    func replaceWorkers() async throws {
        for worker in try await record?.progress.hold?.workers ?? [] {
            try await bench.client.call(.ec2, "TerminateInstances", ["InstanceId": [.string(worker)]])
        }
        try await succeed("update cluster --yes")
        #expect(try await record?.step == .finished)
        #expect(try await succeed("update cluster") == "No changes need to be applied\n")
    }

    func expectCommitted() async throws {
        #expect(try await record?.step == .committed)
        #expect(await machines.replicas == ["coredns": 2])
        #expect(try await kops["config"].bytes() == nil)
        #expect(try await succeed("update cluster") == "No changes need to be applied\n")
    }

    /// Abandons a switch that was killed before a write, or else a finished one.
    func abandon(killedBefore fatal: String?) async throws {
        let before = try await account.state()
        let result = await run("\(adopt) --yes") { if $0 == fatal { throw CancellationError() } }
        try #require((result.code == 0) == (fatal == nil), "\(result.text)")
        let hasServed = await machines.isRestored
        #expect(
            try await succeed("adopt cluster --abandon").contains(hasServed ? "loses every write" : "loses no write")
        )
        try await succeed("adopt cluster --abandon --yes")
        try await expectBack(to: before, keepsVolumes: machines.isRestored, after: fatal)
    }

    /// Our volumes stay parked if they have writes that kops' lack.
    func expectBack(to before: Set<String>, keepsVolumes: Bool = true, after fatal: String? = nil) async throws {
        let (after, comment) = (try await account.state(), Comment(rawValue: fatal ?? "after the switch"))
        let parked = Set(
            after.subtracting(before).filter { $0.contains(" Name=parked/") }.map { $0.prefix { $0 != " " } }
        )
        let volumes = before.count { $0.contains(/\sName=.*\.etcd-/) }
        #expect(parked.count == (keepsVolumes ? volumes : 0), comment)
        #expect(after.symmetricDifference(before).filter { !parked.contains($0.prefix { $0 != " " }) } == [], comment)
        #expect(try await stored() == [], comment)
        #expect(await machines.kopsServes, comment)
        #expect(await machines.pods == [], comment)
        #expect(await !machines.replicas.values.contains(0), comment)
    }

    /// Runs a command again and again, each time killed before the first write that it has not yet been killed before.
    func killBeforeEachWrite(of line: String) async throws -> Int {
        let fatal = Mutex<Set<String>>([])
        while true {
            let kills = fatal.withLock { $0.count }
            let seen = Mutex<[String: Int]>([:])
            let result = await run(line) { write in
                // Names of attempts, machines and backups differ between runs.
                let kind = try await "\(record?.step.rawValue ?? "") \(write.replacing(/[0-9a-f]{8,}|\d+/, with: ""))"
                let number = seen.withLock { exchange(&$0[kind, default: 0], with: 0) }
                seen.withLock { $0[kind] = number + 1 }
                if fatal.withLock({ $0.insert("\(kind) \(number)").inserted }) { throw CancellationError() }
            }
            guard fatal.withLock({ $0.count }) == kills else { continue }
            // The last write of giving a cluster back finds nothing left to remove.
            let isOver = try await stored() == [] && line.contains("--abandon")
            try #require(result.code == 0 || isOver, "after \(kills) kills: \(result.text)")
            print(
                "measured: \(line.split(separator: " ").filter { $0.contains(/^--(yes|commit|abandon)/) }) was killed \(kills) times"
            )
            return kills
        }
    }

    func expectRefusal(_ reasons: [String]) async throws {
        let (before, result) = (try await account.state(), await run("\(adopt) --yes"))
        #expect(result.code != 0 && reasons.allSatisfy(result.text.contains), "\(result.text)")
        #expect(try await account.state() == before)
        #expect(try await stored() == [])
    }

    private func lasting() async throws -> Set<String> {
        let disks = try await Set(
            account.state().filter { $0.contains(".etcd-") }.map { String($0.prefix { $0 != " " }) }
        )
        return try await Set(
            bench.left().filter { !$0.hasPrefix("i-") && (!$0.hasPrefix("vol-") || disks.contains($0)) }
        )
    }

    private func stored() async throws -> [StoreKey] { try await bench.store.list(StoreKey(parts: [account.cluster])) }
}
