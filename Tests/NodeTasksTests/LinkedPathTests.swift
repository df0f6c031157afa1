// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import PKI
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// Files and directories that others have moved, with a symbolic link in their old place.
@Suite("symbolic links") struct LinkedPathTests {
    private func link(_ path: FilePath, to target: ByteString, in machine: inout FakeMachine) {
        machine.putDirectory(path.removingLastComponent())
        machine.files[path] = FakeMachine.Entry(.symlink, target: target, mode: 0o777)
    }

    private func converge(_ task: any NodeTask, _ node: FakeNode) async throws -> ConvergeReport {
        let report = try await NodeTaskGraph([task]).converge(on: node, reader: node)
        #expect(!report.failed, "\(report.text)")
        #expect(try await NodeTaskGraph([task]).plan(on: node).isEmpty)
        return report
    }

    @Test("a certificate that is good is kept, wherever it is")
    func certificate() async throws {
        var machine = FakeMachine()
        let issued = issue(.fixture)
        machine.put(issued.certificate, at: "/live/k.crt")
        machine.put(issued.privateKey, at: "/live/k.key", mode: 0o600)
        machine.put(authorityJSON, at: "/live/ca.json", mode: 0o600)
        for name in ["k.crt", "k.key", "ca.json"] {
            link(FilePath("/pki").appending(name), to: ByteString("../live/\(name)"), in: &machine)
        }
        let task = CertificateTask(
            certificate: "/pki/k.crt",
            key: "/pki/k.key",
            profile: .fixture,
            signer: .file("/pki/ca.json"),
            now: { fixedNow }
        )
        let node = FakeNode(machine)
        #expect(try await converge(task, node).changedCount == 0)
        await node.change { $0.put("damaged", at: "/live/k.crt") }
        #expect(try await converge(task, node).changedCount == 1)
        #expect(await node.machine.files["/pki/k.key"]?.kind == .symlink)
        #expect(await node.machine.text(at: "/live/k.key") != issued.privateKey)
    }

    @Test("a block of hosts is written to the file that /etc/hosts leads to")
    func hosts() async throws {
        var machine = FakeMachine()
        machine.put("127.0.0.1 localhost\n", at: "/etc/hosts.real")
        link("/etc/hosts", to: "hosts.real", in: &machine)
        let node = FakeNode(machine)
        _ = try await converge(HostsBlockTask("k", entries: ["10.0.0.1": ["a"]]), node)
        #expect(await node.machine.files["/etc/hosts"]?.kind == .symlink)
        #expect(await node.machine.text(at: "/etc/hosts.real")?.contains("10.0.0.1 a\n") == true)
    }

    @Test("a directory may be a link to one, whose attributes then count")
    func directory() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/run")
        link("/var/run", to: "/run", in: &machine)
        let node = FakeNode(machine)
        #expect(try await converge(DirectoryTask("/var/run"), node).changedCount == 0)
        #expect(try await converge(DirectoryTask("/var/run", mode: 0o711), node).changedCount == 1)
        let files = await node.machine.files
        #expect(files["/var/run"]?.kind == .symlink && files["/run"]?.mode == 0o711)
        let plan = try await NodeTaskGraph([DirectoryTask("/var/run", ensure: .absent)]).plan(on: node)
        #expect(plan.failures.first?.failure?.code == "not-a-directory", "a link is not removed as a directory")
    }

    @Test(
        "a unit's definition takes the place of a link, and what it led to stays",
        arguments: ["/opt/k.service", "/etc/systemd/system/other.service"] as [FilePath]
    )
    func unit(_ other: FilePath) async throws {
        var machine = FakeMachine()
        machine.put("[Service]\n# theirs\n", at: other)
        link("/etc/systemd/system/k.service", to: ByteString(other), in: &machine)
        let node = FakeNode(machine)
        _ = try await converge(ServiceTask("k.service", definition: KindCase.installable), node)
        #expect(await node.machine.text(at: other) == "[Service]\n# theirs\n")
        #expect(await node.machine.text(at: "/etc/systemd/system/k.service") == KindCase.installable)
    }

    @Test("a linked drop-in goes, and what it led to stays")
    func dropIn() async throws {
        let directory: FilePath = "/etc/systemd/system/k.service.d"
        var machine = FakeMachine()
        machine.put("theirs\n", at: "/opt/10.conf")
        link(directory.appending("10.conf"), to: "/opt/10.conf", in: &machine)
        machine.put("mine\n", at: directory.appending("20.conf"))
        let node = FakeNode(machine)
        _ = try await converge(ServiceTask("k.service", dropIns: ["10.conf": ""], ensure: .absent), node)
        #expect(try await node.list(directory) == ["20.conf"])
        #expect(await node.machine.text(at: "/opt/10.conf") == "theirs\n")
    }

    @Test("a module's line joins and leaves the others in the file that a link leads to")
    func module() async throws {
        var machine = FakeMachine()
        machine.put("br_netfilter\n", at: "/etc/modules")
        link("/etc/modules-load.d/overlay.conf", to: "../modules", in: &machine)
        let node = FakeNode(machine)
        _ = try await converge(KernelModuleTask("overlay"), node)
        #expect(await node.machine.text(at: "/etc/modules") == "br_netfilter\noverlay\n")
        _ = try await converge(KernelModuleTask("overlay", ensure: .absent), node)
        #expect(await node.machine.text(at: "/etc/modules") == "br_netfilter\n")
    }

    @Test("a link to /dev/null is replaced, and the device is left alone")
    func maskedModule() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/dev")
        machine.files["/dev/null"] = FakeMachine.Entry(.other, mode: 0o666)
        link("/etc/modules-load.d/loop.conf", to: "/dev/null", in: &machine)
        let node = FakeNode(machine)
        _ = try await converge(KernelModuleTask("loop"), node)
        #expect(await node.machine.text(at: "/etc/modules-load.d/loop.conf") == "loop\n")
        #expect(await node.machine.files["/dev/null"]?.kind == .other)
    }

    @Test("what lies below a mount point comes after the mount, although the mount point is a link")
    func mountPoint() async throws {
        var machine = FakeMachine()
        machine.putDirectory("/mnt/disk")
        link("/data", to: "/mnt/disk", in: &machine)
        let mount = MountTask(device: "tmpfs", path: "/data", filesystem: "tmpfs")
        let tasks: [any NodeTask] = [FileTask("/mnt/disk/x", contents: "x"), mount]
        let plan = try await ListRun(list: "m", tasks: tasks, on: FakeNode(machine)).plan()
        #expect(plan.entries.map(\.id) == ["mount:/data", "file:/mnt/disk/x"])
    }
}
