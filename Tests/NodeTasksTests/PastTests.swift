// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import NodeTasks

/// On machines with a history, whatever a task does not declare stays as it was.
struct PastTests {
    private func converge(_ tasks: [any NodeTask], _ change: (inout FakeMachine) -> Void) async throws -> FakeNode {
        var machine = FakeMachine()
        machine.putDirectory("/etc")
        change(&machine)
        let node = FakeNode(machine)
        let report = try await NodeTaskGraph(tasks).converge(on: node, reader: node)
        #expect(!report.failed, "\(report.text)")
        return node
    }

    private func refusal(_ task: any NodeTask, _ machine: FakeMachine) async throws -> Failure? {
        try await NodeTaskGraph([task]).plan(on: FakeNode(machine)).failures.first?.failure
    }

    @Test func whatWasPrivateBehindALinkStaysPrivate() async throws {
        let node = try await converge([SymlinkTask("/etc/key", target: "/srv/key")]) {
            $0.put("one", at: "/srv/key", mode: 0o4600)
            $0.files["/srv/key"]?.uid = 7
        }
        try await FileTask("/etc/key", contents: "two").converge(on: node)
        let status = try await node.status(of: "/etc/key")
        #expect(status?.kind == .regular && status?.mode == 0o600 && status?.uid == 7)
    }

    @Test func anExistingMountGetsTheDeclaredPropagation() async throws {
        let node = try await converge([MountTask(device: "tmpfs", path: "/m", filesystem: "tmpfs")]) { _ in }
        let shared = MountTask(device: "tmpfs", path: "/m", filesystem: "tmpfs", options: ["rshared"])
        try await shared.converge(on: node)
        #expect(try await node.mounts(on: "/m").map(\.propagation) == [.shared])
        #expect(try await NodeTaskGraph([shared]).plan(on: node).isEmpty)
    }

    @Test func mountOptionsMayBeJoinedByCommas() throws {
        let text = #"{"tasks": [{"bindMount": {"source": "/a", "path": "/b", "options": ["ro,noexec"]}}]}"#
        let task = try TasksFile.parse([UInt8](text.utf8), name: "t").first as? BindMountTask
        #expect(task?.options == ["ro", "noexec"])
    }

    @Test func aBindMountMayNotHideItsSource() {
        let text = #"{"tasks": [{"bindMount": {"source": "/srv/a/b", "path": "/srv/a"}}]}"#
        #expect(throws: Failure.self) { try TasksFile.parse([UInt8](text.utf8), name: "t") }
    }

    @Test func whatIsNotDeclaredStays() async throws {
        let text = #"""
            {"tasks": [{"directory": {"path": "/srv/tmp"}}, {"file": {"path": "/srv/key", "contents": "two"}},
                {"file": {"path": "/srv/new", "contents": "x"}}, {"directory": {"path": "/srv/dir"}}]}
            """#
        let tasks = try TasksFile.parse([UInt8](text.utf8), name: "t")
        let node = try await converge(tasks) {
            $0.putDirectory("/srv/tmp")
            $0.files["/srv/tmp"]?.mode = 0o1777
            $0.put("one", at: "/srv/key", mode: 0o600)
            $0.files["/srv/key"]?.uid = 7
        }
        let modes = try await ["tmp", "key", "new", "dir"].asyncMap { name in
            try await node.status(of: FilePath("/srv").appending(name))?.mode
        }
        #expect(modes == [0o1777, 0o600, 0o644, 0o755])
        #expect(try await node.status(of: "/srv/key")?.uid == 7)
    }

    @Test func aUsersSetUserIDBitDoesNotPassToRoot() async throws {
        var machine = FakeMachine()
        machine.put("x", at: "/srv/su", mode: 0o4755)
        machine.files["/srv/su"]?.uid = 7
        #expect(try await refusal(FileTask("/srv/su", contents: "x", owner: "0"), machine)?.code == "set-id-file")
        #expect(try await refusal(FileTask("/srv/su", contents: "x", mode: 0o755, owner: "0"), machine) == nil)
    }

    @Test func anEmptyExtractionReplacesNothing() async throws {
        let tar = "bin/t\tone\n"
        let task = { (strip: Int) in ArchiveTask("/etc/t", sha256: digest(tar), path: "/etc/a", stripComponents: strip)
        }
        let node = try await converge([task(0)]) { $0.put(tar, at: "/etc/t") }
        let report = try await NodeTaskGraph([task(3)]).converge(on: node, reader: node)
        #expect(report.rootFailures.first?.failure?.code == "archive-empty")
        #expect(try await node.read("/etc/a/bin/t") == Array("one".utf8))
    }

    /// As with chmod(1), a numeric mode sets these bits on a directory, but clears them only with five digits.
    @Test(arguments: [("0755", 0o2755), ("755", 0o2755), ("4755", 0o6755), ("00755", 0o755), ("0750", 0o2750)])
    func aDirectoryKeepsItsSetGroupID(mode: String, wanted: UInt16) async throws {
        let text = #"{"tasks": [{"directory": {"path": "/srv/team", "mode": "\#(mode)"}}]}"#
        let tasks = try TasksFile.parse([UInt8](text.utf8), name: "t")
        let node = try await converge(tasks) {
            $0.putDirectory("/srv/team")
            $0.files["/srv/team"]?.mode = 0o2755
        }
        #expect(try await node.status(of: "/srv/team")?.mode == wanted)
        #expect(try await NodeTaskGraph(tasks).plan(on: node).isEmpty)
    }

    /// As chown(1) does it: universities name accounts with digits.
    @Test func anAccountOfDigitsIsFoundByItsName() async throws {
        let node = try await converge([FileTask("/srv/f", contents: "x", owner: "1234567", group: "7")]) {
            $0.users["1234567"] = UserEntry(name: "1234567", uid: 50123)
        }
        let status = try await node.status(of: "/srv/f")
        #expect(status?.uid == 50123 && status?.gid == 7)
    }

    @Test func aModuleThatABootWouldLeaveOutIsRefused() async throws {
        var machine = FakeMachine()
        machine.put("# hardened\nblacklist  br-netfilter\n", at: "/etc/modprobe.d/cis.conf")
        let failure = try await refusal(KernelModuleTask("br_netfilter"), machine)
        #expect(failure?.code == "module-blacklisted" && failure?.message.contains("/etc/modprobe.d/cis.conf") == true)
        #expect(try await refusal(KernelModuleTask("overlay"), machine) == nil)
        #expect(try await refusal(KernelModuleTask("br_netfilter", ensure: .absent), machine) == nil)
    }

    @Test(arguments: [("ext4", 17), ("xfs", 13), ("vfat", 12)])
    func aLabelThatMkfsWouldShortenIsRefused(type: String, length: Int) throws {
        func parse(_ length: Int) throws {
            let label = String(repeating: "a", count: length)
            let text = #"{"tasks": [{"filesystem": {"device": "/dev/sdb", "type": "\#(type)", "label": "\#(label)"}}]}"#
            _ = try TasksFile.parse([UInt8](text.utf8), name: "t")
        }
        #expect(throws: Failure.self) { try parse(length) }
        try parse(length - 1)
    }

    @Test func aDirectoryOfADeviceIsNotTheDevice() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/m")
        machine.mounts.append(MountEntry(source: "/dev/sdb", path: "/m", filesystem: "ext4", root: "/some/dir"))
        let failure = try await refusal(MountTask(device: "/dev/sdb", path: "/m", filesystem: "ext4"), machine)
        #expect(failure?.code == "mounted-otherwise")
    }

    /// systemd mounts what belongs there when somebody looks.
    @Test func anAutomountIsNoMountOfItsOwn() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/m")
        machine.mounts.append(MountEntry(source: "systemd-1", path: "/m", filesystem: "autofs"))
        let mount = MountTask(device: "tmpfs", path: "/m", filesystem: "tmpfs")
        #expect(try await refusal(mount, machine) == nil)
        let absent = try NodeTaskGraph([MountTask(device: "", path: "/m", filesystem: "", ensure: .absent)])
        #expect(try await absent.plan(on: FakeNode(machine)).isEmpty)
        // What is mounted there already goes, and does not come back because of the task's own looking.
        machine.mounts.append(MountEntry(source: "tmpfs", path: "/m", filesystem: "tmpfs"))
        let node = FakeNode(machine)
        #expect(await absent.converge(on: node, reader: node).changedCount == 1)
        #expect(await node.machine.mounts.map(\.filesystem) == ["ext4", "autofs"])
    }

    /// mount(8) protects the machine from what ordinary users may mount.
    @Test(arguments: [
        ("user", ["nosuid", "nodev", "noexec"]), ("owner\", \"exec", ["nosuid", "nodev", "exec"]), ("nouser", []),
    ])
    func optionsForUsersProtectTheMachine(options: String, wanted: [String]) throws {
        let text =
            #"{"tasks": [{"mount": {"device": "/dev/sdb", "path": "/m", "filesystem": "ext4", "options": ["\#(options)"]}}]}"#
        let task = try TasksFile.parse([UInt8](text.utf8), name: "t").first as? MountTask
        #expect(task?.mount.options == wanted)
    }

    @Test func aUnitFileKeepsItsModeAndAModulesFileItsOtherLines() async throws {
        let unit = ServiceTask(
            "a.service",
            definition: "[Service]\nExecStart=/a\n[Install]\nWantedBy=multi-user.target\n"
        )
        let node = try await converge([unit, KernelModuleTask("overlay")]) {
            $0.put("[Service]\nEnvironment=PASSWORD=x\n", at: "/etc/systemd/system/a.service", mode: 0o600)
            $0.put("# for docker\nbr-netfilter", at: "/etc/modules-load.d/overlay.conf")
        }
        #expect(try await node.status(of: "/etc/systemd/system/a.service")?.mode == 0o600)
        let file: FilePath = "/etc/modules-load.d/overlay.conf"
        #expect(await node.machine.text(at: file) == "# for docker\nbr-netfilter\noverlay\n")
        let graph = try NodeTaskGraph([KernelModuleTask("overlay", ensure: .absent)])
        #expect(await !graph.converge(on: node, reader: node).failed)
        #expect(await node.machine.text(at: file) == "# for docker\nbr-netfilter\n")
    }

    /// systemd ignores surrounding white space, including a carriage return, and loads the module.
    @Test func aModulesLineIsKnownBySystemdsMeasure() async throws {
        let file: FilePath = "/etc/modules-load.d/br_netfilter.conf"
        let node = try await converge([KernelModuleTask("br_netfilter", ensure: .absent)]) {
            $0.put("\tbr-netfilter\r\nother\r\n", at: file)
        }
        #expect(await node.machine.text(at: file) == "other\r\n")
    }

    /// An object from an earlier run can be removed even if it could no longer be declared today.
    @Test func aTemplateCanBeAbsent() throws {
        #expect(try Removal.task(#"{"service":{"name":"a@.service"}}"#) != nil)
    }

    /// Groups whose names are no longer allowed are kept, and a group from another source may contain local users.
    @Test func aUserStaysInTheGroupsThatNobodyNamed() async throws {
        let user = UserTask("ops", shell: "/bin/sh")
        let node = try await converge([user]) {
            $0.groups["développeurs"] = GroupEntry(name: "développeurs", gid: 5)
            $0.groups["ldap"] = GroupEntry(name: "ldap", gid: 9000, members: ["ops"], origin: "sss")
            $0.users["ops"] = UserEntry(name: "ops", uid: 1, groups: ["développeurs"])
        }
        #expect(try await node.user(named: "ops")?.groups == ["développeurs"])
        #expect(try await NodeTaskGraph([UserTask("ops", groups: ["ldap"])]).plan(on: node).failures.isEmpty)
    }

    /// A value that the kernel rejects must never be configured for the next boot.
    @Test func whatIsRefusedLiveIsNotWrittenForTheNextBoot() async throws {
        let steps = try SysctlTask("net.ipv4.ip_forward", value: "yes").plan(from: nil)
        let modules = try KernelModuleTask("none").plan(from: nil)
        #expect(
            steps.map(\.change.field) == ["live", "at boot"] && modules.map(\.change.field) == ["live", "at boot"]
        )
    }

    /// Contents that only some accounts may read are never shown, even if not declared secret.
    @Test func aPlanShowsNothingOfAFileThatStaysClosed() async throws {
        var machine = FakeMachine()
        machine.put("old secret\n", at: "/srv/key", mode: 0o600)
        let plan = try await NodeTaskGraph([FileTask("/srv/key", contents: "new secret\n")]).plan(on: FakeNode(machine))
        #expect(!plan.isEmpty && !plan.text.contains("secret"))
    }

    @Test func otherLinesOfHostsStayWhereAndAsTheyAre() async throws {
        let task = HostsBlockTask("k", entries: ["10.0.0.1": ["a"]])
        let node = try await converge([task]) {
            $0.put("1.1.1.1 a\r\n# BEGIN kopslite k\r\nx\r\n# END kopslite k\r\n::1 six", at: "/etc/hosts")
        }
        let wanted = "1.1.1.1 a\r\n# BEGIN kopslite k\n10.0.0.1 a\n# END kopslite k\n::1 six"
        #expect(await node.machine.text(at: "/etc/hosts") == wanted)
    }

    @Test func twoSpellingsInAPlanAreToldApart() async throws {
        var machine = FakeMachine()
        machine.files["/l"] = FakeMachine.Entry(.symlink, target: "e\u{301}", mode: 0o777)
        let plan = try await NodeTaskGraph([SymlinkTask("/l", target: "\u{E9}")]).plan(on: FakeNode(machine))
        #expect(plan.text.contains(#"~ target  e\314\201 -> \303\251"#), "\(plan.text)")
    }

    /// The two packages must not be installed and removed in turn by every run.
    @Test(arguments: [false, true]) func whatADeclaredPackageNeedsCannotBeAbsent(_ areThere: Bool) async throws {
        var machine = FakeMachine()
        machine.repository = ["a": "1", "b": "1"]
        machine.packageNeeds["b"] = ["a"]
        if areThere { for name in ["a", "b"] { machine.packages[name] = PackageStatus(version: "1") } }
        let node = FakeNode(machine)
        for _ in 1...2 {
            let graph = try NodeTaskGraph([PackageTask("a", ensure: .absent), PackageTask("b")])
            let report = await graph.converge(on: node, reader: node)
            #expect(report.rootFailures.map(\.id) == ["package:a"])
            #expect(report.rootFailures.first?.failure?.code == "package-needed")
            #expect(Set(await node.machine.packages.keys) == ["a", "b"])
        }
    }

    @Test func anAccountFromElsewhereIsTakenAsItIs() async throws {
        var machine = FakeMachine()
        machine.users["ldapper"] = UserEntry(name: "ldapper", uid: 9000, gid: 9000, shell: "/bin/zsh", origin: "sss")
        machine.groups["ldappers"] = GroupEntry(name: "ldappers", gid: 9000, origin: "sss")
        for task in [UserTask("ldapper", uid: 9000), GroupTask("ldappers")] as [any NodeTask] {
            #expect(try await NodeTaskGraph([task]).plan(on: FakeNode(machine)).isEmpty)
        }
        let refused: [any NodeTask] = [
            UserTask("ldapper", shell: "/bin/sh"), UserTask("ldapper", ensure: .absent),
            GroupTask("ldappers", gid: 1), GroupTask("ldappers", ensure: .absent),
        ]
        for task in refused {
            let failure = try await refusal(task, machine)
            #expect(failure?.code == "account-elsewhere" && failure?.message.contains("from sss") == true)
        }
    }

    @Test(arguments: [
        ("UUID=9c2e", "/dev/disk/by-uuid/9c2e"), ("LABEL=\\\"my data\\\"", #"/dev/disk/by-label/my\x20data"#),
        ("PARTUUID=1-02", "/dev/disk/by-partuuid/1-02"), ("PARTLABEL=\u{E9}/a", "/dev/disk/by-partlabel/\u{E9}\\x2fa"),
        ("/dev/sdb", "/dev/sdb"), ("tmpfs", "tmpfs"), ("SERIAL=1", nil), ("nas:/export", nil), ("//nas/share", nil),
    ])
    func devicesAreNamedAsInFstab(_ written: String, _ device: String?) throws {
        let text = #"{"tasks": [{"mount": {"device": "\#(written)", "path": "/m", "filesystem": "ext4"}}]}"#
        let task = try? TasksFile.parse([UInt8](text.utf8), name: "t").first as? MountTask
        #expect(task?.mount.source == device.map { ByteString($0) })
    }
}

extension Array {
    fileprivate func asyncMap<Value>(_ transform: (Element) async throws -> Value) async rethrows -> [Value] {
        var values: [Value] = []
        for element in self { values.append(try await transform(element)) }
        return values
    }
}
