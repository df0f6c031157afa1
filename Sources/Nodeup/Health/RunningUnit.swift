// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// What systemd knows about a unit's process.
///
/// - Source: org.freedesktop.systemd1(5).
struct RunningUnit: Sendable, Equatable {
    private static let properties =
        "LoadState,ActiveState,SubState,Result,Type,TriggeredBy,NRestarts,MainPID,ActiveEnterTimestampMonotonic"

    let name: String
    private let values: [String: String]

    static func read(_ names: [String], with runner: any CommandRunner) async throws -> [Self] {
        let command = Command.systemctl(["show", "--property=\(properties)", "--"] + names)
        let blocks = try await runner.run(command).split(separator: "\n\n")
        guard blocks.count == names.count else {
            throw Failure(.transient, code: "unit-states-missing", "systemctl has not shown every unit")
        }
        return zip(names, blocks).map { name, block in
            let pairs = block.split(separator: "\n").map { line in
                (String(line.prefix { $0 != "=" }), String(line.drop { $0 != "=" }.dropFirst()))
            }
            return Self(name: name, values: Dictionary(pairs) { $1 })
        }
    }

    var state: String { values["ActiveState"] ?? "" }
    var isActive: Bool { ["active", "reloading", "refreshing"].contains(state) }
    var isMasked: Bool { values["LoadState"] == "masked" }
    var awaitsRestart: Bool { values["SubState"]?.hasPrefix("auto-restart") == true }
    var hasEndedWell: Bool { values["Result"] == "success" }
    /// Whether it is meant to run only now and then.
    var mayEnd: Bool { values["Type"] == "oneshot" || values["TriggeredBy"]?.isEmpty == false }
    /// How often systemd has started it again since somebody last did.
    var restarts: Int { values["NRestarts"].flatMap { Int($0) } ?? 0 }
    var process: String? { values["MainPID"].flatMap { $0 == "0" ? nil : $0 } }
    var started: Duration { .microseconds(values["ActiveEnterTimestampMonotonic"].flatMap { Int64($0) } ?? 0) }
}

extension Command {
    /// In a sandbox that hides the first process, systemctl would take the machine for a chroot.
    static func systemctl(_ arguments: [String]) -> Command {
        Command("systemctl", arguments, environment: ["SYSTEMD_IGNORE_CHROOT": "1"], timeout: .seconds(30))
    }
}
