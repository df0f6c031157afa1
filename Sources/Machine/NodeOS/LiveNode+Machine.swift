// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
public import SystemPackage

extension LiveNode {
    /// See ``NodeReader/mounts()``.
    public func mounts() async throws -> [MountEntry] {
        try requireMachine("reading the mount table")
        return try MountTable.live().entries
    }

    /// See ``NodeWriter/mount(_:)``.
    public func mount(_ mount: MountEntry) async throws {
        try requireMachine("mounting \(mount.path)")
        try await BlockingThread.run { _ throws(Failure) in try MountCalls.mount(mount) }
    }

    /// See ``NodeWriter/unmount(_:)``.
    public func unmount(_ path: FilePath) async throws {
        try requireMachine("unmounting \(path)")
        try await BlockingThread.run { _ throws(Failure) in try MountCalls.unmount(path) }
    }

    /// See ``NodeReader/blockDevice(_:)``; below another root it probes image files.
    public func blockDevice(_ path: FilePath) async throws -> BlockDeviceStatus? {
        try await BlockProbe(files: files, runner: runner).status(of: path)
    }

    /// See ``NodeWriter/makeFilesystem(_:label:on:)``; refuses (`not-blank`) unless the device is blank at that moment.
    public func makeFilesystem(_ type: String, label: String?, on device: FilePath) async throws {
        try await BlockProbe(files: files, runner: runner).makeFilesystem(type, label: label, on: device)
    }

    /// See ``NodeWriter/clearNoise(on:)``.
    public func clearNoise(on device: FilePath) async throws {
        guard let status = try await blockDevice(device), status.mayBeNoise, !status.isBlank else { return }
        try await runner.zeroEnds(of: files.hostPath(of: device), size: status.size)
    }

    /// See ``NodeWriter/settleFilesystem(on:)``.
    public func settleFilesystem(on device: FilePath) async throws {
        try await BlockProbe(files: files, runner: runner).settle(device)
    }

    /// See ``NodeReader/unit(named:)``.
    public func unit(named name: String) async throws -> UnitStatus {
        try requireMachine("reading the state of unit \(name)")
        return try await unitFiles.pass { try await systemd.status(of: name) }
    }

    /// How often systemd has restarted a service on its own since it was last started by hand or at boot.
    ///
    /// - Source: `NRestarts` in org.freedesktop.systemd1(5).
    public func restarts(of service: String) async throws -> Int {
        try requireMachine("reading the restart count of \(service)")
        return try await systemd.restarts(of: service)
    }

    /// See ``NodeReader/outdatedUnits()``.
    public func outdatedUnits() async throws -> [String] {
        try requireMachine("listing units")
        return try await unitFiles.pass { try await systemd.outdated() }
    }

    /// See ``NodeWriter/reloadUnits()``.
    public func reloadUnits() async throws {
        try requireMachine("reloading units")
        try await systemd.reload()
    }

    /// See ``NodeWriter/setUnit(_:enabled:)``.
    public func setUnit(_ name: String, enabled: Bool) async throws {
        try requireMachine("enabling or disabling unit \(name)")
        // Without any state, systemd has yet to generate a unit for the script.
        if let script = try await InitScript(of: name, on: self),
            ["generated", ""].contains(try await systemd.status(of: name).file)
        {
            try await script.set(enabled: enabled, by: runner)
            return try await systemd.reload()
        }
        try await unitFiles.pass { try await systemd.set(name, enabled: enabled) }
    }

    /// See ``NodeWriter/changeUnit(_:_:)``.
    public func changeUnit(_ name: String, _ change: UnitChange) async throws {
        try requireMachine("starting or stopping unit \(name)")
        defer { listings.forget() }
        try await systemd.change(name, change)
    }

    /// See ``NodeReader/package(named:)``.
    public func package(named name: String) async throws -> PackageStatus? {
        try requireMachine("looking up package \(name)")
        return try await packages.status(of: name)
    }

    /// See ``NodeWriter/installPackages(_:replacing:)``.
    public func installPackages(_ requests: [PackageRequest], replacing names: [String]) async throws {
        try requireMachine("installing packages")
        try await packages.install(requests, replacing: names)
    }

    /// See ``NodeWriter/removePackages(_:)``.
    public func removePackages(_ names: [String]) async throws {
        try requireMachine("removing packages")
        try await packages.remove(names)
    }

    /// See ``NodeReader/sysctl(_:)``.
    public func sysctl(_ key: String) async throws -> String? {
        try requireMachine("reading sysctl \(key)")
        return try Sysctls().value(of: key)
    }

    /// See ``NodeWriter/setSysctl(_:to:)``.
    public func setSysctl(_ key: String, to value: String) async throws {
        try requireMachine("setting sysctl \(key)")
        try Sysctls().set(key, to: value)
    }

    /// See ``NodeReader/hasKernelModule(_:)``.
    public func hasKernelModule(_ name: String) async throws -> Bool {
        try requireMachine("looking up kernel module \(name)")
        return try await KernelModules(runner: runner).has(name)
    }

    /// See ``NodeWriter/loadKernelModule(_:)``.
    public func loadKernelModule(_ name: String) async throws {
        try requireMachine("loading kernel module \(name)")
        try await KernelModules(runner: runner).load(name)
    }

    /// See ``NodeReader/images(in:)``.
    public func images(in runtime: String) async throws -> Set<String> {
        try requireMachine("listing the images in \(runtime)")
        let store = try ImageStore(runtime, runner: runner)
        return try await listings.identifiers(in: runtime) { try await store.identifiers() }
    }

    /// See ``NodeWriter/importImage(_:into:)``.
    public func importImage(_ archive: FilePath, into runtime: String) async throws -> [String] {
        try requireMachine("importing an image into \(runtime)")
        defer { listings.forget() }
        return try await ImageStore(runtime, runner: runner).load(archive)
    }

    /// See ``NodeWriter/tagImage(_:as:in:)``.
    public func tagImage(_ identifier: String, as name: String, in runtime: String) async throws {
        try requireMachine("naming an image in \(runtime)")
        defer { listings.forget() }
        try await ImageStore(runtime, runner: runner).tag(identifier, as: name)
    }

    /// See ``NodeWriter/removeImage(_:from:)``.
    public func removeImage(_ identifier: String, from runtime: String) async throws {
        try requireMachine("removing an image from \(runtime)")
        defer { listings.forget() }
        try await ImageStore(runtime, runner: runner).remove(identifier)
    }

    /// See ``NodeWriter/pinImage(_:in:)``.
    public func pinImage(_ identifier: String, in runtime: String) async throws {
        try requireMachine("pinning an image in \(runtime)")
        try await ImageStore(runtime, runner: runner).pin(identifier)
    }

    /// See ``NodeReader/bootID()``.
    public func bootID() async throws -> String {
        try requireMachine("reading the boot ID")
        let bytes = try FileTree(root: "/").read("/proc/sys/kernel/random/boot_id")
        return String(decoding: bytes.filter { $0 > 32 }, as: UTF8.self)
    }
}
