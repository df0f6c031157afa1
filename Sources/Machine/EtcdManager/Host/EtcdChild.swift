// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
public import NodeProtocols
import Processes

/// One member's etcd as a child process, for machines without systemd; it ends with this process.
public actor EtcdChild {
    /// A process and its settings.
    private struct Running {
        var unit: EtcdUnit
        var authorities: [String]
        var process: ChildProcess
        var since: Duration
    }

    /// A process that lives shorter than this counts as a failed start.
    private static let quick: Duration = .seconds(10)
    /// The same timeout as in the systemd unit, ``EtcdUnit``.
    private static let patience: Duration = .seconds(30)

    private let node: any NodeWriter
    private let programs: EtcdVersionCache
    private let now: @Sendable () -> Duration
    private let ended: @Sendable () -> Void
    private var running: Running?

    /// Creates an instance without a process.
    ///
    /// - Parameters:
    ///   - node: This machine.
    ///   - programs: Remembers the releases of binaries.
    ///   - now: A monotonic clock, measured from any fixed instant.
    ///   - ended: Called as soon as etcd exits.
    public init(
        node: any NodeWriter,
        programs: EtcdVersionCache,
        now: @escaping @Sendable () -> Duration,
        ended: @escaping @Sendable () -> Void
    ) {
        self.node = node
        self.programs = programs
        self.now = now
        self.ended = ended
    }

    /// This child as the supervisor of a member with the given declaration.
    public nonisolated func supervisor(of unit: EtcdUnit) -> any EtcdSupervisor { Declared(child: self, unit: unit) }

    /// Stops etcd and waits until it has exited.
    public func stop() async {
        await running?.process.end(within: Self.patience)
        running = nil
    }

    fileprivate func process(_ unit: EtcdUnit) async throws -> MemberObservation.Process {
        guard let running, running.process.isRunning else { return .stopped }
        let authorities = try await authorities(of: unit)
        if running.unit == unit, running.authorities == authorities { return .running(isCurrent: true) }
        // Without a binary of the declared release, a restart would not help.
        do { try await checkStart(unit) } catch { return .running(isCurrent: true) }
        return .running(isCurrent: false)
    }

    /// Unlike a unit, a child has no copy of the binary: it starts the installed one.
    fileprivate func checkStart(_ unit: EtcdUnit) async throws {
        guard try await node.status(of: unit.binary) != nil else { throw unit.missing(unit.binary) }
        try await unit.requireRelease(of: unit.binary, digest: try await node.sha256(of: unit.binary), programs)
    }

    fileprivate func ensureRunning(_ unit: EtcdUnit, _ start: EtcdStart) async throws {
        if start.isFormer { throw NoFormerProgram() }
        try start.requireRelease(unit.version)
        if try await process(unit) == .running(isCurrent: true) { return }
        try await checkStart(unit)
        try await tellQuickEnd()
        await stop()
        try await node.makeDirectory(unit.dataDirectory, attributes: FileAttributes(mode: 0o700))
        running = Running(
            unit: unit,
            authorities: try await authorities(of: unit),
            process: try await ChildProcess.start(
                unit.binary,
                try unit.arguments(),
                environment: Dictionary(uniqueKeysWithValues: EtcdUnit.environment(start)),
                ended: ended
            ),
            since: now()
        )
    }

    /// Reports an exit soon after the start before starting etcd again, so that the caller slows down.
    private func tellQuickEnd() async throws {
        guard let last = running, !last.process.isRunning else { return }
        let code = await last.process.end()
        running = nil
        let age = now() - last.since
        guard age < Self.quick else { return }
        throw Failure(
            .transient,
            code: "etcd-not-running",
            "etcd exited with status \(code) within \(age.components.seconds + 1) s of its start",
            hint: "see its output above this line in the log"
        )
    }

    /// etcd reads CAs once, but certificates on every handshake.
    private func authorities(of unit: EtcdUnit) async throws -> [String] {
        var digests: [String] = []
        for path in unit.certificates?.authorities ?? [] { digests.append(try await node.sha256(of: path)) }
        return digests
    }

    private struct Declared: EtcdSupervisor {
        let child: EtcdChild
        let unit: EtcdUnit

        func process() async throws -> MemberObservation.Process { try await child.process(unit) }
        func ensureRunning(_ start: EtcdStart) async throws { try await child.ensureRunning(unit, start) }
        func stop() async throws { await child.stop() }
        func checkStart() async throws { try await child.checkStart(unit) }
        func checkInstalled() async throws { try await child.checkStart(unit) }
    }
}
