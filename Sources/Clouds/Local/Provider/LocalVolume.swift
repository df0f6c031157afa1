// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import Core
import HostFiles

/// A volume: a sparse image file with a record of its labels.
struct LocalVolume: CloudObject {
    static let kind = "volume"

    let name: String
    var record: VolumeRecord?
    /// The size in bytes; `nil` if there is no image.
    var imageSize: Int64?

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
        name = volume.name
        imageSize = Int64(volume.size) << 30
    }

    var isComplete: Bool { record != nil && imageSize != nil }

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = [:]
        if let imageSize { all["image"] = .text("\(imageSize) B") }
        if let record {
            all["size"] = .text("\(record.size) GiB")
            all["zone"] = .text(record.zone)
            all["machine"] = .text(record.machine)
            all["labels"] = .map(record.labels.mapValues { .text($0) })
        }
        return all
    }

    func check(against found: LocalVolume) throws {
        guard found.isComplete, let old = found.record?.size, let new = record?.size, old > new else { return }
        throw Failure(
            .permanent,
            code: "volume-shrinks",
            "cannot shrink volume \(name) from \(old) GiB to \(new) GiB",
            hint: "keep its size; volumes can only grow"
        )
    }

    func find(in host: LocalHostReader) throws -> LocalVolume? {
        var found = self
        found.record = try host.volume(name)
        let size = host.layout.image(ofVolume: name).fileSize
        // An existing image counts as declared unless it has to grow, so that no data is ever cut off.
        let isEnlarged = (found.record?.size ?? 0) < (record?.size ?? 0)
        let isTooSmall = (size ?? 0) < (imageSize ?? 0)
        if size == nil || (isEnlarged && isTooSmall) { found.imageSize = size }
        return found
    }

    // The image is written before the record, which confirms that it is complete. A running machine sees the new size
    // at once, or at its next start after a crash between the two steps.
    func write(_ changed: Set<String>, over found: LocalVolume?, in host: LocalHost) async throws {
        try host.layout.volumes.makeDirectory(mode: 0o700)
        if changed.contains("image"), let imageSize {
            try host.layout.image(ofVolume: name).setSize(imageSize)
            if found?.imageSize != nil { try await LoopDevice.resize(host.layout.image(ofVolume: name)) }
        }
        if let record, record != found?.record {
            try FileTree.host.write(LocalJSON.encode(record), to: host.layout.record(ofVolume: name))
        }
    }

    func delete(in host: LocalHost) throws {
        throw Failure(.permanent, code: "unexpected", "volume \(name) can only be deleted with its cluster")
    }
}
