// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core
import FoundationEssentials
import HostFiles
import NodeOS
import SystemPackage
import TestSupport
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite("A real machine", .tier(.host), .serialized)
struct LocalMachineTests {
    @Test(
        "runs user-data, writes its status, keeps its volumes when recreated, and leaves no trace",
        .timeLimit(.minutes(10))
    )
    func life() async throws {
        guard let bench = try await LocalBench.make() else { return }
        try await bench.run { try await lifeSteps(bench) }
    }

    @Test("is deleted without a trace, even if it was killed or incomplete", .timeLimit(.minutes(10)))
    func killed() async throws {
        guard let bench = try await LocalBench.make() else { return }
        try await bench.run { try await killedSteps(bench) }
    }

    @Test("keeps the contract of clouds, as far as that is not about calls", .timeLimit(.minutes(10)))
    func contract() async throws {
        guard let bench = try await LocalBench.make() else { return }
        try await bench.run { try await CloudContract(judge: LocalJudge(bench: bench)).checkLife() }
    }

    private func lifeSteps(_ bench: LocalBench) async throws {
        let cloud = bench.cloud
        let desired = bench.desired
        var start = ContinuousClock.now
        try await cloud.apply(desired)
        #expect(try await cloud.plan(desired).isEmpty)
        try await bench.waitForReport("cp-1", lines: 1)
        print("measured: apply to user-data of one machine: \(ContinuousClock.now - start)")
        #expect(!(try await bench.traces().isEmpty), "the final check for traces must be able to fail")

        // The machine as seen by user-data.
        let seen = try #require(try bench.report("cp-1").first)
        #expect(seen["instance"] == "cp-1")
        #expect(seen["address"] == bench.subnet.machineAddresses.lowerBound.addressText)
        #expect(seen["admin"] == "hidden")
        #expect(seen["control-plane"] == "readable")
        #expect(seen["spec"] == "read-only")
        #expect(seen["other"] == "hidden")
        #expect(seen["volume"] == "blank")
        #expect(seen["assets"] == "there")

        // Running a program in the machine: output, exit status, missing program.
        let host = try await cloud.execute(["hostname"], in: "cp-1", of: bench.clusterName)
        #expect(String(decoding: host.standardOutput, as: UTF8.self) == "cp-1\n")
        #expect(
            try await cloud.execute(["sh", "-c", "echo no >&2; exit 3"], in: "cp-1", of: bench.clusterName).status == 3
        )
        #expect(try await cloud.execute(["no such program"], in: "cp-1", of: bench.clusterName).status != 0)
        let identity = try await cloud.execute(["cat", "/etc/machine-id"], in: "cp-1", of: bench.clusterName)
            .standardOutput
        // A loop device that the machine itself attaches but does not detach.
        let loop = "truncate -s 1M /root/\(bench.id).img && losetup -f --show /root/\(bench.id).img"
        #expect(try await cloud.execute(["sh", "-c", loop], in: "cp-1", of: bench.clusterName).status == 0)

        // After a restart it is the same machine, and user-data does not run again.
        try await cloud.stop(machine: "cp-1", of: bench.clusterName)
        #expect(try await cloud.inventory(of: bench.clusterName).machines.map(\.state) == ["stopped"])
        #expect(try await LoopDevice.all().filter { $0.backingFile.contains(bench.id) }.isEmpty)
        #expect(try await cloud.plan(desired).map(\.description) == ["start machine cp-1"])
        try await cloud.start(machine: "cp-1", of: bench.clusterName)
        try await bench.within("cloud-init done") {
            let result = try await cloud.execute(
                ["test", "-e", "/run/cloud-init/result.json"],
                in: "cp-1",
                of: bench.clusterName
            )
            return result.status == 0
        }
        #expect(try bench.report("cp-1").count == 1)
        let again = try await cloud.execute(["cat", "/etc/machine-id"], in: "cp-1", of: bench.clusterName)
            .standardOutput
        #expect(again == identity)

        // When recreated, it is a new machine with the same volume.
        try await cloud.deleteMachine("cp-1", of: bench.clusterName)
        #expect(try await cloud.inventory(of: bench.clusterName).volumes == ["a.etcd-main"])
        try await cloud.apply(desired)
        try await bench.waitForReport("cp-1", lines: 2)
        #expect(try bench.report("cp-1").last?["volume"] == "first")
        let other = try await cloud.execute(["cat", "/etc/machine-id"], in: "cp-1", of: bench.clusterName)
            .standardOutput
        #expect(other != identity)

        // Two more machines are created concurrently; they can reach the first, and see less of the store.
        var three = desired
        three.machines += [bench.machine("nodes-1", .node), bench.machine("nodes-2", .node)]
        start = ContinuousClock.now
        try await cloud.apply(three)
        for name in ["nodes-1", "nodes-2"] { try await bench.waitForReport(name, lines: 1) }
        print("measured: apply to user-data of two more machines: \(ContinuousClock.now - start)")
        #expect(try bench.report("nodes-1").first?["control-plane"] == "hidden")
        let first = bench.subnet.machineAddresses.lowerBound.addressText
        // The image has no ping. Only a machine that is reached can refuse a connection.
        let connect = ["timeout", "5", "bash", "-c", "exec 2>&1; : < /dev/tcp/\(first)/1"]
        let answer = try await cloud.execute(connect, in: "nodes-2", of: bench.clusterName).standardOutput
        #expect(String(decoding: answer, as: UTF8.self).contains("Connection refused"))

        // A volume added to a running machine is available at once, and the first one is not affected.
        var more = desired
        more.volumes.append(
            DesiredVolume(
                name: "a.etcd-events",
                zone: "a",
                size: 1,
                labels: ["k8s.io/etcd/events": "a/a"],
                machine: "cp-1"
            )
        )
        let before = try #require(try cloud.host(of: bench.clusterName).reader.announcement("cp-1"))
        try await cloud.apply(more)
        #expect(try await cloud.plan(more).isEmpty)
        let told = try #require(try cloud.host(of: bench.clusterName).reader.announcement("cp-1")).volumes
        #expect(told.map(\.name) == ["a.etcd-events", "a.etcd-main"])
        #expect(told.last == before.volumes.last)
        let added = try #require(told.first?.device)
        let size = try await cloud.execute(["blockdev", "--getsize64", added], in: "cp-1", of: bench.clusterName)
        #expect(String(decoding: size.standardOutput, as: UTF8.self) == "\(1 << 30)\n")

        // Machines that are no longer desired are deleted.
        try await cloud.apply(desired)
        #expect(try await cloud.inventory(of: bench.clusterName).machines.map(\.name) == ["cp-1"])

        // Nothing in the store was removed by a machine that has it below /tmp.
        #expect(bench.store.appending(bench.clusterName).appending("spec").appending("kept").exists)
        try await bench.deleteAndLookForTraces()
    }

    private func killedSteps(_ bench: LocalBench) async throws {
        try await bench.cloud.apply(bench.desired)
        let host = try bench.cloud.host(of: bench.clusterName)
        for group in try host.groups.names(prefix: host.names.controlGroupPrefix) { host.groups.kill(group) }
        try await bench.within("the machine is dead") { try await bench.cloud.plan(bench.desired).count == 1 }
        // An incomplete machine, and one that only has a directory.
        try host.layout.unfinishedFiles("nodes-1").makeDirectory()
        try FileTree.host.rename(host.layout.files("cp-1"), to: host.layout.unfinishedFiles("cp-1"))
        try await bench.deleteAndLookForTraces()

        // The files are gone, so only the kernel knows the cluster.
        try await bench.cloud.apply(bench.desired)
        let group = try #require(host.groups.names(prefix: host.names.controlGroupPrefix).first)
        host.groups.kill(group)
        try await bench.within("the machine is dead") { !host.groups.isPopulated(group) }
        for device in try await LoopDevice.all() where device.backingFile.contains(bench.directory.string) {
            try await device.detach()
        }
        try await LocalMounts.unmount(below: host.layout.cluster)
        try await LocalRootFileSystem.remove(host.layout.cluster)
        try await bench.deleteAndLookForTraces()
    }
}

/// A cluster with one control-plane machine, in a directory of its own on this host.
struct LocalBench: Sendable {
    let directory: FilePath
    let id: String
    let clusterName: String
    let subnet: IPv4CIDR
    let repository: FilePath

    var store: FilePath { directory.appending("store") }
    var cloud: LocalCloud { LocalCloud(root: directory.appending("cloud")) }

    /// `nil` if machines cannot run here; `Tests/swift-test` reports that.
    static func make() async throws -> LocalBench? {
        let cache = TestPaths.cache.string
        let repository = FilePath(cache).appending("assets")
        var missing = ["systemd-nspawn", "ip", "losetup", "iptables"].filter { !Command.isInstalled($0) }
        if !repository.pushing("rootfs/trixie.tar").exists {
            missing.append("\(repository)/rootfs/trixie.tar")
        }
        if !LocalHostReader.isRoot { missing.append("root") }
        guard missing.isEmpty else {
            let reason =
                "real machines need \(missing.joined(separator: ", ")), which is missing here: run make assets as root"
            print("not run: \(reason)")
            return nil
        }
        let id = String(UInt32.random(in: 1 << 28...UInt32.max), radix: 16)
        let subnet = try IPv4CIDR(
            ofMachines: "10.\(UInt8.random(in: 64...127)).\(UInt8.random(in: 0...255)).0/24"
        )
        let bench = LocalBench(
            directory: FilePath("/tmp/kopslite-machines-\(id)"),
            id: id,
            clusterName: "t\(id).example.test",
            subnet: subnet,
            repository: repository
        )
        let cluster = bench.store.appending(bench.clusterName)
        try cluster.appending("spec").makeDirectory()
        try bench.store.appending("other.example.test").makeDirectory()
        try FileTree.host.write([], to: cluster.appending("spec").appending("kept"))
        for role in ["admin", "control-plane"] {
            try cluster.appending("private").appending(role).makeDirectory()
            try FileTree.host.write([], to: cluster.appending("private").appending(role).appending("secret"))
        }
        return bench
    }

    /// Runs the steps, and always deletes everything afterwards.
    func run(_ steps: () async throws -> Void) async throws {
        do {
            try await steps()
        } catch {
            let console = (try? await cloud.console(of: "cp-1", of: clusterName)) ?? []
            print(String(decoding: console.suffix(4000), as: UTF8.self))
            try await cloud.delete(clusterName) { _ in }
            try await LocalRootFileSystem.remove(directory)
            throw error
        }
        try await LocalRootFileSystem.remove(directory)
    }

    var desired: DesiredCloud {
        DesiredCloud(
            clusterName: clusterName,
            networkCIDR: subnet.description,
            store: "file://\(store)",
            fileRepository: "file://\(repository)",
            machines: [machine("cp-1", .controlPlane)],
            volumes: [
                DesiredVolume(
                    name: "a.etcd-main",
                    zone: "a",
                    size: 1,
                    labels: ["k8s.io/etcd/main": "a/a"],
                    machine: "cp-1"
                )
            ]
        )
    }

    func machine(_ name: String, _ role: InstanceRole) -> DesiredMachine {
        var machine = DesiredMachine(name: name, instanceGroup: "g", role: role, zone: "a", userData: script)
        // A minimal Debian 13 has no mkfs.ext4.
        machine.image = "trixie"
        return machine
    }

    /// Appends a line of `name=value` pairs to the machine's own report.
    private var script: String {
        """
        #!/bin/bash
        set -u
        cluster=\(store)/\(clusterName)
        look() { if ls "$1"/secret >/dev/null 2>&1; then echo readable; else echo hidden; fi; }
        spec=writable; touch $cluster/spec/new 2>/dev/null || spec=read-only
        other=there; [ -e \(store)/other.example.test ] || other=hidden
        assets=missing; [ -e /opt/kopslite/assets/rootfs ] && [ -e \(repository)/rootfs ] && assets=there
        device=$(sed -n 's/.*"device" *: *"\\([^"]*\\)".*/\\1/p' /etc/kopslite/volumes.json)
        volume=none
        if [ -n "$device" ]; then
            volume=blank
            if head -c 5 "$device" | grep -q first; then volume=first; else
                printf first | dd of="$device" conv=fsync status=none
            fi
        fi
        own() { grep -w "$1" /etc/kopslite/instance.json | cut -d'"' -f4; }
        report=$cluster/status/$(own name)/report
        { cat $report 2>/dev/null
          echo "instance=$(own name) address=$(own address) admin=$(look $cluster/private/admin)" \\
            "control-plane=$(look $cluster/private/control-plane) spec=$spec other=$other volume=$volume assets=$assets"
        } >$report.new
        mv $report.new $report
        """
    }

    func report(_ machine: String) throws -> [[String: String]] {
        let file = store.appending(clusterName).appending("status").appending(machine).appending("report")
        return String(decoding: try file.contents() ?? [], as: UTF8.self).split(separator: "\n").map { line in
            let pairs = line.split(separator: " ").map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
            return Dictionary(pairs.map { ($0[0], $0.count > 1 ? $0[1] : "") }, uniquingKeysWith: { $1 })
        }
    }

    func waitForReport(_ machine: String, lines: Int) async throws {
        try await within("\(machine) has run its user-data") { try report(machine).count == lines }
    }

    func within(_ what: String, _ condition: () async throws -> Bool) async throws {
        let host = try cloud.host(of: clusterName)
        guard try await host.wait(.seconds(120), until: condition) else { throw Late(what: what) }
    }

    struct Late: Error { let what: String }

    /// Deletes the cluster twice, after which `traces` must not find anything.
    func deleteAndLookForTraces() async throws {
        try await cloud.delete(clusterName) { _ in }
        #expect(try await traces() == [])
        #expect(!directory.appending("cloud").exists)
        try await cloud.delete(clusterName) { change in Issue.record("the second deletion found \(change)") }
        #expect(try await traces() == [])
    }

    /// Everything on the host with the cluster's names or paths; other clusters may change in the meantime.
    func traces() async throws -> [String] {
        let names = try LocalNames(clusterName: clusterName)
        var lines = try await Command.onHost("losetup", "-a").run()
        lines += try await Command.onHost("ip", "-o", "link").run() + Command.onHost("iptables-save").run()
        lines += FilePath("/proc/self/mounts").kernelText ?? ""
        lines += try await Command.onHost("find", "/sys/fs/cgroup", "-maxdepth", "3", "-name", "*kopslite*").run()
        lines += try await Command.onHost("find", "/run/systemd").run()
        lines += try await Command.onHost("ps", "-ww", "-e", "-o", "args").run()
        return lines.split(separator: "\n").map(String.init).filter {
            $0.contains(names.id) || $0.contains(directory.string + "/") || $0.contains(id + ".img")
        }
    }
}

extension UInt32 {
    fileprivate var addressText: String { IPv4Address(number: self).description }
}
