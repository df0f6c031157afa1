// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import NodeOS
import Synchronization
import SystemPackage
import TestSupport
import Testing

@testable import EtcdManager

/// Real disks that grow, are full, are read-only, or hold something else.
@Suite(.serialized, .tier(.etcd), .timeLimit(.minutes(3)))
struct RealDiskTests {
    typealias Bench = RealVolumeTests.Bench

    static let hasXFS = access("/usr/sbin/mkfs.xfs", X_OK) == 0 && Proc.words("/proc/filesystems").contains("xfs")

    /// The file system and the disk have the same size, apart from an unusable rest.
    func expectGrown(_ bench: Bench, to bytes: Int64) async throws {
        let status = try #require(try await bench.node.blockDevice(FilePath(bench.device)))
        #expect(status.size == bytes)
        #expect(status.filesystemSize.map { bytes - $0 < 1 << 20 } == true, "\(status)")
        #expect(try await bench.volume.look() == .mounted(note: MemberVolumeTests.note, hasData: false))
    }

    @Test func ext4GrowsWithItsDiskWhileItIsMounted() async throws {
        try await Bench.run { bench in
            try await bench.volume.format()
            try await bench.volume.write(MemberVolumeTests.note)
            #expect(try await !bench.volume.grow(), "it already has the size of its disk")
            try await bench.enlarge(to: "256M")
            if Proc.mayResize {
                #expect(try await bench.volume.grow())
            } else {
                // This requires CAP_SYS_RESOURCE, which even root may lack in a container.
                let failure = await #expect(throws: Failure.self) { try await bench.volume.grow() }
                #expect(failure?.code == "volume-grows-later" && failure?.kind == .waiting)
                #expect(try await bench.volume.needsRemount())
                try await bench.volume.remount()
            }
            let needsRemount = try await bench.volume.needsRemount()
            #expect(try await !bench.volume.grow() && !needsRemount, "it has already grown")
            try await expectGrown(bench, to: 256 << 20)
        }
    }

    /// etcd exits on every start while the disk is full, and must start once the disk is larger, whatever privileges
    /// there are.
    @Test func etcdComesBackFromAFullDiskThatHasGrown() async throws {
        try await Bench.run { bench in
            try await bench.volume.format()
            try await bench.volume.write(MemberVolumeTests.note)
            #expect(try await bench.volume.room().isFull)
            try await bench.enlarge(to: "512M")
            _ = try? await bench.volume.grow()
            let etcd = Starts()
            let machine = MemberMachine(volume: bench.volume, supervisor: etcd, names: { _ in }, restore: { _, _ in })
            etcd.isRunning.withLock { $0 = true }
            #expect(try await machine.look().process == .running(isCurrent: Proc.mayResize))
            try await machine.start(EtcdStart(state: .existing, token: "t", member: "a", peers: [:]))
            #expect(try await machine.look().process == .running(isCurrent: true))
            #expect(try await !bench.volume.room().isFull)
            try await expectGrown(bench, to: 512 << 20)
        }
    }

    @Test(.enabled(if: hasXFS, "xfsprogs or the kernel's xfs support is missing: install xfsprogs"))
    func xfsGrowsWithItsDiskWhileItIsMounted() async throws {
        try await Bench.run(size: "320M") { bench in
            try await Bench.tool("mkfs.xfs", "-q", "-L", "etcd-main", bench.device)
            #expect(try await bench.volume.look() == .mounted(note: nil, hasData: false))
            try await bench.volume.write(MemberVolumeTests.note)
            #expect(try await !bench.volume.grow(), "it already has the size of its disk")
            let before = try await bench.volume.room().size
            try await bench.enlarge(to: "640M")
            #expect(try await bench.volume.grow())
            // xfs may write its new size to the disk much later, and until then it does no harm to ask again.
            _ = try await bench.volume.grow()
            #expect(try await bench.volume.room().size == before + (320 << 20))
            #expect(try await bench.volume.look() == .mounted(note: MemberVolumeTests.note, hasData: false))
        }
    }

    @Test func aDiskThatCannotBeWrittenToIsRefused() async throws {
        try await Bench.run { bench in
            try await Bench.tool("blockdev", "--setro", bench.device)
            var failure = await #expect(throws: Failure.self) { try await bench.volume.look() }
            #expect(failure?.code == "volume-read-only", "blank")
            try await Bench.tool("blockdev", "--setrw", bench.device)
            try await bench.volume.format()
            try await Bench.tool("umount", bench.mountPoint.string)
            try await Bench.tool("blockdev", "--setro", bench.device)
            failure = await #expect(throws: Failure.self) { try await bench.volume.look() }
            #expect(failure?.code == "volume-read-only", "formatted")
            #expect(failure?.hint?.isEmpty == false)
        }
    }

    @Test func aFullDiskKeepsTheNoteOfBefore() async throws {
        try await Bench.run { bench in
            try await bench.volume.format()
            try await bench.volume.write(MemberVolumeTests.note)
            let aside = bench.mountPoint.appending("data.replaced")
            try await bench.node.makeDirectory(aside, attributes: FileAttributes())
            for size in ["1M", "1k"] {
                let file = aside.appending("filled-\(size)")
                _ = try? await Bench.tool("dd", "if=/dev/zero", "of=\(file)", "bs=\(size)", "status=none")
            }
            var next = MemberVolumeTests.note
            next.epoch = 2
            let failure = await #expect(throws: Failure.self) { try await bench.volume.write(next) }
            #expect(failure?.code == "disk-full", "\(failure?.chain ?? "")")
            #expect(failure?.hint?.contains("make the volume larger") == true)
            #expect(try await bench.volume.look() == .mounted(note: MemberVolumeTests.note, hasData: false))
            try await bench.node.remove(aside)
            try await bench.volume.write(next)
            #expect(try await bench.volume.look() == .mounted(note: next, hasData: false))
        }
    }

    @Test func aPartitionedDiskStaysAsItIs() async throws {
        try await Bench.run { bench in
            // One partition of type 83 that starts at sector 2048, and the signature of a master boot record.
            let entry: [UInt8] = [0, 0, 0, 0, 0x83, 0, 0, 0, 0, 8, 0, 0, 0, 0, 1, 0]
            let file = try FileDescriptor.open(FilePath(bench.device), .writeOnly)
            try file.closeAfter {
                try file.writeAll(toAbsoluteOffset: 446, entry + [UInt8](repeating: 0, count: 48))
                try file.writeAll(toAbsoluteOffset: 510, [0x55, 0xAA])
                // Closing writes the bytes to the image only if no other process has the device open.
                #expect(fsync(file.rawValue) == 0)
            }
            let before = try await bench.node.sha256(of: bench.directory.appending("image"))
            for attempt in ["look", "format"] {
                let failure = await #expect(throws: Failure.self) {
                    if attempt == "look" { _ = try await bench.volume.look() } else { try await bench.volume.format() }
                }
                #expect(failure?.code == "volume-foreign", "\(attempt)")
                #expect(failure?.message.contains("a dos partition table") == true)
            }
            #expect(try await bench.node.sha256(of: bench.directory.appending("image")) == before)
        }
    }

    @Test func aDiskWithoutRoomForAFileSystemIsFormattedOnceThereIs() async throws {
        try await Bench.run(size: "64k") { bench in
            let failure = await #expect(throws: Failure.self) { try await bench.volume.format() }
            #expect(failure?.code == "mkfs-failed", "\(failure?.chain ?? "")")
            #expect(failure?.hint?.isEmpty == false)
            #expect(try await bench.volume.look() == .blank)
            try await bench.enlarge(to: "64M")
            try await bench.volume.format()
            #expect(try await bench.volume.look() == .mounted(note: nil, hasData: false))
        }
    }
}

private final class Starts: EtcdSupervisor {
    let isRunning = Mutex(false)
    func process() -> MemberObservation.Process { isRunning.withLock { $0 ? .running(isCurrent: true) : .stopped } }
    func ensureRunning(_ start: EtcdStart) { isRunning.withLock { $0 = true } }
    func stop() { isRunning.withLock { $0 = false } }

    func checkStart() {}
    func checkInstalled() {}
}

/// The kernel's information about this process (proc(5)).
private enum Proc {
    /// Whether CAP_SYS_RESOURCE is an effective capability (capabilities(7)).
    static var mayResize: Bool {
        let words = words("/proc/self/status")
        guard let index = words.firstIndex(of: "CapEff:"), let bits = UInt64(words[index + 1], radix: 16) else {
            return false
        }
        return bits & 1 << 24 != 0
    }

    static func words(_ path: FilePath) -> [String] {
        guard let file = try? FileDescriptor.open(path, .readOnly) else { return [] }
        let bytes = try? file.closeAfter {
            try [UInt8](unsafeUninitializedCapacity: 8192) { buffer, count in
                count = try file.read(into: UnsafeMutableRawBufferPointer(buffer))
            }
        }
        return String(decoding: bytes ?? [], as: UTF8.self).split(whereSeparator: \.isWhitespace).map(String.init)
    }
}
