// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeOS
public import SystemPackage

extension FakeNode {
    /// See ``NodeWriter/setUser(_:groups:)``.
    public func setUser(_ user: UserEntry, groups: [String]?) throws {
        try write("setUser", user.name) {
            if let origin = machine.users[user.name]?.origin { throw Self.elsewhere(user.name, origin) }
            var entry = machine.users[user.name] ?? UserEntry(name: user.name, home: "/home/\(user.name)")
            entry.uid = user.uid ?? entry.uid ?? freeNumber(machine.users.values.compactMap(\.uid))
            entry.gid = user.gid ?? entry.gid ?? machine.groups[user.name]?.gid ?? entry.uid
            entry.home = user.home ?? entry.home
            entry.shell = user.shell ?? entry.shell
            for group in groups ?? [] where machine.groups[group] == nil {
                throw Failure(.permanent, code: "group-unknown", "cannot set user \(user.name): no such group \(group)")
            }
            entry.groups = groups?.sorted() ?? entry.groups
            machine.users[user.name] = entry
        }
    }

    /// See ``NodeWriter/removeUser(_:)``.
    public func removeUser(_ name: String) throws {
        try write("removeUser", name) {
            if let origin = machine.users[name]?.origin { throw Self.elsewhere(name, origin) }
            machine.users[name] = nil
        }
    }

    private static func elsewhere(_ name: String, _ origin: String) -> Failure {
        Failure(.permanent, code: "account-elsewhere", "cannot change \(name): it comes from \(origin)")
    }

    /// See ``NodeWriter/setGroup(_:gid:)``.
    public func setGroup(_ name: String, gid: UInt32?) throws {
        try write("setGroup", name) {
            let old = machine.groups[name]
            let number = gid ?? old?.gid ?? freeNumber(machine.groups.values.map(\.gid))
            machine.groups[name] = GroupEntry(name: name, gid: number, members: old?.members ?? [])
        }
    }

    /// See ``NodeWriter/removeGroup(_:)``.
    public func removeGroup(_ name: String) throws {
        try write("removeGroup", name) {
            if let group = machine.groups[name], machine.users[name]?.gid == group.gid {
                throw Failure(.permanent, code: "group-in-use", "cannot remove group \(name): user \(name) is in it")
            }
            machine.groups[name] = nil
        }
    }

    private func freeNumber(_ taken: [UInt32]) -> UInt32 { max(999, taken.max() ?? 0) + 1 }

    /// See ``NodeWriter/makeFilesystem(_:label:on:)``.
    public func makeFilesystem(_ type: String, label: String?, on device: FilePath) throws {
        try tear {
            machine.devices[device]?.endsAreZero = false
        }
        try write("makeFilesystem", device.string) {
            guard machine.devices[device] != nil else { throw Self.missing(device) }
            machine.devices[device]?.signature = type
            machine.devices[device]?.label = label
            machine.devices[device]?.endsAreZero = false
        }
    }

    /// See ``NodeWriter/settleFilesystem(on:)``; this machine keeps no record of its own.
    public func settleFilesystem(on device: FilePath) throws { try write("settleFilesystem", device.string) {} }

    /// See ``NodeWriter/installPackages(_:replacing:)``.
    public func installPackages(_ packages: [PackageRequest], replacing names: [String]) throws {
        try installMissing(packages.filter { !isSatisfied($0) }, replacing: names)
        for package in packages where machine.packages[package.name]?.automatic == true {
            try write("keepPackage", package.name) { machine.packages[package.name]?.automatic = false }
        }
        for package in packages {
            guard let hold = package.hold, machine.packages[package.name]?.held != hold else { continue }
            try write(hold ? "holdPackage" : "releasePackage", package.name) {
                machine.packages[package.name]?.held = hold
            }
        }
    }

    private func installMissing(_ packages: [PackageRequest], replacing names: [String]) throws {
        guard let first = packages.first else { return }
        if let unknown = packages.first(where: { $0.version == nil && machine.repository[$0.name] == nil }) {
            throw Failure(.permanent, code: "package-not-found", "cannot install \(unknown.name): no such package")
        }
        let rivals = packages.compactMap { machine.packageRivals[$0.name] }.filter { machine.packages[$0] != nil }
        guard rivals.allSatisfy({ names.contains($0) }) else {
            throw Failure(.permanent, code: "package-conflict", "cannot install \(first.name): \(rivals) exclude it")
        }
        try tear {
            // dpkg is killed between unpacking and configuring.
            install(first)
            machine.packages[first.name]?.configured = false
        }
        try write("installPackages", packages.map(\.name).joined(separator: ",")) {
            packages.forEach(install)
            for name in rivals { machine.packages[name] = nil }
        }
    }

    private func install(_ package: PackageRequest) {
        let version = package.version ?? machine.repository[package.name] ?? "1"
        machine.packages[package.name, default: PackageStatus(version: version)].version = version
        machine.packages[package.name]?.configured = true
        for name in machine.packageNeeds[package.name] ?? [] where machine.packages[name] == nil {
            install(PackageRequest(name: name))
        }
    }

    private func isSatisfied(_ package: PackageRequest) -> Bool {
        guard let status = machine.packages[package.name], status.configured else { return false }
        return package.version == nil || package.version == status.version
    }

    /// See ``NodeWriter/removePackages(_:)``.
    public func removePackages(_ names: [String]) throws {
        let names = names.filter { machine.packages[$0] != nil }
        guard !names.isEmpty else { return }
        let needers = machine.packages.keys.filter { name in
            !names.contains(name) && machine.packageNeeds[name]?.contains { names.contains($0) } == true
        }
        guard needers.isEmpty else {
            throw Failure(.permanent, code: "package-needed", "cannot remove \(names): \(needers.sorted()) need them")
        }
        try write("removePackages", names.joined(separator: ",")) {
            for name in names { machine.packages[name] = nil }
        }
    }

    /// See ``NodeWriter/loadKernelModule(_:)``.
    public func loadKernelModule(_ name: String) throws {
        try write("loadKernelModule", name) { _ = machine.modules.insert(name) }
    }

    /// See ``NodeWriter/importImage(_:into:)``.
    public func importImage(_ archive: FilePath, into runtime: String) throws -> [String] {
        let identifier = "sha256:\(try sha256(of: archive))"
        try write("importImage", "\(archive) \(runtime)") {
            guard machine.images[runtime] != nil else {
                throw Failure(.waiting, code: "runtime-down", "cannot import \(archive): \(runtime) does not answer")
            }
            machine.images[runtime]?.insert(identifier)
        }
        return [identifier]
    }

    /// Does nothing, so that such a device is refused.
    public func clearNoise(on device: FilePath) {}

    /// See ``NodeWriter/tagImage(_:as:in:)``.
    public func tagImage(_ identifier: String, as name: String, in runtime: String) throws {
        try write("tagImage", "\(name) \(runtime)") { _ = machine.images[runtime]?.insert(name) }
    }

    /// See ``NodeWriter/pinImage(_:in:)``; only the effect is recorded.
    public func pinImage(_ identifier: String, in runtime: String) async throws {
        try write("pinImage", "\(identifier) \(runtime)") {}
    }

    /// See ``NodeWriter/removeImage(_:from:)``.
    public func removeImage(_ identifier: String, from runtime: String) throws {
        try write("removeImage", "\(identifier) \(runtime)") { _ = machine.images[runtime]?.remove(identifier) }
    }
}
