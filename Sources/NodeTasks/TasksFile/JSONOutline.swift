// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// Checks the nesting and key names of a JSON text before it is decoded.
///
/// The decoder silently keeps one of two fields with the same name, and has no limit on nesting.
enum JSONOutline {
    /// Refuses excessive nesting and duplicate keys.
    static func check(_ bytes: [UInt8], depthLimit: Int) throws {
        // The keys seen so far in each open object; `nil` for a list.
        var open: [Set<String>?] = []
        var index = 0
        while index < bytes.count {
            let byte = bytes[index]
            switch byte {
            case UInt8(ascii: "{"), UInt8(ascii: "["):
                open.append(byte == UInt8(ascii: "{") ? [] : nil)
                guard open.count <= depthLimit else {
                    throw InvalidValue(path: [], reason: "is nested deeper than \(depthLimit) levels")
                }
                index += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                open.removeLast(open.isEmpty ? 0 : 1)
                index += 1
            case UInt8(ascii: "\""):
                let end = endOfString(bytes, from: index)
                if isName(bytes, after: end), let level = open.indices.last, open[level] != nil {
                    try note(bytes[index..<end], in: &open[level])
                }
                index = end
            default:
                index += 1
            }
        }
    }

    /// The position after a string's closing quote, or the end of the text.
    private static func endOfString(_ bytes: [UInt8], from start: Int) -> Int {
        var index = start + 1
        while index < bytes.count {
            switch bytes[index] {
            case UInt8(ascii: "\""): return index + 1
            case UInt8(ascii: "\\"): index += 2
            default: index += 1
            }
        }
        return bytes.count
    }

    private static func isName(_ bytes: [UInt8], after end: Int) -> Bool {
        var index = end
        while index < bytes.count, [0x20, 0x09, 0x0A, 0x0D].contains(bytes[index]) { index += 1 }
        return index < bytes.count && bytes[index] == UInt8(ascii: ":")
    }

    private static func note(_ quoted: ArraySlice<UInt8>, in names: inout Set<String>?) throws {
        guard let name = name(quoted) else { return }
        guard names?.insert(name).inserted == false else { return }
        throw InvalidValue(path: [], reason: "has the key \"\(name.prefix(80))\" twice in one object")
    }

    /// Decodes escapes, since a key can be written in several ways; an invalid one is left to the decoder.
    private static func name(_ quoted: ArraySlice<UInt8>) -> String? {
        guard quoted.contains(UInt8(ascii: "\\")) else {
            return String(decoding: quoted.dropFirst().dropLast(), as: UTF8.self)
        }
        return try? JSONDecoder().decode(String.self, from: Data(quoted))
    }
}
