// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage

extension FakeNode {
    /// See ``NodeReader/sysctl(_:)``.
    public func sysctl(_ key: String) throws -> String? {
        try read("sysctl", of: key)
        return machine.sysctls[key]
    }

    /// See ``NodeWriter/setSysctl(_:to:)``.
    public func setSysctl(_ key: String, to value: String) throws {
        try write("setSysctl", key) {
            guard machine.sysctls[key] != nil else { throw Self.missing(FilePath("/proc/sys").appending(key)) }
            machine.setSysctl(key, to: value)
        }
    }
}

extension FakeMachine {
    /// Like the kernel, accepts numbers in C notation and reports them as decimals.
    mutating func setSysctl(_ key: String, to value: String) {
        let words = value.split(separator: " ").map { word in
            word.hasPrefix("0x") ? UInt64(word.dropFirst(2), radix: 16).map { "\($0)" } ?? String(word) : String(word)
        }
        sysctls[key] = words.joined(separator: "\t")
        // A value for all interfaces becomes that of each, and of those to come (addrconf.c, devinet.c).
        let names = key.split(separator: ".")
        guard names.count == 5, names[3] == "all", ["disable_ipv6", "forwarding"].contains(names[4]) else { return }
        let prefix = names[0..<3].joined(separator: ".") + "."
        for other in sysctls.keys where other.hasPrefix(prefix) && other.hasSuffix(".\(names[4])") {
            sysctls[other] = sysctls[key]
        }
    }

    /// Applies settings at boot like systemd-sysctl(8): each key once, with its last value, in the order in which these
    /// values were first read.
    ///
    /// - Source: `parse_file` in systemd's sysctl.c: a line that repeats a value keeps its place, and `-key` drops it.
    mutating func readSysctlFiles() {
        let directory = FilePath("/etc/sysctl.d")
        let files = names(in: directory).filter { $0.hasSuffix(".conf") }
        let texts = files.compactMap { text(at: resolved(directory.appending($0))) }
        var settings: [(key: String, value: String?)] = []
        for line in texts.flatMap({ $0.split(whereSeparator: \.isNewline) })
        where !line.hasPrefix("#") && (line.hasPrefix("-") || line.contains("=")) {
            let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map {
                $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            }
            let key = SysctlKey(String(parts[0].drop { $0 == "-" })).description
            let value = parts.count == 2 ? parts[1] : nil
            if let old = settings.firstIndex(where: { $0.key == key }) {
                if settings[old].value == value { continue }
                settings.remove(at: old)
            }
            settings.append((key, value))
        }
        for (key, value) in settings {
            if let value, sysctls[key] != nil { setSysctl(key, to: value) }
        }
    }
}
