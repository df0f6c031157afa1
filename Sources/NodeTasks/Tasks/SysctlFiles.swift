// SPDX-License-Identifier: Apache-2.0
import NodeProtocols
import SystemPackage

/// The files that set kernel parameters at boot (sysctl.d(5)).
///
/// If several files set a key, the one with the last name wins, whatever its directory; names are compared by bytes.
///
/// - Source: `path_compare_filename` in systemd's path-util.c.
enum SysctlFiles {
    static let own: FilePath = "/etc/sysctl.d"
    /// A file hides those of the same name in later directories.
    private static let directories = [
        own, "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d", "/lib/sysctl.d",
    ]

    /// The file for one setting.
    static func path(of key: SysctlKey) -> FilePath { own.appending(fileName(of: key)) }

    /// Sorts after all usual names, so that the file takes precedence, and after the files of settings that change this
    /// one.
    private static func fileName(of key: SysctlKey) -> String {
        "~kopslite\(String(repeating: "~", count: key.rank))-\(name(key)).conf"
    }

    /// The path used by earlier versions, which is read too early at boot.
    static func oldPath(of key: SysctlKey) -> FilePath {
        own.appending("\(key.rank == 0 ? "99-" : "~")kopslite-\(name(key)).conf")
    }

    /// Replaces slashes with colons, which do not occur in names below `/proc/sys`.
    private static func name(_ key: SysctlKey) -> String { String(key.description.map { $0 == "/" ? ":" : $0 }) }

    /// Which value applies after a boot if other files set another one than declared; `nil` if there are none.
    static func note(on value: String, of key: SysctlKey, on node: any NodeReader) async throws -> String? {
        let files = try await files(around: ByteString(fileName(of: key)), on: node)
        let later = try await contradictions(to: value, of: key, in: files.later, on: node)
        if !later.isEmpty {
            return later.joined(separator: ", ") + "; it is read later at boot and wins, so remove the setting there"
        }
        let earlier = try await contradictions(to: value, of: key, in: files.earlier, on: node, byPattern: true)
        return earlier.isEmpty ? nil : earlier.joined(separator: ", ") + "; this setting overrides it"
    }

    /// The files that set another value than the declared one, such as `/etc/sysctl.conf says 0`.
    ///
    /// A pattern such as `net.ipv4.conf.*.rp_filter` never wins over the key itself.
    private static func contradictions(
        to value: String,
        of key: SysctlKey,
        in paths: [FilePath],
        on node: any NodeReader,
        byPattern: Bool = false
    ) async throws -> [String] {
        var seen: Set<FilePath> = []
        var found: [String] = []
        for path in paths {
            // systemd skips a link that leads nowhere, or in circles.
            guard let path = try await node.resolveIfPossible(path) else { continue }
            guard seen.insert(path).inserted, let text = try await node.text(behind: path),
                let said = Self.value(of: key, in: text, byPattern: byPattern),
                SysctlValue(said, of: key) != SysctlValue(value, of: key)
            else { continue }
            found.append("\(ByteString(path)) says \(said)")
        }
        return found
    }

    /// All files except this program's own, in reading order, before and after the one with a name.
    private static func files(
        around own: ByteString,
        on node: any NodeReader
    ) async throws -> (earlier: [FilePath], later: [FilePath]) {
        var paths: [ByteString: FilePath] = [:]
        for directory in directories {
            for name in try await node.list(directory) where name.hasSuffix(".conf") && paths[name] == nil {
                if name.hasPrefix("~kopslite") || name.hasPrefix("99-kopslite-") { continue }
                paths[name] = directory.appending(name)
            }
        }
        let sorted = paths.sorted { $0.key < $1.key }
        var earlier = sorted.filter { $0.key < own }.map(\.value)
        var later = sorted.filter { $0.key > own }.map(\.value)
        // sysctl(8) reads it too.
        earlier.append("/etc/sysctl.conf")
        if try await hasFirewall(node) { later.append("/etc/ufw/sysctl.conf") }
        return (earlier, later)
    }

    /// Whether ufw is enabled, which sets the values of its own file when it starts, after systemd-sysctl.
    ///
    /// - Source: `ufw_start` in ufw's ufw-init-functions.
    private static func hasFirewall(_ node: any NodeReader) async throws -> Bool {
        let lines = try await node.text(behind: "/etc/ufw/ufw.conf")?.split(whereSeparator: \.isNewline) ?? []
        return lines.contains { $0.lowercased() == "enabled=yes" }
    }

    /// The value that a file sets last for a key.
    private static func value(of key: SysctlKey, in text: String, byPattern: Bool) -> String? {
        var value: String?
        for line in uncommentedLines(of: text) {
            guard let equals = line.firstIndex(of: "=") else { continue }
            // A leading `-` only makes failures non-fatal.
            let name = line[..<equals].split(whereSeparator: \.isWhitespace).joined().drop { $0 == "-" }
            let named = SysctlKey(String(name))
            guard named == key || byPattern && key.matches(named) else { continue }
            value = line[line.index(after: equals)...].split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
        return value
    }

    /// Goes by bytes, since these files are mostly comments and are searched for every setting of a new machine.
    private static func uncommentedLines(of text: String) -> [String] {
        Array(text.utf8).split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }
            .filter { $0.first != UInt8(ascii: "#") && $0.first != UInt8(ascii: ";") }
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
