// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// Sections of `name = value` lines, as Python's configparser reads them for the tools of AWS.
struct INIFile {
    /// The values of each section, with their names in lower case.
    private(set) var sections: [String: [String: String]] = [:]

    /// A file that cannot be read is empty.
    init(at path: String) {
        self.init(Self.text(of: [UInt8]((try? Data(contentsOf: URL(filePath: path))) ?? Data())))
    }

    /// Decodes UTF-8, or the UTF-16 with a byte order mark that PowerShell writes.
    static func text(of bytes: [UInt8]) -> String {
        let isLittleEndian = bytes.starts(with: [0xFF, 0xFE])
        guard isLittleEndian || bytes.starts(with: [0xFE, 0xFF]) else { return String(decoding: bytes, as: UTF8.self) }
        var units: [UInt16] = []
        for index in 1..<bytes.count / 2 {
            let unit = UInt16(bytes[2 * index]) << 8 | UInt16(bytes[2 * index + 1])
            units.append(isLittleEndian ? unit.byteSwapped : unit)
        }
        return String(decoding: units, as: UTF16.self)
    }

    init(_ text: String) {
        var (section, indentation) = (String?.none, Int.max)
        for raw in text.withoutByteOrderMark.split(whereSeparator: \.isNewline) {
            let (line, depth) = (Self.trimmed(raw), raw.prefix(while: \.isWhitespace).count)
            if line.isEmpty || line.hasPrefix("#") || line.hasPrefix(";") { continue }
            if line.hasPrefix("[") {
                var name = Self.trimmed(line.dropFirst().prefix { $0 != "]" })
                // A store's URL means the same with a slash at its end.
                if name.hasPrefix("https://"), name.hasSuffix("/") { name.removeLast() }
                sections[name] = sections[name] ?? [:]
                (section, indentation) = (name, .max)
            } else if let section, let mark = line.firstIndex(where: { $0 == "=" || $0 == ":" }), depth <= indentation {
                let value = Self.trimmed(line[line.index(after: mark)...])
                sections[section]?[Self.trimmed(line[..<mark]).lowercased()] = value
                // A name without a value has nested settings, as `s3` does.
                indentation = value.isEmpty ? depth : .max
            }
        }
        guard let common = sections.removeValue(forKey: "DEFAULT") else { return }
        sections = sections.mapValues { $0.merging(common) { own, _ in own } }
    }

    private static func trimmed(_ text: Substring) -> String {
        var text = text.drop { $0.isWhitespace }
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }
}
