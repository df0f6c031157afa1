// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Rollout

/// `validate` names what an operator has written and the store has taken back, but not what a colleague has changed.
@Suite(.tier(.integration)) struct RollbackAuditTests {
    private let name = "demo.example.com"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func findings(_ bench: Bench) async -> [Substring] {
        await bench.run("validate cluster \(name)").text.split(separator: "\n").filter {
            $0.contains("there earlier") || $0.contains("an older copy is back")
        }
    }

    /// An operator with the same keyring on another machine.
    private func colleague(of bench: Bench) throws -> Bench {
        var other = bench
        let directory = try #require(bench.keyringDirectory)
        other.keyringDirectory = directory + "/colleague"
        try FileManager.default.createDirectory(atPath: directory + "/colleague", withIntermediateDirectories: true)
        try FileManager.default.copyItem(atPath: "\(directory)/\(name)", toPath: "\(directory)/colleague/\(name)")
        return other
    }

    @Test func aChangeThatIsUndoneBeforeItIsPublished() async throws {
        try await Bench.withOwnKeyring { bench in
            let before = await bench.store.objects
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            await bench.store.restore(before)
            let found = await findings(bench).joined()
            #expect(try found.contains("\(layout.instanceGroup("nodes")) is an older copy"), "\(found)")
            #expect(try found.contains("\(layout.applied(to: layout.instanceGroup("nodes"))) was there"), "\(found)")

            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            #expect(await findings(bench) == [])
        }
    }

    @Test func aGroupThatIsDeletedBeforeItIsPublishedOrComesBackAfterwards() async throws {
        try await Bench.withOwnKeyring { bench in
            let key = try layout.instanceGroup("more")
            try await bench.succeed("create ig more --name \(name)")
            let spec = try #require(await bench.store.read(key))
            try await bench.store.remove(key, when: .always)
            #expect(await findings(bench).joined().contains("\(key) was there earlier"))

            try await bench.store.write(spec.bytes, to: key, when: .always)
            try await bench.succeed("delete ig more --name \(name) --yes")
            #expect(await findings(bench) == [])
            try await bench.store.write(spec.bytes, to: key, when: .always)
            #expect(await bench.run("validate cluster \(name)").exited(2).text.contains("\(key)"))
        }
    }

    @Test func whatAColleagueChangesIsNotNamed() async throws {
        try await Bench.withOwnKeyring { bench in
            bench.files["secret"] = "text"
            var other = try colleague(of: bench)
            try await other.succeed("create ig more --name \(name)", "create secret login -f secret --name \(name)")
            try await other.succeed("update cluster \(name) --yes")
            try await other.report(.sample("more-1", .converged))
            let lease = try await RolloutLease(of: name, in: other.repository, other) { _ in }
            #expect(await findings(bench) == [])

            try await lease.finish()
            try await other.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            try await other.succeed("delete secret login --name \(name) --yes", "update cluster \(name) --yes")
            try await other.succeed("delete ig more --name \(name) --yes")
            try await other.store.remove(layout.status(of: "nodeup", on: "more-1"), when: .always)
            #expect(await findings(bench) == [])
            #expect(await findings(other) == [])
        }
    }

    @Test func aDraftThatWasWithdrawnIsNeitherSignedNorEdited() async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 7")
            let draft = await bench.store.objects
            try await bench.edit("ig nodes", "maxSize: 7", "maxSize: 2")
            await bench.store.restore(draft)
            for line in ["update cluster \(name) --yes", "set ig nodes --name \(name) spec.maxSize=8"] {
                await bench.refuse(line, saying: "nodes.json is an older copy")
            }
            #expect(try await bench.obey("update cluster \(name) --yes").first?.contains("revert 1") == true)
        }
    }

    @Test(arguments: [true, false], ["ig more", "secret login"])
    func aDeletedDraftIsNamedUnlessAColleagueDeletedIt(isHostile: Bool, object: String) async throws {
        try await Bench.withOwnKeyring { bench in
            bench.files["secret"] = "text"
            let (other, before) = (try colleague(of: bench), await bench.store.objects)
            try await bench.succeed("create \(object) --name \(name)" + (object == "ig more" ? "" : " -f secret"))
            if isHostile {
                await bench.store.restore(before)
            } else {
                try await other.succeed("delete \(object) --name \(name) --yes")
            }
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            try await bench.succeed("update cluster \(name) --yes")
            #expect(await findings(bench).isEmpty != isHostile)
        }
    }

    @Test func anOlderHeadIsNotTakenForALostGroup() async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.succeed("create ig more --name \(name)", "update cluster \(name) --yes")
            let head = try #require(await bench.store.read(layout.head()))
            try await bench.succeed("delete ig more --name \(name) --yes")
            try await bench.store.write(head.bytes, to: layout.head(), when: .always)
            #expect(
                await bench.run("validate cluster \(name)").exited(2).text.contains(
                    "head of \(name) may be an older copy"
                )
            )
        }
    }

    @Test(arguments: ["revert 1", "delete ig more"])
    func aDraftThatIsBackIsRemovedByItsRemedy(remedy: String) async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.succeed("create ig more --name \(name)")
            let draft = await bench.store.objects
            try await bench.edit("ig more", "role: Node", "role: Node\n  taints: [\"a=b:NoSchedule\"]")
            let key = try layout.instanceGroup("more")
            var objects = await bench.store.objects
            objects[key] = nil
            await bench.store.restore(objects)
            #expect(await findings(bench).joined().contains("\(key) was there earlier"))
            objects[key] = draft[key]
            await bench.store.restore(objects)
            #expect(await bench.run("update cluster \(name) --yes").code == 1)
            try await bench.succeed("\(remedy) --name \(name) --yes")
            #expect(try await bench.store.read(key) == nil)
        }
    }

    @Test func aChangeThatIsTakenBackLeavesAnOlderCopyOlder() async throws {
        try await Bench.withOwnKeyring { bench in
            let key = try layout.instanceGroup("nodes")
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 7")
            let draft = try #require(await bench.authenticated.read(key))
            for isReplaced in [false, true] {
                if isReplaced { try await bench.edit("ig nodes", "maxSize: 7", "maxSize: 2") }
                let repository = bench.repository
                try await repository.store.write(draft.bytes, to: key, when: .always)
                try await repository.putBack(draft, at: key, when: .always)
                #expect(await bench.run("update cluster \(name)").code == (isReplaced ? 1 : 0))
            }
        }
    }

    @Test func deletingACopyOfTheStoreLeavesWhatIsKnownOfTheCluster() async throws {
        try await Bench.withOwnKeyring { bench in
            let copy = MemoryStore(url: "memory://copy")
            for (key, object) in await bench.store.objects {
                try await copy.write(object.bytes, to: key, when: .absent)
            }
            let before = try await (bench.repository.memory(of: name), bench.repository.sightings(of: name))
            let repository = ClusterRepository(store: copy, keyringDirectory: bench.keyringDirectory)
            _ = try await repository.resolved(name)
            try await repository.forget(name)
            let after = try await (bench.repository.memory(of: name), bench.repository.sightings(of: name))
            #expect(before.0.newest != nil && after.0 == before.0 && after.1.objects == before.1.objects)
        }
    }

    @Test(arguments: [true, false])
    func onlyADeletionMakesANamedKeyringForget(isDeleted: Bool) async throws {
        try await Bench.withOwnKeyring { bench in
            let file = try #require(bench.repository.keyringPlace(of: name).own?.keyring)
            try FileManager.default.copyItem(atPath: file, toPath: file + ".named")
            bench.environment["KOPSLITE_KEYRING"] = file + ".named"
            if isDeleted {
                try await bench.succeed("delete cluster \(name) --yes")
            } else {
                await bench.store.restore([:])
            }
            try await bench.succeed("create cluster \(name)")
            let repository = ClusterRepository(
                store: bench.store,
                keyringFile: file + ".named",
                keyringDirectory: bench.keyringDirectory
            )
            #expect(try await (repository.memory(of: name).newest == nil) == isDeleted)
        }
    }

    @Test func aWorkerIsNoWitness() async throws {
        try await Bench.withOwnKeyring { bench in
            var status = AgentStatus.sample("nodes-1", .converged, agent: "protokube")
            (status.role, status.stamps) = (.controlPlane, ["etcd/main/command.json": 1])
            try await bench.report(status)
            #expect(await findings(bench) == [])
        }
    }

    @Test func aStoreThatIsAcceptedAsItIsHasLostNothing() async throws {
        try await Bench.withOwnKeyring { bench in
            let before = await bench.store.objects
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            await bench.store.restore(before)
            try await bench.succeed("update cluster \(name) --yes --accept-rollback")
            #expect(await findings(bench) == [])
        }
    }

    @Test func aClusterThatIsInUseAgainNoLongerCountsAsDeleted() async throws {
        try await Bench.withOwnKeyring { bench in
            let url = bench.store.url
            try await bench.repository.changeSightings(of: name) { $0.deletedFrom = url }
            try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
            #expect(try await bench.repository.sightings(of: name).deletedFrom == nil)
        }
    }

    @Test func aLostGroupHidesNoOtherFinding() async throws {
        let bench = try await Bench.withGeneration()
        for key in try [layout.instanceGroup("nodes"), layout.endpoints()] {
            try await bench.store.remove(key, when: .always)
        }
        let result = await bench.run("validate cluster \(name)")
        #expect(result.code == 2 && result.text.contains("spec of instance group nodes"), "\(result.text)")
        #expect(result.text.contains("discovery/api.json is missing"), "\(result.text)")
    }

    @Test func nobodyIsToldToLaunchAGroupThatIsPutBack() async throws {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        try await bench.succeed("create cluster \(name) --file-repository \(RepositoryHTTP.url)")
        try await bench.succeed("create ig more --name \(name)", "update cluster \(name) --yes")
        let key = try layout.instanceGroup("more")
        let spec = try #require(await bench.store.read(key))
        try await bench.succeed("delete ig more --name \(name) --yes")
        try await bench.store.write(spec.bytes, to: key, when: .always)
        let text = await bench.run("validate cluster \(name)").exited(2).text
        #expect(text.contains("did not have enough nodes") && !text.contains("create them with"), "\(text)")
    }

    /// Has the control plane report a version of an object that the store does not have.
    private func witnessCommand(stamp: Int, in bench: Bench) async throws {
        var status = AgentStatus.sample(TestMachine.name, .converged, agent: "protokube")
        status.stamps = ["etcd/main/command.json": stamp]
        try await bench.report(status)
    }

    @Test func thePrintedCommandEndsWhatAControlPlaneHasSeenUntilThen() async throws {
        try await Bench.withOwnKeyring { bench in
            let (accept, now) = ("update cluster \(name) --yes --accept-rollback", Int(bench.now.timeIntervalSince1970))
            try await witnessCommand(stamp: (now - 1) * 1000, in: bench)
            #expect(await findings(bench).count == 1)
            #expect(
                await bench.run("validate cluster \(name)").exited(2).text.contains(
                    "as you want it: kopslite \(accept)"
                )
            )
            try await bench.succeed(accept)
            #expect(await findings(bench) == [])
            try await witnessCommand(stamp: (now + 1) * 1000, in: bench)
            #expect(await findings(bench).count == 1)
        }
    }

    @Test func aFindingIsNotMaskedByOneThatQuotesItsKey() async throws {
        try await Bench.withOwnKeyring { bench in
            let key = "\(name)/etcd/main/command.json"
            try await witnessCommand(stamp: 1, in: bench)
            try await APIEndpoints(store: bench.store, layout: layout)
                .publish(EndpointRecord(address: "6.6.6.6", port: 443, updated: bench.now), of: key)
            let text = await bench.run("validate cluster \(name)").exited(2).text
            #expect(text.contains("an address for \(key) ") && text.contains("\(key) was there earlier"), "\(text)")
        }
    }
}
