// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import NodeTasks
import StateStore
import SystemPackage

/// How a machine was before it joined, as far as being a node changes it.
///
/// A list's ownership record tells only what its tasks have created. Going back also takes what they have replaced, and
/// what the programs that they start leave behind. Each thing is noted once, before the first run that may change it.
struct Baseline: Codable, Equatable {
    /// What was at a path, and thus how to go back.
    enum Original: Codable, Equatable {
        case nothing
        /// Nothing, where a link is created that the administrator may replace with a file.
        case noLink
        /// Nothing, where an archive is extracted.
        case noArchive
        /// Nothing, where a directory is created that others may use too.
        case noDirectory
        /// An empty directory or mount point for the node alone.
        case emptyDirectory(mode: UInt16)
        /// A directory that others use, with its permission bits.
        case directory(mode: UInt16)
        case file(sha256: String, mode: UInt16, uid: UInt32, gid: UInt32)
        case link(target: String)
    }

    struct Unit: Codable, Equatable {
        var wasEnabled: Bool
        var wasActive: Bool
    }

    static let path: FilePath = "/var/lib/kopslite/baseline.json"
    /// Copies of replaced files, named by their SHA-256.
    static let copies: FilePath = "/var/lib/kopslite/originals"

    let clusterName: String
    let volumes: [AnnouncedVolume]
    private(set) var paths: [String: Original] = [:]
    private(set) var units: [String: Unit] = [:]
    private(set) var sysctls: [String: String] = [:]
    /// The users and groups that did not exist.
    private(set) var accounts: [String] = []
    /// The packages that have appeared during runs, dependencies included.
    private(set) var packages: Set<String> = []
    /// All packages at the start of a run that installs some and has not ended yet.
    private var packagesBefore: Set<String>?
    private var declaredPackages: Set<String> = []

    /// Whether a container runtime had data, which purging the package of another would delete.
    var hadContainers: Bool { ["/var/lib/containerd", "/var/lib/docker"].contains { paths[$0]?.isExclusive != true } }

    /// Notes what no task will announce.
    init(of node: any NodeWriter, joining cluster: String, volumes: [AnnouncedVolume]) async throws {
        clusterName = cluster
        self.volumes = volumes
        for named in NodeFootprint.directories {
            // It may be a link to another disk; a runtime's package would not leave that in place.
            let path = NodeFootprint.runtimeDirectories.contains(named) ? named : try await node.resolve(named)
            try await note(path, on: node)
            if case .directory(let mode) = paths[path.string], try await node.contents(of: path).isEmpty {
                paths[path.string] = .emptyDirectory(mode: mode)
            }
        }
        for path in [NodeFootprint.dockerKey] + (volumes.isEmpty ? [] : NodeFootprint.controlPlaneFiles) {
            try await note(path, on: node)
        }
        // The runtime creates the host paths that kube-proxy mounts.
        for path in volumes.compactMap(\.directory) + ["/lib/modules"] {
            try await note(FilePath(path), ifMissing: .noDirectory, on: node)
        }
        let members = volumes.isEmpty ? [] : NodeFootprint.etcdNames.map { $0 + ".service" }
        for unit in NodeFootprint.runtimeUnits + members { try await note(unit: unit, on: node) }
        for name in NodeFootprint.accounts where try await node.group(named: name) == nil {
            if try await node.user(named: name) == nil { accounts.append(name) }
        }
        // kube-proxy and the bridge plugin set these.
        for key in ["net.ipv4.conf.all.route_localnet", "net.ipv4.ip_forward"] {
            sysctls[key] = try await node.sysctl(key)
        }
    }

    /// The baseline; `nil` on a machine that has not joined with `nodeup join`.
    static func read(on node: any NodeReader) async throws -> Baseline? {
        guard let bytes = try await node.readIfPresent(path) else { return nil }
        try StoredFormat.check(bytes, of: path)
        guard var baseline = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else {
            throw Failure(
                .permanent,
                code: "baseline-damaged",
                "\(path) cannot be parsed",
                hint: "restore it; or delete it, and do without `nodeup reset`"
            )
        }
        try await baseline.notePackages(on: node)
        return baseline
    }

    /// Runs tasks, and keeps the baseline complete if the machine has one.
    static func keep<Value>(
        during tasks: [any NodeTask],
        on node: any NodeWriter,
        _ run: () async throws -> Value
    ) async throws -> Value {
        guard var baseline = try await read(on: node) else { return try await run() }
        try await baseline.note(tasks, on: node)
        try await baseline.write(on: node)
        let result = try await run()
        try await baseline.notePackages(on: node)
        // The deferred packages are installed beside other runs, whose notes must stay.
        var latest = try await read(on: node) ?? baseline
        latest.packages.formUnion(baseline.packages)
        try await latest.write(on: node)
        return result
    }

    /// Notes what some tasks are about to change.
    mutating func note(_ tasks: [any NodeTask], on node: any NodeWriter) async throws {
        for task in tasks {
            let missing: Original =
                switch task {
                case is ArchiveTask: .noArchive
                case is DirectoryTask: .noDirectory
                case is SymlinkTask: .noLink
                default: .nothing
                }
            for case .path(let path) in task.claims.owns { try await note(path, ifMissing: missing, on: node) }
            switch task {
            case let service as ServiceTask: try await note(unit: service.name, on: node)
            case let setting as SysctlTask where sysctls["\(setting.key)"] == nil:
                sysctls["\(setting.key)"] = try await node.sysctl("\(setting.key)")
            case let package as PackageTask:
                declaredPackages.insert(package.name)
                if packagesBefore == nil, try await node.package(named: package.name)?.configured != true {
                    packagesBefore = try await PackagePurge.known(on: node)
                }
            default: break
            }
        }
    }

    /// Writes the baseline if it has changed.
    func write(on node: any NodeWriter) async throws {
        guard try await node.note(at: Self.path) != self else { return }
        try await node.makeDirectory(Self.path.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
        try await node.write(encodeForStore(self), to: Self.path, attributes: FileAttributes(mode: 0o600))
    }

    private mutating func notePackages(on node: any NodeReader) async throws {
        guard let before = packagesBefore else { return }
        // What the administrator has installed meanwhile is neither declared nor marked as a dependency.
        for name in try await PackagePurge.known(on: node).subtracting(before) {
            if try await node.package(named: name)?.automatic == true || declaredPackages.contains(name) {
                packages.insert(name)
            }
        }
        packagesBefore = nil
    }

    private mutating func note(unit name: String, on node: any NodeReader) async throws {
        guard units[name] == nil else { return }
        let unit = try await node.unit(named: name)
        units[name] = Unit(wasEnabled: unit.file == "enabled", wasActive: unit.active == "active")
    }

    private mutating func note(
        _ path: FilePath,
        ifMissing missing: Original = .nothing,
        on node: any NodeWriter
    ) async throws {
        guard paths[path.string] == nil else { return }
        guard let status = try await node.status(of: path) else {
            paths[path.string] = missing
            let parent = path.removingLastComponent()
            if try await node.status(of: parent) == nil { try await note(parent, ifMissing: .noDirectory, on: node) }
            return
        }
        switch status.kind {
        case .regular:
            let digest = try await node.sha256(of: path)
            try await node.makeDirectory(Self.copies, attributes: FileAttributes(mode: 0o700))
            try await node.write(
                node.read(path),
                to: Self.copies.appending(digest),
                attributes: FileAttributes(mode: 0o600)
            )
            paths[path.string] = .file(sha256: digest, mode: status.mode, uid: status.uid, gid: status.gid)
        case .symlink: paths[path.string] = try await node.target(of: path)?.text.map(Original.link)
        case .directory: paths[path.string] = .directory(mode: status.mode)
        case .block, .other: break
        }
    }
}

extension Baseline.Original {
    /// Whether everything below the path is the node's.
    var isExclusive: Bool { if case .emptyDirectory = self { true } else { self == .nothing } }

    /// What going back does to the path, for a plan; `nil` for a directory that stays.
    var verb: String? {
        switch self {
        case .nothing, .noLink, .noArchive: "remove"
        case .noDirectory: "remove if empty:"
        case .emptyDirectory: "empty"
        case .file, .link: "restore"
        case .directory: nil
        }
    }

    /// Puts back what was at a path; can be repeated, and never deletes anything in a file system mounted below it.
    func restore(_ path: FilePath, on node: any NodeWriter) async throws {
        let now = try await node.status(of: path)
        switch self {
        case .nothing, .emptyDirectory:
            // The administrator may have given the directory a disk of its own.
            let isMountPoint = try await node.mounts().contains { $0.path == path }
            guard self != .nothing || isMountPoint else { return try await node.remove(path) }
            for name in try await node.contents(of: path) { try await node.remove(path.appending(name)) }
            if case .emptyDirectory(let mode) = self { try await DirectoryTask(path, mode: mode).converge(on: node) }
        case .noLink:
            if now?.kind == .symlink { try await node.remove(path) }
        case .noArchive:
            try await ArchiveTask("/", sha256: "", path: path, ensure: .absent).converge(on: node)
        case .noDirectory:
            if now?.kind == .directory, try await node.list(path).isEmpty { try await node.remove(path) }
        case .directory(let mode):
            if let now, now.mode != mode { try await node.setAttributes(FileAttributes(mode: mode), of: path) }
        case .file(let digest, let mode, let uid, let gid):
            // An earlier attempt may have restored it, and deleted the copy.
            if let now, now.kind == .regular, (now.mode, now.uid, now.gid) == (mode, uid, gid),
                try await node.sha256(of: path) == digest
            {
                return
            }
            let bytes = try await node.read(Baseline.copies.appending(digest))
            if now?.kind == .symlink { try await node.remove(path) }
            try await Self.restoreDirectory(of: path, on: node)
            try await node.write(bytes, to: path, attributes: FileAttributes(mode: mode, uid: uid, gid: gid))
        case .link(let target):
            try await Self.restoreDirectory(of: path, on: node)
            try await node.link(path, to: target)
        }
    }

    /// Purging a package deletes its configuration files, and then their directory.
    private static func restoreDirectory(of path: FilePath, on node: any NodeWriter) async throws {
        let directory = path.removingLastComponent()
        guard try await node.status(of: directory) == nil else { return }
        try await restoreDirectory(of: directory, on: node)
        try await node.makeDirectory(directory, attributes: FileAttributes(mode: 0o755))
    }
}
