// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeOS
public import SystemPackage

extension FakeNode {
    /// See ``NodeReader/mounts()``.
    public func mounts() throws -> [MountEntry] {
        try read("mounts", of: "")
        return machine.numberedMounts
    }

    /// See ``NodeWriter/mount(_:)``.
    public func mount(_ mount: MountEntry) throws {
        try write("mount", mount.path.string) {
            var mount = mount
            mount.path = machine.resolved(mount.path)
            guard machine.files[mount.path] != nil else { throw Self.missing(mount.path) }
            if mount.options.contains("remount") {
                try remount(mount)
            } else if !Set(mount.options).isDisjoint(with: ["bind", "rbind"]) {
                try bind(mount)
            } else {
                try mountDevice(mount)
            }
            if let propagation = mount.options.compactMap(MountPropagation.init(option:)).last,
                let last = machine.mounts.lastIndex(where: { $0.path == mount.path })
            {
                machine.mounts[last].propagation = propagation
            }
        }
    }

    /// The options as the kernel reports them: flags first, then those of the file system.
    private func shown(_ flags: MountFlags, _ options: [String]) -> [String] {
        let others = ["remount", "bind", "rbind", "defaults"]
        return flags.words
            + options.filter { !MountFlags.isFlag($0) && !others.contains($0) && MountPropagation(option: $0) == nil }
    }

    private func remount(_ mount: MountEntry) throws {
        guard let last = machine.mounts.lastIndex(where: { $0.path == mount.path }) else {
            throw Self.missing(mount.path)
        }
        let old = machine.mounts[last].options
        let names = mount.options.filter { $0.contains("=") }.map { $0.prefix { $0 != "=" } + "=" }
        let data =
            old.filter { option in !names.contains { option.hasPrefix($0) } }
            + mount.options.filter { $0.contains("=") }
        machine.mounts[last].options = shown(MountFlags(shown: old).applying(mount.options), data)
    }

    /// A bind mount has the device of its source, the source's directory as root, and at first the source's flags.
    private func bind(_ mount: MountEntry) throws {
        let source = machine.resolved(FilePath(mount.source))
        guard machine.files[source] != nil, var entry = machine.origin(of: source) else { throw Self.missing(source) }
        entry.path = mount.path
        entry.options = shown(MountFlags(shown: entry.options).applying(mount.options), entry.options)
        machine.mounts.append(entry)
    }

    private func mountDevice(_ mount: MountEntry) throws {
        var entry = mount
        entry.options = shown(MountFlags.usual.applying(mount.options), mount.options)
        if mount.source.hasPrefix("/") {
            let device = FilePath(mount.source)
            let found = machine.devices[device] ?? machine.devices[machine.resolved(device)]
            guard found?.signature == mount.filesystem else {
                throw Failure(.permanent, code: "mount-failed", "cannot mount \(device): no \(mount.filesystem) on it")
            }
        } else {
            // Every mount of such a type is a file system of its own.
            entry.deviceNumbers = "of \(mount.path)"
        }
        machine.mounts.append(entry)
    }

    /// See ``NodeWriter/unmount(_:)``.
    public func unmount(_ path: FilePath) throws {
        try write("unmount", path.string) {
            let path = machine.resolved(path)
            if let last = machine.mounts.lastIndex(where: { $0.path == path }) { machine.mounts.remove(at: last) }
        }
    }
}

extension FakeMachine {
    /// The mounts with device numbers; those without share a file system if they have the same source.
    fileprivate var numberedMounts: [MountEntry] {
        mounts.map { mount in
            var mount = mount
            if mount.deviceNumbers.isEmpty { mount.deviceNumbers = "of \(mount.source)" }
            return mount
        }
    }

    /// The mount that contains a path, with the path's place in its file system as root.
    fileprivate func origin(of path: FilePath) -> MountEntry? {
        guard var entry = numberedMounts.last(where: { path.isWithin($0.path) }) else { return nil }
        var below = path
        _ = below.removePrefix(entry.path)
        entry.root = entry.root.pushing(below)
        return entry
    }

    /// Marks the mounts of a file that another one is about to replace: they go on showing the old one.
    ///
    /// A file that is itself a mount point is written in place.
    mutating func replaceFile(_ path: FilePath) {
        guard let origin = origin(of: path), origin.path != path else { return }
        for (index, mount) in numberedMounts.enumerated()
        where mount.root == origin.root && mount.deviceNumbers == origin.deviceNumbers {
            mounts[index].isDeleted = true
        }
    }
}
