// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
package import ClusterState
import Core
import Etcd
package import EtcdRecords
package import Foundation
import KubeAPI
import StateStore

/// Writes a cluster into a store that has lost it, or never had it; an update then makes the machines match.
package struct ClusterRecovery {
    /// What a recovery will do.
    package struct Plan {
        /// The store as it will be, in memory, for the plan of the update.
        package let rehearsal: ClusterRepository
        package let generation: Int
        /// When the specs and keys were saved.
        package let saved: Date
        /// The URL of the store that the cluster had then, without options.
        package let formerStore: String
        /// What is left of the cluster, whose etcd keeps its data; `nil` if it is built anew.
        package let survivors: String?
        /// The backup that is imported; `nil` if control planes run.
        package var backup: BackupRecord? { snapshot?.record }
        /// Whether the machines restore it without a further command.
        package let restores: Bool
        /// The URLs to which the recovered cluster copies its backups.
        package let secondStores: [String]
        /// What the operator has to confirm first.
        package let differences: [String]
        /// The keysets that the machines have in a newer state than any copy.
        package let newerKeysets: [String]

        /// What the update has to find in the store.
        package var objects: RecoveredObjects { RecoveredObjects(entries) }

        fileprivate let snapshot: SavedSnapshot?
        fileprivate let entries: [(key: StoreKey, bytes: [UInt8])]
        /// The specs, keys and secrets that are still in the store, but not in the source.
        fileprivate let leftovers: [StoreKey]
        fileprivate let members: [String]
        /// The latest copy of the specs elsewhere, from whose time the next one counts on; `nil` if the store has its own.
        fileprivate let predecessor: RecoveryCopyName?
    }

    /// What may still have etcd's data.
    private struct Survivors {
        let text: String
        /// The control planes among them that run.
        let running: [String]

        var isRunning: Bool { !running.isEmpty }
    }

    /// How long control planes get to put their copy back; an idle one notices an emptied store within a minute.
    package var copyTimeout = Duration.seconds(150)
    /// Whether the recovered cluster has no second store, because the original still writes there.
    package var dropsBackupStores = false
    /// Whether the caller makes sure that no enrolled control plane is left, so that the next one restores the backup.
    package var replacesEnrolled = false
    /// The name of the copy of the specs and keys in a second store; `nil` for the newest.
    package var specs: String?

    private let name: String
    private let repository: ClusterRepository
    private let world: any World
    private var layout: ClusterLayout { ClusterLayout(clusterName: name) }
    private var base: any StateStore { repository.authenticated.base }

    package init(of name: String, in repository: ClusterRepository, _ world: any World) {
        self.name = name
        self.repository = repository
        self.world = world
    }

    /// Verifies a file or the URL of a second store, and looks for what is left of the cluster; writes nothing.
    package func plan(from origin: String, backup: String?, note: (String) -> Void) async throws -> Plan {
        try await repository.refuseFolderOfKops(name)
        if try await base.read(layout.cluster()) != nil, try await !isUnpublished() { throw occupied() }
        let own = try await repository.keyringPlace(of: name).existingWithoutCluster()
        let source = try await source(at: origin, backup: backup, with: own)
        var state = source.state
        var rehearsal = try await rehearse(state, with: own)
        // Enrolled machines may run without anybody knowing it.
        let launching = try await rehearsal.repository.resolved(name).facts.launching
        let isEnrolled = !launching.providesMachines && !replacesEnrolled
        let mayRun = isEnrolled && isSameStore(as: state)
        let isAwaited = try await survivors(in: rehearsal.repository, of: state)?.isRunning ?? mayRun
        let kept = try await keptCopy(isAwaited: isAwaited, note: note)
        var differences: [String] = []
        if let key = source.distrustedKey {
            let doubt = BackupFile.doubt(about: origin, sealedWith: key)
            differences.append("\(doubt). Recover it only if you know that nobody has replaced it.")
        }
        if !source.passedOver.isEmpty {
            differences += ["The second store has later specs and keys, which cannot be used:"]
            differences += source.passedOver.map { "  \($0)" }
        }
        if let kept, kept.name > state.name {
            if kept.generation > state.generation {
                differences += [
                    "The store has a copy of generation \(kept.generation), which is recovered instead of"
                        + " generation \(state.generation) from \(origin). These are the differences:"
                ]
                differences += ObjectDifference(from: state.objects, to: kept.objects).lines()
            }
            state = kept
        }
        // An interrupted recovery has written the head, but not the spec; junk and older heads are replaced.
        if let head = try await base.readUnlessOversized(layout.head()).flatMap({ try? JSONValue(parsing: $0.bytes) }),
            head["generation"]?.wholeNumber ?? 0 >= state.generation, head["manifest"]?.string != state.manifestDigest
        {
            throw occupied()
        }
        // Machines may have reported meanwhile.
        rehearsal = try await rehearse(state, with: own)
        let survivors = try await survivors(in: rehearsal.repository, of: state)
        let isRunning = survivors?.isRunning == true
        let reports = try await StatusBoard.read(of: name, in: rehearsal.repository.store).reports
        let entries = Dictionary(rehearsal.entries.map { ($0.key, $0.bytes) }) { _, last in last }
        let changes = RecoveryDifferences(state: state, entries: entries, cluster: name, repository: repository)
        differences += changes.unknown(to: reports, isUnconfirmed: kept == nil && (survivors != nil || mayRun))
        differences += try await changes.forgotten(isDistrusted: source.distrustedKey != nil)
        let leftovers = try await repository.writtenByOperators(of: name).filter { entries[$0] == nil }
        if !leftovers.isEmpty {
            differences += ["The store still has these objects, which are deleted since the source lacks them:"]
            differences += leftovers.map { "  - \($0)".onOneLine }
        }
        let cluster = try await rehearsal.repository.resolved(name)
        let controlPlanes = reports.filter { survivors?.running.contains($0.instance) == true }
        let secondStores = Set(cluster.secondStores(beside: base.url).values).sorted()
        let latest = kept == nil ? try await latestTime(in: secondStores, with: own, note: note) : nil
        return Plan(
            rehearsal: rehearsal.repository,
            generation: state.generation,
            saved: Date(timeIntervalSince1970: Double(state.time)),
            formerStore: state.store,
            survivors: survivors?.text,
            restores: survivors == nil && !isEnrolled,
            secondStores: secondStores,
            differences: differences,
            newerKeysets: try await newerKeysets(in: controlPlanes, than: rehearsal.repository),
            // Beside a backup, no machine with a blank volume founds an empty cluster.
            snapshot: isRunning ? nil : try await source.snapshot(rehearsal.keyring),
            entries: rehearsal.entries,
            leftovers: leftovers,
            members: cluster.etcd.etcdMembers.map(\.name),
            predecessor: latest.map { RecoveryCopyName(generation: state.generation, time: $0) }
        )
    }

    /// The time of the latest copy of the specs and keys in some second stores, none of which a recovery depends on.
    private func latestTime(in urls: [String], with keyring: Keyring, note: (String) -> Void) async throws -> Int? {
        var times: [Int] = []
        for url in urls {
            do {
                let store = SecondStore(in: try world.store(at: SecondStore.url(url, beside: base.url)))
                guard try await !RecoveryMirror(in: store, layout: layout).list().isEmpty else { continue }
                times.append(try await RecoverySource(store: store, backup: nil, with: keyring).state.time)
            } catch let error where !(error is CancellationError) {
                note("warning: the copies in \(url) cannot be read from here: \(CommandFailure.reason(of: error))")
            }
        }
        return times.max()
    }

    private func source(at origin: String, backup: String?, with keyring: Keyring) async throws -> RecoverySource {
        guard origin.contains("://") else { return try await RecoverySource(file: origin, with: keyring) }
        do {
            let store = SecondStore(in: try world.store(at: SecondStore.url(origin, beside: base.url)))
            let source = try await RecoverySource(store: store, backup: backup, specs: specs, with: keyring)
            try source.requireOrder(now: world.now)
            return source
        } catch let error as StoreError {
            throw CommandFailure(
                "--from cannot be read: \(error)",
                remedy: "pass the path of a file, or the URL that was the backupStore of etcd main"
            )
        }
    }

    private func isSameStore(as state: SavedState) -> Bool { base.url.prefix { $0 != "?" } == state.store }

    /// Whether the head is still the one that a recovery has written; whoever can forge that can also remove the spec.
    private func isUnpublished() async throws -> Bool {
        guard let written = try await base.readUnlessOversized(layout.recoveredHead())?.bytes else { return false }
        return try await base.readUnlessOversized(layout.head())?.bytes == written
    }

    /// Writes the store, with the cluster's spec last; it can be run again until the next generation is published.
    package func apply(_ plan: Plan, progress: (String) -> Void) async throws {
        if try await isUnpublished() { try await base.remove(layout.cluster(), when: .always) }
        // The update that follows would sign them.
        for key in try await plan.leftovers + base.list(layout.pendingChanges()) {
            try await base.remove(key, when: .always)
        }
        for (key, bytes) in plan.entries.dropLast() { try await base.write(bytes, to: key, when: .always) }
        progress("write generation \(plan.generation) with its specs and keys")
        if let name = plan.predecessor { try await RecoveryCopy(of: self.name, in: repository).countOn(from: name) }
        if let snapshot = plan.snapshot {
            let place = EtcdPlace(name, EtcdClusterConfig.names[0], in: repository.store)
            let keyring = try await repository.currentKeyring(of: name)
            let record = try await snapshot.upload(to: place, with: keyring, renamedAt: plan.restores ? world.now : nil)
            progress("import backup \(snapshot.record.name)" + (plan.restores ? " as \(record.name)" : ""))
            if plan.restores {
                try await orderRestore(of: record, after: snapshot.neighbours, in: place, by: plan.members)
            }
        }
        // validate would take the tickets that were lost with the store for the work of an intruder.
        let list = MachineAddresses(store: repository.store, layout: layout)
        let tickets = try await Set(base.list(layout.joinTickets()).compactMap(\.parts.last))
        for machine in try await list.tickets().keys where !tickets.contains("\(machine).json") {
            try await list.record(nil, of: machine)
        }
        for (key, bytes) in plan.entries where try key == layout.head() {
            try await base.write(bytes, to: layout.recoveredHead(), when: .always)
        }
        for (key, bytes) in plan.entries.suffix(1) { try await base.write(bytes, to: key, when: .absent) }
    }

    /// Takes the spec out of a store that has changed before the update, so that the recovery can be repeated.
    package func withdraw(after mismatch: RecoveredObjects.Mismatch) async throws -> CommandFailure {
        try await base.remove(layout.cluster(), when: .always)
        let keys = TrafficCheck.listing(mismatch.keys.map(\.description)).onOneLine
        return CommandFailure(
            "nothing was signed, because somebody has changed \(keys) during the recovery",
            remedy: "check who can write to \(base.url), and run this command again"
        )
    }

    private func occupied() -> CommandFailure {
        CommandFailure(
            reasons: ["\(base.url) already has a cluster \(name), which a recovery never replaces"],
            details: [
                "to see what it lacks: kopslite validate cluster \(name)",
                "to finish a recovery that was interrupted after it had published: kopslite update cluster \(name)",
                "to restore only etcd: kopslite etcd restore \(name) --from FILE",
                "if it has only junk or old copies: move its folder \(name) aside, and run this command again",
            ]
        )
    }

    /// A store in memory with a state, beside the reports and records that machines have written to the real one.
    private func rehearse(
        _ state: SavedState,
        with own: Keyring
    ) async throws -> (repository: ClusterRepository, keyring: Keyring, entries: [(key: StoreKey, bytes: [UInt8])]) {
        let left = try await base.list(layout.root()).filter {
            ["status", "discovery", "etcd"].contains($0.parts[1]) && !$0.parts.contains("backups")
        }
        let written = try await readLeavingOutRefused(left).mapValues(\.bytes)
        func fill(for keyring: Keyring) async throws -> (ClusterRepository, [(key: StoreKey, bytes: [UInt8])]) {
            let entries = try state.entries(for: keyring, in: base.url, dropsBackupStores: dropsBackupStores)
            var objects = written.merging(entries.map { ($0.key, $0.bytes) }) { _, last in last }
            objects[try layout.keyring()] = try keyring.encoded()
            return (try await Rehearsal(beside: repository).repository(holding: objects), entries)
        }
        // An outdated keyring is refused here, and the recovery keyring learns of later keys.
        let keyring = try await fill(for: own).0.currentKeyring(of: name, isPreview: true)
        let (filled, entries) = try await fill(for: keyring)
        return (filled, keyring, entries)
    }

    /// A worker can write a report that is too large, or that only it can read.
    private func readLeavingOutRefused(_ keys: [StoreKey]) async throws -> [StoreKey: StoredObject] {
        do { return try await base.read(keys) } catch StoreError.refused {}
        var objects: [StoreKey: StoredObject] = [:]
        for key in keys {
            do {
                objects[key] = try await base.readUnlessOversized(key)
            } catch StoreError.refused where key.parts[1] == "status" {}
        }
        return objects
    }

    /// The machines or volumes that may have etcd's data; `nil` if there are none.
    private func survivors(
        in rehearsal: ClusterRepository,
        of state: SavedState
    ) async throws -> Survivors? {
        let cluster = try await rehearsal.resolved(name)
        try rehearsal.requireStore(for: cluster.rules)
        let cloud = try world.cloud(named: cluster.rules.name, for: rehearsal)
        var machines: [String] = []
        // By the specs, since a worker can write a report as protokube.
        let declared = cluster.machines.filter { $0.role == .controlPlane }.map(\.name)
        var running = try await StatusBoard.read(of: name, in: rehearsal.store).reports
            .filter { $0.agent == "protokube" && declared.contains($0.instance) && !$0.isStale(at: world.now) }
            .map(\.instance)
        var volumes: [String] = []
        if cluster.launching.providesMachines {
            let inventory = try await cloud.inventory(of: name)
            let controlPlanes = inventory.machines.filter { $0.role == .controlPlane }
            machines = controlPlanes.map(\.name)
            running = controlPlanes.filter { $0.state == "running" }.map(\.name)
            volumes = inventory.volumes
        }
        let left = [running, machines, volumes].first { !$0.isEmpty }
        guard let text = left.map({ TrafficCheck.listing($0) }) else { return nil }
        guard isSameStore(as: state) else {
            throw CommandFailure(
                "the cloud still has \(text) of the cluster \(name) in \(state.store)",
                remedy: "recover it with --state \(state.store); to build it anew here, delete it with --external first"
            )
        }
        return Survivors(text: text, running: running)
    }

    /// The copy that control planes have put back into the store, or that it has never lost.
    private func keptCopy(isAwaited: Bool, note: (String) -> Void) async throws -> SavedState? {
        let elapsed = world.stopwatch()
        var hasSaidSo = false
        while true {
            if let kept = try await RecoveryCopy(of: name, in: repository).newest() { return kept }
            guard isAwaited, elapsed() < copyTimeout else { return nil }
            if !hasSaidSo {
                note(
                    "waiting up to \(copyTimeout.components.seconds) s for a control plane to put its copy of the specs"
                        + " and keys into the store; if none of them works, pass --wait 0"
                )
            }
            hasSaidSo = true
            try await world.clock.sleep(for: .seconds(2))
        }
    }

    private func newerKeysets(
        in reports: [AgentStatus],
        than rehearsal: ClusterRepository
    ) async throws -> [String] {
        let configs = try await CurrentConfiguration(of: name, in: rehearsal)?.nodes.values
        let known = configs?.first { $0.role == .controlPlane }?.keysetRevisions ?? [:]
        // The names become part of a command to paste.
        let revisions = reports.flatMap { $0.keysetRevisions ?? [:] }.filter {
            KeysetName.controlPlane.contains($0.key)
        }
        return Set(revisions.filter { $1 > known[$0] ?? 0 }.map(\.key)).sorted()
    }

    /// The control planes that are to come test the backup and start from it, as after the loss of all volumes.
    private func orderRestore(
        of backup: BackupRecord,
        after earlier: [StoredBackup],
        in place: EtcdPlace,
        by members: [String]
    ) async throws {
        var command = OperatorCommand(id: "recovery-\(backup.name)", restore: "\(backup.name)", lost: members)
        command.digest = try backup.digest()
        let last = try await place.registers.readReplaceable(.command).value
        let backups = try await place.backups.list() + earlier
        guard let rebuilt = RebuiltRecord(backup, among: backups, members: members, command: command, last: last) else {
            throw CommandFailure("the spec of \(name) has no member of etcd")
        }
        let held = try await place.registers.readReplaceable(.record)
        try await place.registers.write(rebuilt.record, to: .record, replacing: held.version)
        // What is left of the events' cluster would keep a new one from being founded.
        for etcd in EtcdClusterConfig.names.dropFirst() {
            for key in try await base.list(layout.etcd()) where key.parts.dropFirst(2).first == etcd {
                try await base.remove(key, when: .always)
            }
        }
    }
}
