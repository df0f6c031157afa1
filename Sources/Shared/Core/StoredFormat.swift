// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// The version of whatever is stored: the member `format` of a JSON object, or 1 if there is none.
///
/// Format 1 is written without that member, so that its bytes are those of earlier releases.
package enum StoredFormat {
    private struct Header: Decodable { let format: Int }

    /// The newest format that this release reads, unless a reader names its own.
    package static let current = 1

    /// Throws if an object has a newer format; whatever else may be wrong with it is left to its reader.
    package static func check(
        _ bytes: [UInt8],
        of what: some CustomStringConvertible,
        reading current: Int = current
    ) throws(Failure) {
        guard mentionsFormat(bytes) else { return }
        try check(
            format: (try? JSONDecoder().decode(Header.self, from: Data(bytes)))?.format,
            of: what,
            reading: current
        )
    }

    /// The generic `firstRange(of:)` would take a sixth of a command's time.
    private static func mentionsFormat(_ bytes: [UInt8]) -> Bool {
        let key = Array(#""format""#.utf8)
        let quote = key[0]
        let last = key.count - 1
        return bytes.withUnsafeBufferPointer { buffer in
            guard let text = buffer.baseAddress else { return false }
            var start = buffer.count - key.count
            while start >= 0 {
                let isQuoted = text[start] == quote && text[start + last] == quote
                if isQuoted, buffer[start...start + last].elementsEqual(key) { return true }
                start -= 1
            }
            return false
        }
    }

    /// The same for what is not JSON.
    package static func check(
        format: Int?,
        of what: some CustomStringConvertible,
        reading current: Int = current
    ) throws(Failure) {
        guard let format, format > current else { return }
        throw Failure(
            .permanent,
            code: "format-newer",
            "\(what) was written by a newer kopslite: it has format \(format), but this release reads format \(current)",
            hint: "use the release that wrote it, or a newer one"
        )
    }
}
