// SPDX-License-Identifier: Apache-2.0
import NodeOS
import NodeTesting
import PKI
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// What counts as created by a list, on machines where some of it is already there.
@Suite struct OwnershipTests {
    @Test("an object exists exactly if its removal has something to do", arguments: KindCase.all)
    func existence(_ kind: KindCase) async throws {
        let node = FakeNode(kind.machine)
        for task in kind.tasks where !isUnitFromElsewhere(task, on: kind.machine) {
            guard let key = Removal.key(of: task), let removal = try Removal.task(key) else { continue }
            let isRemovable = try await !NodeTaskGraph([removal]).plan(on: node).isEmpty
            let isThere = try await exists(task, on: node)
            #expect(isThere == isRemovable, "\(key)")
        }
    }

    private func exists(_ task: some NodeTask, on node: any NodeReader) async throws -> Bool {
        task.exists(try await task.find(on: node))
    }

    /// Whether a unit's file belongs to a package or is a link: the unit may then exist with nothing to remove.
    private func isUnitFromElsewhere(_ task: any NodeTask, on machine: FakeMachine) -> Bool {
        guard let task = task as? ServiceTask else { return false }
        return machine.units[task.name]?.vendorDefinition != nil || machine.files[task.path]?.kind == .symlink
    }

    private static let tar = "bin/tool\tx\n"

    /// One task of each kind that can be undone.
    private static let tasks: [any NodeTask] = [
        FileTask("/etc/app.conf", contents: "x"), DirectoryTask("/srv/app"), SymlinkTask("/srv/link", target: "app"),
        PackageTask("jq"), UserTask("app"), GroupTask("data"),
        ServiceTask("app.service", definition: KindCase.installable, restartOn: ["file:/etc/app.conf"]),
        MountTask(device: "tmpfs", path: "/scratch", filesystem: "tmpfs"), BindMountTask("/srv/app", path: "/mnt/app"),
        ArchiveTask("/c/t", sha256: digest(tar), path: "/opt/app"),
        ImageTask("/c/i", sha256: digest("image"), runtime: "docker"),
        SysctlTask("net.ipv4.ip_forward", value: "1"), KernelModuleTask("br_netfilter"),
        HostsBlockTask("app", entries: ["10.0.0.1": ["api"]]),
        CertificateTask(
            certificate: "/etc/pki/k.crt",
            key: "/etc/pki/k.key",
            profile: .fixture,
            signer: .keyset(authority),
            now: { fixedNow }
        ),
    ]

    /// A machine with a hosts file, live settings and loaded modules, as every machine has them.
    private static var machine: FakeMachine {
        var machine = FakeMachine()
        for path in ["/etc", "/opt", "/srv"] as [FilePath] { machine.putDirectory(path) }
        machine.put("127.0.0.1 localhost\n", at: "/etc/hosts")
        machine.put("other\n", at: "/etc/modules-load.d/br_netfilter.conf")
        machine.put(tar, at: "/c/t")
        machine.put("image", at: "/c/i")
        machine.sysctls["net.ipv4.ip_forward"] = "1"
        machine.modules = ["br_netfilter"]
        machine.images["docker"] = []
        machine.repository["jq"] = "1"
        return machine
    }

    private func run(_ tasks: [any NodeTask], on node: FakeNode, prune: Bool = false) async throws -> ConvergeReport {
        let options = ConvergeOptions(width: 1, clock: SimulatedClock(), random: Seeded(1))
        let report = try await ListRun(list: "list", tasks: tasks, on: node)
            .converge(ListRun.Request(prunes: prune), pid: 1, options: options)
        #expect(!report.failed, "\(report.text)")
        return report
    }

    @Test func everyKindThatWasCreatedIsPruned() async throws {
        let kinds = Set(Self.tasks.map { String($0.id.name.prefix { $0 != ":" }) })
        #expect(kinds == TasksFile.kindNames.subtracting(["filesystem"]))
        let node = FakeNode(Self.machine)
        #expect(try await run(Self.tasks, on: node).changedCount == Self.tasks.count)
        let pruned = try await run([], on: node, prune: true)
        #expect(
            pruned.tasks.filter(\.changed).map(\.id.name).sorted() == Self.tasks.map { "prune:\($0.id)" }.sorted(),
            "\(pruned.text)"
        )
        let left = await node.machine
        #expect(left.text(at: "/etc/hosts") == "127.0.0.1 localhost\n")
        #expect(left.text(at: "/etc/modules-load.d/br_netfilter.conf") == "other\n")
        #expect(try await node.list("/etc/sysctl.d").isEmpty)
    }

    @Test func aBlockStaysInAFileThatIsNowDeclaredAsAWhole() async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([HostsBlockTask("app", entries: ["10.0.0.1": ["api"]])], on: node)
        let text = try #require(await node.machine.text(at: "/etc/hosts"))
        let report = try await run([FileTask("/etc/hosts", contents: text)], on: node, prune: true)
        #expect(report.changedCount == 0, "\(report.text)")
        #expect(await node.machine.text(at: "/etc/hosts") == text)
    }
}
