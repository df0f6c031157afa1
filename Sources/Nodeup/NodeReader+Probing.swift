// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage

extension NodeReader {
    /// The words of each line that has any; none if the file cannot be read.
    func table(_ path: FilePath) async -> [[String]] {
        ByteString(bytes: (try? await read(path)) ?? []).legible.table
    }

    func distribution() async -> OSRelease {
        OSRelease(parsing: ByteString(bytes: (try? await read("/etc/os-release")) ?? []).legible)
    }

    /// Whether the machine has a major release of a distribution, a later one, or its rolling release.
    func runs(_ id: String, from major: Int) async -> Bool {
        let release = await distribution()
        return release.id == id && Int(release.version.prefix(while: \.isNumber)) ?? .max >= major
    }

    /// The names in a directory, without the one that every new file system has.
    func contents(of directory: FilePath) async throws -> [ByteString] {
        try await list(directory).filter { $0 != "lost+found" }
    }

    /// Whether this process sees the same network as the machine's services.
    func isInMachineNetwork() async throws -> Bool {
        try await target(of: "/proc/self/ns/net") == target(of: "/proc/1/ns/net")
    }

    /// Whether one of the machine's interfaces has an IPv4 address.
    func hasAddress(_ address: String) async -> Bool {
        let lines = await table("/proc/net/fib_trie")
        guard let start = lines.lastIndex(of: ["|--", address]) else { return false }
        return lines[(start + 1)...].prefix { $0[0].hasPrefix("/") }.contains(["/32", "host", "LOCAL"])
    }
}

extension String {
    /// The words of each line that has any.
    var table: [[String]] {
        split(separator: "\n").map { $0.split(whereSeparator: \.isWhitespace).map(String.init) }.filter { !$0.isEmpty }
    }
}

extension CommandRunner {
    /// The output of a program; `nil` if it fails or is not installed.
    func output(_ program: String, _ arguments: String...) async -> String? {
        try? await run(Command(program, arguments, outputLimit: 256 << 20))
    }
}
