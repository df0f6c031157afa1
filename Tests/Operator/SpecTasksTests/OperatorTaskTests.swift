// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import NodeBuilders
@testable import NodeTasks
@testable import Nodeup
@testable import SpecTasks

struct OperatorTaskTests {
    private static let kubelet = "service:kubelet.service"

    @Test func eachHasItsPlaceAmongNodeupsOwn() throws {
        let fields = """
            tasks: [{directory: {path: /early}}, {directory: {path: /late}, after: kubelet}, {directory: {path: /first}, before: runtime}, \
            {directory: {path: /other}, roles: [ControlPlane]}], \
            hooks: [{name: a, before: [kubelet.service], manifest: ExecStart=/a}, {name: b, manifest: ExecStart=/a}, {name: c, roles: [Master], manifest: ExecStart=/a}]
            """
        let node = try SampleNode(.node, of: SampleSpecs.resolved(fields))
        #expect(try node.needs(of: Self.kubelet).isSuperset(of: ["directory:/early", "service:a.service"]))
        #expect(try node.needs(of: "service:containerd.service").contains("directory:/first"))
        for name in ["directory:/late", "service:b.service"] {
            #expect(try node.needs(of: name).contains(Self.kubelet))
        }
        #expect(try Set(node.texts().keys).isDisjoint(with: ["directory:/other", "service:c.service"]))
    }

    @Test func aGroupsTaskTakesThePlaceOfTheClusters() throws {
        let cluster = try SampleSpecs.resolved(
            "tasks: [{file: {path: /a, contents: all}}]",
            workers: "tasks: [{file: {path: /a, contents: own}}]"
        )
        #expect(try InstanceRole.allCases.map { try SampleNode($0, of: cluster).texts()["file:/a"] } == ["all", "own"])
    }

    @Test(arguments: InstanceRole.allCases, ["nodeup", "kubeadm"])
    func nothingThatNodeupWritesCanBeTheOperators(role: InstanceRole, bootstrapper: String) throws {
        let fields = "bootstrapper: \(bootstrapper), containerd: {version: 2.1.4, runc: {version: 1.3.0}}"
        let cluster = try SampleSpecs.resolved(
            fields + (bootstrapper == "nodeup" ? ", iam: {allowContainerRegistry: true}" : ""),
            in: bootstrapper == "nodeup" ? "aws" : "local"
        )
        let reserved = ReservedObjects(of: cluster.groups[0].spec, in: cluster.cluster.spec)
        // The operator may configure the clock and the updates further.
        let shared = ["systemd-timesyncd", "unattended-upgrades"]
        for case let task as any DeclaredTask in try SampleNode(role, of: cluster, isNew: true).tasks() {
            guard !(task is ImageTask), !shared.contains(where: task.id.name.contains) else { continue }
            #expect(reserved.refusal(of: task) != nil, "\(task.id)")
        }
    }

    @Test(arguments: [
        "tasks: [{package: {name: unattended-upgrades}}]", "tasks: [{package: {name: chrony}}]", "packages: [chrony]",
        "hooks: [{name: systemd-timesyncd, disabled: true}]",
    ])
    func theOperatorMayTakeOverWhatIsOnlyADefault(fields: String) throws {
        let names = try SampleNode(.node, of: SampleSpecs.resolved(fields), isNew: true).texts().keys
        #expect(names.contains("package:systemd-timesyncd") == fields.contains("unattended"))
    }

    @Test func removalPutsBackWhatWasThere() async throws {
        var machine = FakeMachine()
        machine.put("theirs", at: "/etc/motd", mode: 0o640)
        machine.sysctls["vm.swappiness"] = "60"
        machine.units["cron.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
        for path: FilePath in ["/etc/systemd/system", "/etc/sysctl.d", "/var/lib"] { machine.putDirectory(path) }
        let node = FakeNode(machine)
        try await node.changeUnit("cron.service", .start)
        func apply(_ fields: String) async throws {
            let sample = try SampleNode(.node, of: SampleSpecs.resolved(fields))
            let tasks = try (sample.inputs.config.tasks ?? []).map { try OperatorTask.parse($0.task) as any NodeTask }
            var undo = try await UndoRecord.read(on: node)
            try await undo.note(tasks, of: "list", on: node)
            let report = try await undo.run(of: tasks, as: "list", on: node).converge(pid: 1)
            try #require(!report.failed, "\(report.text)")
            try await undo.finish(after: report, of: tasks, revocable: tasks, at: report.ended, on: node)
        }

        for text in ["one", "two"] {
            try await apply(
                """
                tasks: [{file: {path: /etc/motd, contents: \(text), mode: "0644"}}, {file: {path: /etc/new, contents: a}}, \
                {sysctl: {key: vm.swappiness, value: "1"}}], \
                hooks: [{name: own, manifest: "Type=oneshot\\nExecStart=/bin/true"}, {name: cron, disabled: true}]
                """
            )
        }
        #expect(await node.machine.text(at: "/etc/motd") == "two")
        #expect(try await node.unit(named: "cron.service").active != "active")

        try await apply("")
        let after = await node.machine
        #expect(after.files["/etc/motd"] == machine.files["/etc/motd"] && after.sysctls == machine.sysctls)
        #expect(after.files.keys.filter { $0.isWithin("/etc") && after.text(at: $0) != nil } == ["/etc/motd"])
        #expect(try await node.unit(named: "cron.service").active == "active")
        #expect(try await UndoRecord.read(on: node) == UndoRecord())
    }

    @Test func thePlanShowsThemAndTriesThemOnOneMachine() async throws {
        var scene = try await UpgradeScene("1.34.3")
        try await scene.bench.edit(
            "ig nodes",
            "  role: Node\n",
            "  role: Node\n  hooks: [{name: tune, manifest: ExecStart=/a}]\n"
        )
        let before = try #require(await scene.published().nodes["nodes"])
        let plan = try await scene.bench.succeed("update cluster \(UpgradeScene.cluster)")
        #expect(plan.contains("service:tune.service"), "\(plan)")
        try await scene.bench.succeed(UpgradeScene.update)
        let after = try #require(await scene.published().nodes["nodes"])

        #expect(try TrialSettings(before) != TrialSettings(after))
    }
}
