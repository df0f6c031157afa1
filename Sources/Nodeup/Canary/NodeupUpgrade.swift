// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage
import Turns

/// Replaces nodeup itself, by way of a script that puts the former one back unless the new one confirms that it works.
struct NodeupUpgrade {
    /// The nodeup that the machine's units run.
    struct Program {
        let sha256: String
        let isPackaged: Bool
    }

    static let state: FilePath = "/var/lib/kopslite/upgrade"
    private static let path = NodePaths.binaries.appending("nodeup")
    private static let previous = NodePaths.binaries.appending(".nodeup.previous")
    private static let failed = state.appending("failed")
    private static let rejected = state.appending("rejected")
    /// Has the digest of a new nodeup that has once given way because it could not read the store.
    private static let excused = state.appending("excused")

    let node: any NodeWriter
    var runner: any CommandRunner = SubprocessRunner()
    /// Puts a program into the machine's cache.
    var fetch: (Asset, NodeInputs) async throws -> Void = { _, _ in }

    func installed() async throws -> Program? {
        let isOwn = try await node.status(of: Self.path)?.kind == .regular
        return try await node.sourceSHA256(of: isOwn ? Self.path : "/usr/bin/nodeup").map {
            Program(sha256: $0, isPackaged: !isOwn)
        }
    }

    /// The nodeup to install; `nil` if the machine has it, or a package owns the program.
    func due(for config: NodeConfig) async throws -> Asset? {
        guard let wanted = config.ownNodeup, let program = try await installed(), !program.isPackaged else {
            return nil
        }
        return program.sha256 == wanted.sha256 ? nil : wanted
    }

    /// Whether this process is a new nodeup that has yet to confirm that it works.
    func isUnconfirmed() async throws -> Bool {
        guard try await node.status(of: Self.previous) != nil else { return false }
        // The former program may have waited for the run lock while it was replaced.
        return try await node.target(of: "/proc/self/exe")?.text?.hasSuffix(" (deleted)") != true
    }

    /// Checks a new nodeup, which takes over once this run has ended.
    ///
    /// - Returns: Why it is not installed.
    func start(_ program: Asset, for inputs: NodeInputs) async throws -> Failure? {
        try await fetch(program, inputs)
        let script = Self.state.appending("start")
        try await node.makeDirectory(Self.state, attributes: FileAttributes(mode: 0o700))
        try await node.write(Array(NodeupUpgradeScript.text.utf8), to: script, attributes: FileAttributes(mode: 0o600))
        try await forget()
        let command = Command("sh", [script.string, "start", program.sha256], timeout: .seconds(180))
        let result = try await runner.result(of: command)
        guard result.code != 0 else { return nil }
        return failure(result.lastErrors)
    }

    func confirm() async throws { try await node.remove(Self.previous) }

    /// Asks for the former nodeup, once this run has ended.
    func reject() async throws { try await node.write([], to: Self.rejected, attributes: FileAttributes(mode: 0o600)) }

    /// Asks for the former nodeup without blame, since the store may just be away; that is allowed once.
    func excuse() async throws {
        let digest = try await installed()?.sha256 ?? ""
        try await node.write(Array(digest.utf8), to: Self.excused, attributes: FileAttributes(mode: 0o600))
        try await reject()
    }

    func wasExcused() async throws -> Bool {
        guard let digest = try await node.text(at: Self.excused) else { return false }
        return try await digest == installed()?.sha256
    }

    /// Why the script has put this nodeup back in place of the declared one, which is told only once.
    func takeFailure(for config: NodeConfig) async throws -> Failure? {
        guard let digest = try await node.text(at: Self.failed) else { return nil }
        let isUnexplained = try await node.status(of: Self.rejected) == nil
        try await forget()
        guard isUnexplained, digest.split(separator: "\n").first.map(String.init) == config.ownNodeup?.sha256 else {
            return nil
        }
        return failure("the new nodeup has not finished a trial within ten minutes")
    }

    private func forget() async throws {
        for path in [Self.failed, Self.rejected] where try await node.status(of: path) != nil {
            try await node.remove(path)
        }
    }

    private func failure(_ reason: String) -> Failure {
        Failure(
            .permanent,
            code: "nodeup-upgrade-failed",
            "nodeup is not upgraded: \(reason)",
            hint: "see journalctl -u nodeup -u nodeup-upgrade on the machine"
        )
    }
}
