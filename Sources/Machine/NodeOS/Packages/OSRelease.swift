// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

/// The distribution according to os-release(5).
package struct OSRelease: Sendable, Equatable {
    /// Distributions that share a package manager.
    enum Family: Sendable {
        case debian
        case redHat
        case suse
    }

    /// `ID`, such as `debian`; empty if missing.
    package private(set) var id = ""
    /// `VERSION_ID`, such as `24.04`; empty for a rolling release.
    package private(set) var version = ""
    /// `ID_LIKE`, closest relative first.
    private(set) var like: [String] = []

    private static let families: [String: Family] = [
        "debian": .debian, "ubuntu": .debian, "fedora": .redHat, "rhel": .redHat, "centos": .redHat, "amzn": .redHat,
        "rocky": .redHat, "almalinux": .redHat, "suse": .suse, "opensuse": .suse, "sles": .suse,
    ]

    var family: Family? {
        for name in [id] + like {
            if let family = Self.families[name] { return family }
            if name.hasPrefix("opensuse-") { return .suse }
        }
        return nil
    }

    /// Parses an os-release file; lines without an assignment are skipped.
    package init(parsing text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let value = Self.unquoted(line[line.index(after: equals)...])
            switch line[..<equals] {
            case "ID": id = value
            case "VERSION_ID": version = value
            case "ID_LIKE": like = value.split(separator: " ").map(String.init)
            default: continue
            }
        }
    }

    /// Reads the first file that exists.
    static func read(_ files: [FilePath]) throws(Failure) -> OSRelease {
        let tree = FileTree(root: "/")
        for file in files {
            if let bytes = try tree.readIfPresent(file) { return OSRelease(parsing: ByteString(bytes: bytes).legible) }
        }
        return OSRelease(parsing: "")
    }

    /// Removes a shell's quotes; the names read here contain no escapes.
    private static func unquoted(_ text: Substring) -> String {
        var value = text
        while let last = value.last, last.isWhitespace { value.removeLast() }
        if let quote = value.first, quote == "\"" || quote == "'", value.count > 1, value.last == quote {
            value = value.dropFirst().dropLast()
        }
        return String(value)
    }
}
