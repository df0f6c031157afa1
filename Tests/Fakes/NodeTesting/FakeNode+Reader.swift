// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
public import NodeOS
public import SystemPackage

extension FakeNode {
    /// The entry at a path, with the links above it resolved.
    private func entry(_ path: FilePath) -> FakeMachine.Entry? { machine.files[machine.resolvedAbove(path)] }

    /// See ``NodeReader/status(of:)``.
    public func status(of path: FilePath) throws -> FileStatus? {
        try read("status", of: path)
        return entry(path).map {
            FileStatus(kind: $0.kind, mode: $0.mode, uid: $0.uid, gid: $0.gid, size: Int64($0.bytes.count))
        }
    }

    /// See ``NodeReader/read(_:)``.
    public func read(_ path: FilePath) throws -> [UInt8] {
        try read("read", of: path)
        guard let entry = machine.files[machine.resolved(path)], entry.kind == .regular else {
            throw Self.missing(path)
        }
        return entry.bytes
    }

    /// See ``NodeReader/sha256(of:)``.
    public func sha256(of path: FilePath) throws -> String { try read(path).sha256 }

    /// See ``NodeReader/sourceSHA256(of:)``.
    public func sourceSHA256(of path: FilePath) throws -> String? {
        try status(of: path) == nil ? nil : sha256(of: path)
    }

    /// See ``NodeReader/list(_:)``.
    public func list(_ path: FilePath) throws -> [ByteString] {
        try read("list", of: path)
        let place = machine.resolved(path)
        // systemd mounts what belongs there as soon as somebody looks inside (systemd.automount(5)).
        if machine.mounts.last(where: { $0.path == place })?.filesystem == "autofs" {
            machine.mounts.append(MountEntry(source: "tmpfs", path: place, filesystem: "tmpfs"))
        }
        return machine.names(in: place)
    }

    /// See ``NodeReader/target(of:)``.
    public func target(of path: FilePath) throws -> ByteString? {
        try read("target", of: path)
        return entry(path)?.target
    }

    /// See ``NodeReader/user(named:)``.
    public func user(named name: String) throws -> UserEntry? {
        try read("user", of: name)
        return machine.users[name]
    }

    /// See ``NodeReader/group(named:)``.
    public func group(named name: String) throws -> GroupEntry? {
        try read("group", of: name)
        if let group = machine.groups[name] { return group }
        return UInt32(name).flatMap { gid in machine.groups.values.first { $0.gid == gid } }
    }

    /// See ``NodeReader/package(named:)``.
    public func package(named name: String) throws -> PackageStatus? {
        try read("package", of: name)
        return machine.packages[name]
    }

    /// See ``NodeReader/hasKernelModule(_:)``.
    public func hasKernelModule(_ name: String) throws -> Bool {
        try read("hasKernelModule", of: name)
        return machine.modules.contains(name)
    }

    /// See ``NodeReader/blockDevice(_:)``.
    public func blockDevice(_ path: FilePath) throws -> BlockDeviceStatus? {
        try read("blockDevice", of: path)
        return machine.devices[path]
    }

    /// See ``NodeReader/images(in:)``.
    public func images(in runtime: String) throws -> Set<String> {
        try read("images", of: runtime)
        return machine.images[runtime] ?? []
    }

    /// See ``NodeReader/bootID()``.
    public func bootID() throws -> String {
        try read("bootID", of: "")
        return "boot-\(machine.boot)"
    }
}
