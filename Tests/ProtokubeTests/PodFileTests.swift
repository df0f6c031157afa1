// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing
import Turns

@testable import Protokube
@testable import TurnTesting

/// A static pod that restarts by itself reads the files that it was handed over with.
@Suite struct PodFileTests {
    private static let name = NodePaths.apiServerManifest
    private static let copies = NodePaths.workingManifests.appending(name + ".files")
    private static let own = "/etc/kubernetes/pki/kube-apiserver"
    /// The operator's file has the same name as the product's.
    private static let policy = "/srv/audit-policy.json"
    private static let settings = [policy, own + "/audit-policy.json", own + "/mine/oidc.crt"]
    private static let keys = [own + "/encryption.yaml", own + "/service-account.pub"]
    private static let certificate = own + "/server.crt"

    private let leases: FakeTurnAPI
    private let machine: PodMachine

    init() {
        leases = FakeTurnAPI.controlPlanes()
        machine = PodMachine("a", leases)
    }

    private static func digest(_ version: String, _ path: String) -> String { Array((version + path).utf8).sha256 }

    private static func manifest(_ version: String, policyFrom source: String = policy) -> JSONValue {
        let files = (settings + keys).map { "\($0.split(separator: "/").last ?? "") \(digest(version, $0).prefix(12))" }
        let mounts: JSONValue = [
            ["name": "own", "mountPath": .string(own)], ["name": "policy", "mountPath": .string(policy)],
        ]
        let volumes: JSONValue = [
            ["name": "own", "hostPath": ["path": .string(own), "type": "Directory"]],
            ["name": "policy", "hostPath": ["path": .string(source), "type": "File"]],
        ]
        return [
            "metadata": ["annotations": ["kopslite.io/started-with": .string(files.sorted().joined(separator: "; "))]],
            "spec": ["containers": [["volumeMounts": mounts]], "volumes": volumes],
        ]
    }

    private func write(_ version: String) async {
        await machine.node.change {
            for path in Self.settings + Self.keys + [Self.certificate] { $0.put(version + path, at: FilePath(path)) }
        }
    }

    /// Does what nodeup does with a generation.
    private func publish(_ version: String) async {
        await write(version)
        await machine.declare(Self.manifest(version), as: "kube-apiserver")
    }

    private func boot() async {
        await publish("good")
        _ = await code(machine.step)
        await machine.run()
        #expect(await code(machine.restart) == nil)
    }

    /// The versions of some files that the API server would have after a crash.
    private func afterCrash(_ paths: [String] = settings) async -> Set<String> {
        var versions: Set<String> = []
        for path in paths { versions.insert(await machine.reads(path)?.replacing(path, with: "") ?? "missing") }
        return versions
    }

    private func holdTurn() async throws { _ = try await leases.turn.take(for: .etcd, on: "b", at: "") }

    /// Lets kubelet run what it is handed until a trial would be over.
    private func serve() async {
        for _ in 0..<8 {
            _ = await code(machine.restart)
            await machine.run()
            machine.server.answer(PodMachine.down)
            _ = await code(machine.step)
            machine.server.answer(nil)
            machine.clock.advance(by: .seconds(5))
        }
    }

    @Test func aCrashTakesNoFileThatWaitsButKeysAndCertificates() async throws {
        await boot()
        let handed = await machine.handed()
        try await holdTurn()
        await publish("bad")
        #expect(await code(machine.restart) == "api-server-turn")
        #expect(await afterCrash() == ["good"])
        #expect(await afterCrash(Self.keys + [Self.certificate]) == ["bad"])
        await publish("good")
        #expect(await code(machine.restart) == nil)
        #expect(await machine.handed() == handed, "the revert has nothing to restart")
    }

    @Test func aFailedFileGoesBackAndItsCopyEndsWithTheRevert() async throws {
        await boot()
        await publish("bad")
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(await afterCrash() == ["bad"])
        _ = try await machine.recovery.reject(Self.name, after: "it exits")
        #expect(await afterCrash() == ["good"])
        await publish("good")
        await machine.run()
        #expect(await code(machine.restart) == nil)
        let left = try await machine.node.list(Self.copies).compactMap(\.text)
        #expect(Set(left) == Set(Self.settings.map { Self.digest("good", $0) }))
        #expect(try await machine.node.status(of: Self.copies)?.mode == 0o700)
    }

    @Test(arguments: [false, true]) func aBootTakesNoNewerFile(isDeclared: Bool) async throws {
        await boot()
        if isDeclared { await publish("bad") } else { await write("bad") }
        for path in Self.settings.suffix(1) { try await machine.node.remove(FilePath(path)) }
        try await machine.pods.take(Self.name)
        _ = await code(machine.step)
        #expect(await afterCrash() == ["good"])
    }

    @Test func aRestartWaitsForTheManifestOfANewerFile() async throws {
        await boot()
        await publish("second")
        await write("third")
        #expect(await code(machine.restart) == "pod-files-change")
        #expect(await afterCrash() == ["good"])
        await publish("third")
        #expect(await code(machine.restart) == "api-server-restarts")
        #expect(await afterCrash() == ["third"])
    }

    @Test func aPodWhoseCopiesAreLostGetsNewOnes() async throws {
        await boot()
        try await machine.node.remove(Self.copies)
        await machine.node.change { $0.putDirectory(Self.copies.appending(Self.digest("good", Self.policy))) }
        machine.server.answer(PodMachine.down)
        _ = await code(machine.step)
        #expect(await afterCrash() == ["good"])
    }

    /// Leaves a working pod as 0.5.0 does: with the originals, and a copy of the operator's file in its record.
    private func bootWithOriginals() async throws {
        await publish("good")
        let copy = Self.copies.appending(Self.digest("good", Self.policy))
        let record: JSONValue = [
            "manifest": Self.manifest("good"), "withCopies": Self.manifest("good", policyFrom: copy.string),
        ]
        var handed = Self.manifest("good")
        handed["metadata"]?["uid"] = "first"
        let texts = try [record, handed].map { String(decoding: try $0.encoded(), as: UTF8.self) }
        await machine.node.change {
            $0.put("good" + Self.policy, at: copy, mode: 0o600)
            $0.put(texts[0], at: NodePaths.workingManifests.appending(Self.name))
            $0.put(texts[1], at: NodePaths.manifests.appending(Self.name))
        }
        await machine.run()
    }

    @Test func aPodWithTheOriginalsRestartsOnceInItsTurn() async throws {
        try await bootWithOriginals()
        try await holdTurn()
        #expect(await code(machine.restart) == "api-server-turn")
        try await leases.turn.giveBack(.etcd, on: "b")
        #expect(await code(machine.restart) == "api-server-restarts")
        let handed = await machine.handed()
        await serve()
        #expect(await machine.handed() == handed && leases.holder == "")
        await publish("bad")
        #expect(await afterCrash() == ["good"])
    }

    @Test func aPodWithTheOriginalsHasAWayBackAndGetsTheRevert() async throws {
        try await bootWithOriginals()
        try await holdTurn()
        await publish("bad")
        #expect(await code(machine.restart) == "api-server-turn")
        await publish("good")
        #expect(try await machine.pods.podState(of: Self.name) == .outdated, "it may have taken the file")
        await publish("bad")
        machine.server.answer(PodMachine.down)
        _ = await code(machine.step)
        #expect(await afterCrash([Self.policy]) == ["good"])
    }
}
