// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
public import NodeProtocols
public import SystemPackage

/// A file system on a device.
///
/// Only a blank device is ever formatted, and nothing is ever erased.
///
/// - Shape: `filesystem` {`device`, `type`, `label`, `ensure`}. If declared absent, the device must already be blank.
/// - Before formatting, a run records the device's size below `/var/lib/kopslite/filesystems`. If it is interrupted,
///   the next run formats again, as long as the record exists and the device still has neither a signature nor a
///   partition table.
public struct FilesystemTask: DeclaredTask {
    /// The current state.
    public struct Found: Sendable, Equatable {
        var device: BlockDeviceStatus
        /// The size recorded by a run that started formatting; `nil` if none did.
        var markedSize: Int64?
    }

    /// Effects on a device.
    public enum Step: PlannedStep {
        case format(String, label: String?, isRepeated: Bool)
        /// Removes the record after a completed format.
        case settle

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .format(let type, let label, let isRepeated):
                Change(
                    "filesystem",
                    from: isRepeated ? .text("half-made") : nil,
                    to: .text(type + (label.map { " \($0)" } ?? ""))
                )
            case .settle: Change("mark of a begun format", from: .text("set"))
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "filesystem"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The device.
    public let device: FilePath
    let type: String
    let label: String?
    /// Whether it should exist.
    public let ensure: Ensure
    /// Whether a device without any signature counts as blank, since a new encrypted volume holds random bytes.
    package var mayHoldNoise = false

    /// Declares a file system.
    public init(
        device: FilePath,
        type: String,
        label: String? = nil,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(device.string)
        self.after = after
        self.device = device
        self.type = type
        self.label = label
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "device", "type", "label")
        let ensure = try fields.ensure()
        self.init(
            device: FilePath(try fields.device("device")),
            type: ensure == .present || fields.has("type") ? try fields.name("type") : "",
            label: fields.has("label") ? try fields.name("label") : nil,
            ensure: ensure
        )
        guard device.isAbsolute else { throw fields.refuse("device", "must be the path of a device") }
        if let limit = Self.labelLimits[type], let label, label.utf8.count > limit {
            throw fields.refuse("label", "\"\(label)\" is longer than the \(limit) bytes of a label of \(type)")
        }
    }

    /// In bytes; mkfs shortens a longer label, and the file system would never be as declared.
    private static let labelLimits = [
        "ext2": 16, "ext3": 16, "ext4": 16, "xfs": 12, "vfat": 11, "btrfs": 255, "swap": 16,
    ]

    /// Never undone, since that would destroy the data on the device.
    public var naming: [String: String]? { nil }
    /// The objects it manages and uses.
    public var claims: Claims {
        // Owns the name, not the path: mounts use the device, and another task may create the image file.
        ensure == .present
            ? Claims(owns: [.name("filesystem:\(device)")], carries: [device], reactsTo: []) : Claims()
    }

    private var mark: FilePath {
        FilePath("/var/lib/kopslite/filesystems").appending(device.components.map(\.string).joined(separator: "-"))
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        guard let status = try await node.blockDevice(device) else { return nil }
        let text = try await node.text(behind: mark)
        return Found(device: status, markedSize: text.flatMap { Int64($0.filter(\.isNumber)) })
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        guard ensure == .present else {
            guard let found, !found.device.isBlank else { return [] }
            throw notBlank(found.device, "\(device) is declared blank")
        }
        guard let found else { return [.format(type, label: label, isRepeated: false)] }
        if found.device.signature == type, found.device.partitionTable == nil {
            guard label == nil || found.device.label == label else {
                throw conflict(
                    "label-mismatch",
                    "\(device) holds \(type) labelled \(found.device.label ?? "nothing"), not \(label ?? "")",
                    hint: "check that this is the right device, and if so, label it by hand"
                )
            }
            return found.markedSize == nil ? [] : [.settle]
        }
        if found.device.isBlank || mayHoldNoise && found.device.mayBeNoise {
            return [.format(type, label: label, isRepeated: false)]
        }
        let isHalfMade = found.device.signature == nil && found.device.partitionTable == nil
        guard isHalfMade, found.markedSize == found.device.size else {
            throw notBlank(found.device, "\(device) is declared as \(type)")
        }
        return [.format(type, label: label, isRepeated: true)]
    }

    private func notBlank(_ status: BlockDeviceStatus, _ attempt: String) -> Failure {
        let contents =
            status.signature ?? status.partitionTable.map { "a \($0) partition table" } ?? "non-zero bytes"
        return conflict(
            "device-not-blank",
            "\(attempt), but contains \(contents)",
            hint: "nothing is erased automatically; if the data is not needed, use wipefs and blkdiscard"
        )
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .format(let type, let label, _):
            guard let found = try await find(on: node) else {
                throw Failure(
                    .waiting,
                    code: "device-missing",
                    "cannot create \(type) on \(device): no such device",
                    hint: "attach the device, or correct its path (lsblk)"
                )
            }
            // Checked again, since the device may have changed after the plan was made.
            guard case .format = try plan(from: found).first else { return }
            try await node.writeOwn("\(found.device.size)\n", to: mark)
            if mayHoldNoise { try await node.clearNoise(on: device) }
            try await node.makeFilesystem(type, label: label, on: device)
            try await node.remove(mark)
        case .settle:
            try await node.settleFilesystem(on: device)
            try await node.remove(mark)
        }
    }
}
