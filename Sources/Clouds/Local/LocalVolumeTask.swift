// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import SystemPackage

/// A volume: a sparse image file with a record of its labels; only deleting the cluster removes it.
struct LocalVolumeTask: LocalTask {
    struct Found: Sendable, Equatable {
        var record: VolumeRecord?
        /// The size in bytes; `nil` if there is no image.
        var imageSize: Int64?
    }

    enum Step: LocalStep {
        case image(size: Int64, from: Int64?)
        case record(VolumeRecord, old: VolumeRecord?)

        var change: Change {
            switch self {
            case .image(let size, let old): Change("size", from: old.map { .text("\($0) B") }, to: .text("\(size) B"))
            case .record(let new, let old):
                Change("labels", from: old.map { .text(Self.text($0)) }, to: .text(Self.text(new)))
            }
        }

        var action: ResourceChange.Action {
            switch self {
            case .image(_, from: nil), .record(_, old: nil): .create
            default: .modify
            }
        }

        private static func text(_ record: VolumeRecord) -> String {
            let labels = record.labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
            return (["machine=\(record.machine)"] + labels).joined(separator: " ")
        }
    }

    let record: VolumeRecord

    let kind = "volume"
    var name: String { record.name }
    var id: TaskID { Self.id(of: name) }
    var after: [TaskID] { [] }
    /// The size in bytes.
    private var size: Int64 { Int64(record.size) << 30 }

    init(_ volume: DesiredVolume) throws {
        try LocalNames.check(volume: volume.name)
        try LocalNames.check(machine: volume.machine)
        guard (1...65536).contains(volume.size) else {
            throw Failure(
                .permanent,
                code: "bad-volume-size",
                "volume \(volume.name) cannot have a size of \(volume.size) GiB",
                hint: "use 1 to 65536 GiB"
            )
        }
        record = VolumeRecord(
            name: volume.name,
            zone: volume.zone,
            size: volume.size,
            labels: volume.labels,
            machine: volume.machine
        )
    }

    static func id(of volume: String) -> TaskID { TaskID("volume:\(volume)") }

    func find(on host: LocalHostReader) async throws -> Found? {
        let found = Found(
            record: try host.volume(name),
            imageSize: LocalFiles.size(of: host.layout.image(ofVolume: name))
        )
        return found == Found() ? nil : found
    }

    func plan(from found: Found?) throws -> [Step] {
        var steps: [Step] = []
        // An existing image can only grow, so that no data is cut off.
        if let record = found?.record, record.size > self.record.size, found?.imageSize != nil {
            throw Failure(
                .permanent,
                code: "volume-shrinks",
                "cannot shrink volume \(name) from \(record.size) GiB to \(self.record.size) GiB",
                hint: "keep its size; volumes can only grow"
            )
        }
        let grows = (found?.record?.size ?? 0) < record.size && (found?.imageSize ?? 0) < size
        if found?.imageSize == nil || grows { steps.append(.image(size: size, from: found?.imageSize)) }
        if found?.record != record { steps.append(.record(record, old: found?.record)) }
        return steps
    }

    // The image is written before the record, which confirms that it is complete. A running machine sees the new size
    // at once, or at its next start after a crash between the two steps.
    func apply(_ step: Step, on host: LocalHost) async throws {
        try LocalFiles.makeDirectory(host.layout.volumes, mode: .ownerReadWriteExecute)
        switch step {
        case .image(let size, let old):
            try LocalFiles.setSize(size, of: host.layout.image(ofVolume: name))
            if old != nil { try await LoopDevice.resize(host.layout.image(ofVolume: name)) }
        case .record(let record, _):
            try LocalFiles.write(LocalJSON.encode(record), to: host.layout.record(ofVolume: name))
        }
    }
}
