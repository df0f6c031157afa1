// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage

extension MachinePreflight {
    /// The services of packages that call `swapon` themselves.
    private static let swapServices = [
        "dphys-swapfile.service", "swapspace.service", "zram-config.service", "zramswap.service",
    ]

    /// Swap that is on, or that would stop kubelet after the next reboot.
    ///
    /// Editing fstab is no remedy: systemd-gpt-auto-generator takes over a swap partition as soon as fstab names none.
    func swap() async throws -> Finding? {
        let active = try await node.table("/proc/swaps").dropFirst().map { $0[0] }
        let ofTarget = try await swapOfTarget()
        let others = try await swapBesideTarget()
        let units = ["swap.target"] + others.map { $0.contains("\\") ? "'\($0)'" : $0 }
        let found: [String] = active.isEmpty ? ofTarget + others : active
        return found.finding(
            code: "swap-enabled",
            "kubelet does not start with swap",
            hint: "run swapoff -a, and keep swap off after a reboot with systemctl mask \(units.joined(separator: " "))"
        )
    }

    /// What `swap.target` turns on: fstab's entries, GPT partitions, zram-generator's devices and enabled units.
    private func swapOfTarget() async throws -> [String] {
        if try await isMasked("swap.target") { return [] }
        let entries = try await node.table("/etc/fstab").filter { $0.count > 2 && !$0[0].hasPrefix("#") }
        let planned = entries.filter { entry in
            entry[2] == "swap" && (entry.count == 3 || !entry[3].split(separator: ",").contains("noauto"))
        }
        guard planned.isEmpty else { return planned.map { $0[0] } }
        var units: [String] = []
        for kind in ["swap.target.wants", "swap.target.requires"] {
            // A file that has left fstab keeps its unit until the next reload, but only a partition can come back.
            units += try await swapUnits(in: "/run/systemd/generator/\(kind)").filter { $0.hasPrefix("dev-") }
            for directory in ["/run/systemd/generator.late", "/etc/systemd/system", "/usr/lib/systemd/system"] {
                units += try await swapUnits(in: "\(directory)/\(kind)")
            }
        }
        return units
    }

    /// The units that turn on swap although `swap.target` is masked.
    private func swapBesideTarget() async throws -> [String] {
        var units: Set<String> = []
        for name in try await node.list("/etc/systemd/system").map(\.legible)
        where (name.hasSuffix(".wants") || name.hasSuffix(".requires")) && !name.hasPrefix("swap.target.") {
            units.formUnion(try await swapUnits(in: "/etc/systemd/system/\(name)"))
        }
        return units.sorted()
    }

    /// The units for swap among the links in a directory, unless they are masked.
    private func swapUnits(in directory: String) async throws -> [String] {
        var units: [String] = []
        for name in try await node.list(FilePath(directory)).map(\.legible)
        where name.hasSuffix(".swap") || Self.swapServices.contains(name) {
            if try await !isMasked(name) { units.append(name) }
        }
        return units
    }

    /// A mask below `/run` does not count, since it ends with the boot.
    private func isMasked(_ unit: String) async throws -> Bool {
        try await node.target(of: FilePath("/etc/systemd/system/\(unit)")) == ByteString("/dev/null")
    }
}
