// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import EtcdRecords
import FoundationEssentials
import NodeAPI
import NodeOS
import StateStore
import SystemPackage

/// Starts a member with the last settings that have worked, and goes back to them if new ones fail in its turn.
///
/// To go back it only stops etcd, so that the agent starts it again under its safety rules.
struct EtcdSettingsTrial: EtcdSupervisor {
    /// Kept on the volume, so that a successor of the machine has it too.
    ///
    /// - Shape: JSON, `settings.json`.
    struct Record: Codable, Equatable {
        var working: EtcdSettings?
        var failed: FailedEtcdSettings?
        /// Whether the file could not be parsed; it is never stored.
        var isDamaged: Bool?
    }

    /// What lasts from pass to pass.
    struct Memory {
        /// When etcd was started, or first seen.
        var started: Duration?
        /// When it first served after that.
        var firstServed: Duration?
        /// Whether it runs with new settings that have yet to prove themselves.
        var isOnTrial = false
        /// Why the settings that had worked fail now.
        var formerError: String?
        var rollback: Failure?
    }

    /// How long new settings have to serve before they count as working.
    private static let stableTime = Duration.seconds(20)
    /// How long a member with new settings may run without serving.
    private static let timeout = Duration.seconds(180)

    let etcdCluster: String
    let member: String
    let declared: EtcdSettings
    let generation: Int
    let node: any NodeWriter
    let path: FilePath
    let registers: any Registers
    let memory: SharedValue<Memory>
    let now: @Sendable () -> Duration
    let service: @Sendable (EtcdSettings) async throws -> any EtcdSupervisor
    let serves: @Sendable () async throws -> Bool
    /// `nil` if the journal cannot be read.
    let exits: @Sendable (Duration) async -> [String]?

    func checkStart() async throws { try await service(declared).checkStart() }
    func checkInstalled() async throws { try await service(declared).checkInstalled() }
    func stop() async throws { try await service(declared).stop() }

    func process() async throws -> MemberObservation.Process {
        var state = memory.value ?? Memory()
        defer { memory.value = state }
        state.isOnTrial = false
        var record = try await read()
        let failed = try await failure(in: record)
        let wanted = failed == nil ? declared : record.working ?? failed?.working ?? declared
        let process = try await service(wanted).process()
        if record.isDamaged == true {
            state.rollback = damage
            if process == .running(isCurrent: true), try await serves() { await write(Record(working: declared)) }
            // Without a way back, the member tries no new settings.
            return process == .stopped ? process : .running(isCurrent: true)
        }
        let isSettled = record.working == declared && process == .running(isCurrent: true)
        if isSettled { state = Memory() }
        state.rollback = failed.map { report(of: $0, formerError: state.formerError) }
        guard process != .stopped, !isSettled else { return process }
        let started = state.started ?? now()
        state.started = started
        let isOnTrial = process == .running(isCurrent: true) && failed == nil
        let isServing = try await serves()
        if isServing { state.firstServed = state.firstServed ?? now() }
        if isServing, !isOnTrial { state.formerError = nil }
        guard let working = record.working, working != declared else {
            if isServing, isOnTrial { await write(Record(working: declared)) }
            return process
        }
        if isServing, !isOnTrial { return process }
        let served = now() - (state.firstServed ?? now())
        // Without the journal, only a longer time shows that the settings work.
        if isServing, served >= Self.stableTime, await exits(Self.stableTime)?.isEmpty ?? (served >= Self.timeout) {
            await write(Record(working: declared))
            return process
        }
        state.isOnTrial = isOnTrial
        let errors = await exits(now() - started) ?? []
        guard EtcdExits.damage(in: errors) == nil else { return process }
        let crash = errors.count >= EtcdExits.loop ? errors.last : nil
        if isOnTrial {
            // Once it has served, the other members are the likelier cause of its silence.
            let isLate = state.firstServed == nil && now() - started >= Self.timeout
            guard let error = crash ?? (isLate ? "it has not served within three minutes" : nil) else { return process }
            record.failed = .init(
                settings: declared,
                generation: generation,
                member: member,
                error: error,
                working: working
            )
            await write(record)
            state.rollback = try await failure(in: record).map { report(of: $0, formerError: nil) }
            state.formerError = nil
        } else {
            guard let crash else { return process }
            if try await service(working).process() == .running(isCurrent: true) { state.formerError = crash }
            // Both have failed, so there is nothing left to try.
            if failed != nil, state.formerError != nil { return process }
        }
        try await stop()
        return .stopped
    }

    func ensureRunning(_ start: EtcdStart) async throws {
        let record = try await read()
        let failed = try await failure(in: record)
        let working = record.working ?? failed?.working ?? declared
        let isRestart = try await service(declared).process() != .stopped
        // A member that is down with its former settings has nothing to lose.
        let triesDeclared = failed == nil && (isRestart || memory.value?.formerError != nil)
        memory.value?.started = now()
        memory.value?.firstServed = nil
        try await service(triesDeclared ? declared : working).ensureRunning(start)
    }

    /// How the declared settings have failed on any member; it shares this one's failure with the others.
    private func failure(in record: Record) async throws -> FailedEtcdSettings? {
        func concerns(_ failed: FailedEtcdSettings?) -> Bool {
            failed?.settings == declared && failed?.generation ?? 0 >= generation
        }
        guard record.working != declared else { return nil }
        do {
            let shared = try await registers.readReplaceable(.failedSettings)
            if concerns(shared.value) { return shared.value }
            if let own = record.failed, concerns(own) {
                try await registers.write(own, to: .failedSettings, replacing: shared.version)
            }
        } catch is RegisterError {
            // Without the store nobody gets a turn, and the next pass shares it.
        }
        return concerns(record.failed) ? record.failed : nil
    }

    private func report(of failed: FailedEtcdSettings, formerError: String?) -> Failure {
        let outcome =
            formerError.map { "the former settings fail too, so protokube has stopped trying: \($0)" }
            ?? "the members keep their former settings"
        return Failure(
            .permanent,
            code: AgentFailure.etcdRollbackCode,
            "with generation \(failed.generation), member \(failed.member) of etcd \(etcdCluster) has failed:"
                + " \(failed.error); \(outcome)",
            hint: "correct spec.etcdClusters and update the cluster; any later generation is tried on one member"
        )
    }

    private var damage: Failure {
        Failure(
            .permanent,
            code: "way-back-damaged",
            "\(path) is damaged, so member \(member) of etcd \(etcdCluster) cannot go back, and takes no new settings",
            hint: "it is written anew when the member serves with the declared settings, so revert a change that waits;"
                + " to try that change without a way back, delete the file"
        )
    }

    private func read() async throws -> Record {
        guard let bytes = try await node.readIfPresent(path) else { return Record() }
        return (try? JSONDecoder().decode(Record.self, from: Data(bytes))) ?? Record(isDamaged: true)
    }

    /// A full volume must not keep the member from being looked after; the next pass tries again.
    private func write(_ record: Record) async {
        try? await node.write(try encodeForStore(record), to: path, attributes: FileAttributes(mode: 0o600))
    }
}
