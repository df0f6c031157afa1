// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import NodeTesting

/// Everything outside the manager: machines, volumes, networks, the store, and etcd itself.
struct World: Sendable {
    var random: Seeded
    var now: Duration = .zero
    /// The number of requests and events so far.
    var turn = 0
    var machines: [Machine]
    var volumes: [Volume]
    var store = SharedStore()
    /// A copy of the record that somebody may put back.
    var oldRecord: ClusterRecord?
    var etcd = EtcdModel()
    var backups: [Backup] = []
    var archive: BackupArchive
    var spec: EtcdSpec
    /// The release and settings that members are declared to run.
    var release = Declaration()
    /// The IDs of the operator's commands.
    var commands: Set<String> = []
    /// The violated invariants.
    var violations: [String] = []
    var trace: [String]?
    /// Whether disks no longer fail.
    var keepsDisks = false
    /// Whether faults still happen.
    var isHostile = true

    /// Whether several machines can reach a disk, as in a SAN; disks then never move between machines.
    var sharesDisks: Bool
    /// The machine that was given another one's disk, and its own disk.
    var misled: (machine: Int, own: Int?)?

    /// The weight of each event.
    var weights: [Int] = []
    /// The turn since which there is a quorum.
    var availableSince: Int?
    /// The turn of the last backup.
    var lastBackup: Int?
    /// The minor releases that each cluster was created with, or that have served a backup of it.
    var triedMinors: [Int: Set<Int>] = [:]

    init(seed: UInt64, traced: Bool) {
        random = Seeded(seed)
        archive = BackupArchive(seed: seed)
        machines = (0..<5).map { Machine(number: $0, volume: $0) }
        volumes = World.members.map(Volume.init)
        weights = Event.weights(&random)
        sharesDisks = Int.random(in: 0..<3, using: &random) == 0
        let urls = World.members.map { ($0, "https://\($0):2380") }
        spec = EtcdSpec(
            clusterName: "c",
            etcdCluster: "main",
            members: [],
            peerURLs: Dictionary(uniqueKeysWithValues: urls)
        )
        trace = traced ? [] : nil
        let count = [1, 3, 3, 5][Int.random(in: 0..<4, using: &random)]
        spec.members = Array(World.members.prefix(count))
        spec.release = release.release
    }

    static let members = ["a", "b", "c", "d", "e"]

    mutating func note(_ text: @autoclosure () -> String) {
        guard trace != nil else { return }
        trace?.append("\(turn) \(text())")
    }

    mutating func violate(_ text: String) {
        violations.append("turn \(turn): \(text)")
        note("VIOLATION \(text)")
    }

    mutating func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
    mutating func pick(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }
}

struct Machine: Sendable {
    var number: Int
    /// The attached volume, if any.
    var volume: Int?
    /// Whether it has mounted the volume since it booted.
    var hasMounted = false
    var isUp = true
    var isPaused = false
    var reachesStore = true
    /// Whether its process can reach members.
    var hears = true
    /// The group of machines that it can reach.
    var group = 0
    /// The turn since which a fault keeps it from serving; `nil` if there is none.
    var troubledSince: Int?
    var process: EtcdProcess?
    /// What it has started last, of which it keeps a copy.
    var program: Declaration?
    /// How often etcd has exited over damaged data since it last ran.
    var exits = 0
    /// Whether an operator has ordered its member to start.
    var isForced = false
    /// The cluster whose restore has declared it lost; it stays down until that has been replaced.
    var writtenOff: Int?

    /// The machine to which each member's name resolves.
    var names: [String: Int] = [:]

    var address: String { "m\(number)" }
    var clientURL: String { "https://m\(number):2379" }
    /// The machine that a client URL belongs to.
    static func number(of url: String) -> Int? {
        guard url.hasPrefix("https://m"), let digit = url.dropFirst(9).first else { return nil }
        return digit.wholeNumberValue
    }
}

struct Volume: Sendable {
    var member: String
    var isFormatted = false
    var note: VolumeNote?
    var data: EtcdDisk?
    /// The note of the last claim.
    var claim: VolumeClaims.Holder?
    /// Data that was moved out of etcd's way.
    var aside: [EtcdDisk] = []

    init(member: String) { self.member = member }

    var isBlank: Bool { !isFormatted }

    /// The newest minor release that the data may be from.
    var newestMinor: Int? {
        let noted = note?.releases?.newest.split(separator: ".").dropFirst().first.flatMap { Int($0) }
        return data.map { max($0.minor, noted ?? 0) }
    }
}

/// A backup, which is a prefix of a log.
struct Backup: Sendable {
    var name: String
    var cluster: Int
    var writes: Set<Int>
    /// The minor release that took it.
    var minor: Int
    /// Whether it cannot be restored, which only a test reveals.
    var isRotten: Bool
}

struct SharedStore: Sendable {
    var slots: [String: (value: any Sendable, version: Int)] = [:]
    var versions = 0

    mutating func write(_ value: any Sendable, to path: String, replacing version: SlotVersion?) throws {
        let found = slots[path].map { SlotVersion("\($0.version)") }
        guard found == version else { throw RegisterError.conflict(path: path) }
        versions += 1
        slots[path] = (value, versions)
    }
}
