// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// Finds in the journal why a service has ended.
enum ServiceLog {
    /// How kubelet, containerd and docker word the error with which they exit.
    private static let fatalWords = [
        "command failed", "Failed to start ContainerManager", "Failed to run kubelet", "failed to run Kubelet",
        "level=fatal", "unknown flag",
    ]
    private static let fatalPrefixes = ["Error: ", "containerd: ", "failed to start daemon", "F0", "F1"]
    /// How Go begins a stack.
    private static let crashPrefixes = ["panic: ", "fatal error: ", "SIGSEGV: ", "SIGBUS: "]

    /// The last error of the last process that has ended, or else its last line with systemd's; `nil` if the journal has none.
    static func lastError(of unit: String, with runner: any CommandRunner) async -> String? {
        let text =
            await forHint { try await runner.output("journalctl", "--lines=2000", "--output=cat", "--unit=\(unit)") }
            ?? ""
        let lines = text.split(separator: "\n")
        let ends = lines.indices.filter { index in
            ["Failed with result", "Deactivated successfully"].contains { lines[index].hasPrefix("\(unit): \($0)") }
        }
        guard let end = ends.last else { return nil }
        let own = lines[(ends.dropLast().last ?? 0)..<end].filter { line in
            !["\(unit): ", "Starting \(unit)", "Started \(unit)", "Stopped \(unit)"].contains { line.hasPrefix($0) }
        }
        let crash = own.first { line in crashPrefixes.contains { line.hasPrefix($0) } }
        let fatal = own.last { line in
            fatalWords.contains { line.contains($0) } || fatalPrefixes.contains { line.hasPrefix($0) }
        }
        return ((crash ?? fatal).map { [$0] } ?? own.suffix(1) + [lines[end]]).map { $0.prefix(600) }.joined(
            separator: " | "
        )
    }
}
