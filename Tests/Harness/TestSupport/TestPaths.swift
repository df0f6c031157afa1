// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Glibc
public import SystemPackage

/// Where tests find the servers and programs that `make` has fetched.
public enum TestPaths {
    private static let environment = ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty }

    /// The folder that `packaging/environment` chooses.
    public static let cache: FilePath = {
        if let named = environment["KOPSLITE_CACHE"] { return FilePath(named) }
        if geteuid() == 0 { return "/var/cache/kopslite" }
        return FilePath(environment["XDG_CACHE_HOME"] ?? "\(environment["HOME"] ?? "")/.cache").appending("kopslite")
    }()

    /// The programs of the Python environment that `Tests/tools/test-servers` creates.
    public static let pythonPrograms = cache.appending("test-venv/bin")

    /// The programs that `packaging/tools` unpacks.
    public static let tools = cache.appending("tools/bin")

    /// A `PATH` with those programs, for commands that would otherwise only search the system's folders.
    public static let searchPath = "\(tools):\(environment["PATH"] ?? "/usr/bin:/bin")"

    /// The command that runs a script in `Tests/servers`.
    public static func server(_ name: String) -> [String] {
        let tests = FilePath(#filePath).removingLastComponent().removingLastComponent().removingLastComponent()
        return [pythonPrograms.appending("python").string, tests.appending("servers/\(name)").string]
    }
}
