// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization

/// Starts and stops one member's etcd.
public protocol EtcdSupervisor: Sendable {
    /// The state of the process, after passing renewed certificates on to it, unless it reads the originals.
    func process() async throws -> MemberObservation.Process
    /// Makes sure that etcd runs as declared, restarting it if necessary.
    func ensureRunning(_ start: EtcdStart) async throws
    /// Stops etcd and waits until it has exited; does nothing if it is not running.
    func stop() async throws
    /// Throws if a running etcd may not be interrupted for a restart now.
    func admitRestart() async throws
    /// Throws if no binary of the declared release can be started.
    func checkStart() async throws
    /// Throws if the installed etcd is not the declared release, even if etcd can still run.
    func checkInstalled() async throws
}

extension EtcdSupervisor {
    /// Does nothing: etcd's own record decides.
    public func admitRestart() async throws {}
}

extension EtcdService: EtcdSupervisor {}

/// A real machine with a member's volume and etcd.
public struct MemberMachine: MemberHost {
    private let volume: MemberVolume
    private let supervisor: any EtcdSupervisor
    private let names: @Sendable ([String: String]) async throws -> Void
    private let restore: @Sendable (String, EtcdStart) async throws -> Void
    private let pause = Pause()

    /// Whether etcd was already stopped to let its volume grow; if that did not help, it is not repeated.
    private final class Pause: Sendable {
        let wasTried = Mutex(false)
    }

    /// Creates a machine.
    ///
    /// - Parameters:
    ///   - volume: The member's volume.
    ///   - supervisor: Starts and stops its etcd.
    ///   - names: Makes members' names resolve to addresses on this machine.
    ///   - restore: Restores a backup to a volume without data.
    public init(
        volume: MemberVolume,
        supervisor: any EtcdSupervisor,
        names: @escaping @Sendable ([String: String]) async throws -> Void,
        restore: @escaping @Sendable (String, EtcdStart) async throws -> Void
    ) {
        self.volume = volume
        self.supervisor = supervisor
        self.names = names
        self.restore = restore
    }

    /// Looks at the volume and at etcd, which needs a restart if its volume cannot grow otherwise.
    public func look() async throws -> MemberObservation {
        let observation = MemberObservation(volume: try await lookAtVolume(), process: try await supervisor.process())
        guard observation.process == .running(isCurrent: true), !pause.wasTried.withLock(\.self), await needsRemount()
        else { return observation }
        return MemberObservation(volume: observation.volume, process: .running(isCurrent: false))
    }

    /// Looks at the volume, and stops etcd if another machine has claimed it.
    public func lookAtVolume() async throws -> MemberObservation.Volume {
        do {
            return try await volume.look()
        } catch let failure as Failure where failure.code == VolumeClaimant.claimedCode {
            try await supervisor.stop()
            throw failure
        }
    }
    /// Creates a file system on a blank volume and mounts it.
    public func format() async throws { try await volume.format() }
    /// Writes a note to the volume.
    public func write(_ note: VolumeNote) async throws { try await volume.write(note) }
    /// Moves the data out of etcd's way.
    public func setAside(_ kind: DisplacedData) async throws { try await volume.setAside(kind) }

    /// Moves the data to `data.damaged`.
    public func setAsideDamaged() async throws { try await volume.setAsideDamaged() }
    /// Restores a backup into etcd's data directory, to be served by the declared release from now on.
    public func lay(backup: String, for start: EtcdStart) async throws {
        try await supervisor.checkStart()
        try await volume.clearEmpty()
        try await restore(backup, start)
    }
    /// Makes the members' names resolve to these addresses.
    public func resolve(_ addresses: [String: String]) async throws { try await names(addresses) }
    /// Throws if no binary of the declared release can be started.
    public func checkStart() async throws { try await supervisor.checkStart() }
    /// Makes sure that etcd runs as declared, after letting its volume grow.
    public func start(_ start: EtcdStart) async throws {
        try await supervisor.admitRestart()
        if await needsRemount() {
            let wasTried = pause.wasTried.withLock { wasTried in
                defer { wasTried = true }
                return wasTried
            }
            let process = try await supervisor.process()
            if !wasTried || process == .stopped {
                try await supervisor.stop()
                try await volume.remount()
            }
        }
        try await supervisor.ensureRunning(start)
    }
    /// An error is no reason to stop etcd or to delay its start, and growing the volume reports it.
    private func needsRemount() async -> Bool { do { return try await volume.needsRemount() } catch { return false } }

    /// Stops etcd.
    public func stop() async throws { try await supervisor.stop() }
    /// The space on the member's volume.
    public func room() async throws -> VolumeSpace? { try await volume.room() }
}
