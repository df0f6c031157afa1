// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Site

/// Machines that change their addresses; the scripts that they get really run, each machine's in a folder.
@Suite("a new address") final class AddressChangeTests {
    private struct Rack: RemoteShell {
        let folder: String
        /// Which machine answers at each address.
        var machines = ["localhost": "first", "10.0.0.6": "second"]
        var ownAddress = "10.0.0.5"

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            guard let machine = machines[login.address] else {
                throw Failure(.transient, code: "ssh-failed", "no route to host")
            }
            let links = #"[{"addr_info": [{"local": "\#(ownAddress)", "prefixlen": 24, "scope": "global"}]}]"#
            if let text = ["id -u": "0", "ip -4 -json address show up": links][arguments.joined(separator: " ")] {
                return Execution(status: 0, standardOutput: Array(text.utf8))
            }
            let root = "\(folder)/\(machine)"
            func rooted(_ text: String) -> String {
                text.replacing(#//(etc|var/lib|run|proc)//#) { root + $0.output.0 }
            }
            return try await DirectShell(otherwise: TestShell()).execute(
                ["PATH=\(folder)/bin:/usr/bin:/bin", "ROOT=\(root)"] + arguments.map(rooted),
                at: DirectShell.thisMachine,
                input: Array(rooted(String(decoding: input, as: UTF8.self)).utf8)
            )
        }
    }

    private let name = "demo.example.com"
    private let worker = "enroll demo.example.com --host 10.0.0.16"
    private let first = "init --wait 0 --address 10.0.0.15"
    private var bench = Bench()
    private var rack = Rack(folder: NSTemporaryDirectory() + "rack-\(UUID())") { didSet { bench.shell = rack } }

    init() async throws {
        bench.store = TestStore(url: "file:///shared")
        bench.environment["KOPS_STATE_STORE"] = bench.store.url
        bench.shell = rack
        try await bench.succeed("\(Bench.createMetal) --file-repository \(RepositoryHTTP.url) --yes")
        try write("#!/bin/sh\necho \"$*\" >> \"$ROOT/units\"\n", to: "bin/systemctl")
        try await join("first", "control-plane-a", at: "10.0.0.5")
        try await join("second", "nodes", at: "10.0.0.6")
        bench.kube.nodes = [node("first", at: "10.0.0.15"), node("second", at: "10.0.0.16")]
    }

    deinit { try? FileManager.default.removeItem(atPath: rack.folder) }

    private func write(_ text: String, to path: String) throws {
        let url = URL(fileURLWithPath: "\(rack.folder)/\(path)")
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url)
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: url.path)
    }

    private func read(_ path: String) throws -> String {
        try String(contentsOfFile: "\(rack.folder)/\(path)", encoding: .utf8)
    }

    private func join(_ machine: String, _ group: String, at address: String) async throws {
        let boot = try await bench.exportJoin("--instance-group \(group) --host \(address) --machine \(machine)").boot
        try install(boot, on: machine)
    }

    private func install(_ boot: BootConfig, on machine: String) throws {
        let bytes = try encodeForStore(boot)
        let inputs: JSONValue = ["boot": try JSONValue(parsing: bytes), "config": ["address": "192.0.2.1"]]
        try write(String(decoding: bytes, as: UTF8.self), to: machine + BootConfig.path)
        try write(
            String(decoding: inputs.encoded(pretty: false), as: UTF8.self),
            to: "\(machine)/var/lib/kopslite/inputs.json"
        )
        try write("boot-of-\(machine)\n", to: "\(machine)/proc/sys/kernel/random/boot_id")
    }

    private func boot(of machine: String) throws -> BootConfig {
        try JSONDecoder().decode(BootConfig.self, from: Data(read(machine + BootConfig.path).utf8))
    }

    private func node(_ name: String, at address: String) -> JSONValue {
        [
            "metadata": ["name": .string(name)],
            "status": [
                "addresses": [["type": "InternalIP", "address": .string(address)]],
                "conditions": [["type": "Ready", "status": "True"]],
            ],
        ]
    }

    private func expect(
        _ machine: String,
        at address: String,
        sourceLocation: SourceLocation = #_sourceLocation
    )
        async throws
    {
        let inputs = try JSONValue(parsing: Array(read("\(machine)/var/lib/kopslite/inputs.json").utf8))
        let listed = try await bench.repository.hosts(of: name).first { $0.name == machine }
        let seen = [try boot(of: machine).address, inputs["boot"]?["address"]?.string, listed?.login.address]
        #expect(seen == [address, address, address], sourceLocation: sourceLocation)
        #expect(inputs["config"]?["address"] == "192.0.2.1", sourceLocation: sourceLocation)
    }

    private func moveWorker() { rack.machines = ["localhost": "first", "10.0.0.16": "second"] }

    @Test func aWorkerIsKnownByItsOwnFilesWhereverTheCommandStops() async throws {
        moveWorker()
        for writes in 0... {
            await bench.store.failAfter(writes: writes)
            if await bench.run(worker).code == 0 { break }
            try #require(writes < 20)
        }
        await bench.store.failAfter(writes: .max)
        try await expect("second", at: "10.0.0.16")
        #expect(try await bench.succeed(worker).contains("second is ready at 10.0.0.16"))
        #expect(try read("second/units").hasSuffix("restart --no-block nodeup.service\n"))
        #expect(try await bench.hostNames == ["first", "second"])
    }

    @Test func kubeProxyStartsAnewOnThatMachineAlone() async throws {
        moveWorker()
        try await bench.succeed(worker)
        let deletions = bench.kube.changes.filter { $0.method == "DELETE" }.map(\.path)
        #expect(deletions.count == 1 && deletions[0].contains("kube-proxy") && deletions[0].hasSuffix("second"))
    }

    @Test func aChangeThatWasLeftHalfDoneIsNamed() async throws {
        try await MachineAddresses(store: bench.authenticated, layout: ClusterLayout(clusterName: name)).changeHosts {
            $0[0] = EnrolledHost(
                name: "first",
                group: $0[0].group,
                role: .controlPlane,
                login: .init(address: "10.0.0.15")
            )
        }
        bench.kube.nodes = [node("first", at: "10.0.0.5")]
        await bench.refuse("init --wait 0", saying: "from 10.0.0.5 to 10.0.0.15 is not finished")
        #expect(await bench.run("init --wait 0 --address 10.0.0.5 --yes").output.contains("first is ready at 10.0.0.5"))
        try await expect("first", at: "10.0.0.5")
    }

    @Test func aWorkerIsNotReadyUntilItsNodeHasTheAddress() async throws {
        moveWorker()
        bench.kube.nodes = [node("second", at: "10.0.0.6")]
        #expect(await bench.run(worker).exited(2).notes.contains("its Node does not have the new address"))
    }

    @Test func theWrongMachineOrAddressChangesNothing() async throws {
        try await join("third", "nodes", at: "10.0.0.7")
        try install(boot(of: "second"), on: "copy")
        rack.machines.merge(["10.0.0.16": "copy", "10.0.0.17": "blank", "10.0.0.7": "second"]) { $1 }
        await bench.refuse(worker, saying: "is a copy of it")
        await bench.refuse("enroll \(name) --host 10.0.0.17 --machine second", saying: "is not second")
        await bench.refuse("enroll \(name) --host 10.0.0.7", saying: "is the address of the machine third")
        await bench.refuse("enroll \(name) --host 10.0.0.6 --machine fourth", saying: "keeps its name")
        await bench.refuse("enroll \(name) --host 10.0.0.15 --machine first", saying: "kopslite init --address")
        try await expect("second", at: "10.0.0.6")
    }

    @Test func aWorkerWithoutSSHGetsALine() async throws {
        let line = try await bench.succeed("\(worker) --machine second --script")
        #expect(line.split(separator: "\n").count == 1)
        #expect(
            try await rack.execute(["bash", "-c", line], at: SSHLogin(address: "localhost"), input: []).status == 1
        )
        #expect(try await rack.execute(["bash", "-c", line], at: SSHLogin(address: "10.0.0.6"), input: []).status == 0)
        try await expect("second", at: "10.0.0.16")
        try await expect("first", at: "10.0.0.5")
    }

    @Test func aWorkerKeepsItsTokenAtTheStoresNewAddress() async throws {
        let (former, moved) = (
            ServerRecord(url: "https://10.0.0.5:3980", certificate: "old"),
            ServerRecord(url: "https://10.0.0.15:3980", certificate: "new")
        )
        var config = try boot(of: "second")
        config.store = former.url
        try install(config, on: "second")
        try write(former.credentials(with: "s3cr3t"), to: "second" + BootConfig.credentialsPath)
        var script = MoveScript(cluster: name, machine: "second")
        script.follow(server: moved)
        #expect(
            try await rack.execute(["sh", "-c", script.line], at: SSHLogin(address: "10.0.0.6"), input: []).status == 0
        )
        #expect(try read("second" + BootConfig.credentialsPath).hasSuffix(moved.credentials(with: "s3cr3t")))
        #expect(try boot(of: "second").store == moved.url)
    }

    @Test func theOnlyControlPlaneMovesOnlyWithYes() async throws {
        await bench.refuse(first, "--yes", saying: "does not have the address")
        rack.ownAddress = "10.0.0.15"
        await bench.refuse("init --wait 0", saying: "no longer has its address 10.0.0.5")
        #expect(try await bench.succeed(first).contains("Must specify --yes"))
        try await expect("first", at: "10.0.0.5")
        for _ in 1...2 { #expect(await bench.run(first, "--yes").output.contains("first is ready at 10.0.0.15")) }
        try await expect("first", at: "10.0.0.15")
        #expect(try read("first/units").ranges(of: "stop nodeup.service protokube.service etcd-*.service").count == 1)
    }

    @Test func aSiteFollowsItsFirstMachineIntoAnotherNetwork() async throws {
        rack.ownAddress = "192.168.7.5"
        rack.machines = ["localhost": "first", "192.168.7.6": "second"]
        bench.kube.nodes = [node("first", at: "192.168.7.5"), node("second", at: "192.168.7.6")]
        await bench.refuse("enroll \(name) --host 192.168.7.6", saying: "if the whole site has a new network")
        #expect(await bench.run("init --wait 0 --address 192.168.7.5 --yes").output.contains("first is ready at"))
        try await bench.succeed("enroll \(name) --host 192.168.7.6", "update cluster \(name) --yes")
        try await expect("second", at: "192.168.7.6")
        #expect(try await bench.repository.resolved(name).networkCIDR.description == "192.168.7.0/24")
    }

    @Test func anAddressThatAWorkerHasIsRefused() async throws {
        rack.ownAddress = "10.0.0.6"
        await bench.refuse("init --address 10.0.0.6 --yes", saying: "is the address of the machine second")
    }

    @Test func nothingChangesWithoutTheBackup() async throws {
        rack.ownAddress = "10.0.0.15"
        try write("", to: "first/etc/systemd/system/etcd-main.service")
        #expect(await bench.run(first, "--yes").code == 1)
        try await expect("first", at: "10.0.0.5")
    }

    @Test func validateGivesEachRoleItsRemedy() async throws {
        func remedy(for machine: String) async throws -> String {
            var status = AgentStatus.sample(machine, .converged)
            status.health = HealthReport(
                .failed,
                reasons: [AgentFailure(code: AgentFailure.lostAddressCode, message: "lost")]
            )
            try await bench.report(status)
            let lines = await bench.run("validate cluster \(name) -o json").exited(2).output.split(separator: "\n")
            return lines.filter { $0.contains(AgentFailure.lostAddressCode) }.joined()
        }
        #expect(try await remedy(for: "second").contains("kopslite enroll \(name) --machine second --host ADDRESS"))
        let only = try await remedy(for: "first")
        #expect(only.contains("kopslite init --address ADDRESS, as root on first") && !only.contains("delete instance"))
        try await MachineAddresses(store: bench.authenticated, layout: ClusterLayout(clusterName: name)).changeHosts {
            $0.append(
                EnrolledHost(
                    name: "peer",
                    group: "control-plane-a",
                    role: .controlPlane,
                    login: .init(address: "10.0.0.9")
                )
            )
        }
        let several = try await remedy(for: "first")
        #expect(several.contains("delete instance first") && !several.contains("kopslite init"))
        rack.ownAddress = "10.0.0.15"
        await bench.refuse(first, "--yes", saying: "delete instance first")
    }
}
