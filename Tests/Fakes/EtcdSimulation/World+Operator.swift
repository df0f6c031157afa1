// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import FoundationEssentials
import NodeTesting

extension World {
    mutating func declare() {
        let count = [1, 3, 5][pick(3)]
        spec.members = Array(World.members.prefix(count))
        note("declared: \(count) members")
    }

    /// Declares other settings or another release, not necessarily one that is a valid upgrade.
    mutating func upgrade() {
        release.settings += 1
        guard chance(60) else { return }
        let choice = pick(4)
        let step = [1, 1, 2, -1][choice]
        declare(minor: max(4, release.minor + step))
    }

    /// The newest minor release that any data may be from.
    var newestMinor: Int? { volumes.compactMap(\.newestMinor).max() }

    mutating func declare(minor: Int) {
        release.minor = minor
        let release = release.release
        spec.release = release
        note("declared: etcd \(release)")
    }

    mutating func backUp(_ machine: Int) {
        guard let disk = disk(of: machine), disk.cluster == etcd.lawful, machines[machine].isUp,
            candidate(at: machine, cluster: disk.cluster) != nil
        else { return }
        let writes = etcd.logs[disk.cluster].writes(upTo: disk.index)
        backups.append(
            Backup(
                name: "b\(backups.count)",
                cluster: disk.cluster,
                writes: writes,
                minor: disk.minor,
                isRotten: backups.count % 5 == 4
            )
        )
        lastBackup = turn
        guard let epoch = machines[machine].volume.flatMap({ volumes[$0].note?.epoch }) else { return }
        let date = archive.date(on: machine, at: now)
        if let violation = archive.add(disk, epoch: epoch, at: date) { violate(violation) }
    }

    /// Restores the newest backup as an operator would, naming the members whose disks are really gone.
    mutating func command() {
        guard let backup = backups.last, let lawful = etcd.lawful else { return }
        let living = volumes.filter { $0.data?.cluster == lawful && $0.data?.isDamaged == false }.map(\.member)
        let log = etcd.logs[lawful]
        guard let configuration = log.configuration(at: log.entries.count) else { return }
        // Mostly when nothing else would help.
        guard chance(15) || living.count < configuration.quorum else { return }
        let lost = volumes.filter { $0.data == nil }.map(\.member)
        restore(backup, lost: lost)
    }

    /// Restores the newest backup without the members whose machines are down, although those may come back with their data.
    mutating func writeOff() {
        guard let backup = backups.last, let lawful = etcd.lawful, let record, record.operation == nil, misled == nil
        else { return }
        let holders = machines.indices.filter { number in
            machines[number].volume.map { record.voters.contains(volumes[$0].member) } ?? false
        }
        let down = holders.filter { !machines[$0].isUp }
        // If every voter that a volume has noted were written off, none of them could know.
        let isKnownToAll = holders.allSatisfy { number in
            machines[number].volume.flatMap { volumes[$0].note?.voters }?.keys.sorted() == record.voters
        }
        guard isKnownToAll, down.count < holders.count, down.count > holders.count / 2 else { return }
        for number in down { machines[number].writtenOff = lawful }
        restore(backup, lost: down.compactMap { machines[$0].volume }.map { volumes[$0].member })
    }

    private mutating func restore(_ backup: Backup, lost: [String]) {
        let identifier = "command-\(commands.count)"
        commands.insert(identifier)
        note("command: restore \(backup.name), lost \(lost)")
        let command = OperatorCommand(id: identifier, restore: backup.name, lost: lost)
        let version = store.slots[Slot.command.path].map { SlotVersion("\($0.version)") }
        try? store.write(command, to: Slot.command.path, replacing: version)
    }
}
