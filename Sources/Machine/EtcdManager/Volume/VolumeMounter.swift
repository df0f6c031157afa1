// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeProtocols
public import SystemPackage

/// Mounts a labelled file system, and creates one only on a device that is provably blank.
public struct VolumeMounter: Sendable {
    /// What a device contains, as far as it matters here.
    public enum Contents: Sendable, Equatable {
        /// It is blank according to all three tests.
        case blank
        /// An unfinished file system, left by an interruption on this machine.
        case halfFormatted
        /// A file system with our label.
        case ours(filesystem: String)
    }

    /// The supported file systems; new ones use the first.
    public static let filesystems = ["ext4", "xfs"]

    /// The mount point, such as `/mnt/kopslite/etcd-main`.
    public let mountPoint: FilePath
    /// The file system's label, such as `etcd-main`; ext4 allows 16 bytes, xfs 12.
    public let label: String
    private let node: any NodeWriter
    private let tools: any FilesystemTools

    /// In bytes; a file system may not be able to use less than this at the end of a device.
    private static let leastGrowth: Int64 = 1 << 20

    /// Creates a mounter for one label and mount point.
    public init(node: any NodeWriter, tools: any FilesystemTools, label: String, mountPoint: FilePath) {
        self.node = node
        self.tools = tools
        self.label = label
        self.mountPoint = mountPoint
    }

    /// Returns which of these devices is already mounted; `nil` if none is.
    ///
    /// - Throws: ``Failure`` `mount-point-taken` (permanent) if something else is mounted there, `volume-gone`
    ///   (waiting) if the mounted device no longer exists, `volume-read-only` (permanent).
    public func mounted(among devices: [FilePath]) async throws -> FilePath? {
        guard let mount = try await node.mounts(on: mountPoint).last else { return nil }
        let source = try await resolve(FilePath(mount.source))
        guard try await node.status(of: source) != nil else {
            throw Failure(
                .waiting,
                code: "volume-gone",
                "\(source) was mounted on \(mountPoint) and is no longer attached",
                hint: "attach it again and reboot the machine, which clears the stale mount"
            )
        }
        for device in devices where try await resolve(device) == source {
            if mount.options.contains("ro") { throw readOnly(device) }
            return device
        }
        let wanted = devices.isEmpty ? label : devices.map(\.string).joined(separator: " or ")
        throw Failure(
            .permanent,
            code: "mount-point-taken",
            "\(source) is mounted on \(mountPoint), where \(wanted) belongs",
            hint: "stop whatever uses it, then run `umount \(mountPoint)`"
        )
    }

    /// Looks at an unmounted device without changing anything.
    ///
    /// - Throws: ``Failure`` `volume-not-attached` (waiting) if it does not exist, `volume-foreign` (permanent) if its
    ///   contents are not ours, `volume-unrecognised` (permanent) if they may be ours but damaged, `volume-read-only`
    ///   (permanent).
    public func inspect(_ device: FilePath) async throws -> Contents {
        let found = try await status(of: device)
        if found.isReadOnly, found.mayBeNoise { throw readOnly(device) }
        let contents = try contents(of: device, found)
        if found.isReadOnly { throw readOnly(device) }
        return contents
    }

    /// Whether a device has nothing on it but what may be the random bytes of a new encrypted volume.
    func holdsNoise(_ device: FilePath) async throws -> Bool {
        let found = try await status(of: device)
        return found.mayBeNoise && !found.isBlank && !found.isReadOnly
    }

    /// Makes such a device blank; the caller has to know that it has never held data.
    func clearNoise(_ device: FilePath) async throws {
        guard try await holdsNoise(device) else { return }
        try await tools.zeroEnds(of: try await resolve(device), size: try await status(of: device).size)
    }

    private func contents(of device: FilePath, _ found: BlockDeviceStatus) throws -> Contents {
        if found.isBlank { return .blank }
        if found.isHalfFormatted { return .halfFormatted }
        if found.signature == nil, [nil, "atari"].contains(found.partitionTable) { throw unrecognised(device) }
        if found.partitionTable == nil, let signature = found.signature, Self.filesystems.contains(signature),
            found.label == label
        {
            return .ours(filesystem: signature)
        }
        throw foreign(device, Self.describe(found))
    }

    private func status(of device: FilePath) async throws -> BlockDeviceStatus {
        guard let found = try await node.blockDevice(try await resolve(device)) else {
            throw Failure(
                .waiting,
                code: "volume-not-attached",
                "\(device) is announced for \(label) but does not exist",
                hint: "attach the volume to this machine"
            )
        }
        return found
    }

    /// Grows a mounted file system to the size of its device; it never shrinks.
    ///
    /// - Returns: Whether it was too small. A mounted xfs may be too small on the disk for a while after it has grown.
    /// - Throws: ``Failure`` `volume-grows-later` (waiting) if it must be unmounted for that, and as
    ///   ``FilesystemTools``.
    public func grow(_ device: FilePath) async throws -> Bool {
        guard let filesystem = try await growing(device) else { return false }
        guard tools.growsMounted(filesystem) else {
            throw Failure(
                .waiting,
                code: "volume-grows-later",
                "the \(filesystem) on \(device) is smaller than its disk, and this machine can only grow it while it"
                    + " is unmounted",
                hint:
                    "it grows when etcd is restarted, which happens automatically; if it does not, check what else uses"
                    + " it: fuser -vm \(mountPoint)"
            )
        }
        try await tools.grow(try await resolve(device), filesystem: filesystem, mountPoint: mountPoint)
        return true
    }

    /// Whether a file system is smaller than its device, and can only grow while it is unmounted.
    func needsRemount(_ device: FilePath) async throws -> Bool {
        // If all types can grow while mounted, there is nothing to check.
        guard Self.filesystems.contains(where: { !tools.growsMounted($0) }) else { return false }
        return try await growing(device).map { !tools.growsMounted($0) } ?? false
    }

    /// The type of a file system that is smaller than its device.
    private func growing(_ device: FilePath) async throws -> String? {
        let found = try await status(of: device)
        guard let size = found.filesystemSize, found.size - size >= Self.leastGrowth else { return nil }
        return found.signature
    }

    func unmount() async throws { try await node.unmount(mountPoint) }

    /// Creates a labelled file system on a device that is blank or only partly formatted by this machine.
    ///
    /// - Throws: ``Failure`` as ``inspect(_:)`` if it is neither.
    public func format(_ device: FilePath) async throws {
        if case .ours = try await inspect(device) { return }
        try await node.makeFilesystem(Self.filesystems[0], label: label, on: try await resolve(device))
    }

    /// A file system with a damaged superblock looks like this, although all its data may be intact.
    private func unrecognised(_ device: FilePath) -> Failure {
        Failure(
            .permanent,
            code: "volume-unrecognised",
            "\(device) is not blank, but has no recognisable file system; it may be a damaged one labelled \(label),"
                + " so it is left untouched",
            hint:
                "if it is, copy the volume and run `e2fsck -b 32768 \(device)`, which uses a backup superblock; if"
                + " nothing on it is needed, overwrite its first and last MiB with zeros"
        )
    }

    private func foreign(_ device: FilePath, _ what: String) -> Failure {
        Failure(
            .permanent,
            code: "volume-foreign",
            "\(device) holds \(what), not a file system labelled \(label), so it is left untouched",
            hint:
                "attach the right volume; if nothing on this one is needed, run `wipefs --all \(device)` and overwrite"
                + " its first and last MiB with zeros"
        )
    }

    private func readOnly(_ device: FilePath) -> Failure {
        Failure(
            .permanent,
            code: "volume-read-only",
            "\(device) for \(label) is read-only",
            hint: "attach the volume for writing; see dmesg in case the disk is failing"
        )
    }

    /// Checks and mounts one of our file systems.
    public func mount(_ device: FilePath, filesystem: String) async throws {
        let real = try await resolve(device)
        try await tools.check(real, filesystem: filesystem)
        // Errors are ignored because ``grow(_:)`` reports them, and etcd must not wait.
        do { if try await needsRemount(device) { try await tools.growUnmounted(real) } } catch {}
        try await node.makeDirectory(mountPoint, attributes: FileAttributes(mode: 0o755, uid: 0, gid: 0))
        try await node.mount(
            MountEntry(source: ByteString(real), path: mountPoint, filesystem: filesystem, options: ["noatime"])
        )
    }

    /// Clouds announce links such as `/dev/disk/by-id/…`, while the kernel's mount table lists their targets.
    private func resolve(_ path: FilePath) async throws -> FilePath {
        path.isAbsolute ? try await node.resolve(path) : path
    }

    private static func describe(_ found: BlockDeviceStatus) -> String {
        var parts: [String] = []
        if let table = found.partitionTable { parts.append("a \(table) partition table") }
        if let signature = found.signature {
            parts.append(signature + (found.label.map { " labelled \"\($0)\"" } ?? " without a label"))
        }
        return parts.joined(separator: " and ")
    }
}
