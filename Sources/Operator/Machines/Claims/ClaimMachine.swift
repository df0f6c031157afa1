// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import EtcdRecords

/// A machine on which a move runs the steps of `claim.sh` as root.
///
/// It is reached as `toolbox exec` reaches it, or else with the operator's ssh at the address of its Node.
struct ClaimMachine: Sendable {
    /// What a step has printed, by name.
    struct Answer {
        fileprivate let machine: String
        fileprivate var values: [String: String] = [:]

        /// Whether the machine has something at the path of the claim's directory.
        var isOccupied: Bool { values["occupied"] != nil }

        func text(_ name: String) throws -> String {
            guard let value = values[name], !value.isEmpty else {
                throw CommandFailure(
                    "\(machine) has not reported the \(name) of the claim",
                    remedy: "check that a login there runs the command that it is given"
                )
            }
            return value
        }

        func number(_ name: String) -> Int64? { values[name].flatMap { Int64($0) }.map { min(max($0, 0), 1 << 59) } }
    }

    let name: String
    /// That of its Node, if it has one.
    let address: String?
    let directory: String
    let claim: ClaimName
    let cloud: any Cloud
    let shell: any RemoteShell

    /// Runs a step; `action` says what for, as in "cannot …".
    @discardableResult
    func run(_ step: String, _ argument: String = "", to action: String) async throws -> Answer {
        let line = try await commandLine(step, argument)
        let end = try await Activity.watching("for \(name) to \(action)") { try await execute(line) }
        guard end.status == 0 else { throw Self.failure("cannot \(action) on \(name)", end) }
        var answer = Answer(machine: name)
        for line in String(decoding: end.standardOutput, as: UTF8.self).split(whereSeparator: \.isNewline) {
            let sides = line.split(separator: "=", maxSplits: 1).map(String.init)
            if sides.count == 2 { answer.values[sides[0]] = sides[1] }
        }
        return answer
    }

    /// Fills a new draft with another machine's directory, through a pipe between the two logins.
    func receive(_ draft: String, of size: Int64, from source: Self) async throws {
        let ends = try await [source.commandLine("send", ""), commandLine("receive", draft)]
        let pipeline = ends.map { $0.map(\.shellQuoted).joined(separator: " ") }.joined(separator: " | ")
        let reports = Task {
            while let listener = Activity.listener {
                try await Task.sleep(for: .seconds(10))
                let done = await forHint { try await run("received", draft, to: "measure the copy").number("bytes") }
                try Task.checkCancellation()
                let amount = done.map { "\(BackupTable.size($0)) of " } ?? ""
                listener.waiting("for the copy: \(amount)\(BackupTable.size(size))")
            }
        }
        defer { reports.cancel() }
        let end = try await execute(["bash", "-o", "pipefail", "-c", pipeline])
        guard end.status == 0 else { throw Self.failure("cannot copy \(claim) from \(source.name) to \(name)", end) }
    }

    private func execute(_ line: [String]) async throws -> Execution {
        try await shell.execute(line, at: DirectShell.thisMachine, input: [])
    }

    private func commandLine(_ step: String, _ argument: String) async throws -> [String] {
        let script = String(decoding: PackageResources.claim_sh, as: UTF8.self)
        let arguments = ["bash", "-c", script, "claim.sh", step, directory, ".\(claim.moveName)-", argument]
        var line: [String]?
        if let cloud = cloud as? any ForegroundExecution {
            line = try await cloud.commandLine(running: arguments, in: name, of: claim.cluster)
        } else if let address {
            line = try await (shell as? any ForegroundShell)?.commandLine(arguments, at: SSHLogin(address: address))
        }
        guard let line else {
            throw CommandFailure(
                "there is no way to log in to \(name)",
                remedy: "see whether kubectl get node \(name) --output wide shows an IPv4 address"
            )
        }
        return line
    }

    private static func failure(_ problem: String, _ end: Execution) -> CommandFailure {
        let said = end.errorLines.suffix(6).joined(separator: "; ")
        // ssh(1) reserves this status for its own errors.
        let login =
            "a move needs ssh from here to both machines, as root or as a user with sudo, also if they have joined"
            + " without it; the user, key and jump host can stand in ~/.ssh/config"
        return CommandFailure(
            "\(problem): \(said.isEmpty ? "the exit status was \(end.status)" : said)",
            remedy: end.status == 255 ? login : nil
        )
    }
}
