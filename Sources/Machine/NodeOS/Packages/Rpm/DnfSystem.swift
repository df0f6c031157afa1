// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

/// dnf and rpm: runs one transaction at a time.
///
/// Holds are entries of dnf's versionlock plugin. Metadata is fetched when dnf considers it outdated or does not know a
/// requested package. If there is nothing to install, dnf is not run at all.
struct DnfSystem: PackageSystem {
    let runner: any CommandRunner
    let database: RpmDatabase
    private let locks: VersionLocks
    private let processFiles: [FilePath]
    private let turnstile = SerialGate()

    /// Uses this machine's files unless a test passes others.
    init(
        runner: any CommandRunner,
        database directory: FilePath? = nil,
        locks: FilePath = "/etc/dnf/plugins/versionlock.conf",
        processFiles: [FilePath] = ["/var/lib/dnf/rpmdb_lock.pid", "/var/cache/dnf/metadata_lock.pid"]
    ) {
        self.runner = runner
        database = RpmDatabase(runner: runner, directory: directory)
        self.locks = VersionLocks(configuration: locks)
        self.processFiles = processFiles
    }

    func status(of name: String) async throws -> PackageStatus? {
        let packages = try await database.packages()
        guard let entry = packages.entry(named: name) else { return nil }
        return PackageStatus(
            version: entry.version,
            configured: packages.leftovers(of: name).isEmpty,
            held: try !locks.patterns(of: name).isEmpty
        )
    }

    func install(_ packages: [PackageRequest], replacing names: [String] = []) async throws {
        for package in packages { try check(package) }
        guard !packages.isEmpty else { return }
        try await turnstile.pass {
            try await mend(packages)
            var missing: [PackageRequest] = []
            for package in packages where try await !isSatisfied(package) { missing.append(package) }
            if !missing.isEmpty {
                for package in missing { try await allowVersion(of: package) }
                try await installMissing(missing, replacing: names)
                for package in missing { try await refuseVirtual(package.name) }
            }
            for package in packages { try await settleHold(of: package, changed: missing.contains(package)) }
        }
    }

    /// Removes packages in one transaction, ignoring those that are not installed.
    func remove(_ names: [String]) async throws {
        for name in names { try check(PackageRequest(name: name)) }
        try await turnstile.pass {
            let packages = try await database.packages()
            let present = names.filter { packages.entry(named: $0) != nil }
            guard !present.isEmpty else { return }
            try await remove(present, neededBy: needers(of:)) { names in try await removeWithLocks(names) }
        }
    }

    private func removeWithLocks(_ names: [String]) async throws {
        try await transact(Dnf.remove(names))
        try await unlock(names)
    }

    private func unlock(_ names: [String]) async throws {
        for name in names where try !locks.patterns(of: name).isEmpty { try await transact(Dnf.unlock(name)) }
    }

    /// The installed packages that directly depend on any of the given ones.
    private func needers(of names: [String]) async throws -> Set<String> {
        let result = try await runner.result(of: Dnf.simulateRemoval(names))
        return result.code == 0 ? [] : Dnf.needers(in: ByteString(bytes: result.errors).legible)
    }

    private func isSatisfied(_ package: PackageRequest) async throws -> Bool {
        guard let entry = try await database.packages().entry(named: package.name) else { return false }
        return package.version == nil || package.version == entry.version
    }

    private func check(_ package: PackageRequest) throws(Failure) {
        try check(package, of: "an rpm", capitals: true, signs: "+-._")
        if let version = package.version, !version.utf8.contains(UInt8(ascii: "-")) {
            throw Failure(
                .permanent,
                code: "package-version-invalid",
                "the version \(version) declared for \(package.name) has no release",
                hint: "write it as [epoch:]version-release, such as 1.2.3-4.el9"
            )
        }
        guard package.hold == true, try !locks.areSupported() else { return }
        throw Failure(
            .permanent,
            code: "package-hold-unsupported",
            "cannot hold \(package.name): dnf's versionlock plugin is not installed",
            hint: "install python3-dnf-plugin-versionlock"
        )
    }

    /// Refuses a virtual package, for which dnf installs a provider under another name.
    private func refuseVirtual(_ name: String) async throws {
        guard try await database.packages().entry(named: name) == nil else { return }
        let result = try await runner.result(of: Dnf.providers(of: name))
        let providers = Set(result.text.split(separator: "\n").map(String.init)).sorted()
        guard result.code == 0, !providers.isEmpty else { return }
        throw Failure.virtual(name, providedBy: providers)
    }

    /// Removes old versions that an interrupted upgrade left beside the new ones.
    private func mend(_ packages: [PackageRequest]) async throws {
        for package in packages {
            for leftover in try await database.packages().leftovers(of: package.name) {
                try await transact(Dnf.erase("\(package.name)-\(leftover.version).\(leftover.architecture)"))
            }
        }
    }

    /// Adds a lock for the new version of a locked package beside the old one, so that it is never without a lock.
    private func allowVersion(of package: PackageRequest) async throws {
        let patterns = try locks.patterns(of: package.name)
        guard let version = package.version, !patterns.isEmpty else { return }
        let wanted = VersionLocks.pattern(package.name, version)
        if !patterns.contains(wanted) { try await transact(Dnf.lock(wanted)) }
    }

    private func settleHold(of package: PackageRequest, changed: Bool) async throws {
        let patterns = try locks.patterns(of: package.name)
        if package.hold == false {
            if !patterns.isEmpty { try await transact(Dnf.unlock(package.name)) }
            return
        }
        guard package.hold == true && patterns.isEmpty || changed && !patterns.isEmpty && package.version != nil,
            let entry = try await database.packages().entry(named: package.name)
        else { return }
        let wanted = VersionLocks.pattern(package.name, entry.version)
        if !patterns.contains(wanted) { try await transact(Dnf.lock(wanted)) }
        for pattern in patterns where pattern != wanted { try await transact(Dnf.unlock(pattern)) }
    }

    /// Installs packages, in place of others if they exclude each other.
    private func installMissing(_ packages: [PackageRequest], replacing names: [String]) async throws {
        do {
            try await installWithoutRemoval(packages)
        } catch let failure as Failure where failure.code == "package-conflict" {
            let installed = try await database.packages().entries.keys
            let obsolete = names.filter { installed.contains($0) }
            guard !obsolete.isEmpty else { throw failure }
            let others = installed.filter { !obsolete.contains($0) }.sorted()
            try await transact(Dnf.replace(with: packages, keeping: others))
            let rest = try await database.packages()
            try await unlock(obsolete.filter { rest.entry(named: $0) == nil })
        }
    }

    /// Installs with the present metadata, and once more with fresh metadata if that fails.
    private func installWithoutRemoval(_ packages: [PackageRequest]) async throws {
        do {
            try await transact(Dnf.install(packages))
        } catch let failure as Failure where failure.kind != .waiting {
            try await installFresh(packages)
        }
    }

    private func installFresh(_ packages: [PackageRequest]) async throws {
        do {
            try await transact(Dnf.install(packages, fresh: true))
        } catch let failure as Failure where failure.code == "package-not-found" {
            throw Dnf.excluded(in: try await runner.result(of: Dnf.explain(packages)).text) ?? failure
        }
    }

    private func transact(_ command: Command) async throws {
        try await requireUnlocked()
        let result = try await runner.result(of: command)
        if result.code == 0 { return }
        if Dnf.isLockedOut(result) {
            try await requireUnlocked()
            throw Failure.busy("a lock of dnf or rpm", heldBy: nil)
        }
        throw Dnf.failure(of: command, result)
    }

    /// Throws if another package manager is running.
    private func requireUnlocked() async throws {
        try LockFile(path: try await database.directory().appending(".rpm.lock")).requireUnlocked()
        let files = FileTree(root: "/")
        for file in processFiles {
            guard let bytes = try await files.readIfPresent(file) else { continue }
            // dnf leaves this file behind when killed, so only a living process counts.
            let text = ByteString(bytes: bytes).legible.filter { !$0.isWhitespace }
            guard let pid = Int32(text), try files.status(of: FilePath("/proc/\(pid)")) != nil else { continue }
            throw Failure.busy(file, heldBy: LockFile.Owner(pid: pid))
        }
    }
}
