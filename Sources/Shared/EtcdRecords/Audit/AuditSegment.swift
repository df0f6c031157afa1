// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// Whole lines of one file of an API server's audit log.
///
/// Its name in the store tells all of this, so that a listing is enough to go on, to find a span and to make room.
///
/// - Shape: `UNTIL_FROM_FILE_END_SIZE_MACHINE`.
package struct AuditSegment: Sendable, Equatable {
    /// The times of its last and first event, in seconds since 1970.
    package let until, from: Int
    /// A digest of the file's first line, which a rotation leaves as it is.
    package let file: String
    /// Its end in that file, and its size when compressed, in bytes.
    package let end, size: Int
    package let machine: String

    /// Describes lines of a file.
    package init(of lines: [UInt8], in file: String, endingAt end: Int, size: Int, on machine: String) {
        let times = lines.split(separator: UInt8(ascii: "\n")).lazy
        let second = { (line: ArraySlice<UInt8>) in Self.time(of: line).map { Int($0.timeIntervalSince1970) } }
        from = times.compactMap(second).first ?? 0
        until = times.reversed().compactMap(second).first ?? 0
        (self.file, self.end, self.size, self.machine) = (file, end, size, machine)
    }

    init?(named name: String) {
        let parts = name.split(separator: "_", maxSplits: 5).map(String.init)
        guard parts.count == 6, let until = Int(parts[0]), let from = Int(parts[1]), let end = Int(parts[3]),
            let size = Int32(parts[4]), min(until, from, end, Int(size)) >= 0
        else { return nil }
        (self.until, self.from, file, self.end, self.size, machine) = (until, from, parts[2], end, Int(size), parts[5])
    }

    var name: String { "\(until)_\(from)_\(file)_\(end)_\(size)_\(machine)" }

    /// When an event was written, to the second; `nil` for a line that a crash has cut off.
    package static func time(of line: ArraySlice<UInt8>) -> Date? {
        // The last one, since an object that the event quotes comes before it.
        guard let key = line.ranges(of: Array(#""stageTimestamp":""#.utf8)).last else { return nil }
        return try? Date(String(decoding: line[key.upperBound...].prefix(19), as: UTF8.self) + "Z", strategy: .iso8601)
    }
}
