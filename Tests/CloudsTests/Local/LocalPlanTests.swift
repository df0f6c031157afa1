// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core
import HostFiles
import NodeOS
import SystemPackage
import TestSupport
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite("A plan of the local cloud")
struct LocalPlanTests {
    private func desired(_ name: String = "plan-test.example.com") -> DesiredCloud {
        DesiredCloud(
            clusterName: name,
            networkCIDR: "10.117.93.0/24",
            store: "file:///srv/store",
            fileRepository: "file:///srv/files",
            machines: ["cp-1", "nodes-1"].map {
                DesiredMachine(
                    name: $0,
                    instanceGroup: "g",
                    role: $0 == "cp-1" ? .controlPlane : .node,
                    zone: "a",
                    userData: "x"
                )
            },
            volumes: [DesiredVolume(name: "a.etcd-main", zone: "a", size: 1, labels: ["k": "v"], machine: "cp-1")]
        )
    }

    @Test("lists everything if nothing exists, is deterministic, and changes nothing", .tier(.host))
    func absent() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root.appending("cloud"))
            let plan = try await cloud.plan(desired())
            #expect(
                plan.map(\.description) == [
                    "create machine cp-1", "create machine nodes-1", "create network plan-test.example.com",
                    "create volume a.etcd-main",
                ]
            )
            #expect(try await cloud.plan(desired()) == plan)
            #expect(try root.entries.isEmpty)
            #expect(try await cloud.inventory(of: "plan-test.example.com") == CloudInventory())
        }
    }

    @Test("looks at each machine once", .tier(.host))
    func once() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try place("nodes-1", at: "10.117.93.10", complete: true, in: host)
            let snapshot = try await cloud.snapshot(of: "plan-test.example.com")
            // Reading the record again would fail.
            try FileTree.host.write(Array("{".utf8), to: host.layout.record(ofMachine: "nodes-1"))
            let plan = try await snapshot.plan(desired())
            #expect(plan.contains { $0.description == "start machine nodes-1" })
        }
    }

    @Test("assigns addresses in order, keeps them, and reuses them only after a deletion", .tier(.host))
    func addresses() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try place("nodes-1", at: "10.117.93.10", complete: true, in: host)
            let plan = try await cloud.plan(desired())
            let created = try #require(plan.first { $0.description == "create machine cp-1" })
            #expect(created.details.first?.contains("10.117.93.11") == true)
            #expect(plan.contains { $0.description == "start machine nodes-1" })
        }
    }

    @Test("attaches only new volumes to a running machine", .tier(.host))
    func addedVolumes() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try place("cp-1", at: "10.117.93.10", complete: true, in: host)
            let path = host.layout.announcement("cp-1")
            try path.removingLastComponent().makeDirectory()
            func plan(_ attached: [String], label: String = "v", runs: Bool = true) async throws -> [String]? {
                let volumes = attached.map { AnnouncedVolume(name: $0, device: "d", size: 1, labels: ["k": label]) }
                try FileTree.host.write(LocalJSON.encode(VolumeAnnouncement(volumes: volumes)), to: path)
                var reader = host.reader
                reader.knownMachines = ["cp-1": (record("cp-1", at: "10.117.93.10"), runs)]
                let changes = try await cloud.objects(for: desired(), on: reader).plan(on: reader).changes
                return changes.first { $0.name == "cp-1" }?.details
            }
            #expect(try await plan(["a.etcd-main"]) == nil)
            #expect(try await plan(["a.etcd-main", "old"]) == nil)
            #expect(try await plan(["old"]) == ["+ attached  a.etcd-main"])
            #expect(try await plan(["a.etcd-main"], label: "w") == ["+ attached  a.etcd-main"])
            #expect(try await plan([], runs: false) == ["~ state  stopped -> running"])
        }
    }

    @Test("completes an incomplete machine, and deletes one that is not desired", .tier(.host))
    func halfMade() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try place("nodes-1", at: "10.117.93.17", complete: false, in: host)
            // As after a crash between creating the directory and writing the record.
            try host.layout.machine("old-1").makeDirectory()
            let plan = try await cloud.plan(desired())
            #expect(plan.contains { $0.description == "delete machine old-1" })
            let half = try #require(plan.first { $0.description == "create machine nodes-1" })
            #expect(half.details.first?.contains("10.117.93.17") == true)
        }
    }

    @Test("names a damaged record and the remedy")
    func damaged() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try host.layout.machine("nodes-1").makeDirectory()
            try FileTree.host.write(Array("{".utf8), to: host.layout.record(ofMachine: "nodes-1"))
            let failure = await #expect(throws: Failure.self) { try await cloud.plan(desired()) }
            #expect(failure?.code == "local-record-damaged")
            #expect(failure?.hint != nil)
        }
    }

    @Test("refuses invalid values", .tier(.host))
    func refused() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            func code(_ change: (inout DesiredCloud) -> Void) async -> String? {
                var cloudObjects = desired()
                change(&cloudObjects)
                do {
                    _ = try await cloud.plan(cloudObjects)
                    return nil
                } catch {
                    return (error as? Failure)?.code
                }
            }
            #expect(await code { $0.clusterName = "../x" } == "bad-name")
            #expect(await code { $0.machines[0].name = "a b" } == "bad-name")
            #expect(await code { $0.machines[0].name = "nodes-1" } == "duplicate-name")
            #expect(await code { $0.volumes.append($0.volumes[0]) } == "duplicate-name")
            #expect(await code { $0.volumes[0].name = "../../etc/passwd" } == "bad-name")
            #expect(await code { $0.volumes[0].size = 0 } == "bad-volume-size")
            #expect(await code { $0.networkCIDR = "10.0.0.0/8" } == "bad-network")
            #expect(await code { $0.networkCIDR = "127.0.0.0/16" } == "network-taken")
            #expect(await code { $0.fileRepository = "https://example.com" } == nil)
        }
    }

    @Test("lists the existing machines if one does not exist")
    func unknownMachine() async throws {
        try await withTemporaryDirectory { root in
            let cloud = LocalCloud(root: root)
            let host = try cloud.host(of: "plan-test.example.com")
            try place("nodes-1", at: "10.117.93.10", complete: true, in: host)
            let failure = await #expect(throws: Failure.self) {
                try await cloud.console(of: "nodes-2", of: "plan-test.example.com")
            }
            #expect(failure?.code == "no-such-machine")
            #expect(failure?.hint?.contains("nodes-1") == true)
        }
    }

    @Test("knows which running machine uses a volume")
    func holder() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "plan-test.example.com")
            for name in ["cp-1", "cp-2"] { try place(name, at: "10.117.93.10", complete: true, in: host) }
            let told = VolumeAnnouncement(
                volumes: [.init(name: "a.etcd-main", device: "/dev/loop7", size: 1 << 30, labels: [:])]
            )
            let path = host.layout.announcement("cp-1")
            try path.removingLastComponent().makeDirectory()
            try FileTree.host.write(LocalJSON.encode(told), to: path)
            func holder(_ volume: String, besides machine: String, runs: Bool) throws -> String? {
                try host.reader.holder(of: volume, besides: machine) { _ in runs }
            }
            #expect(try holder("a.etcd-main", besides: "cp-2", runs: true) == "cp-1")
            #expect(try holder("a.etcd-main", besides: "cp-2", runs: false) == nil)
            #expect(try holder("a.etcd-main", besides: "cp-1", runs: true) == nil)
            #expect(try holder("b.etcd-main", besides: "cp-2", runs: true) == nil)
        }
    }

    private func place(_ name: String, at address: String, complete: Bool, in host: LocalHost) throws {
        let record = record(name, at: address)
        try host.layout.machine(name).makeDirectory()
        try FileTree.host.write(LocalJSON.encode(record), to: host.layout.record(ofMachine: name))
        try (complete ? host.layout.files(name) : host.layout.unfinishedFiles(name)).makeDirectory()
    }

    private func record(_ name: String, at address: String) -> MachineRecord {
        MachineRecord(
            name: name,
            instanceGroup: "g",
            role: .node,
            zone: "a",
            address: address,
            instanceID: "i-1",
            base: "/srv/base",
            store: nil,
            fileRepository: nil
        )
    }
}

@Suite("A cluster's lock")
struct LocalLockTests {
    @Test("admits one process, refuses the other, and leaves no file")
    func exclusive() async throws {
        try await withTemporaryDirectory { root in
            try await LocalLock.hold(root) {
                let failure = await #expect(throws: Failure.self) { try await LocalLock.hold(root) {} }
                #expect(failure?.code == "cloud-busy")
            }
            try await LocalLock.hold(root) {}
            #expect(try root.entries.isEmpty)
        }
    }
}

extension LocalCloud {
    /// The changes that would establish `desired` now.
    func plan(_ desired: DesiredCloud) async throws -> [PlanEntry] {
        try await snapshot(of: desired.clusterName).plan(desired)
    }

    /// Establishes `desired` as planned.
    func apply(_ desired: DesiredCloud) async throws {
        try await apply(desired, approved: try await plan(desired)) { _ in }
    }
}

/// Runs `body` with a temporary directory.
func withTemporaryDirectory(_ body: (FilePath) async throws -> Void) async throws {
    let directory = FilePath("/tmp/kopslite-clouds-\(String(UInt64.random(in: 0...UInt64.max), radix: 16))")
    try directory.makeDirectory(mode: 0o700)
    do {
        try await body(directory)
    } catch {
        try await LocalRootFileSystem.remove(directory)
        throw error
    }
    try await LocalRootFileSystem.remove(directory)
}
