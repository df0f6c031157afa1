// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core

/// Runs programs as root on one machine.
package struct RootShell: Sendable {
    private let login: SSHLogin
    private let shell: any RemoteShell

    /// This machine unless a login is given.
    package init(_ login: SSHLogin? = nil, in world: any World) {
        self.login = login ?? DirectShell.thisMachine
        shell = world.shell
    }

    private var name: String { login == DirectShell.thisMachine ? "this machine" : login.address }

    /// What a program has printed; `package` is the one to install if the machine lacks it.
    @discardableResult
    package func run(
        _ arguments: [String],
        input: [UInt8] = [],
        from package: String = "coreutils"
    ) async throws -> String {
        let end = try await shell.execute(arguments, at: login, input: input)
        let lines = String(decoding: end.standardOutput, as: UTF8.self).split(separator: "\n").map(String.init)
        guard end.status != 0 else { return lines.joined(separator: "\n") }
        guard end.status != 127 else {
            throw CommandFailure("\(name) lacks \(arguments[0])", remedy: "install the package \(package)")
        }
        throw CommandFailure(
            reasons: ["\(arguments.prefix(2).joined(separator: " ")) failed on \(name)"],
            details: lines + end.errorLines
        )
    }

    package func has(_ path: String) async throws -> Bool {
        try await shell.execute(["test", "-e", path], at: login, input: []).status == 0
    }

    /// A text file exactly as it is; `nil` if it does not exist or is empty.
    func text(of path: String) async throws -> String? {
        guard try await has(path) else { return nil }
        let end = try await shell.execute(["cat", path], at: login, input: [])
        guard end.status == 0 else {
            throw CommandFailure(reasons: ["\(path) cannot be read on \(name)"], details: end.errorLines)
        }
        return end.standardOutput.isEmpty ? nil : String(decoding: end.standardOutput, as: UTF8.self)
    }

    /// Whether something answers it on a TCP port; every supported system has bash, but not curl.
    package func reaches(_ address: String, port: Int) async throws -> Bool {
        let connect = ["timeout", "5", "bash", "-c", #": < "/dev/tcp/$0/$1""#, address, "\(port)"]
        return try await shell.execute(connect, at: login, input: []).status == 0
    }

    /// Whether one of its programs listens on a TCP port.
    package func listens(on port: Int) async throws -> Bool {
        // A kernel without IPv6 has no second table.
        let tables = try await shell.execute(["cat", "/proc/net/tcp", "/proc/net/tcp6"], at: login, input: [])
        return ListeningPorts.parse(String(decoding: tables.standardOutput, as: UTF8.self), of: "tcp").contains(
            "tcp/\(port)"
        )
    }

    /// Has nodeup converge a named list of tasks, and remove what that list no longer has.
    func apply(_ tasks: [JSONValue], as list: String) async throws {
        let script = #"""
            set -e; file=$(mktemp /run/kopslite-tasks.XXXXXX); trap 'rm "$file"' EXIT; cat > "$file"
            for _ in $(seq 300); do flock --nonblock /run/kopslite/nodeup.lock true 2> /dev/null && break; [ -d /run/kopslite ] || break; sleep 1; done
            nodeup apply --tasks "$file" --list "$0" --prune
            """#
        let document: JSONValue = ["tasks": .array(tasks)]
        try await run(["nodeup", "--version"], from: "nodeup")
        do {
            try await run(["sh", "-c", script, list], input: document.encoded())
        } catch let failure as CommandFailure {
            throw CommandFailure(
                reasons: ["nodeup has not finished the tasks of \(list) on \(name)"],
                details: failure.details
            )
        }
    }
}
