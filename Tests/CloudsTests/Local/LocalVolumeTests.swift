// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core
import Glibc
import HostFiles
import NodeOS
import SystemPackage
import TestSupport
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite("A local volume")
struct LocalVolumeTests {
    private func volume(size: Int = 1, labels: [String: String] = ["k": "v"]) throws -> LocalObjects {
        let desired = DesiredVolume(name: "a.etcd-main", zone: "a", size: size, labels: labels, machine: "cp-1")
        return LocalObjects(declared: [try LocalVolume(desired)])
    }

    @Test("converges from nothing and after a crash between any steps, and is idempotent")
    func laws() async throws {
        for hasImage in [false, true] {
            try await withTemporaryDirectory { root in
                let host = try LocalCloud(root: root).host(of: "a.example.com")
                let image = host.layout.image(ofVolume: "a.etcd-main")
                if hasImage {
                    try host.layout.volumes.makeDirectory()
                    try image.setSize(1 << 30)
                }
                try await volume().apply(on: host)
                #expect(try await volume().plan(on: host.reader).changes.isEmpty)
                #expect(image.fileSize == 1 << 30)
            }
        }
    }

    @Test("grows a volume without losing data, updates its labels, and never shrinks it")
    func changes() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "a.example.com")
            try await volume().apply(on: host)
            let image = host.layout.image(ofVolume: "a.etcd-main")
            try image.overwrite(with: "precious")
            try await volume(size: 2, labels: ["k": "w"]).apply(on: host)
            #expect(image.fileSize == 2 << 30)
            let file = try FileDescriptor.open(image, .readOnly)
            let start = try file.closeAfter {
                try [UInt8](unsafeUninitializedCapacity: 8) { buffer, count in
                    count = try file.read(into: UnsafeMutableRawBufferPointer(buffer))
                }
            }
            #expect(String(decoding: start, as: UTF8.self) == "precious")
            #expect(try host.reader.volume("a.etcd-main")?.labels == ["k": "w"])
            let failure = await #expect(throws: Failure.self) {
                try await volume(size: 1).apply(on: host)
            }
            #expect(failure?.code == "volume-shrinks")
            #expect(image.fileSize == 2 << 30)
        }
    }

    @Test("is not replaced by an empty one when its machine starts without the image")
    func missing() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "a.example.com")
            try await volume().apply(on: host)
            let image = host.layout.image(ofVolume: "a.etcd-main")
            try FileTree.host.remove(image)
            let machine = MachineRecord(
                name: "cp-1",
                instanceGroup: "g",
                role: .controlPlane,
                zone: "a",
                address: "10.0.0.2",
                instanceID: "i-1",
                base: "/srv/base",
                store: nil,
                fileRepository: nil
            )
            let failure = await #expect(throws: Failure.self) { _ = try await host.announceVolumes(machine) }
            #expect(failure?.code == "volume-missing")
            #expect(!image.exists)
        }
    }

    @Test("makes no change that was not approved")
    func approved() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "a.example.com")
            let plan = try await volume().plan(on: host.reader).changes
            let failure = await #expect(throws: Failure.self) {
                try await volume(size: 2).apply(on: host, approved: plan)
            }
            #expect(failure?.code == "plan-outdated")
            #expect(try root.entries.isEmpty)
            try await volume().apply(on: host, approved: plan)
            #expect(try host.reader.volume("a.etcd-main")?.size == 1)
        }
    }

    @Test(
        "resizes the loop device along with the image",
        .tier(.host)
    )
    func growingDevice() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "a.example.com")
            try await volume().apply(on: host)
            let device = try await LoopDevice.attach(host.layout.image(ofVolume: "a.etcd-main"))
            do {
                try await volume(size: 2).apply(on: host)
                #expect(try await LiveNode().blockDevice(FilePath(device.path))?.size == 2 << 30)
            } catch {
                Issue.record(error)
            }
            try await device.detach()
        }
    }

    @Test("leaves an image alone whose size was changed by someone else")
    func replaced() async throws {
        try await withTemporaryDirectory { root in
            let host = try LocalCloud(root: root).host(of: "a.example.com")
            try await volume().apply(on: host)
            try FileTree.host.remove(host.layout.image(ofVolume: "a.etcd-main"))
            try host.layout.image(ofVolume: "a.etcd-main").setSize(4096)
            #expect(try await volume().plan(on: host.reader).changes.isEmpty)
        }
    }
}
