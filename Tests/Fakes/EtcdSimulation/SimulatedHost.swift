// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager

/// A machine's own disk and etcd process.
struct SimulatedHost: MemberHost {
    let caller: SimulatedProcess
    let rules: SafetyRules

    private static let broken = Failure(.transient, code: "disk-error", "the disk failed")

    private func act<Value: Sendable>(
        _ label: String,
        _ body: @escaping @Sendable (inout World, Int) throws -> Value
    ) async throws -> Value {
        try await caller.take(label, fates: [.answerLost, .refused], lost: Self.broken) {
            [machine = caller.machine] world in
            guard let volume = world.machines[machine].volume else {
                throw Failure(.waiting, code: "volume-not-found", "no volume")
            }
            world.note("m\(machine) \(label)")
            return try body(&world, volume)
        }
    }

    func look() async throws -> MemberObservation {
        try await act("look") { [machine = caller.machine, rules] world, volume in
            try world.open(volume, on: machine, rules)
            let found = world.volumes[volume]
            let process = world.machines[machine].process
            return MemberObservation(
                volume: found.isBlank ? .blank : .mounted(note: found.note, hasData: found.data != nil),
                process: process.map { .running(isCurrent: $0.release == world.release) } ?? .stopped
            )
        }
    }

    func format() async throws {
        try await act("format") { world, volume in
            let found = world.volumes[volume]
            if found.data != nil || found.note != nil { world.violate("a volume with data was formatted") }
            let member = world.volumes[volume].member
            world.volumes[volume] = Volume(member: member)
            world.volumes[volume].isFormatted = true
        }
    }

    func write(_ note: VolumeNote) async throws {
        try await act("note \(note.incarnation) \(note.initialised)") { world, volume in
            world.volumes[volume].note = note
        }
    }

    func setAside(_ kind: DisplacedData) async throws {
        try await act("set aside") { [machine = caller.machine] world, volume in
            if world.machines[machine].process != nil { world.violate("the data of a running etcd was moved") }
            world.machines[machine].exits = 0
            if let data = world.volumes[volume].data { world.volumes[volume].aside.append(data) }
            world.volumes[volume].data = nil
        }
    }

    func resolve(_ addresses: [String: String]) async throws {
        try await act("resolve") { [machine = caller.machine] world, _ in
            world.machines[machine].names = addresses.compactMapValues { $0.dropFirst().first?.wholeNumberValue }
        }
    }

    func stop() async throws {
        try await act("stop") { [machine = caller.machine] world, _ in
            let isCommanded = world.isRestoring
            if case .restore(let restore)? = world.record?.operation, world.isRotten(restore.backup), world.isAvailable
            {
                world.violate("m\(machine) stops to restore \(restore.backup), which cannot be restored")
            }
            world.acting("a stop on m\(machine)", isCommanded: isCommanded) { $0.machines[machine].process = nil }
        }
    }

    func start(_ start: EtcdStart) async throws {
        try await act("start \(start.state)") { [machine = caller.machine] world, volume in
            if start.isFormer {
                guard let program = world.machines[machine].program, program.release == start.release else {
                    throw NoFormerProgram()
                }
                if world.machines[machine].process == nil { try world.run(machine, volume, start, as: program) }
                return
            }
            guard start.release == world.release.release else { throw Self.broken }
            if let process = world.machines[machine].process {
                if process.release == world.release { return }
                // etcd has no other member to hand over to: a cluster of one is down during its own restart.
                let isNothingLost = world.soleVoter(machine) || world.hasJustRecovered
                world.acting("a restart on m\(machine)", isCommanded: isNothingLost) {
                    $0.machines[machine].process = nil
                }
                // Either it comes back at once, or it is started later.
                guard !world.chance(20) else { return }
            }
            try world.run(machine, volume, start, as: world.release)
        }
    }

    func lay(backup: String, for start: EtcdStart) async throws {
        try await act("lay \(backup)") { world, volume in
            guard let found = world.backups.first(where: { $0.name == backup }) else {
                throw Failure(.permanent, code: "backup-missing", "no such backup")
            }
            if world.volumes[volume].data != nil { world.violate("a backup was restored over existing data") }
            guard !found.isRotten else { throw Failure(.permanent, code: "backup-differs", "it cannot be restored") }
            guard start.release == world.release.release else { throw Self.broken }
            guard found.minor <= world.release.minor else {
                throw Failure(.permanent, code: "backup-newer", "it is from a newer release")
            }
            guard world.isRestoring else { return world.violate("a backup was restored without a command") }
            world.volumes[volume].data = world.found(start, volume, with: found.writes)
        }
    }

    func setAsideDamaged() async throws { try await setAside(.replaced) }
    func checkStart() {}
    func room() -> VolumeSpace? { nil }
}

extension World {
    /// Whether an operator's restore is under way, even if its record was just lost.
    var isRestoring: Bool {
        if record == nil { return !commands.isEmpty }
        guard let record = store.slots[Slot.record.path]?.value as? ClusterRecord,
            case .restore(let restore)? = record.operation
        else { return false }
        return commands.contains(restore.command)
    }

    func soleVoter(_ machine: Int) -> Bool { configuration(at: machine)?.voters.count == 1 }

    /// Creates a cluster of one member, and returns its data.
    mutating func found(_ start: EtcdStart, _ volume: Int, with writes: Set<Int>) -> EtcdDisk {
        etcd.lastMemberID += 1
        let id = etcd.lastMemberID
        let configuration = Configuration(
            voters: [id],
            learners: [],
            urls: [id: start.peers[start.member] ?? ""]
        )
        let entries = writes.sorted().map { EtcdLog.Entry.write($0) } + [.configuration(configuration)]
        etcd.logs.append(EtcdLog(token: start.token, entries: entries))
        let cluster = etcd.logs.count - 1
        triedMinors[cluster] = [release.minor]
        if !writes.isEmpty || isRestoring {
            etcd.lawful = cluster
            etcd.acknowledged.formIntersection(writes)
        } else if etcd.lawful == nil {
            etcd.lawful = cluster
        } else {
            violate("a new cluster was created next to the existing one")
        }
        return EtcdDisk(cluster: cluster, memberID: id, index: entries.count, minor: release.minor)
    }

    /// Starts etcd on a volume.
    mutating func run(_ machine: Int, _ volume: Int, _ start: EtcdStart, as release: Declaration) throws {
        guard !volumes[volume].isBlank else { throw Failure(.waiting, code: "unmounted", "not mounted") }
        if volumes[volume].data == nil {
            switch start.state {
            case .new: volumes[volume].data = found(start, volume, with: [])
            case .existing: volumes[volume].data = try join(machine, start)
            }
        }
        machines[machine].program = release
        try give(volume, to: release)
        guard volumes[volume].data?.isDamaged != true else {
            machines[machine].exits += 1
            throw Failure(.transient, code: "etcd-not-running", "it has ended")
        }
        machines[machine].exits = 0
        machines[machine].process = EtcdProcess(release: release, member: start.member)
        leaveIfRemoved(machine)
        if let disk = disk(of: machine), let volume = machines[machine].volume {
            // A member that runs on two disks would count twice.
            let twins = machines.indices.filter { $0 != machine && self.disk(of: $0)?.memberID == disk.memberID }
            if !twins.isEmpty { violate("member \(disk.memberID) runs twice, one of them on volume \(volume)") }
        }
    }

    /// Lets a release take over the data on a volume.
    private mutating func give(_ volume: Int, to release: Declaration) throws {
        guard let data = volumes[volume].data else { return }
        let voters = etcd.logs[data.cluster].configuration(at: etcd.logs[data.cluster].entries.count)?.voters ?? []
        let oldest =
            volumes.compactMap(\.data)
            .filter { $0.cluster == data.cluster && voters.contains($0.memberID) }
            .map(\.minor).min() ?? data.minor
        if release.minor < data.minor {
            if release.minor + 1 < data.minor || volumes[volume].note?.releases?.oldest != release.release {
                violate("etcd 3.\(release.minor) was started on data that 3.\(data.minor) has served")
            }
            // etcd refuses to go back once every voter has reached the new minor.
            if oldest > release.minor { throw Failure(.transient, code: "etcd-not-running", "invalid downgrade") }
        } else if triedMinors[data.cluster]?.contains(release.minor) != true {
            violate("etcd 3.\(release.minor) was started without a backup that it has served")
        }
        if release.minor > min(oldest, data.minor) + 1 {
            violate("etcd 3.\(release.minor) was started although there is data from 3.\(oldest)")
        }
        volumes[volume].data?.minor = release.minor
    }

    /// Asks the peers which member an etcd without data is, as etcd does.
    private func join(_ machine: Int, _ start: EtcdStart) throws -> EtcdDisk {
        for name in start.peers.keys.sorted() where name != start.member {
            guard let peer = machines[machine].names[name], serves(peer, group: machines[machine].group),
                let disk = disk(of: peer), let found = configuration(at: peer),
                let id = found.urls.first(where: { $0.value == start.peers[start.member] })?.key
            else { continue }
            return EtcdDisk(cluster: disk.cluster, memberID: id, index: 0, minor: release.minor)
        }
        throw Failure(.transient, code: "etcd-ended", "no peer knows this member")
    }
}
