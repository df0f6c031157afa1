// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Glibc
import HostFiles
import NodeProtocols
import Processes
import SystemPackage

/// Write access to a cluster on this host; every operation can be repeated after a crash.
struct LocalHost: Sendable {
    let reader: LocalHostReader
    let clock: any Clock<Duration>
    /// The bases for new machines, by image.
    var bases: [String?: FilePath] = [:]
    /// The nodeup for new machines, if they cannot download it.
    var nodeup: [UInt8]?

    var layout: LocalLayout { reader.layout }
    var names: LocalNames { reader.names }
    var groups: LocalControlGroups { reader.groups }

    /// Polls every 20 ms until the condition holds.
    ///
    /// - Returns: Whether it held within the limit.
    func wait(_ limit: Duration, until condition: () async throws -> Bool) async throws -> Bool {
        // Counts instead of using a deadline, since instants of an `any Clock` cannot be compared.
        for _ in 0..<max(1, Int(limit / .milliseconds(20))) {
            if try await condition() { return true }
            try await clock.sleep(for: .milliseconds(20))
        }
        return try await condition()
    }

    /// Starts a complete machine, and returns once its init is running.
    func start(_ name: String) async throws {
        let record = try reader.existing(name)
        let group = try reader.controlGroup(of: record)
        guard !groups.isPopulated(group) else { return }
        // The machine may have ended by itself and left something behind.
        try await cleanUp(record)
        let container = LocalContainer(
            names: names,
            record: record,
            address: try reader.address(of: record),
            rootFileSystem: layout.rootFileSystem(name)
        )
        try prepareBinds(container)
        try await LocalRootFileSystem.mount(
            record,
            files: layout.files(name),
            at: layout.rootFileSystem(name)
        )
        try writeSettings(record, devices: await announceVolumes(record))
        try groups.create(group)
        try await launch(container, group: group)
    }

    private func prepareBinds(_ container: LocalContainer) throws {
        // A machine starts without its second store, and reports that.
        for directory in container.backupDirectories { try? directory.makeDirectory(mode: 0o700) }
        guard let access = container.storeAccess else { return }
        // Protect the secrets from other users of the host.
        let secrets = access.readOnly.appending("private")
        if !secrets.exists { try secrets.makeDirectory(mode: 0o700) }
        for directory in access.inaccessible { try directory.makeDirectory(mode: 0o700) }
        for directory in access.readWrite { try directory.makeDirectory() }
    }

    /// Attaches volumes that were added after the machine was started.
    func attachVolumes(to name: String) async throws {
        let record = try reader.existing(name)
        guard let leader = groups.leader(of: try reader.controlGroup(of: record)) else { return }
        // The device may have a higher number than the nodes created at startup.
        for device in try await announceVolumes(record) {
            try await device.makeNode(in: FilePath("/proc/\(leader)/root"))
        }
    }

    /// Attaches the machine's volumes and lists them in a file on the machine.
    func announceVolumes(_ record: MachineRecord) async throws -> [LoopDevice] {
        var devices: [LoopDevice] = []
        var announced: [AnnouncedVolume] = []
        for volume in try reader.volumes() where volume.machine == record.name {
            let image = layout.image(ofVolume: volume.name)
            guard let size = image.fileSize else {
                throw Failure(
                    .permanent,
                    code: "volume-missing",
                    "the image of volume \(volume.name) is missing at \(image)",
                    hint: "restore it; only update cluster creates a new, empty one"
                )
            }
            try checkExclusive(volume.name, for: record)
            let device = try await LoopDevice.attach(image)
            devices.append(device)
            announced.append(
                .init(name: volume.name, device: device.path, size: size, exclusive: true, labels: volume.labels)
            )
        }
        let file = layout.announcement(record.name)
        try file.removingLastComponent().makeDirectory()
        try FileTree.host.write(LocalJSON.encode(VolumeAnnouncement(volumes: announced)), to: file)
        return devices
    }

    /// Writes the machine's address and the number of loop device nodes it should create.
    private func writeSettings(_ record: MachineRecord, devices: [LoopDevice]) throws {
        guard let network = try reader.networkRecord() else {
            throw Failure(
                .permanent,
                code: "no-network",
                "cluster \(names.clusterName) has no network",
                hint: "run update cluster"
            )
        }
        let subnet = try IPv4CIDR(ofMachines: network.networkCIDR)
        let settings = """
            ADDRESS=\(record.address)/\(subnet.prefix)
            GATEWAY=\(subnet.gateway)
            LOOP_DEVICES=\(max(64, (devices.compactMap(\.number).max() ?? 0) + 32))

            """
        try FileTree.host.write(Array(settings.utf8), to: layout.settings(record.name))
    }

    /// Keeps a volume exclusive to its running machine, since a file system mounted by two machines is destroyed.
    private func checkExclusive(_ volume: String, for record: MachineRecord) throws {
        let holder = try reader.holder(of: volume, besides: record.name, isRunning: reader.isRunning)
        guard let holder else { return }
        throw Failure(
            .permanent,
            code: "volume-in-use",
            "cannot attach volume \(volume) to machine \(record.name): it is in use by the running machine \(holder)",
            hint: "stop machine \(holder) first"
        )
    }

    private func launch(_ container: LocalContainer, group: String) async throws {
        let name = container.record.name
        try Command.require("systemd-nspawn")
        try FileTree.host.write(Array(LocalScripts.run.utf8), to: layout.launcher(name), FileAttributes(mode: 0o755))
        // In a session of its own, so that the machine outlives this process and its terminal.
        var arguments = ["setsid", "--fork"]
        if groups.managedBySystemd {
            arguments += [
                "systemd-run", "--quiet", "--collect", "--scope", "--unit=" + groups.scope(group),
                "--slice=" + LocalControlGroups.slice, "--property=Delegate=yes", "--",
            ]
        }
        arguments += [layout.launcher(name).string, layout.machine(name).string]
        arguments += groups.directories(of: group).map(\.string) + ["--"] + container.arguments
        try FileTree.host.remove(layout.ended(name))
        try await Command.onHost(arguments).run()
        _ = try await wait(.seconds(60)) { groups.isPopulated(group) || layout.ended(name).exists }
        // systemd makes the group only now, and it takes systemd-nspawn far longer to start the machine.
        for directory in groups.directories(of: group) where directory.appending("cgroup.events").exists {
            do { try SysctlFilter.attach(to: directory) } catch {
                groups.kill(group)
                throw error
            }
        }
        _ = try await wait(.seconds(60)) { groups.leader(of: group) != nil || layout.ended(name).exists }
        guard groups.leader(of: group) != nil else {
            let lines = (layout.console(name).kernelText ?? "").split(separator: "\n").suffix(3)
            throw Failure(
                .permanent,
                code: "machine-not-started",
                "machine \(name) ended before its init started: \(lines.joined(separator: "; ").printable)",
                hint: "see \(layout.console(name))"
            )
        }
    }

    /// Shuts a machine down, by force after 30 s, and removes its objects on the host.
    func stop(_ record: MachineRecord, clean: Bool = true) async throws {
        let group = try reader.controlGroup(of: record)
        if clean { try await shutDown(group) }
        try await end(group)
        try await cleanUp(record)
    }

    private func shutDown(_ group: String) async throws {
        // An init that is still starting ignores the signal.
        for _ in 0..<15 where groups.isPopulated(group) {
            // systemd(1): SIGRTMIN+4 powers off. glibc's SIGRTMIN is 34, on both sides.
            if let leader = groups.leader(of: group) { _ = kill(leader, 34 + 4) }
            if try await wait(.seconds(2), until: { !groups.isPopulated(group) }) { return }
        }
    }

    /// Kills the remaining processes of a machine and removes its control group.
    func end(_ group: String) async throws {
        let gone = try await wait(.seconds(20)) {
            if groups.isPopulated(group) { groups.kill(group) }
            return groups.remove(group)
        }
        guard gone else {
            let processes = groups.processes(of: group).sorted().map { String($0) }.joined(separator: ", ")
            throw Failure(
                .transient,
                code: "machine-not-stopped",
                "control group \(group) cannot be removed; processes in it: \(processes.isEmpty ? "none" : processes)",
                hint: "a process may be stuck in the kernel; try again"
            )
        }
    }

    /// Removes everything that a stopped machine left on the host, except for its directory.
    func cleanUp(_ record: MachineRecord) async throws {
        let address = try reader.address(of: record)
        try await end(names.controlGroup(address))
        try await detachLoops(of: record.name)
        let container = names.container(address)
        // The kernel deletes it with the machine's network namespace, shortly after the last process ended.
        if LocalHostReader.interface("vb-" + container).exists {
            _ = try await Command.onHost("ip", "link", "delete", "vb-" + container).result()
        }
        try await removeSupervisorFiles(container: container, root: layout.rootFileSystem(record.name))
    }

    /// Detaches the machine's volumes, and loop devices that it attached to its own files.
    private func detachLoops(of name: String) async throws {
        let root = layout.rootFileSystem(name)
        let images = try reader.volumes().filter { $0.machine == name }
            .compactMap { layout.image(ofVolume: $0.name).identity }
        for device in try await LoopDevice.all() {
            let own = root.pushing(FilePath(device.backingFile).removingRoot()).identity
            if images.contains(where: device.shows) || own.map(device.shows) == true { try await device.detach() }
        }
    }

    /// Removes files that systemd-nspawn leaves behind if it was killed or `/run` is not a tmpfs.
    private func removeSupervisorFiles(container: String, root: FilePath) async throws {
        let run: FilePath = "/run/systemd/nspawn"
        // From systemd 256 on, it refuses to start while this mount exists.
        for path in ["unix-export/\(container)", container].map({ run.appending($0) }) where path.exists {
            try await LocalMounts.unmount(below: path)
            try await LocalRootFileSystem.remove(path)
        }
        run.appending("propagate").appending(container).removeIfEmpty()
        if let file = root.identity {
            try FileTree.host.remove(run.appending("locks").appending("inode-\(file.device):\(file.inode)"))
        }
    }

    /// Deletes a machine but not its volumes.
    func removeMachine(_ name: String) async throws {
        if let record = try reader.intactMachine(name) {
            try await stop(record, clean: layout.files(name).exists)
        }
        try await LocalMounts.unmount(below: layout.machine(name))
        // Renamed first, so that a partly deleted machine does not look complete.
        if layout.files(name).exists {
            try await LocalRootFileSystem.remove(layout.unfinishedFiles(name))
            try FileTree.host.rename(layout.files(name), to: layout.unfinishedFiles(name))
        }
        try await LocalRootFileSystem.remove(layout.machine(name))
    }
}
