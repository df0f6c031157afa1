// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeProtocols
import NodeTasks
public import SystemPackage

/// Keeps one etcd unit as declared, with the tasks that set up the rest of a machine.
///
/// They record a pending restart before the change that requires it, so a crash cannot lose it. Only
/// ``ensureRunning(_:)`` restarts etcd: the manager decides when, because the cluster needs its quorum.
public struct EtcdService: Sendable {
    /// The unit that runs the member.
    public let unit: EtcdUnit
    /// The installed binary, of which the unit runs a copy.
    public let program: FilePath
    /// The certificates as root keeps them, copied so that etcd can read them; `nil` for plain HTTP.
    public let source: EtcdCertificates?
    let node: any NodeWriter
    let programs: EtcdVersionCache

    /// Creates a service.
    ///
    /// `programs` outlives services and remembers the releases of binaries.
    public init(
        node: any NodeWriter,
        unit: EtcdUnit,
        program: FilePath,
        source: EtcdCertificates?,
        programs: EtcdVersionCache
    ) {
        self.node = node
        self.unit = unit
        self.program = program
        self.source = source
        self.programs = programs
    }

    /// The directory of the certificates' copies and the environment file; it is below `/run`, so a reboot clears it.
    public static func runtimeDirectory(of etcdCluster: String) -> FilePath {
        FilePath("/run/kopslite").appending("etcd-\(etcdCluster)")
    }

    /// The state of the process, after updating its certificates; without a binary of the declared release it counts as
    /// current, since a restart would not help.
    ///
    /// - Throws: ``Failure`` `etcd-certificates-missing` (waiting) until nodeup has issued them.
    public func process() async throws -> MemberObservation.Process {
        let task = try task()
        try await renewCertificates(restarting: task)
        guard let found = try await state(of: task), found.unit.active == "active" else { return .stopped }
        guard let program = try await startable() else { return .running(isCurrent: true) }
        let isCopied = try await digest(of: unit.binary) == program.digest
        return .running(isCurrent: try isCopied && task.plan(from: found).isEmpty)
    }

    /// Makes sure that etcd runs as declared.
    ///
    /// - Throws: ``Failure`` as ``process()`` and ``checkStart()``, `etcd-not-running` (transient) if systemd cannot
    ///   start it.
    public func ensureRunning(_ start: EtcdStart) async throws {
        if start.isFormer, let release = start.release, release != unit.version {
            var unit = unit
            unit.version = release
            let former = EtcdService(node: node, unit: unit, program: self.program, source: source, programs: programs)
            guard try await former.startable() != nil else { throw NoFormerProgram() }
            return try await former.ensureRunning(start)
        }
        try start.requireRelease(unit.version)
        let program = try await requireStartable()
        let task = try task()
        try await ensureAccount()
        try await ensureDataDirectory()
        try await DirectoryTask(
            Self.runtimeDirectory(of: unit.etcdCluster),
            mode: 0o750,
            group: EtcdUnit.user
        ).converge(on: node)
        try await renewCertificates(restarting: task)
        // Only before a start, because the copy is the binary whose release was accepted.
        try await FileTask(
            unit.binary,
            content: .file(program.path, sha256: program.digest),
            attributes: Attributes(mode: 0o755)
        ).converge(on: node, restarting: task)
        try await FileTask(unit.environmentFile, contents: unit.environment(start)).converge(on: node)
        do {
            for step in try task.plan(from: try await state(of: task)) { try await task.apply(step, on: node) }
        } catch {
            throw Failure(
                .transient,
                code: "etcd-not-running",
                "\(unit.name) could not be started as declared",
                hint: "see journalctl -u \(unit.name)",
                cause: error
            )
        }
    }

    /// Stops etcd and waits until it has exited.
    ///
    /// This is not a task: reading or reloading the unit could fail, and another machine may have claimed the volume.
    public func stop() async throws {
        guard try await node.unit(named: unit.name).active != "inactive" else { return }
        try await node.changeUnit(unit.name, .stop)
    }

    private func task() throws -> ServiceTask {
        ServiceTask(unit.name, definition: try unit.text(), enabled: false).sparingReloads()
    }

    /// The unit's state; if systemd is starting it, perhaps again after a crash, it counts as running.
    private func state(of task: ServiceTask) async throws -> ServiceTask.Found? {
        var found = try await task.find(on: node)
        if found?.unit.active == "activating" { found?.unit.active = "active" }
        return found
    }

    /// Updates the copies of certificates; etcd reads them on every handshake, but its CAs only once.
    private func renewCertificates(restarting task: ServiceTask) async throws {
        guard try await node.user(named: EtcdUnit.user) != nil else { return }
        for (from, to) in zip(source?.files ?? [], unit.certificates?.files ?? []) {
            guard try await node.status(of: from.path) != nil else {
                throw Failure(
                    .waiting,
                    code: "etcd-certificates-missing",
                    "\(from.path) does not exist",
                    hint: "nodeup issues it; see `nodeup status`"
                )
            }
            let isReadOnce = unit.certificates?.authorities.contains(to.path) == true
            try await FileTask(
                to.path,
                content: .bytes(try await node.read(from.path)),
                attributes: Attributes(mode: to.isSecret ? 0o400 : 0o444, owner: EtcdUnit.user),
                secret: to.isSecret
            ).converge(on: node, restarting: isReadOnce ? task : nil)
        }
    }

    /// An existing user stays as it is, since it may be that of a package.
    private func ensureAccount() async throws {
        try await GroupTask(EtcdUnit.user).converge(on: node)
        guard try await node.user(named: EtcdUnit.user) == nil else { return }
        try await UserTask(EtcdUnit.user, home: ByteString(unit.volume), shell: "/usr/sbin/nologin").converge(on: node)
    }

    /// On a volume from another machine, the files belong to that machine's UID for etcd.
    private func ensureDataDirectory() async throws {
        try await DirectoryTask(unit.dataDirectory, mode: 0o700).converge(on: node)
        let uid = try await node.user(named: EtcdUnit.user)?.uid
        let gid = try await node.group(named: EtcdUnit.user)?.gid
        try await own(unit.dataDirectory, FileAttributes(uid: uid, gid: gid))
    }

    private func own(_ path: FilePath, _ owner: FileAttributes) async throws {
        guard let status = try await node.status(of: path) else { return }
        if status.uid != owner.uid || status.gid != owner.gid { try await node.setAttributes(owner, of: path) }
        guard status.kind == .directory else { return }
        for name in try await node.list(path) { try await own(path.appending(name), owner) }
    }
}
