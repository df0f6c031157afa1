// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import SystemPackage

extension NodeReader {
    /// The words of each line that has any; none if there is no such file.
    func table(_ path: FilePath) async throws -> [[String]] { try await text(behind: path)?.table ?? [] }

    func distribution() async throws -> OSRelease {
        OSRelease(parsing: try await text(behind: "/etc/os-release") ?? "")
    }

    /// Whether the machine has a major release of a distribution, a later one, or its rolling release.
    func runs(_ id: String, from major: Int) async throws -> Bool {
        let release = try await distribution()
        return release.id == id && Int(release.version.prefix(while: \.isNumber)) ?? .max >= major
    }

    /// The memory that the kernel manages; `nil` if it does not say.
    func memoryMiB() async throws -> Int? {
        let line = try await table("/proc/meminfo").first { $0[0] == "MemTotal:" }
        return line?.dropFirst().first.flatMap(Int.init).map { $0 >> 10 }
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
    func hasAddress(_ address: String) async throws -> Bool {
        let lines = try await table("/proc/net/fib_trie")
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
    /// The output of a program, which has to succeed; `nil` if it is not installed.
    func output(_ program: String, _ arguments: String...) async throws -> String? {
        try await ifInstalled { try await run(Command(program, arguments, outputLimit: 256 << 20)) }
    }

    /// Whether a program is installed and ends well; one that cannot be run to its end is an error.
    @discardableResult
    func succeeds(_ program: String, _ arguments: String...) async throws -> Bool {
        try await ifInstalled { try await result(of: Command(program, arguments)) }?.code == 0
    }

    /// Whether `iptables --check` finds its rule; the codes above 2 say that it could not look.
    func findsRule(_ check: Command) async throws -> Bool {
        let result = try await result(of: check)
        guard result.code <= 2 else { throw check.failure(result, code: "command-failed", .transient) }
        return result.code == 0
    }

    private func ifInstalled<Value>(_ run: () async throws -> Value) async throws -> Value? {
        do { return try await run() } catch let failure as Failure where failure.code == "command-not-found" {
            return nil
        }
    }
}
