// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import SystemPackage

/// The apt preferences that keep packages from being installed (apt_preferences(5)).
struct AptPreferences: Sendable {
    /// A record with a negative priority, which prevents installation.
    struct Ban: Sendable, Equatable, CustomStringConvertible {
        let file: FilePath
        let record: String
        /// Whether it applies to all packages, and so to a repository, which may not be the package's own.
        let isGeneral: Bool

        var description: String { "\(file) blocks it (\(record))" }
    }

    private let files = FileTree(root: "/")
    /// `/etc/apt`, except in tests.
    let directory: FilePath

    /// The record that blocks a package; one that names it takes precedence over a general one.
    func ban(of package: String) throws(Failure) -> Ban? {
        var bans: [Ban] = []
        let more = directory.appending("preferences.d")
        for file in [directory.appending("preferences")] + (try files.list(more).map { more.appending($0) }) {
            guard let bytes = try files.readIfPresent(file) else { continue }
            let lines = LineFile(bytes).lines.map { $0.legible.filter { $0 != "\r" } }
            for record in lines.split(whereSeparator: \.isEmpty) where Self.forbids(Array(record), package) {
                let shown = record.filter { $0.first != "#" && !$0.hasPrefix("Explanation:") }
                let isGeneral = Self.value("package", in: Array(record)) == "*"
                bans.append(Ban(file: file, record: shown.joined(separator: ", "), isGeneral: isGeneral))
            }
        }
        return bans.first { !$0.isGeneral } ?? bans.first
    }

    private static func value(_ name: String, in record: [String]) -> String {
        let line = record.first { $0.lowercased().hasPrefix(name + ":") } ?? ""
        return String(line.dropFirst(name.count + 1).drop(while: \.isWhitespace))
    }

    private static func forbids(_ record: [String], _ package: String) -> Bool {
        guard value("pin-priority", in: record).hasPrefix("-") else { return false }
        return value("package", in: record).split(separator: " ").contains { fnmatch(String($0), package, 0) == 0 }
    }
}

extension Failure {
    /// A preference blocks the package.
    static func banned(_ name: String, by ban: AptPreferences.Ban) -> Failure {
        banned(name, "\(ban)", hint: "remove that record, or leave \(name) out")
    }
}
