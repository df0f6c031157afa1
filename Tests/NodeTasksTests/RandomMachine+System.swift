// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage

extension RandomMachine {
    mutating func addPackage() {
        let name = "p\(number)"
        tasks.append(PackageTask(name, version: pick(nil, "2"), ensure: ensure()))
        machine.repository[name] = "2"
        guard chance(2) else { return }
        machine.packages[name] = PackageStatus(
            version: pick("1", "2"),
            configured: !chance(3),
            automatic: chance(4)
        )
    }

    /// A unit defined by the task or by a vendor, with files that it reads.
    mutating func addService() {
        let name = "s\(number).service"
        let path = FilePath("/etc/systemd/system").appending(name)
        let reads: [FilePath] = chance(2) ? [FilePath("/etc/s\(number)/a"), FilePath("/etc/s\(number)/b")] : []
        let isVendors = chance(3)
        let ensure = isVendors ? .present : ensure()
        let install = pick("[Install]\nWantedBy=multi-user.target\n", "")
        var followed: [TaskID] = []
        for path in reads where chance(2) { followed.append(addFile(path)) }
        tasks.append(
            ServiceTask(
                name,
                definition: isVendors ? nil : "new\n\(install)",
                running: !chance(4),
                enabled: pick(nil, false, install.isEmpty ? nil : true),
                restartOn: followed,
                ensure: ensure
            )
        )
        var unit = FakeMachine.Unit(vendorDefinition: isVendors ? "vendor\n\(install)" : nil, reads: reads)
        if !isVendors, chance(2) { machine.put(pick("old\n", "new\n\(install)"), at: path) }
        if isVendors || machine.files[path] != nil {
            let text = unit.vendorDefinition ?? machine.text(at: path) ?? ""
            unit.isEnabled = chance(2)
            unit.isEnabledUntilBoot = chance(3)
            unit.isActive = chance(2)
            unit.loaded = chance(4) && !isVendors ? "older\n" : text
            if unit.isActive {
                unit.startedWith = [unit.loaded ?? ""] + reads.map { machine.text(at: $0) ?? "" }
            }
            machine.units[name] = unit
        } else if !reads.isEmpty {
            machine.units[name] = unit
        }
    }

    /// A unit that is a link to a file elsewhere, or masked.
    mutating func addLinkedService() {
        let name = "l\(number).service"
        let isMasked = chance(3)
        let text = pick(KindCase.installable, "[Service]\n", "[Service]\nType=oneshot\n")
        if isMasked {
            KindCase.masked(name, in: &machine)
        } else {
            KindCase.linked(name, text, in: &machine)
        }
        tasks.append(
            ServiceTask(
                name,
                definition: isMasked ? nil : pick(nil, "new\n\(KindCase.installable)"),
                running: !isMasked && !chance(4),
                enabled: pick(nil, false),
                ensure: ensure()
            )
        )
        guard chance(2) else { return }
        var unit = FakeMachine.Unit()
        unit.isActive = !text.contains("oneshot") && chance(2)
        unit.isEnabled = !isMasked && chance(2)
        if unit.isActive, !isMasked { (unit.loaded, unit.startedWith) = (text, [text]) }
        machine.units[name] = unit
    }

    mutating func addUser() {
        let name = "u\(number)"
        let groups: [String]? = pick(nil, ["root"], ["g\(number)", "root"])
        if groups?.contains("g\(number)") == true {
            tasks.append(GroupTask("g\(number)", gid: pick(nil, 800 + UInt32(number))))
        }
        let uid = UInt32(2000 + number)
        let ensure = ensure()
        tasks.append(
            UserTask(
                name,
                uid: pick(nil, uid),
                home: pick(nil, "/home/\(name)"),
                shell: pick(nil, "/bin/false"),
                groups: groups,
                ensure: ensure
            )
        )
        if ensure == .present, chance(2) {
            tasks.append(FileTask(FilePath("/etc/of-\(name)"), contents: "x", owner: name))
        }
        guard chance(2) else { return }
        machine.users[name] = UserEntry(
            name: name,
            uid: pick(uid, 3000 + UInt32(number)),
            home: "/home/\(name)",
            shell: pick("/bin/sh", "/bin/false"),
            groups: pick([], ["root"])
        )
    }

    mutating func addGroup() {
        let name = "g\(number)"
        tasks.append(GroupTask(name, gid: pick(nil, 4000 + UInt32(number)), ensure: ensure()))
        if chance(2) { machine.groups[name] = GroupEntry(name: name, gid: 5000 + UInt32(number), members: ["root"]) }
    }

    /// A mount with undeclared flags; its parent may be a link if there is no file below it.
    mutating func addMount() {
        let path = FilePath("/mnt/m\(number)")
        let isBehindLink = chance(2)
        let ensure = ensure()
        tasks.append(
            MountTask(
                device: "tmpfs",
                path: isBehindLink ? FilePath("/media/m\(number)") : path,
                filesystem: "tmpfs",
                options: pick([], ["ro"], ["nodev", "size=1m"], ["exec", "noatime"]),
                ensure: ensure
            )
        )
        if chance(2) {
            machine.putDirectory(path)
            let options = pick(["rw"], ["ro"], ["rw", "nodev"], ["rw", "nosuid", "noexec", "relatime"])
            machine.mounts.append(MountEntry(source: "tmpfs", path: path, filesystem: "tmpfs", options: options))
        }
        // A file below is only possible if the mount already exists, so that the plan can see it.
        if ensure == .present, !isBehindLink, machine.mounts.contains(where: { $0.path == path }), chance(2) {
            addFile(path.appending("f"))
        }
    }

    mutating func addBindMount() {
        let (source, path) = (FilePath("/srv/b\(number)"), FilePath("/mnt/b\(number)"))
        let ensure = ensure()
        tasks.append(BindMountTask(source, path: path, options: pick([], ["ro"]), ensure: ensure))
        if chance(2) { machine.putDirectory(source) } else { tasks.append(DirectoryTask(source)) }
        guard machine.files[source] != nil, chance(2) else { return }
        machine.putDirectory(path)
        machine.mounts.append(
            MountEntry(
                source: "/dev/root",
                path: path,
                filesystem: "ext4",
                options: pick(["rw"], ["ro"], ["rw", "nosuid", "nodev"]),
                root: source
            )
        )
    }

    /// A device with its file system, mount and a file on it.
    mutating func addDisk() {
        let device = FilePath("/dev/sd\(number)")
        tasks.append(FilesystemTask(device: device, type: "ext4", label: pick(nil, "disk")))
        let isMade = chance(2)
        machine.devices[device] = BlockDeviceStatus(
            signature: isMade ? "ext4" : nil,
            label: isMade ? "disk" : nil,
            endsAreZero: !isMade,
            size: 1 << 30
        )
        let path = FilePath("/mnt/d\(number)")
        guard chance(2) else { return }
        tasks.append(MountTask(device: device.string, path: path, filesystem: "ext4"))
        if isMade, chance(2) {
            machine.putDirectory(path)
            machine.mounts.append(
                MountEntry(source: ByteString(device), path: path, filesystem: "ext4", options: ["rw"])
            )
        }
        if chance(2) { tasks.append(FileTask(path.appending("f"), contents: "x")) }
    }

    mutating func addImage() {
        let text = "image \(number)"
        let source = FilePath("/var/cache/i\(number)")
        machine.put(text, at: source)
        tasks.append(ImageTask(source, sha256: digest(text), runtime: "docker", ensure: ensure()))
        guard chance(2) else { return }
        let identifier = "sha256:\(digest(text))"
        if chance(2) { machine.images["docker"]?.insert(identifier) }
        let note = "{\"identifiers\":[\"\(identifier)\"],\"runtime\":\"docker\"}\n"
        machine.put(note, at: FilePath("/var/lib/kopslite/images/docker").appending("\(digest(text)).json"))
    }

    mutating func addSysctl() {
        let key = SysctlKey("net.k\(number)")
        tasks.append(SysctlTask(key, value: pick("1", "0x1"), ensure: ensure()))
        machine.sysctls[key.description] = pick("0", "1")
        let names = ["~kopslite-\(key).conf", "99-kopslite-\(key).conf", "k\(number).conf"]
        for name in names where chance(2) {
            let path = FilePath("/etc/sysctl.d").appending(name)
            let first = name.hasPrefix("~") ? "-\(key)\n" : ""
            machine.put("\(first)\(key) = \(pick("1", "0"))\(pick("\n", "\r\n"))", at: path)
            if chance(2) { machine.files[path]?.bytes.insert(contentsOf: [0x23, 0xFC, 0x0A], at: 0) }
        }
    }

    mutating func addModule() {
        let name = "k\(number)"
        tasks.append(KernelModuleTask(name, ensure: ensure()))
        if chance(2) { machine.modules.insert(name) }
        if chance(2) { machine.put(pick("\(name)\n", "other\n"), at: FilePath("/etc/modules-load.d/\(name).conf")) }
    }
}
