// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import NodeTesting

extension World {
    mutating func pickEvent() -> Event {
        var left = pick(weights.reduce(0, +))
        for (event, weight) in zip(Event.allCases, weights) {
            left -= weight
            if left < 0 { return event }
        }
        return .write
    }

    /// Carries out an event, and returns the machines whose processes it ends.
    mutating func happen(_ event: Event) -> [Int] {
        let machine = pick(machines.count)
        switch event {
        case .write: write(at: machine)
        case .replicate: replicate(machine)
        case .crashEtcd: crashEtcd(machine)
        case .crashProgram: return crashProgram(machine)
        case .crashMachine: return crash(machine)
        case .boot: boot(machine)
        case .pause: setPaused(machine, true)
        case .resume: setPaused(machine, false)
        case .partition: partition()
        case .heal: heal()
        case .deafen: setHearing(machine, false)
        case .hear: setHearing(machine, true)
        case .storeAway: machines[machine].reachesStore = false
        case .storeBack: machines[machine].reachesStore = true
        case .loseDisk: return loseDisk(machine)
        case .loseData: return loseData(machine)
        case .loseRecord: loseRecord()
        case .loseLease: loseLease()
        case .rewindStore: rewindStore()
        case .swapVolumes: swapVolumes(machine, pick(machines.count))
        case .misleadMachine: mislead(machine, pick(machines.count))
        case .clockJump: jumpClocks()
        case .declare: declare()
        case .upgrade: upgrade()
        case .backUp: backUp(machine)
        case .command: command()
        case .powerCut: return cutPower()
        case .writeOff: writeOff()
        case .damageData: damageData(machine)
        }
        return []
    }

    /// Monotonic clocks only leap forwards; dates jump in both directions.
    private mutating func jumpClocks() {
        now += .seconds(pick(600))
        archive.jump(machines: machines.indices)
    }

    private mutating func crashEtcd(_ machine: Int) {
        guard machines[machine].process != nil else { return }
        note("etcd on m\(machine) exits")
        machines[machine].process = nil
        trouble(machine)
    }

    /// Notes that a fault, not the manager, keeps a machine's etcd from serving.
    private mutating func trouble(_ machine: Int) {
        machines[machine].troubledSince = machines[machine].troubledSince ?? turn
    }

    /// Clears faults that are over.
    mutating func recover() {
        availableSince = isAvailable ? availableSince ?? turn : nil
        for number in machines.indices where machines[number].troubledSince != nil {
            let found = machines[number]
            let isCutOff = machines.filter { $0.group == found.group }.count * 2 <= machines.count
            if found.isUp, !found.isPaused, found.process != nil, !isCutOff { machines[number].troubledSince = nil }
        }
    }

    private mutating func crashProgram(_ machine: Int) -> [Int] {
        note("the manager on m\(machine) crashes")
        return [machine]
    }

    mutating func crash(_ machine: Int) -> [Int] {
        guard machines[machine].isUp else { return [] }
        note("m\(machine) crashes")
        machines[machine].isUp = false
        machines[machine].isPaused = false
        machines[machine].hasMounted = false
        machines[machine].isForced = false
        machines[machine].process = nil
        trouble(machine)
        return [machine]
    }

    mutating func boot(_ machine: Int) {
        guard !machines[machine].isUp, !isHostile || machines[machine].writtenOff ?? -1 != etcd.lawful else { return }
        note("m\(machine) boots")
        machines[machine].isUp = true
    }

    private mutating func setPaused(_ machine: Int, _ isPaused: Bool) {
        guard machines[machine].isUp, machines[machine].isPaused != isPaused else { return }
        note("m\(machine) \(isPaused ? "pauses" : "resumes")")
        machines[machine].isPaused = isPaused
        if isPaused { trouble(machine) }
    }

    private mutating func partition() {
        for number in machines.indices {
            let group = pick(2)
            machines[number].group = group
        }
        let groups = machines.map(\.group)
        note("networks: \(groups)")
        let larger = machines.filter { $0.group == 0 }.count > machines.count / 2 ? 0 : 1
        for number in machines.indices where machines[number].group != larger { trouble(number) }
    }

    private mutating func heal() {
        note("one network")
        for number in machines.indices { machines[number].group = 0 }
    }

    /// Makes a machine's process trust the wrong CA, so that it cannot reach any member while members reach each other.
    private mutating func setHearing(_ machine: Int, _ hears: Bool) {
        guard machines[machine].hears != hears else { return }
        note("m\(machine) \(hears ? "can" : "cannot") reach members")
        machines[machine].hears = hears
    }

    /// Replaces a disk with an empty one.
    private mutating func loseDisk(_ machine: Int) -> [Int] {
        guard let volume = machines[machine].volume, !keepsDisks, misled == nil else { return [] }
        note("the disk of m\(machine) is lost")
        let member = volumes[volume].member
        volumes[volume] = Volume(member: member)
        // A machine does not keep running when its disk disappears.
        return crash(machine)
    }

    /// Deletes etcd's files, but nothing else on the volume.
    private mutating func loseData(_ machine: Int) -> [Int] {
        guard let volume = machines[machine].volume, volumes[volume].data != nil,
            volumes[volume].note?.initialised == true, !keepsDisks, misled == nil
        else { return [] }
        note("the data on m\(machine) is lost")
        volumes[volume].data = nil
        return crash(machine)
    }

    /// Stops all machines at once; they come back before the store does.
    mutating func cutPower() -> [Int] {
        var ended: [Int] = []
        for number in machines.indices {
            ended += crash(number)
            machines[number].reachesStore = false
            boot(number)
        }
        return ended
    }

    /// Overwrites a part of etcd's files.
    mutating func damageData(_ machine: Int) {
        guard let volume = machines[machine].volume, volumes[volume].data != nil,
            volumes[volume].note?.initialised == true, !keepsDisks, misled == nil
        else { return }
        note("the data on m\(machine) is damaged")
        volumes[volume].data?.isDamaged = true
        machines[machine].process = nil
        trouble(machine)
    }

    /// Deletes the record from the store, provided that backups or data on every volume still show that there was a
    /// cluster.
    private mutating func loseRecord() {
        let isEverywhere = machines.allSatisfy { $0.volume.map { volumes[$0].data != nil } ?? true }
        guard !backups.isEmpty || isEverywhere, etcd.lawful != nil else { return }
        // In reality, a request from before a pause arrives at once; here it would arrive when the machine resumes.
        guard !machines.contains(where: \.isPaused) else { return }
        note("the record is lost")
        store.slots[Slot.record.path] = nil
        // If everything were lost at once, nothing could be recovered.
        keepsDisks = true
    }

    /// Deletes the lease from the store.
    private mutating func loseLease() {
        note("the lease is lost")
        store.slots[Slot.lease.path] = nil
    }

    /// Puts back an old copy of the record, made while nothing was being restored, or makes one.
    private mutating func rewindStore() {
        guard let record, record.operation == nil, !machines.contains(where: \.isPaused) else { return }
        let isOfOneEpoch = volumes.allSatisfy { ($0.note?.epoch ?? record.epoch) == record.epoch }
        guard isOfOneEpoch else { return }
        guard let old = oldRecord, old.epoch == record.epoch, old.lastCommand == record.lastCommand else {
            oldRecord = record
            return
        }
        note("an old copy of the record is put back")
        let version = store.slots[Slot.record.path].map { SlotVersion("\($0.version)") }
        try? store.write(old, to: Slot.record.path, replacing: version)
        oldRecord = nil
    }

    /// Swaps the volumes of two machines that are down.
    private mutating func swapVolumes(_ one: Int, _ other: Int) {
        guard one != other, !machines[one].isUp, !machines[other].isUp, !sharesDisks,
            machines[one].writtenOff == machines[other].writtenOff
        else { return }
        note("m\(one) and m\(other) swap volumes")
        let volume = machines[one].volume
        machines[one].volume = machines[other].volume
        machines[other].volume = volume
    }

    /// Gives a machine that is down another machine's disk, which that one keeps, too.
    private mutating func mislead(_ machine: Int, _ other: Int) {
        guard sharesDisks, misled == nil, machine != other, !machines[machine].isUp else { return }
        note("m\(machine) gets the disk of m\(other)")
        misled = (machine, machines[machine].volume)
        machines[machine].volume = machines[other].volume
    }

    /// Gives a misled machine its own disk back, and returns the machines whose processes that ends.
    mutating func correct() -> [Int] {
        guard let (machine, own) = misled else { return [] }
        let ended = crash(machine)
        note("m\(machine) gets its own disk back")
        machines[machine].volume = own
        misled = nil
        return ended
    }
}
