// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeOS
public import Processes
public import SystemPackage

/// Maintains existing file systems.
public protocol FilesystemTools: Sendable {
    /// Checks an unmounted file system and repairs damage from an interruption.
    ///
    /// - Throws: ``Failure`` `volume-damaged` (permanent) if the repair needs an operator's decisions.
    func check(_ device: FilePath, filesystem: String) async throws
    /// Grows a mounted file system to the size of its device.
    ///
    /// - Throws: ``Failure`` `volume-not-grown` (permanent).
    func grow(_ device: FilePath, filesystem: String, mountPoint: FilePath) async throws
    /// Whether a file system of this type can grow while it is mounted.
    func growsMounted(_ filesystem: String) -> Bool
    /// Grows an unmounted file system to the size of its device.
    ///
    /// - Throws: ``Failure`` `volume-not-grown` (permanent).
    func growUnmounted(_ device: FilePath) async throws

    /// Overwrites the first and the last MiB of a device with zeros; `size` is in bytes.
    ///
    /// - Throws: ``Failure`` `format-failed`.
    func zeroEnds(of device: FilePath, size: Int64) async throws
}

/// Uses e2fsprogs and xfsprogs on this machine.
public struct FilesystemPrograms: FilesystemTools {
    private let runner: any CommandRunner

    /// Large volumes take long, and killing a running tool would make things worse.
    private static let timeout: Duration = .seconds(1800)

    /// Creates tools that run on this machine.
    public init(runner: any CommandRunner = SubprocessRunner()) { self.runner = runner }

    /// Checks ext4 with `e2fsck -p`, which looks at the superblock first and is therefore quick for a clean file
    /// system.
    ///
    /// - Source: e2fsck(8), EXIT CODE. xfs replays its journal when it is mounted and needs no check, fsck.xfs(8).
    public func check(_ device: FilePath, filesystem: String) async throws {
        guard filesystem == "ext4" else { return }
        let command = Command("e2fsck", ["-p", device.string], timeout: Self.timeout)
        let result = try await runner.result(of: command)
        // Bits: 1 repaired; 2 repaired, reboot needed if mounted; 4 not repaired.
        if result.code & ~3 == 0 { return }
        guard result.code < 128, result.code & 4 != 0 else {
            throw command.failure(result, code: "fsck-failed", .transient)
        }
        let said = result.text.split(whereSeparator: \.isNewline).last.map(String.init) ?? result.lastErrors
        throw Failure(
            .permanent,
            code: "volume-damaged",
            "\(device) has damage that e2fsck -p cannot repair automatically: \(said)",
            hint: "copy the volume, then run `e2fsck \(device)`"
        )
    }

    /// Grows ext4 with `resize2fs`, which takes the device, and xfs with `xfs_growfs`, which takes the mount point.
    ///
    /// - Source: resize2fs(8), xfs_growfs(8): both use the whole device and do nothing if there is nothing to gain.
    public func grow(_ device: FilePath, filesystem: String, mountPoint: FilePath) async throws {
        let command =
            switch filesystem {
            case "xfs": Command("xfs_growfs", ["-d", mountPoint.string], timeout: Self.timeout)
            default: Command("resize2fs", [device.string], timeout: Self.timeout)
            }
        try await grow(device, filesystem, command)
    }

    /// Resizing a mounted ext4 requires CAP_SYS_RESOURCE, which even root may lack in a container.
    ///
    /// - Source: capabilities(7); `ext4_resize_begin` in Linux.
    public func growsMounted(_ filesystem: String) -> Bool { filesystem != "ext4" || Self.mayResize }

    /// Checks an ext4 completely, as resize2fs(8) requires, and grows it.
    public func growUnmounted(_ device: FilePath) async throws {
        // The result can be ignored: resize2fs refuses an unchecked or damaged file system.
        _ = try await runner.result(of: Command("e2fsck", ["-f", "-p", device.string], timeout: Self.timeout))
        try await grow(device, "ext4", Command("resize2fs", [device.string], timeout: Self.timeout))
    }

    /// Writes the zeros with dd(1).
    public func zeroEnds(of device: FilePath, size: Int64) async throws {
        try await runner.zeroEnds(of: device, size: size)
    }

    private func grow(_ device: FilePath, _ filesystem: String, _ command: Command) async throws {
        let package = filesystem == "xfs" ? "xfsprogs" : "e2fsprogs"
        do {
            try await runner.run(command)
        } catch let failure as Failure {
            throw Failure(
                .permanent,
                code: "volume-not-grown",
                "the \(filesystem) on \(device) could not be grown to the size of the device",
                hint: "install \(package), and see dmesg; etcd continues with the space it has",
                cause: failure
            )
        }
    }

    /// Whether this process has CAP_SYS_RESOURCE (proc(5)); in doubt it has, which costs etcd no restart.
    private static let mayResize: Bool = {
        let status: String
        do { status = try String(contentsOfFile: "/proc/self/status", encoding: .utf8) } catch { return true }
        let line = status.split(separator: "\n").first { $0.hasPrefix("CapEff:") }
        let bits = line?.split(whereSeparator: \.isWhitespace).last.flatMap { UInt64($0, radix: 16) }
        return bits.map { $0 & 1 << 24 != 0 } ?? true
    }()
}
