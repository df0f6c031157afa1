// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import StateStore
import SystemPackage
import Testing
import Turns

@testable import Nodeup

@Suite("a failed read is never absence") struct ReadLawTests {
    /// Which task has created a shared directory depends on their order.
    private static let records = ReadLaw.journals + ["/var/lib/kopslite/lists/"]
    private static let readsInputs = "read \(NodeInputs.path)"

    @Test func firstApply() async throws {
        let worker = try await JoiningWorker()
        try await ReadLaw(
            machine: worker.machine,
            ignored: Self.records,
            pinned: ["read /etc/resolv.conf"],
            sampleSize: 2
        ) {
            try await worker.run(in: $0)
        }.check("first apply")
    }

    @Test(arguments: [true, false]) func laterGeneration(getsTurn: Bool) async throws {
        var worker = try await JoiningWorker()
        try await worker.join()
        try await worker.publishChange()
        try await ReadLaw(
            machine: worker.machine,
            ignored: Self.records,
            verdict: getsTurn ? nil : TrialCode.waiting,
            pinned: [getsTurn ? "unit kubelet.service" : Self.readsInputs],
            sampleSize: 2
        ) {
            try await worker.run(in: $0, getsTurn: getsTurn)
        }.check(getsTurn ? "trial" : "wait for the turn")
    }

    @Test func aMachineThatWaitsForItsTurnStillFollowsItsResolver() async throws {
        var worker = try await JoiningWorker()
        try await worker.join()
        try await worker.publishChange()
        let world = await FaultyWorld(worker.machine)
        await world.node.change { $0.put("nameserver 127.0.0.1\nnameserver 10.0.0.2\n", at: "/etc/resolv.conf") }
        #expect(try await worker.run(in: world, getsTurn: false) == TrialCode.waiting)
        #expect(try await world.node.text(at: PodResolver.path) == "nameserver 10.0.0.2\n")
    }

    @Test func offlineBoot() async throws {
        var worker = try await JoiningWorker()
        try await worker.join()
        await worker.reboot()
        try await ReadLaw(machine: worker.machine, ignored: Self.records, verdict: "store-unreadable", sampleSize: 3) {
            try await worker.run(in: $0, isOffline: true)
        }.check("offline boot")
    }

    @Test(arguments: [true, false]) func damagedInputsLetOnlyTheRunningGenerationIn(isNewer: Bool) async throws {
        var worker = try await JoiningWorker()
        try await worker.join()
        if isNewer { try await worker.publishChange() }
        let world = await FaultyWorld(worker.machine)
        await world.node.change { $0.put("{", at: NodeInputs.path) }
        if isNewer {
            let failure = await #expect(throws: Failure.self) { try await worker.run(in: world) }
            #expect(failure?.code == "inputs-damaged" && failure?.message.contains(NodeInputs.path.string) == true)
        } else {
            #expect(try await worker.run(in: world) == nil)
            #expect(try await SealedInputs.read(from: world.node)?.followed.number == 2)
        }
        #expect(await world.changes() == [])
    }

    /// Each is the one read that shows what is wrong with a machine.
    private static let obstacles: [String: @Sendable (inout FakeMachine) -> Void] = [
        "unit kubelet.service": { $0.put("[Service]\n", at: "/etc/systemd/system/kubelet.service") },
        "package docker-ce": { $0.packages["docker-ce"] = PackageStatus(version: "1") },
        "unit docker.service": {
            $0.units["docker.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
            $0.units["docker.service"]?.isActive = true
        },
        "read /proc/swaps": { $0.put("Filename Type\n/swap file\n", at: "/proc/swaps") },
        "read /proc/net/tcp": { $0.put("0: 00000000:01BB 00000000:0000 0A\n", at: "/proc/net/tcp") },
        "blockDevice /dev/sdb": { $0.devices["/dev/sdb"] = .init(signature: "xfs", endsAreZero: false, size: 1 << 30) },
    ]

    @Test(arguments: ["nothing"] + obstacles.keys.sorted()) func preflight(obstacle: String) async throws {
        var machine = FakeMachine()
        for (path, text) in MachinePreflightTests.fitFiles { machine.put(text, at: path) }
        machine.devices["/dev/sdb"] = .init(signature: nil, endsAreZero: true, size: 1 << 30)
        Self.obstacles[obstacle]?(&machine)
        var config = Fixture.inputs("nodes-1", "10.0.0.20").config
        config.assets = [:]
        let volume = AnnouncedVolume(name: "a.etcd-main", device: "/dev/sdb", labels: [:])
        let isFit = Self.obstacles[obstacle] == nil
        try await ReadLaw(
            machine: machine,
            answers: MachinePreflightTests.fitAnswers,
            verdict: isFit ? nil : "preflight-failed",
            pinned: isFit ? [] : [obstacle]
        ) { world in
            let preflight = MachinePreflight(node: world.node, runner: world, role: .controlPlane)
            let found =
                try await preflight.findings() + preflight.findings(for: config, volumes: [volume], in: MemoryStore())
            try found.require(ignoring: []) { _ in }
            try await world.node.write([], to: "/etc/joined", attributes: FileAttributes())
            return nil
        }.check("preflight with \(obstacle)")
    }

    @Test func reset() async throws {
        var machine = try await ResetTests().joined().machine
        machine.putDirectory("/run/kopslite")
        try await ReadLaw(
            machine: machine,
            answers: ["iptables-nft-save": "*filter\n:KUBE-FIREWALL - [0:0]\nCOMMIT\n"],
            pinned: ["run iptables-nft-save", "run ctr namespaces list --quiet"],
            sampleSize: 4
        ) { world in
            guard try await Baseline.read(on: world.node) != nil else { return nil }
            for step in try await ResetRun(on: world.node, runner: world, deletesEtcdData: false).steps {
                try await step.apply()
            }
            return nil
        }.check("reset")
    }

    @Test(arguments: [true, false]) func pruning(tidies: Bool) async throws {
        let kept: [any NodeTask] = [FileTask("/etc/kept", contents: "ours")]
        let dropped: [any NodeTask] = [
            FileTask("/etc/gone", contents: "ours"), FileTask("/etc/replaced", contents: "ours"),
            DirectoryTask("/etc/folder"), FileTask("/etc/folder/file", contents: "ours"),
        ]
        let node = FakeNode()
        await node.change { $0.putDirectory("/etc") }
        try #require(try await !ListRun(list: "list", tasks: kept + dropped, on: node).converge(pid: 1).failed)
        await node.change { $0.put("theirs", at: "/etc/replaced") }
        try await ReadLaw(machine: await node.machine, pinned: ["read /etc/replaced"], sampleSize: 40) { world in
            var run = try ListRun(list: "list", tasks: kept, on: world.node)
            if tidies { run = try await run.tidying(["/etc"]) }
            let options = ConvergeOptions(width: 1, clock: SimulatedClock())
            return try await run.converge(.init(prunes: !tidies), pid: 1, options: options).rootFailures.first?.failure?
                .code
        }.check(tidies ? "tidying" : "pruning")
    }
}
