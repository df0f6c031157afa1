// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import SystemPackage

/// The kernel's modules; `-` and `_` are equivalent in their names.
struct KernelModules: Sendable {
    let runner: any CommandRunner
    private let files = FileTree(root: "/")

    /// Whether a module is loaded or built in; also accepts an alias (modprobe(8)).
    func has(_ name: String) async throws -> Bool {
        if try isThere(name) { return true }
        let modules = try await modules(behind: name)
        return try !modules.isEmpty && modules.allSatisfy { try isThere($0) }
    }

    /// The modules behind an alias; none without modprobe, so that a machine without it can still be inspected.
    private func modules(behind name: String) async throws -> [String] {
        do {
            let result = try await runner.result(of: Command("modprobe", ["--resolve-alias", "--", name]))
            return result.code == 0 ? result.text.split(whereSeparator: \.isWhitespace).map(String.init) : []
        } catch let failure as Failure where failure.code == "command-not-found" {
            return []
        }
    }

    private func isThere(_ name: String) throws(Failure) -> Bool {
        let wanted = try Self.normal(name)
        if try files.status(of: FilePath("/sys/module").appending(wanted)) != nil { return true }
        if Self.loaded(in: try text("/proc/modules")).contains(wanted) { return true }
        // Built-in modules without parameters are listed only here (modules.builtin, depmod(8)).
        var system = utsname()
        guard uname(&system) == 0 else { throw .system(errno, "cannot determine", "the kernel release") }
        let release = withUnsafeBytes(of: &system.release) { bytes in
            String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        }
        return Self.builtIn(in: try text(FilePath("/lib/modules/\(release)/modules.builtin"))).contains(wanted)
    }

    /// Loads a module and its dependencies with modprobe(8).
    func load(_ name: String) async throws {
        _ = try Self.normal(name)
        try await runner.run(
            Command("modprobe", ["--", name]),
            failing: "module-not-loaded",
            .permanent,
            hint: "install the module package for the running kernel, or reboot into a kernel that has it"
        )
        guard try await !has(name) else { return }
        throw Failure(
            .permanent,
            code: "module-blocked",
            "the kernel module \(name) is not loaded, although modprobe reported success",
            hint: "remove the line \"install \(name) …\" from modprobe.d(5), which runs something else instead, "
                + "or leave the module out"
        )
    }

    /// The module names in `/proc/modules`.
    static func loaded(in text: String) -> Set<String> {
        Set(text.split(separator: "\n").compactMap { $0.split(separator: " ").first.map(String.init) })
    }

    /// The module names in `modules.builtin`, whose lines are paths such as `kernel/fs/fuse/fuse.ko`.
    static func builtIn(in text: String) -> Set<String> {
        Set(
            text.split(separator: "\n").compactMap { line in
                guard let file = line.split(separator: "/").last else { return nil }
                return file.split(separator: ".").first.map { underscored(String($0)) }
            }
        )
    }

    private static func normal(_ name: String) throws(Failure) -> String {
        let mayStand = { (byte: UInt8) in
            byte.isLowercaseLetterOrDigit || (65...90).contains(byte) || byte == 45 || byte == 95
        }
        guard name.utf8.allSatisfy(mayStand), let first = name.utf8.first, first != 45 else {
            throw Failure(
                .permanent,
                code: "module-name-invalid",
                "\(name) is not a valid kernel module name",
                hint: "use only letters, digits, - and _"
            )
        }
        return underscored(name)
    }

    private static func underscored(_ name: String) -> String { String(name.map { $0 == "-" ? "_" : $0 }) }

    private func text(_ path: FilePath) throws(Failure) -> String {
        guard let bytes = try files.readIfPresent(path) else { return "" }
        return ByteString(bytes: bytes).legible
    }
}
