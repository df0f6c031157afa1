// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import TestSupport
import Testing

/// Mounts are found by their resolved paths, not by spelling.
struct MountLinkTests {
    @Test func inMemory() async throws { try await check(FakeNode(), "/") }

    @Test(.tier(.tasks)) func onARealMachine() async throws {
        try await FaultBench.using { bench in try await check(LiveNode(), bench.directory) }
    }

    /// `var/run` is a link to `run`, and `srv` a link to `var/run`.
    private func check(_ node: any NodeWriter, _ base: FilePath) async throws {
        for name in ["run", "var"] { try await node.makeDirectory(base.appending(name), attributes: FileAttributes()) }
        try await node.link(base.appending("var").appending("run"), to: "../run")
        try await node.link(base.appending("srv"), to: base.appending("var").appending("run").string)
        let (real, path) = (base.appending("run").appending("s"), base.appending("srv").appending("s"))
        let shown = base.appending("shown")

        try await converge(MountTask(device: "tmpfs", path: path, filesystem: "tmpfs", options: ["nodev"]), on: node)
        #expect(try await node.mounts().count { $0.path == real } == 1)
        try await converge(MountTask(device: "none", path: path, filesystem: "tmpfs", options: ["noexec"]), on: node)
        #expect(try await flags(real, on: node) == ["rw", "nodev", "noexec"])

        let inner = path.appending("inner")
        try await node.makeDirectory(inner, attributes: FileAttributes())
        try await converge(BindMountTask(inner, path: shown, options: ["ro"]), on: node)
        #expect(try await flags(shown, on: node) == ["ro", "nodev", "noexec"])
        // The same directory under its other name is the same source, another directory is not.
        #expect(try await plan(BindMountTask(real.appending("inner"), path: shown), on: node).isEmpty)
        let other = try await plan(BindMountTask(base.appending("run"), path: shown), on: node)
        #expect(other.failures.first?.failure?.code == "mounted-otherwise")

        try await converge(BindMountTask(inner, path: shown, ensure: .absent), on: node)
        // Stacked mounts are removed together.
        try await node.mount(MountEntry(source: "tmpfs", path: path, filesystem: "tmpfs"))
        try await converge(MountTask(device: "", path: path, filesystem: "", ensure: .absent), on: node)
        #expect(try await node.mounts().allSatisfy { $0.path != real && $0.path != shown })
        try await checkReplacedFile(node, base)
    }

    /// Writing replaces a file, while its mount goes on showing the old one.
    private func checkReplacedFile(_ node: any NodeWriter, _ base: FilePath) async throws {
        let (file, path) = (base.appending("file"), base.appending("shown-file"))
        for byte: UInt8 in 1...2 {
            try await node.write([byte], to: file, attributes: FileAttributes())
            try await converge(BindMountTask(file, path: path, options: byte == 1 ? ["ro"] : []), on: node)
            #expect(try await flags(path, on: node).contains("ro"), "flags that are not declared stay")
            #expect(try await node.mounts(on: path).map(\.isDeleted) == [false])
        }
        try await converge(BindMountTask(file, path: path, ensure: .absent), on: node)
    }

    private func flags(_ path: FilePath, on node: any NodeReader) async throws -> [String] {
        let options = try await node.mounts().last { $0.path == path }?.options ?? []
        return options.filter { ["rw", "ro", "nosuid", "nodev", "noexec"].contains($0) }
    }

    private func plan(_ task: any NodeTask, on node: any NodeReader) async throws -> Plan {
        try await NodeTaskGraph([task]).plan(on: node)
    }

    private func converge(_ task: any NodeTask, on node: any NodeWriter) async throws {
        let options = ConvergeOptions(clock: SimulatedClock(), random: Seeded(1))
        let report = await (try NodeTaskGraph([task])).converge(on: node, reader: node, options: options)
        #expect(report.changedCount == 1 && report.tasks.first?.attempts == 1, "\(report.text)")
        #expect(try await plan(task, on: node).isEmpty)
    }
}
