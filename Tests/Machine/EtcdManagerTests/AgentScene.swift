// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import StateStore
import Synchronization

@testable import EtcdManager
@testable import EtcdRecords

/// One machine's agent, with everything around it in memory.
final class AgentScene: MemberHost {
    private struct State {
        var volume: MemberObservation.Volume
        var process: MemberObservation.Process
        var acts: [String] = []
        var lacksProgram = false
        var cannotStart = false
        var hasFormerProgram = false
        var room: VolumeSpace?
    }

    let registers: StoreRegisters
    private let store = MemoryStore()
    private let state: Mutex<State>
    private let outage = Outage()

    private final class Outage: Sendable {
        let isThere = Mutex(false)
    }

    /// A member `a` of a cluster with these members, whose volume holds data that has served.
    init(
        _ members: [String] = ["a"],
        data release: String?,
        cluster: String?,
        process: MemberObservation.Process
    ) async throws {
        let isAway = outage
        registers = StoreRegisters(layout: BackupScene.layout, etcdCluster: "main") { [store] in
            if isAway.isThere.withLock(\.self) { throw StoreError.unavailable(url: "memory://", reason: "unplugged") }
            return store
        }
        var found = VolumeNote(
            clusterName: "a.example.com",
            etcdCluster: "main",
            id: "0123",
            epoch: 1,
            member: "a",
            incarnation: 1,
            initialised: true,
            alone: members.count == 1,
            releases: release.map { ReleaseRange($0) }
        )
        if members == ["a"] { found.voters = ["a": .init(incarnation: 1, address: "10.0.0.1")] }
        state = Mutex(State(volume: .mounted(note: found, hasData: true), process: process))
        var record = ClusterRecord(clusterName: "a.example.com", etcdCluster: "main", id: "0123", founder: "a")
        for (number, name) in members.enumerated() {
            record.members[name] = MemberRecord(incarnation: 1, state: .voter, etcdID: UInt64(number + 1))
        }
        record.release = cluster
        try await registers.write(record, to: .record, replacing: nil)
    }

    /// What the agent did to the volume and to etcd.
    var acts: [String] { state.withLock(\.acts) }
    var note: VolumeNote? { state.withLock { $0.volume.note } }
    var isRunning: Bool { state.withLock { $0.process != .stopped } }
    func lackProgram() { state.withLock { $0.lacksProgram = true } }
    func keepFormerProgram() { state.withLock { $0.hasFormerProgram = true } }
    func outdateEtcd() { state.withLock { $0.process = .running(isCurrent: false) } }
    func failToStart() { state.withLock { $0.cannotStart = true } }
    func stopEtcd() { state.withLock { $0.process = .stopped } }
    /// Sets the free space on a volume of 2 GiB, in MiB.
    func leave(_ free: Int64) { state.withLock { $0.room = VolumeSpace(size: 1951 << 20, free: free << 20) } }
    func loseStore() { outage.isThere.withLock { $0 = true } }

    func loseData() { state.withLock { $0.volume = .mounted(note: $0.volume.note, hasData: false) } }

    /// Reports on another machine's member.
    func report(
        _ data: MemberReport.Data,
        of member: String,
        incarnation: Int? = nil,
        epoch: Int? = nil,
        stoppedFor: String? = nil
    ) async throws {
        let report = MemberReport(
            machine: "m-\(member)",
            address: member,
            clientURL: member,
            data: data,
            incarnation: incarnation,
            epoch: epoch,
            stoppedFor: stoppedFor
        )
        let held = try await registers.read(.report(of: member))
        try await registers.write(report, to: .report(of: member), replacing: held?.version)
    }

    func loseRecord() async throws {
        try await store.remove(BackupScene.layout.etcdRegister("main", Slot.record.path), when: .always)
    }

    func damageReport(of member: String) async throws { try await damage(Slot.report(of: member)) }

    func damage<Value>(_ slot: Slot<Value>) async throws {
        let key = try BackupScene.layout.etcdRegister("main", slot.path)
        try await store.write(Array("{}".utf8), to: key, when: .always)
    }

    func change(_ edit: (inout ClusterRecord) -> Void) async throws {
        _ = try await registers.change(.record) { record in if record != nil { edit(&record!) } }
    }

    /// Runs one pass with a declared release.
    @discardableResult
    func tick(
        _ release: String?,
        _ members: [String] = ["a"],
        etcd: ScriptedMembers = ScriptedMembers()
    ) async throws -> EtcdAgent.Outlook {
        var agent = agent(etcd: etcd)
        return try await agent.tick(Self.spec(release, members))
    }

    func agent(
        etcd: ScriptedMembers = ScriptedMembers(),
        backups: (any BackupVault)? = nil,
        rehearse: (@Sendable (MinorUpgrade) async throws -> Void)? = nil
    ) -> EtcdAgent {
        var dependencies = EtcdAgent.Dependencies(
            registers: registers,
            host: self,
            etcd: etcd,
            backups: backups ?? NoBackups(),
            now: { .zero },
            randomID: { "0123" }
        )
        dependencies.rehearse = rehearse
        return EtcdAgent(
            place: EtcdAgent.Place(machine: "m", member: "a", address: "10.0.0.1", clientURL: "https://10.0.0.1:2379"),
            holder: "m-1",
            dependencies: dependencies
        )
    }

    static func spec(_ release: String?, _ members: [String]) -> EtcdSpec {
        let urls = Dictionary(uniqueKeysWithValues: members.map { ($0, "https://\($0):2380") })
        return EtcdSpec(
            clusterName: "a.example.com",
            etcdCluster: "main",
            members: members,
            peerURLs: urls,
            release: release
        )
    }

    private func act(_ text: String, _ body: (inout State) -> Void) {
        state.withLock { state in
            state.acts.append(text)
            body(&state)
        }
    }

    func look() -> MemberObservation { state.withLock { MemberObservation(volume: $0.volume, process: $0.process) } }
    func format() { act("format") { $0.volume = .mounted(note: nil, hasData: false) } }
    func write(_ note: VolumeNote) {
        act("note") { state in
            guard case .mounted(_, let hasData) = state.volume else { return }
            state.volume = .mounted(note: note, hasData: hasData)
        }
    }
    func setAside(_ kind: DisplacedData) {
        act("set aside \(kind.rawValue)") { $0.volume = .mounted(note: $0.volume.note, hasData: false) }
    }
    func setAsideDamaged() {
        act("set aside damaged") { $0.volume = .mounted(note: $0.volume.note, hasData: false) }
    }
    func lay(backup: String, for start: EtcdStart) {
        act("lay \(backup)") { $0.volume = .mounted(note: $0.volume.note, hasData: true) }
    }
    func resolve(_ addresses: [String: String]) {}
    func checkStart() throws {
        guard state.withLock(\.lacksProgram) else { return }
        throw Failure(.waiting, code: "etcd-version-differs", "another release is installed")
    }
    func start(_ start: EtcdStart) throws {
        if start.isFormer, !state.withLock(\.hasFormerProgram) { throw NoFormerProgram() }
        if state.withLock(\.cannotStart) { throw Failure(.transient, code: "etcd-not-running", "it ended") }
        act("start \(start.release ?? "any")") { $0.process = .running(isCurrent: !start.isFormer) }
    }
    func room() -> VolumeSpace? { state.withLock(\.room) }
    func stop() { act("stop") { $0.process = .stopped } }
}

extension MemberObservation.Volume {
    fileprivate var note: VolumeNote? { if case .mounted(let note, _) = self { note } else { nil } }
}

/// Has no backups, and cannot take any.
private struct NoBackups: BackupVault {
    func isEmpty() -> Bool { true }
    func take(before step: String, from endpoint: String) throws { throw ScriptedMembers.Unasked() }
    func fault(of backup: String) -> Failure? { nil }
    func digest(of backup: String) async throws -> String? { "stored" }

    func taken(before step: String) -> String? { nil }
}
