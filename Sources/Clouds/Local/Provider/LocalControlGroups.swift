// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import SystemPackage

/// The control groups (cgroups(7)) of a machine: a directory with the same name in every hierarchy.
///
/// They also show whether a machine is running and which processes belong to it. Unlike process IDs, this is reliable
/// after a crash.
struct LocalControlGroups: Sendable {
    /// The mount points of all hierarchies, version 1 and 2.
    let hierarchies: [FilePath]
    /// Whether the host runs systemd, which must then create the machine's control group as a scope.
    let managedBySystemd: Bool

    init() {
        let mounts = (FilePath("/proc/self/mounts").kernelText ?? "").split(separator: "\n").map {
            $0.split(separator: " ")
        }
        let paths = mounts.filter { $0.count > 2 && ($0[2] == "cgroup" || $0[2] == "cgroup2") }.map {
            FilePath(String($0[1]))
        }
        hierarchies = Set(paths.filter { $0.starts(with: "/sys/fs/cgroup") }).sorted { $0.string < $1.string }
        // sd_booted(3)
        managedBySystemd = FilePath("/run/systemd/system").isDirectory
    }

    func scope(_ name: String) -> String { name + ".scope" }
    /// The slice for machines on a host with systemd.
    static let slice = "machine.slice"

    /// The directories of a group in each hierarchy, whether they exist or not.
    func directories(of name: String) -> [FilePath] {
        hierarchies.map { managedBySystemd ? $0.appending(Self.slice).appending(scope(name)) : $0.appending(name) }
    }

    /// The names of existing groups with a prefix.
    func names(prefix: String) throws -> [String] {
        let parents = hierarchies.map { managedBySystemd ? $0.appending(Self.slice) : $0 }
        let suffix = managedBySystemd ? ".scope" : ""
        let found = try parents.flatMap { try $0.entries }.filter { $0.hasPrefix(prefix) && $0.hasSuffix(suffix) }
        return Set(found.map { String($0.dropLast(suffix.count)) }).sorted()
    }

    /// Whether there are processes in the group or its subgroups.
    func isPopulated(_ name: String) -> Bool {
        let directories = directories(of: name)
        let events = directories.compactMap { $0.appending("cgroup.events").kernelText }
        // Version 1 has no such event, so look for processes.
        guard events.isEmpty else { return events.contains { $0.contains("populated 1") } }
        return !processes(of: name).isEmpty
    }

    /// All processes in the group and its subgroups, in any hierarchy.
    func processes(of name: String) -> Set<pid_t> {
        Set(directories(of: name).flatMap { Self.processes(below: $0) })
    }

    /// The host's process ID of the machine's init, once it runs.
    func leader(of name: String) -> pid_t? {
        // It is in `payload/init.scope` at the deepest, and pods have hundreds of groups.
        Set(directories(of: name).flatMap { Self.processes(below: $0, depth: 2) }).first { process in
            let status = (FilePath("/proc/\(process)/status").kernelText ?? "").split(separator: "\n")
            let numbers = status.first { $0.hasPrefix("NSpid:") }?.split(separator: "\t").dropFirst()
            // More levels belong to containers inside the machine.
            guard let numbers, numbers.count == 2, numbers.last == "1" else { return false }
            return FilePath("/proc/\(process)/comm").kernelText?.hasPrefix("systemd-nspawn") == false
        }
    }

    /// Creates the group, unless systemd does that.
    func create(_ name: String) throws {
        guard !managedBySystemd else { return }
        if hierarchies.count == 1 { try Self.enableControllers(of: hierarchies[0]) }
        for directory in directories(of: name) {
            try directory.makeDirectory()
            let parent = directory.removingLastComponent()
            // A cpuset cannot hold processes until it has CPUs and memory nodes.
            for file in ["cpuset.cpus", "cpuset.mems"] where directory.appending(file).exists {
                guard directory.appending(file).kernelText == "",
                    let all = parent.appending(file).kernelText
                else { continue }
                try directory.appending(file).overwrite(with: all)
            }
        }
    }

    /// With version 2 alone, a group only has the controllers that its parent passes on.
    private static func enableControllers(of root: FilePath) throws {
        guard let available = root.appending("cgroup.controllers").kernelText, !available.isEmpty else { return }
        let changes = available.split(separator: " ").map { "+\($0)" }.joined(separator: " ")
        do {
            try root.appending("cgroup.subtree_control").overwrite(with: changes)
        } catch let failure as Failure {
            throw Failure(
                .permanent,
                code: "cgroups-not-delegated",
                "the controllers of \(root) cannot be passed on to a machine",
                hint: "if this is a container, start it with --privileged --cgroupns=host",
                cause: failure
            )
        }
    }

    /// Kills all processes in the group, without waiting for them to end.
    func kill(_ name: String) {
        for directory in directories(of: name) {
            // If the kernel supports it (5.14), no process can escape by forking.
            try? directory.appending("cgroup.kill").overwrite(with: "1")
        }
        for process in processes(of: name) { _ = Glibc.kill(process, SIGKILL) }
    }

    func remove(_ name: String) -> Bool { directories(of: name).map(Self.removeTree).allSatisfy { $0 } }

    private static func children(_ directory: FilePath) -> [FilePath] {
        // Nearly all entries are files, and making a path of each would take most of a command's time.
        let parent = directory.string
        // A group that is just being removed cannot be listed, and has no children.
        guard let names = try? directory.entries else { return [] }
        return names.filter { access("\(parent)/\($0)/.", F_OK) == 0 }.map { directory.appending($0) }
    }

    private static func processes(below directory: FilePath, depth: Int = .max) -> [pid_t] {
        let own = (directory.appending("cgroup.procs").kernelText ?? "").split(separator: "\n").compactMap {
            pid_t($0)
        }
        return depth == 0 ? own : own + children(directory).flatMap { processes(below: $0, depth: depth - 1) }
    }

    private static func removeTree(_ directory: FilePath) -> Bool {
        children(directory).map(removeTree).allSatisfy { $0 } && directory.removeIfEmpty()
    }
}
