// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import Nodeup

/// A worker whose image has files, links, units and kernel settings that a spec may replace.
struct UsedMachine {
    static let ports = "net.ipv4.ip_local_port_range"
    static let file: FilePath = "/etc/of-the-image.conf"

    let node: FakeNode

    /// What it runs before any change.
    static var inputs: NodeInputs {
        var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
        inputs.config.flags["kubelet"] = ["authentication-file": "/srv/kubelet"]
        inputs.config.sysctls = ["vm.min_free_kbytes": "2"]
        inputs.config.files = [NodeFile(path: "/etc/declared", mode: 0o644, contents: Data("first".utf8))]
        return inputs
    }

    init(_ machine: FakeMachine) { node = FakeNode(machine) }

    /// The machine after its first run.
    init() async throws {
        var machine = Fixture.machine
        machine.put("original", at: Self.file, mode: 0o640)
        machine.files[Self.file]?.uid = 7
        machine.files[Self.file]?.gid = 8
        for path: FilePath in ["/srv/kubelet", "/etc/motd", "/etc/issue", "/usr/local/bin/runc", NodePaths.rootLogin] {
            machine.put("theirs", at: path)
        }
        for path: FilePath in ["/etc/link", "/etc/other-link"] {
            machine.files[path] = FakeMachine.Entry(.symlink, target: "motd", mode: 0o777)
        }
        machine.putDirectory("/run/kopslite")
        machine.sysctls.merge([
            Self.ports: "32768\t60999", "net.ipv4.ip_local_reserved_ports": "", "vm.min_free_kbytes": "1",
            "vm.swappiness": "60",
        ]) { $1 }
        machine.units["kubelet.service"] = FakeMachine.Unit(reads: ["/srv/kubelet"])
        machine.units["cron.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
        machine.images["containerd"] = []
        for name in GoingBackExamples.downloads {
            machine.put(GoingBackExamples.contents(of: name), at: Downloads.path(of: GoingBackExamples.asset(name)))
        }
        node = FakeNode(machine)
        try await node.changeUnit("cron.service", .start)
        try await converge(Self.inputs)
        try await NodeStage.noteConverged(on: node)
        await node.forgetEffects()
    }

    /// nodeup's run, as a trial makes it.
    @discardableResult
    func apply(
        _ inputs: NodeInputs,
        at now: Date = Fixture.now,
        awaiting offered: NodeInputs? = nil
    ) async throws -> ConvergeReport {
        var run = InputsRun(
            node: node,
            store: MemoryStore(),
            reporter: StatusReporter(boot: inputs.boot, node: node, now: { now }, publish: { _ in }),
            request: ListRun.Request(),
            options: ConvergeOptions(width: 1, clock: SimulatedClock(), random: Seeded(1), now: { now })
        )
        run.runner = TestPrograms()
        run.offered = offered?.config
        run.baked = inputs.config.assets.mapValues(\.sha256)
        return try await run.apply(inputs, isOnTrial: true)
    }

    func converge(_ inputs: NodeInputs) async throws {
        let report = try await apply(inputs)
        try #require(!report.failed, "\(report.text)")
    }

    func kill(afterWrite count: Int, applying inputs: NodeInputs) async {
        await node.crash(afterWrite: count)
        _ = try? await apply(inputs)
        await node.revive()
    }

    func warning() async throws -> String? { try await RunResult().naming(leftOn: node).warning?.message }

    /// Its files, kernel settings and units.
    ///
    /// What stays is not among them: nodeup's records, downloads, loaded modules and empty directories.
    func state() async -> Set<String> {
        let kept = [
            "/var/lib/kopslite/", "/run/", "images ", "module ", "/opt/containerd-release", "/opt/.containerd-",
        ]
        let lines = await node.snapshot().filter { !kept.contains(where: $0.hasPrefix) && !$0.contains(" directory ") }
        return Set(lines)
    }
}
