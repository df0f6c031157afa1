// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Whether this machine needs a reboot, and the notes that carry an ordered one across the boot.
enum PendingReboot {
    /// Packages write this one; see Debian's policy, "Signaling that a reboot is required".
    static let signal: FilePath = "/run/reboot-required"
    /// Exists from the order until a run has converged in the next boot.
    static let ordered: FilePath = "/var/lib/kopslite/reboot-ordered"
    /// Exists from then until the machine has been seen to work.
    static let unproven: FilePath = "/run/kopslite/monitor/rebooted"
    /// Has the kernel for which the machine was last rebooted, in case its boot loader prefers another.
    static let triedKernel: FilePath = "/var/lib/kopslite/tried-kernel"

    /// Why the condition is true; `nil` if it is not.
    static func reason(on node: any NodeWriter, isContainer: Bool, status: AgentStatus?) async throws -> String? {
        if try await node.status(of: signal) != nil { return "an update has asked for a reboot" }
        if !isContainer, let kernel = try await newerKernel(on: node), try await node.text(at: triedKernel) != kernel {
            return "the kernel \(kernel) is installed, but does not run"
        }
        let waiting = "the machine has not been seen to work since it was told to reboot"
        if try await node.status(of: ordered) != nil { return waiting }
        guard try await node.status(of: unproven) != nil else { return nil }
        guard status?.phase == .converged, status?.health?.verdict == .passed else { return waiting }
        try await node.remove(unproven)
        return nil
    }

    /// The newest kernel in `/boot` of the same flavour as the running one, unless that is it.
    private static func newerKernel(on node: any NodeReader) async throws -> String? {
        guard let release = try await node.text(at: "/proc/sys/kernel/osrelease"),
            try await node.status(of: "/boot") != nil
        else { return nil }
        func numbers(_ name: String) -> [Int] { name.split { !$0.isNumber }.compactMap { Int($0) } }
        func flavour(_ name: String) -> String { name.filter(\.isLetter) }
        let installed = try await node.list("/boot").map(\.legible).filter { $0.hasPrefix("vmlinuz-") }.map {
            String($0.trimmingPrefix("vmlinuz-"))
        }
        let newer = installed.filter {
            flavour($0) == flavour(release) && numbers(release).lexicographicallyPrecedes(numbers($0))
        }
        return newer.max { numbers($0).lexicographicallyPrecedes(numbers($1)) }
    }

    /// Reboots, unless that boot is over.
    static func end(boot: String, on node: any NodeWriter, runner: any CommandRunner) async throws {
        guard try await node.bootID() == boot else { return }
        let attributes = FileAttributes(mode: 0o644)
        try await node.write([], to: ordered, attributes: attributes)
        if let kernel = try await newerKernel(on: node) {
            try await node.write(Array(kernel.utf8), to: triedKernel, attributes: attributes)
        }
        try await runner.run(Command("systemctl", ["--no-block", "reboot"]), failing: "reboot-refused", .transient)
    }

    static func noteConverged(on node: any NodeWriter) async throws {
        try await node.makeDirectory(unproven.removingLastComponent(), attributes: FileAttributes(mode: 0o755))
        try await node.write([], to: unproven, attributes: FileAttributes(mode: 0o644))
        try await node.remove(ordered)
    }
}
