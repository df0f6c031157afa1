// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Update

/// Whom an operator believes about which state is the newest.
@Suite struct ReplayTests {
    private let name = "demo.example.com"
    private let update = "update cluster demo.example.com --yes"
    private let rotation = "create keypair node-reader --name demo.example.com --force"

    @Test func anotherGenerationWithTheSameNumberIsNotSignedAgain() async throws {
        try await Bench.withOwnKeyring { bench in
            let (old, first) = (await bench.store.objects, try await bench.repository.standing(of: name))
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            try await bench.succeed(update)
            await bench.store.restore(old)
            try await GenerationWriter(
                store: bench.store,
                keyring: bench.repository.currentKeyring(of: name),
                author: "other"
            )
            .publish(objects: first.generation?.objects() ?? [:], over: first.place, message: "fork", now: bench.now)
            await bench.refuse(update, saying: "no longer has generation 2")
            await bench.refuse(rotation, saying: "is not the one already followed")
        }
    }

    @Test func anOldSecretIsNotSealedAgain() async throws {
        var bench = try await Bench.withGeneration()
        let key = try ClusterLayout(clusterName: name).secret("file-login", for: .node)
        var old: [UInt8] = []
        for text in ["revoked", "current"] {
            old = try await bench.store.read(key)?.bytes ?? []
            bench.files["secret"] = text
            for line in ["create secret login -f secret --name \(name) --force", update] {
                try await bench.succeed(line)
            }
        }
        try await bench.store.write(old, to: key, when: .always)
        await bench.refuse(rotation, saying: "was written before generation 3")
        #expect(try await bench.store.read(key)?.bytes == old)
    }

    @Test(arguments: ["nodes-1", TestMachine.name])
    func onlyAControlPlaneProvesARollback(machine: String) async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.report(.sample(TestMachine.name, .converged))
            var status = AgentStatus.sample(machine, .converged)
            (status.generation, status.role) = (1000, .controlPlane)
            try await bench.report(status)
            let text = await bench.run(update).exited(machine == "nodes-1" ? 0 : 1).text
            #expect(text.contains(machine == "nodes-1" ? "publish generation 1001" : "--accept-rollback"))
        }
    }

    @Test func specsThatAreSwappedBetweenReadsAreRefused() async throws {
        var bench = try await Bench.withGeneration()
        let request = UpdateRequest(repository: bench.repository, cluster: try await bench.repository.resolved(name))
        try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
        let update = try UpdatePlanner(request, in: bench)
        let failure = await #expect(throws: CommandFailure.self) { _ = try await update.plan() }
        #expect(failure?.description.hasPrefix("the specs of \(name) changed while they were being read") == true)
    }

    @Test func aDamagedMemoryIsNotAnEmptyOne() async throws {
        try await Bench.withOwnKeyring { bench in
            let id = try await bench.repository.currentKeyring(of: name).key(of: .admin).id
            let path = "\(bench.keyringDirectory ?? "")/\(name)/\(id).seen.json"
            try PrivateFile(path).write([], isNew: false)
            await bench.refuse(update, saying: "seen.json is damaged")
            try FileManager.default.removeItem(atPath: path)
            try await bench.succeed(update)
        }
    }

    @Test func aKeyringFromBeforeMachineKeysAcceptsNoReportWithoutACode() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.repository.changeKeyring(of: name) { $0.requiresMachineKeys = nil }
        try await bench.report(.sample("nodes-1", .converged), with: nil)
        #expect(try await StatusBoard.read(of: name, in: bench.authenticated).damaged.count == 1)
    }
}
