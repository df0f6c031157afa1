// SPDX-License-Identifier: Apache-2.0
import NodeOS
import NodeTesting
import PKI
import SystemPackage
import TestSupport
import Testing

@testable import Convergence
@testable import NodeTasks

/// In which order objects go that a list no longer has, and which of them stay.
struct PruningTests {
    private static let tar = "bin/tool\tx\n"

    private static var machine: FakeMachine {
        var machine = FakeMachine()
        for path in ["/etc", "/opt", "/srv"] as [FilePath] { machine.putDirectory(path) }
        machine.put("127.0.0.1 localhost\n", at: "/etc/hosts")
        machine.put(tar, at: "/c/t")
        machine.put("image", at: "/c/i")
        machine.images["docker"] = []
        machine.repository["jq"] = "1"
        machine.sysctls["net.ipv4.ip_forward"] = "0"
        return machine
    }

    private func run(_ tasks: [any NodeTask], on node: FakeNode, prune: Bool = false) async throws -> ConvergeReport {
        let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(1))
        let report = try await ListRun(list: "list", tasks: tasks, on: node)
            .converge(ListRun.Request(prunes: prune), pid: 1, options: options)
        #expect(!report.failed, "\(report.text)")
        return report
    }

    /// One task of each kind that can be undone, most of which need others.
    private static let related: [any NodeTask] = [
        GroupTask("data"), GroupTask("app"), UserTask("app", groups: ["data"]),
        PackageTask("jq", after: ["user:app"]), DirectoryTask("/srv/app", owner: "app"),
        FileTask("/srv/app/f", contents: "x"), FileTask("/etc/app.conf", contents: "x", group: "data"),
        MountTask(device: "tmpfs", path: "/scratch", filesystem: "tmpfs"), FileTask("/scratch/f", contents: "x"),
        BindMountTask("/srv/app", path: "/mnt/app"), SymlinkTask("/srv/link", target: "app", after: ["user:app"]),
        ArchiveTask("/c/t", sha256: digest(tar), path: "/opt/app", after: ["package:jq"]),
        ImageTask("/c/i", sha256: digest("image"), runtime: "docker", after: ["package:jq"]),
        ServiceTask(
            "app.service",
            definition: KindCase.installable,
            restartOn: ["file:/etc/app.conf"],
            after: ["user:app", "archive:/opt/app", "bindMount:/mnt/app", "mount:/scratch"]
        ),
        SysctlTask("net.ipv4.ip_forward", value: "1", after: ["kernelModule:br_netfilter"]),
        KernelModuleTask("br_netfilter"),
        HostsBlockTask("app", entries: ["10.0.0.1": ["api"]], after: ["service:app.service"]),
        CertificateTask(
            certificate: "/etc/pki/k.crt",
            key: "/etc/pki/k.key",
            profile: .fixture,
            signer: .keyset(authority),
            owner: "app",
            now: { fixedNow }
        ),
    ]

    @Test("objects go in the reverse of the order in which they came", .tier(.integration), arguments: Seeded.seeds(5))
    func order(seed: UInt64) async throws {
        var random = Seeded(seed)
        let tasks = Self.related.shuffled(using: &random)
        #expect(
            Set(tasks.map { String($0.id.name.prefix { $0 != ":" }) })
                == TasksFile.kindNames.subtracting(["filesystem"])
        )
        let node = FakeNode(Self.machine)
        _ = try await run(tasks, on: node)
        let record = try await OwnershipRecord.read("list", on: node)
        let removal = try await ListRun(list: "list", tasks: [], on: node).pruning(
            record,
            ListRun.Request(prunes: true)
        ).graph
        let creation = try NodeTaskGraph(tasks)
        for id in creation.ids {
            for earlier in creation.dependencies(of: id) {
                let later = removal.dependencies(of: TaskID("prune:\(earlier)"))
                #expect(later.contains(TaskID("prune:\(id)")), "\(random): \(id) needs \(earlier)")
            }
        }
        let report = try await run([], on: node, prune: true)
        #expect(report.changedCount == tasks.count, "\(random): \(report.text)")
    }

    /// What was there already is not removed, but what needs it still goes before what it needs.
    @Test func whatOthersHaveAddedToAnArchiveOutlivesItsVersion() async throws {
        let node = FakeNode(Self.machine)
        func install(_ tar: String) async throws {
            await node.change { $0.put(tar, at: "/c/t") }
            var task = ArchiveTask("/c/t", sha256: digest(tar), path: "/opt/cni")
            task.keepsAddedFiles = true
            _ = try await run([task], on: node)
        }
        func contents(of name: String) async throws -> FilePath {
            FilePath("/opt").appending(try #require(await node.target(of: "/opt/cni")).legible).appending(name)
        }
        try await install("bridge\told\n")
        let added = try await contents(of: "calico")
        await node.change { $0.put("theirs", at: added) }
        try await install("bridge\tnew\n")
        #expect(try await node.sha256(of: contents(of: "calico")) == digest("theirs"))
        #expect(try await node.status(of: added) == nil)
    }

    @Test func theOrderHoldsAcrossWhatWasThere() async throws {
        var machine = Self.machine
        machine.put("theirs", at: "/etc/between")
        let node = FakeNode(machine)
        let tasks: [any NodeTask] = [
            FileTask("/etc/a", contents: "x"), FileTask("/etc/between", contents: "x", after: ["file:/etc/a"]),
            PackageTask("jq", after: ["file:/etc/between"]),
        ]
        _ = try await run(tasks, on: node)
        let report = try await run([], on: node, prune: true)
        #expect(report.tasks.map(\.id) == ["prune:package:jq", "prune:file:/etc/a"])
    }

    /// An object, and what somebody makes of it.
    struct Replacement: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let task: any NodeTask
        let change: @Sendable (inout FakeMachine) -> Void

        init(_ name: String, _ task: any NodeTask, _ change: @escaping @Sendable (inout FakeMachine) -> Void) {
            testDescription = name
            self.task = task
            self.change = change
        }
    }

    private static let file = FileTask("/etc/f", contents: "ours")
    private static let link = SymlinkTask("/etc/l", target: "ours")
    private static let elsewhere = FakeMachine.Entry(.symlink, target: "theirs", mode: 0o777)

    static let replacements = [
        Replacement("a file with other contents", file) { $0.put("theirs", at: "/etc/f") },
        Replacement("a link instead of a file", file) { $0.files["/etc/f"] = elsewhere },
        Replacement("a directory instead of a file", file) {
            $0.files["/etc/f"] = FakeMachine.Entry(.directory, mode: 0o755)
        },
        Replacement("a link that leads elsewhere", link) { $0.files["/etc/l"] = elsewhere },
        Replacement("a file instead of a link", link) { $0.put("theirs", at: "/etc/l") },
        Replacement("a link instead of a directory", DirectoryTask("/srv/d")) { $0.files["/srv/d"] = elsewhere },
        Replacement("an archive by another way", ArchiveTask("/c/t", sha256: digest(tar), path: "/opt/a")) {
            $0.files["/opt/a"] = elsewhere
        },
        Replacement("a group with another number", GroupTask("g")) { $0.groups["g"]?.gid = 7 },
        Replacement("a user with another number", UserTask("u")) { $0.users["u"]?.uid = 7 },
        Replacement("other hosts", HostsBlockTask("k", entries: ["10.0.0.1": ["a"]])) {
            $0.put("# BEGIN kopslite k\n10.0.0.2 a\n# END kopslite k\n", at: "/etc/hosts")
        },
        Replacement("another value", SysctlTask("net.ipv4.ip_forward", value: "1")) {
            $0.put("net.ipv4.ip_forward = 0\n", at: SysctlFiles.path(of: "net.ipv4.ip_forward"))
        },
        Replacement("another unit file", ServiceTask("a.service", definition: KindCase.installable)) {
            $0.put("[Service]\n", at: "/etc/systemd/system/a.service")
        },
        Replacement("another mount", MountTask(device: "tmpfs", path: "/m", filesystem: "tmpfs")) {
            $0.mounts.removeLast()
            $0.mounts.append(MountEntry(source: "/dev/sdb", path: "/m", filesystem: "ext4"))
        },
    ]

    @Test("what somebody has replaced stays, and is said once", arguments: replacements)
    func replaced(_ replacement: Replacement) async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([replacement.task], on: node)
        await node.change(replacement.change)
        let before = await owned(by: node)
        let said = "= prune:\(replacement.task.id)\n    left as it is: "
        let plan = try await ListRun(list: "list", tasks: [], on: node).plan(ListRun.Request(prunes: true))
        #expect(plan.isEmpty && plan.text.contains(said), "\(plan.text)")
        let report = try await run([], on: node, prune: true)
        #expect(report.changedCount == 0 && report.text.contains(said), "\(report.text)")
        #expect(await owned(by: node) == before)
        #expect(try await run([], on: node, prune: true).tasks.isEmpty)
    }

    /// The machine without this program's own files.
    private func owned(by node: FakeNode) async -> FakeMachine {
        var machine = await node.machine
        machine.files = machine.files.filter { !$0.key.isWithin("/var/lib/kopslite") }
        return machine
    }

    @Test func tidyingRemovesOnlyItsOwnFilesAndRestartsTheirService() async throws {
        let node = FakeNode(Self.machine)
        let service = ServiceTask("app.service", definition: KindCase.installable)
        let dropIn: FilePath = "/etc/systemd/system/app.service.d/bad.conf"
        await node.change { $0.put("theirs", at: "/srv/found") }
        let paths: [FilePath] = [dropIn, "/srv/found", "/srv/changed", "/opt/elsewhere"]
        var tasks: [any NodeTask] = [service]
        for path in paths { tasks.append(FileTask(path, contents: "[Service]\n")) }
        _ = try await run(tasks, on: node)
        await node.change { $0.put("theirs", at: "/srv/changed") }
        let tidy = try await ListRun(list: "list", tasks: [service], on: node).tidying(["/etc/systemd/system", "/srv"])
        let report = try await run(tidy.tasks, on: node)
        #expect(report.tasks.contains { $0.id == service.id && $0.changed }, "\(report.text)")
        let machine = await node.machine
        #expect(paths.filter { machine.text(at: $0) == nil } == [dropIn])
        #expect(try await run(tidy.tasks, on: node).changedCount == 0)
    }

    @Test func tidyingRemovesADirectoryUnlessSomethingStaysInIt() async throws {
        let node = FakeNode(Self.machine)
        let directories: [FilePath] = ["/srv/d/gone", "/srv/d/theirs", "/srv/d/used"]
        let kept = FileTask("/srv/d/used/kept", contents: "x")
        var tasks: [any NodeTask] = [DirectoryTask("/srv/d"), kept]
        for path in directories {
            tasks.append(DirectoryTask(path))
            tasks.append(FileTask(path.appending("f"), contents: "x"))
        }
        _ = try await run(tasks, on: node)
        await node.change { $0.put("theirs", at: "/srv/d/theirs/other") }
        let tidy = try await ListRun(list: "list", tasks: [kept], on: node).tidying(["/srv/d"])
        _ = try await run(tidy.tasks, on: node)
        let machine = await node.machine
        #expect(directories.allSatisfy { machine.text(at: $0.appending("f")) == nil })
        #expect(machine.text(at: "/srv/d/theirs/other") == "theirs" && machine.text(at: kept.path) == "x")
        #expect(try await node.status(of: directories[0]) == nil)
    }

    @Test func aFileIsTidiedOnlyOnce() async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([FileTask("/srv/f", contents: "same")], on: node)
        let empty = try ListRun(list: "list", tasks: [], on: node)
        let tidy = try await empty.tidying(["/srv"])
        #expect(try await tidy.plan(ListRun.Request(prunes: true)).entries.count == 1)
        let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(1))
        #expect(try await tidy.converge(pid: 1, options: options).changedCount == 1)
        #expect(try await OwnershipRecord.read("list", on: node).marks.isEmpty)
        await node.change { $0.put("same", at: "/srv/f") }
        #expect(try await empty.tidying(["/srv"]).tasks.isEmpty)
    }

    @Test func aDirectoryStaysWithWhatIsLeftInIt() async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([DirectoryTask("/srv/d"), FileTask("/srv/d/f", contents: "ours")], on: node)
        await node.change { $0.put("theirs", at: "/srv/d/f") }
        let report = try await run([], on: node, prune: true)
        #expect(report.changedCount == 0 && report.text.contains("/srv/d contains something else"), "\(report.text)")
        #expect(await node.machine.text(at: "/srv/d/f") == "theirs")
    }

    @Test func whatAnInterruptedRunChangedIsStillOurs() async throws {
        var count = 0
        while true {
            let node = FakeNode(Self.machine)
            _ = try await run([FileTask("/etc/f", contents: "one")], on: node)
            await node.crash(afterWrite: count)
            _ = try? await ListRun(list: "list", tasks: [FileTask("/etc/f", contents: "two")], on: node)
                .converge(pid: 1, options: ConvergeOptions(clock: SimulatedClock()))
            let crashed = await node.hasCrashed()
            await node.revive()
            let report = try await run([], on: node, prune: true)
            #expect(report.changedCount == 1, "after \(count): \(report.text)")
            guard crashed else { break }
            count += 1
        }
        #expect(count > 3)
    }

    @Test func aRecordOfAnEarlierVersionIsUnderstood() async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([FileTask("/etc/f", contents: "ours")], on: node)
        let old = "list\n+{\"file\":{\"path\":\"/etc/f\"}}\n"
        await node.change {
            $0.put(old, at: OwnershipRecord.path(of: "list"))
            $0.put("changed", at: "/etc/f")
        }
        #expect(try await run([], on: node, prune: true).changedCount == 1)
    }

    @Test func anImageAndItsSuccessorAreBothRemoved() async throws {
        let node = FakeNode(Self.machine)
        _ = try await run([ImageTask("/c/i", sha256: digest("image"), runtime: "docker")], on: node)
        await node.change { $0.put("next", at: "/c/i") }
        _ = try await run([ImageTask("/c/i", sha256: digest("next"), runtime: "docker")], on: node)
        #expect(try await run([], on: node, prune: true).changedCount == 2)
        #expect(await node.machine.images["docker"] == [])
    }

    /// userdel(8) removes the group of the same name as well.
    @Test(.tier(.tasks), arguments: [false, true])
    func aGroupThatIsStillDeclaredOutlivesItsUser(isPruned: Bool) async throws {
        try await FaultBench.using { bench in
            func run(_ tasks: [any NodeTask]) async throws -> ConvergeReport {
                let request = ListRun.Request(prunes: isPruned)
                return try await ListRun(list: "list", tasks: tasks, on: bench.node).converge(request, pid: 1)
            }
            let created = try await run([GroupTask("app"), UserTask("app")])
            #expect(created.changedCount == 2, "\(created.text)")
            let group = try #require(try await bench.node.group(named: "app"))
            var rest: [any NodeTask] = [GroupTask("app")]
            if !isPruned { rest.append(UserTask("app", ensure: .absent)) }
            let report = try await run(rest)
            #expect(!report.failed, "\(report.text)")
            #expect(try await bench.node.user(named: "app") == nil)
            #expect(try await bench.node.group(named: "app") == group)
        }
    }
}
