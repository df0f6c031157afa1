// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdManager
@testable import EtcdRecords
@testable import KopsLite

/// Restores as operators use them.
@Suite("etcd restore") struct EtcdRestoreTests {
    private typealias Machines = EtcdBackupTests

    /// Three members, and a damaged, a proven and an untested backup.
    private func begun() async throws -> (bench: Bench, place: EtcdPlace, names: [BackupName]) {
        let (bench, place) = try await Machines.begun()
        _ = try await place.registers.change(.record) { record in
            for (number, name) in ["a", "b", "c"].enumerated() {
                record?.members[name] = MemberRecord(incarnation: number + 1, state: .voter, etcdID: UInt64(number + 1))
            }
            record?.release = "3.4.23"
        }
        let names = [
            try await Machines.upload(place, .scheduled, age: 9000, isTried: true),
            try await Machines.upload(
                place,
                .scheduled,
                age: 600,
                damage: BackupDamage("backup-differs", "it differs")
            ),
            try await Machines.upload(place, .scheduled, age: 0),
        ]
        return (bench, place, names)
    }

    /// Reports from the members' machines, by their age in seconds.
    private func report(_ bench: Bench, _ place: EtcdPlace, _ ages: [String: Double]) async throws {
        for (name, age) in ages {
            let machine = "control-plane-local-\(name)-1"
            let report = MemberReport(machine: machine, address: "", clientURL: "u", data: .good, isRunning: true)
            try await place.registers.write(report, to: .report(of: name), replacing: nil)
            try await bench.report(.sample(machine, .converged, agent: "protokube", age: age))
        }
    }

    @Test(
        "the newest backup that is not damaged is restored by default, and nothing happens without --yes"
    )
    func planned() async throws {
        let (bench, place, names) = try await begun()
        try await report(bench, place, ["a": 10, "b": 10, "c": 600])
        let result = await bench.run("etcd restore demo.example.com --lost c")
        try expectGolden(result.text, "etcd-restore.txt")
        let older = await bench.run("etcd restore demo.example.com --backup \(names[0])")
        try expectGolden(older.text, "etcd-restore-older.txt")
        #expect(try await place.registers.read(.command) == nil)
    }

    /// This has happened: the only proven backup was the first one, of an empty etcd.
    @Test("after the only volume is lost, the printed command restores the latest data")
    func printedRemedy() async throws {
        let (bench, place) = try await Machines.begun()
        try await Machines.upload(place, .scheduled, age: 1200, revision: 1, keys: 0, isTried: true)
        let full = try await Machines.upload(place, .scheduled, age: 240, revision: 9000, keys: 8383)
        let record = try await place.record()
        let printed = record.commands.restore(lost: ["a"])
        let planned = await bench.run(String(printed.dropFirst("kopslite ".count)))
        #expect(planned.code == 0 && planned.output.contains("\(full)\t4m ago\t9000"), "\(planned.text)")
        #expect(
            planned.notes.contains("no member answers, so the current data is not backed up first"),
            "\(planned.text)"
        )
        let done = await bench.run(String(printed.dropFirst("kopslite ".count)) + " --yes")
        #expect(done.code == 0, "\(done.text)")
        let command = try #require(try await place.registers.read(.command)?.value)
        #expect(command.restore == full.description && command.lost == ["a"])
    }

    @Test("a backup that is dated in the future hides no later one, and its date is shown")
    func datedInTheFuture() async throws {
        let (bench, place) = try await Machines.begun()
        let ahead = try await Machines.upload(place, .scheduled, age: -30 * 86_400, revision: 100)
        let later = try await Machines.upload(place, .asked(1), age: 60, revision: 200)
        let rows = await bench.run("etcd backups demo.example.com").exited(0).output.split(separator: "\n")
        #expect(rows[1].hasPrefix("\(later)") && rows[2].contains("30d in the future"), "\(rows)")
        let validation = await bench.run("validate cluster demo.example.com").text
        #expect(validation.contains("backup \(ahead) is dated 30d in the future"), "\(validation)")
        try await bench.succeed("etcd restore demo.example.com --yes")
        #expect(try await place.registers.read(.command)?.value.restore == later.description)
    }

    @Test("if that backup is the newest, its age is unknown, so it takes a name")
    func newestInTheFuture() async throws {
        let (bench, place) = try await Machines.begun()
        let ahead = try await Machines.upload(place, .scheduled, age: -30 * 86_400, revision: 100)
        let refused = await bench.run("etcd restore demo.example.com --yes").exited(1).notes
        #expect(refused.contains("is dated 30d in the future"), "\(refused)")
        try await bench.obey(try #require(Remedy.commands(in: refused).first) + " --yes")
        #expect(try await place.registers.read(.command)?.value.restore == ahead.description)
    }

    @Test("a restored backup is the newest until its data has another, and an abandoned line takes a name")
    func abandonedLine() async throws {
        let (bench, place) = try await Machines.begun()
        let restored = try await Machines.upload(place, .scheduled, age: 600, revision: 100)
        let abandoned = try await Machines.upload(place, .before("restore \(restored)"), age: 120, revision: 200)
        _ = try await place.registers.change(.record) { record in
            record?.epoch = 2
            let restore = Operation.Restore(command: "1", backup: "\(restored)", lost: [])
            record = record.flatMap { LeaderStep.endRestore(restore).record(after: $0, token: 1) }
        }
        try await bench.succeed("etcd restore demo.example.com --yes")
        #expect(try await place.registers.read(.command)?.value.restore == restored.description)

        try await place.backups.delete(restored)
        try await Machines.upload(place, .scheduled, epoch: 2, damage: BackupDamage("backup-differs", "it differs"))
        let refused = await bench.run("etcd restore demo.example.com --yes").exited(1).notes
        #expect(refused.contains("is of another line of data"), "\(refused)")
        try await bench.obey(try #require(Remedy.commands(in: refused).first) + " --yes")
        #expect(try await place.registers.read(.command)?.value.restore == abandoned.description)
    }

    @Test("losing more than one backup interval takes an explicit choice, for which the command is printed")
    func unasked() async throws {
        /// The last command in the refusal.
        func refusal(_ bench: Bench, _ words: String) async throws -> String {
            let result = await bench.run("etcd restore demo.example.com --lost a --yes")
            #expect(result.code == 1 && result.notes.contains(words), "\(result.text)")
            return try #require(result.notes.split(separator: "kopslite ").last).split(separator: "\n")[0].description
        }
        let differs = BackupDamage("backup-differs", "it differs")
        for (age, isRefused) in [(1000.0, false), (1100.0, true)] {
            let (bench, place) = try await Machines.begun()
            let old = try await Machines.upload(place, .scheduled, age: age, isTried: true)
            try await Machines.upload(place, .scheduled, damage: differs)
            if isRefused {
                let command = try await refusal(bench, "is 18m older than the newest one")
                #expect(try await place.registers.read(.command) == nil)
                #expect(await bench.run(command + " --yes").code == 0, "\(command)")
            } else {
                #expect(await bench.run("etcd restore demo.example.com --yes").code == 0)
            }
            #expect(try await place.registers.read(.command)?.value.restore == old.description)
        }
        // No backup was taken since, although a member accepts writes.
        let (idle, quiet) = try await Machines.begun()
        let stale = try await Machines.upload(quiet, .scheduled, age: 4000, isTried: true)
        try await report(idle, quiet, ["b": 10])
        _ = try await quiet.registers.change(.record) {
            $0?.members["b"] = MemberRecord(incarnation: 2, state: .voter, etcdID: 2)
        }
        let named = try await refusal(idle, "etcd may have accepted writes since then")
        #expect(named.contains("--backup \(stale)"), "\(named)")
        // After a bad restore, the wrong data was backed up.
        let (bench, place) = try await Machines.begun()
        try await Machines.upload(place, .before("restore b"), age: 1200, keys: 8383)
        let empty = try await Machines.upload(place, .scheduled, age: 60, keys: 300, epoch: 2, isTried: true)
        let command = try await refusal(bench, "has 300 keys, but 20231114T215320Z-000123 has 8383")
        #expect(await bench.run(command + " --yes").code == 0, "\(command)")
        #expect(try await place.registers.read(.command)?.value.restore == empty.description)
    }

    @Test(
        "status suggests another backup after a refused restore, and --lost for a machine that does not come back"
    )
    func status() async throws {
        let (bench, place, names) = try await begun()
        let reason = AgentFailure(code: "backup-differs", message: "it differs")
        _ = try await place.registers.change(.record) {
            $0?.refusal = RestoreRefusal(command: "1", backup: "b", reason: reason)
        }
        let refused = await bench.run("etcd status demo.example.com").exited(0).output
        let next = "kopslite etcd restore demo.example.com --backup \(names[2])\n"
        #expect(
            refused.contains("was refused before any member was stopped: [backup-differs] it differs")
                && refused.contains(next)
        )

        try await report(bench, place, ["a": 10, "b": 10, "c": 600])
        let restore = Operation.Restore(command: "1", backup: names[2].description, lost: ["b"])
        _ = try await place.registers.change(.record) { $0?.operation = .restore(restore) }
        let waiting = await bench.run("etcd status demo.example.com").exited(0).output
        #expect(
            waiting.contains("the restore is waiting for c to stop") && waiting.contains("--lost b,c --yes\n"),
            "\(waiting)"
        )
        // A member that keeps restarting does not count as running.
        _ = try await place.registers.change(.report(of: "a")) {
            $0?.trouble = AgentFailure(code: "etcd-volume-full", message: "it is full", hint: "make it larger")
        }
        let full = await bench.run("etcd status demo.example.com").exited(0).output
        #expect(
            full.contains("\tgood\tdoes not answer\t")
                && full.contains("member a: [etcd-volume-full] it is full; make it")
        )
    }

    @Test("status shows a restore from its command until the leader begins it")
    func pending() async throws {
        let (bench, place, names) = try await begun()
        try await report(bench, place, ["a": 10, "b": 10, "c": 10])
        try await bench.obey("etcd restore demo.example.com --yes")
        #expect(
            await bench.run("etcd status demo.example.com").exited(0).output.contains(
                "restore of \(names[2]) is pending"
            )
        )
        let command = try #require(try await place.registers.read(.command)?.value)
        _ = try await place.registers.change(.record) {
            $0 = $0.flatMap { LeaderStep.beginRestore(command).record(after: $0, token: 1) }
        }
        #expect(await !bench.run("etcd status demo.example.com").exited(0).output.contains("is pending"))
    }

    @Test("after a refused restore, status says what the next backup lacks, and its command keeps --lost")
    func emptyAlternative() async throws {
        let (bench, place) = try await Machines.begun()
        let empty = try await Machines.upload(place, .scheduled, age: 900, revision: 1, keys: 0, isTried: true)
        let full = try await Machines.upload(place, .scheduled, age: 240, revision: 9000, keys: 8383)
        try await bench.obey("etcd restore demo.example.com --lost a --yes")
        let reason = AgentFailure(code: "backup-differs", message: "it differs")
        _ = try await place.registers.change(.record) {
            $0?.refusal = RestoreRefusal(command: "1", backup: full.description, reason: reason)
        }
        let status = await bench.run("etcd status demo.example.com").exited(0).output
        #expect(status.contains("\(empty) has 0 keys, but \(full) has 8383"), "\(status)")
        let hint = try #require(Remedy.commands(in: status).first)
        try await bench.obey(hint + " --yes")
        let command = try await place.registers.read(.command)?.value
        #expect(command?.restore == empty.description && command?.lost == ["a"])
    }

    @Test("deleting a machine does not hide that its member took writes long after the last backup")
    func deletedMachine() async throws {
        let (bench, place) = try await Machines.begun()
        try await Machines.upload(place, .scheduled, age: 4000, isTried: true)
        try await report(bench, place, ["a": 10])
        try await bench.obey("delete instance control-plane-local-a-1 --name demo.example.com --yes")
        let result = await bench.run("etcd restore demo.example.com --lost a --yes")
        #expect(result.code == 1 && result.notes.contains("may have accepted writes since then"), "\(result.text)")
    }

    @Test("--yes starts the restore, and a later command changes it as long as no member is running")
    func commanded() async throws {
        let (bench, place, names) = try await begun()
        #expect(await bench.run("etcd restore demo.example.com --yes").code == 0)
        let command = try #require(try await place.registers.read(.command)?.value)
        #expect(command.restore == names[2].description && command.lost.isEmpty)
        _ = try await place.registers.change(.record) { record in
            record?.operation = .restore(Operation.Restore(command: "1", backup: "b", lost: []))
        }
        let amended = await bench.run("etcd restore demo.example.com --lost b,c --yes --backup \(names[0])").exited(0)
        #expect(amended.notes.contains("a restore of b is under way; this one will replace it"), "\(amended.text)")
        #expect(try await place.registers.read(.command)?.value.lost == ["b", "c"])
    }

    @Test("unusable backups and bad options are refused with the reason")
    func refused() async throws {
        let (bench, place, names) = try await begun()
        func note(_ line: String) async -> String {
            let result = await bench.run("etcd restore demo.example.com --yes \(line)")
            return result.code == 1 ? result.notes : "done: \(result.text)"
        }
        #expect(await note("--lost d").contains("--lost: d is not one of the members a, b, c\n"))
        #expect(await note("--backup x").contains("there is no backup x; to list them: kopslite etcd backups"))
        #expect(await note("--backup \(names[1])").contains("cannot be restored: damaged: [backup-differs] it differs"))
        _ = try await place.registers.change(.record) { $0?.release = "3.6.4" }
        #expect(await note("").contains("skips 3.5"))
        #expect(await note("--backup \(names[0])").contains("choose a backup taken with etcd 3.5 or 3.6"))
        _ = try await place.registers.change(.record) { $0?.release = "3.4.23" }
        let newer = try await Machines.upload(place, .scheduled, age: 60, release: "3.5.30")
        #expect(await note("--backup \(newer)").contains("set the etcd cluster's version to 3.5.30 or later first"))
        #expect(await note("--etcd-cluster mian").contains("--etcd-cluster must be one of main, events"))
        #expect(try await place.registers.read(.command) == nil)
    }

    @Test("a restore can be cancelled only while members are being stopped")
    func abandoned() async throws {
        let (bench, place, _) = try await begun()
        let line = "etcd restore demo.example.com --abandon --yes"
        await bench.refuse(line, saying: "no restore of etcd demo.example.com/main is under way")
        var restore = Operation.Restore(command: "1", backup: "b", lost: [])
        for founder in ["a", nil] {
            restore.founder = founder
            _ = try await place.registers.change(.record) { [restore] in $0?.operation = .restore(restore) }
            let result = await bench.run(line)
            #expect((result.code == 1) == (founder != nil), "\(result.text)")
        }
        let command = try #require(try await place.registers.read(.command)?.value)
        #expect(command.restore == nil)
    }

    @Test("a lost record is rebuilt for the restore, and every reported member stops first")
    func withoutRecord() async throws {
        let (bench, place, names) = try await begun()
        let layout = ClusterLayout(clusterName: Machines.cluster)
        try await bench.store.remove(layout.etcdRegister("main", Slot.record.path), when: .always)
        for line in ["status", "backup"] {
            let result = await bench.run("etcd \(line) demo.example.com").exited(1)
            #expect(
                result.notes.contains("restore etcd from a backup: kopslite etcd restore demo.example.com\n"),
                "\(result.text)"
            )
        }
        await bench.refuse("etcd restore demo.example.com --yes", saying: "start its machines first")
        for name in ["a", "b", "c"] {
            let report = MemberReport(machine: "m", address: "1", clientURL: "u", data: .good)
            try await place.registers.write(report, to: .report(of: name), replacing: nil)
        }
        let old = OperatorCommand(id: "old", restore: "x")
        try await place.registers.write(old, to: .command, replacing: nil)
        let result = await bench.run("etcd restore demo.example.com --lost c --yes")
        #expect(result.code == 0 && result.notes.contains("will be rebuilt from their reports"), "\(result.text)")
        let record = try await place.record()
        #expect(record.id == "0123" && record.epoch > 50 && record.lastCommand == "old")
        #expect(record.voters == ["a", "b", "c"])
        guard case .restore(let restore)? = record.operation else { return #expect(Bool(false)) }
        #expect(restore.backup == names[2].description && restore.lost == ["c"] && restore.served == record.epoch)
        let digest = try await place.backups.record(of: names[2]).digest()
        #expect(restore.digest == digest)
        #expect(restore.isTried == false, "no member stops before the backup has been tested")
        // The restore waits for the members that have to stop.
        let view = MembershipView(record: record)
        #expect(!SafetyRules.all.allow(.startFromBackup(restore, view: view)))
        await bench.refuse(
            "etcd restore demo.example.com --abandon --yes",
            saying: "is lost, so the previous cluster cannot continue"
        )
    }

    @Test("an etcd cluster without Kubernetes can be inspected and restored as well")
    func standalone() async throws {
        let bench = Bench()
        let place = EtcdPlace("db.example.com", "main", in: bench.store)
        let record = ClusterRecord(clusterName: "db.example.com", etcdCluster: "main", id: "0123", founder: "a")
        try await place.registers.write(record, to: .record, replacing: nil)
        #expect(await bench.run("etcd status db.example.com").code == 0)
        let other = await bench.run("etcd status d.example.com")
        #expect(other.code == 1, "\(other.text)")
    }

    @Test("a backup that lacks a chunk is not offered, although it was proven")
    func incomplete() async throws {
        let (bench, place) = try await Machines.begun()
        let whole = try await Machines.upload(place, .scheduled, age: 600, isTried: true)
        let chunk = BackupChunk(name: "0", size: 20_992, sha256: String(repeating: "0", count: 64))
        let lacking = try await Machines.upload(place, .scheduled, chunks: [chunk], isTried: true)
        let named = await bench.run("etcd restore demo.example.com --backup \(lacking) --yes")
        #expect(named.code == 1 && named.notes.contains("chunk 0 is missing"), "\(named.text)")
        #expect(await bench.run("etcd backups demo.example.com").exited(0).output.contains("NO: backup-chunk-missing"))
        try await bench.succeed("etcd restore demo.example.com --yes")
        #expect(try await place.registers.read(.command)?.value.restore == whole.description)
    }

    @Test("status offers a full backup before an empty one, however old that is", arguments: [10.0, 5000])
    func fullAlternative(age: Double) async throws {
        let (bench, place) = try await Machines.begun()
        let older = try await Machines.upload(place, .scheduled, age: 9000, revision: 8000, keys: 8000)
        let empty = try await Machines.upload(place, .scheduled, age: age, revision: age < 240 ? 9500 : 8500, keys: 0)
        let full = try await Machines.upload(place, .scheduled, age: 240, revision: 9000, keys: 8383)
        let reason = AgentFailure(code: "backup-differs", message: "it differs")
        _ = try await place.registers.change(.record) {
            $0?.refusal = RestoreRefusal(command: "1", backup: full.description, reason: reason)
        }
        let status = await bench.run("etcd status demo.example.com").exited(0).output
        #expect(status.contains("\(empty) has 0 keys, but \(full) has 8383"), "\(status)")
        #expect(status.contains("8000 keys: kopslite etcd restore demo.example.com --backup \(older)"), "\(status)")
    }
}
