// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeProtocols
import SystemPackage

/// Finds the device of a volume by the disk's serial number.
///
/// The kernel names disks in the order in which it finds them, which may differ on every boot.
///
/// - Source: sysfs(5); `/sys/block/<name>/device/serial` for NVMe (20 bytes, padded with blanks),
///   `/sys/block/<name>/serial` for virtio, cut off after 20 bytes. AWS omits the dash of `vol-0123456789abcdef0` on
///   NVMe volumes.
struct DeviceNames: Sendable {
    private let node: any NodeReader
    private let sysfs: FilePath

    /// The length of serial numbers on both kinds of disk.
    private static let serialBytes = 20

    /// The serial number of a SCSI disk, after a header of four bytes.
    private static let scsiPage = "device/vpd_pg80"

    init(node: any NodeReader, sysfs: FilePath = "/sys/block") {
        self.node = node
        self.sysfs = sysfs
    }

    /// Finds the device of a volume.
    ///
    /// - Throws: ``Failure`` `volume-not-attached` (waiting) if no disk has its serial number,
    ///   `volume-serial-ambiguous` (permanent) if several have, `volume-unnamed` (permanent) if it has neither serial
    ///   number nor device.
    func device(of volume: AnnouncedVolume) async throws -> FilePath {
        guard let serial = volume.serial else {
            if let device = volume.device, device.hasPrefix("/") { return FilePath(device) }
            throw Failure(
                .permanent,
                code: "volume-unnamed",
                "volume \(volume.name) is announced with neither a serial number nor a device path",
                hint: "announce its serial number, or a path such as /dev/disk/by-id/…"
            )
        }
        let names = try await names(of: serial)
        if names.isEmpty, let device = try await xenDevice(of: volume) { return device }
        guard let name = names.first else {
            throw Failure(
                .waiting,
                code: "volume-not-attached",
                "no disk in \(sysfs) has the serial number \(serial) of volume \(volume.name)",
                hint: "attach the volume to this machine, or correct its serial number (lsblk --output NAME,SERIAL)"
            )
        }
        guard names.count == 1 else {
            throw Failure(
                .permanent,
                code: "volume-serial-ambiguous",
                "disks \(names.joined(separator: ", ")) have the serial number \(serial) of volume \(volume.name)",
                hint: "announce the volume by a path such as /dev/disk/by-id/…"
            )
        }
        return FilePath("/dev").appending(name)
    }

    /// A disk of Xen has no serial number, but its name is the one that it was attached with, on every boot.
    private func xenDevice(of volume: AnnouncedVolume) async throws -> FilePath? {
        guard let device = volume.device, device.hasPrefix("/dev/xvd") else { return nil }
        return try await node.list(sysfs).contains { "/dev/\($0.legible)" == device } ? FilePath(device) : nil
    }

    /// The kernel's names of the disks with a serial number.
    private func names(of serial: String) async throws -> [String] {
        let wanted = Self.forms(of: serial)
        guard !wanted.isEmpty else { return [] }
        var names: [String] = []
        for name in try await node.list(sysfs).map(\.legible) where await !isHidden(name) {
            for file in ["serial", "device/serial", Self.scsiPage] {
                guard let found = await text(name, file), wanted.contains(found) else { continue }
                names.append(name)
                break
            }
        }
        return names
    }

    /// How a disk may show a serial number: with or without dashes, complete or cut off.
    private static func forms(of serial: String) -> Set<String> {
        let plain = serial.filter { $0 != "-" }
        guard !plain.isEmpty else { return [] }
        return Set([serial, plain].flatMap { [$0, String(decoding: $0.utf8.prefix(serialBytes), as: UTF8.self)] })
    }

    /// Whether this is one of several paths to a disk, which the kernel lists but does not let anybody open.
    private func isHidden(_ name: String) async -> Bool { await text(name, "hidden") == "1" }

    private func text(_ name: String, _ file: String) async -> String? {
        let path = sysfs.appending(name).pushing(FilePath(file))
        // A disk that fails or has just been detached must not prevent finding another one.
        let bytes: [UInt8]
        do { bytes = try await node.read(path) } catch { return nil }
        return String(decoding: bytes.dropFirst(file == Self.scsiPage ? 4 : 0).prefix { $0 != 0 }, as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
