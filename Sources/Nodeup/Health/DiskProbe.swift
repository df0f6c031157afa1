// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS

/// Asks whether kubelet and the runtime can write; a unit tries that, since the monitor's sandbox is read-only.
struct DiskProbe {
    let context: ProbeContext

    func symptoms() async throws -> [Symptom] {
        try await context.runner.run(.systemctl(["start", "--", NodeupService.disks]))
        let lines = try await context.node.text(at: NodePaths.diskErrors)?.split(separator: "\n") ?? []
        // Some of the folders come only with the first pod.
        guard let error = lines.first(where: { !$0.hasSuffix("No such file or directory") }) else { return [] }
        let remedy =
            ["No space left on device", "quota exceeded"].contains { error.hasSuffix($0) }
            ? "free space or inodes there (df -h, df -i)"
            : "see dmesg on it, and to have the disk checked and mounted again, run \(context.command("systemctl reboot"))"
        let failure = Failure(
            .transient,
            code: "disk-unwritable",
            "a disk of kubelet or the runtime cannot be written: \(error.replacing("dd: ", with: ""))",
            hint: "\(remedy); if that does not help, \(context.replacement)"
        )
        return [Symptom(.fault(after: .seconds(20)), of: "disk", failure)]
    }
}
