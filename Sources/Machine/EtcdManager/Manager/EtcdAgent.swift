// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
public import FoundationEssentials
public import NodeAPI

/// One machine's part in running an etcd cluster: it keeps its own member, and leads the cluster while it holds the
/// lease.
///
/// Machines agree through the store alone. On every pass, each one does what the record says about its own member and
/// reports; the leader also changes the record, one step at a time. Every step can be repeated, so a machine may stop
/// any time.
public struct EtcdAgent: Sendable {
    /// What the agent depends on.
    public struct Dependencies: Sendable {
        /// The values that the machines share.
        public var registers: any Registers
        /// This machine.
        public var host: any MemberHost
        /// The client for the members' etcd.
        public var etcd: any EtcdAPI
        /// The backups.
        public var backups: any BackupVault
        /// A monotonic clock, measured from any fixed instant.
        public var now: @Sendable () -> Duration
        /// The wall clock, for people only: no decision depends on it.
        public var date: @Sendable () -> Date
        /// Returns 32 random hex digits.
        public var randomID: @Sendable () -> String
        /// Removes data that only clients from before a restore could use; takes the URL of a member.
        public var clearStale: @Sendable (String) async throws -> Void
        /// The other members' machines; `nil` if they cannot be asked.
        package var peers: (any MemberPeers)?
        /// The errors with which this machine's etcd has exited within the given time, oldest first.
        package var exits: @Sendable (Duration) async -> [String] = { _ in [] }
        /// Whether this machine's etcd has new settings that have yet to prove themselves.
        package var isOnTrial: @Sendable () -> Bool = { false }
        /// Returns once a new release has served a new backup, and until then throws as ``BackupVault`` does; `nil` if
        /// releases are not tried.
        package var rehearse: (@Sendable (MinorUpgrade) async throws -> Void)?

        /// Creates the dependencies.
        public init(
            registers: any Registers,
            host: any MemberHost,
            etcd: any EtcdAPI,
            backups: any BackupVault,
            now: @escaping @Sendable () -> Duration,
            date: @escaping @Sendable () -> Date = { Date() },
            randomID: @escaping @Sendable () -> String,
            clearStale: @escaping @Sendable (String) async throws -> Void = { _ in }
        ) {
            self.registers = registers
            self.host = host
            self.etcd = etcd
            self.backups = backups
            self.now = now
            self.date = date
            self.randomID = randomID
            self.clearStale = clearStale
        }
    }

    /// Where an agent runs.
    public struct Place: Sendable, Equatable {
        /// The machine's name.
        public var machine: String
        /// The member whose volume is attached to the machine.
        public var member: String
        /// The machine's address.
        public var address: String
        /// The URL at which clients reach the member.
        public var clientURL: String

        /// Creates a place.
        public init(machine: String, member: String, address: String, clientURL: String) {
            self.machine = machine
            self.member = member
            self.address = address
            self.clientURL = clientURL
        }
    }

    let place: Place
    let dependencies: Dependencies
    let rules: SafetyRules
    var leadership: Leadership
    var stalls = StallWatch()
    var watch = MemberWatch()
    /// Since when this machine's member has not served, and with which data.
    var outage: (since: Duration, incarnation: Int)?
    /// What the last pass found in the store; `nil` if it did not get to its end.
    var lastRound: Round?
    /// What was last found in the store, however that pass ended; only monitoring uses it.
    var lastKnownRound: Round?
    /// The cluster as this machine last saw it as its leader; `nil` if it does not lead.
    public internal(set) var lastView: MembershipView?
    /// A problem that needs an operator although this machine's member is serving; `nil` if there is none.
    public private(set) var warning: AgentFailure?
    /// Why this leader could not begin the restore that an operator has commanded; it keeps trying.
    var restoreFailure: (command: String, failure: AgentFailure)?
    /// Why this machine's member does not start a new minor yet: its trial is under way, or has failed.
    var upgradeWait: Failure?
    /// The member that is being defragmented and cannot do anything else.
    public var paused: String?

    /// Creates an agent that does not lead yet.
    ///
    /// - `holder` must be different every time the program starts.
    public init(place: Place, holder: String, dependencies: Dependencies, rules: SafetyRules = .all) {
        self.place = place
        self.dependencies = dependencies
        self.rules = rules
        leadership = Leadership(holder: holder)
    }

    /// Whether this machine leads the cluster now.
    public var leads: Bool { leadership.token(at: dependencies.now()) != nil }

    /// Runs one pass: looks at the cluster and does what is due.
    ///
    /// - Throws: `Failure`, `RegisterError`, `EtcdError`; what was already done remains done.
    public mutating func tick(_ spec: EtcdSpec) async throws -> Outlook {
        lastRound = nil
        let record: (value: ClusterRecord?, version: SlotVersion?)
        do {
            // A machine that is not part of the declared cluster must not lead it, not even for the rest of its lease: it
            // may not know which members are to stay.
            if spec.members.contains(place.member) {
                try await leadership.pursue(dependencies.registers, generation: spec.generation, now: dependencies.now)
            } else {
                leadership.resign()
            }
            record = try await dependencies.registers.readReplaceable(.record)
        } catch let error as RegisterError {
            guard try await runWithoutStore(spec) else { throw error }
            var outlook = Outlook(cluster: "a readable cluster record: \(error)")
            outlook.isWithoutStore = true
            return outlook
        }
        guard let found = record.value, let version = record.version else {
            do {
                if let outlook = try await recall(spec, replacing: record.version) { return outlook }
                return try await begin(spec, replacing: record.version)
            } catch {
                // Another machine may be able to, so let it try.
                if leads { leadership.note(hears: spec.members.count < 2, at: dependencies.now()) }
                throw error
            }
        }
        try await dependencies.peers?.setForced(false)
        leadership.fence = found.fence
        var round = try await round(spec, found, version)
        // A leader keeps working for the others even if its own member has a problem.
        let local: Result<MemberReport, any Error>
        do {
            try await dependencies.host.resolve(round.reports.mapValues(\.address))
            let report = try await keepMember(round)
            try await publish(report, after: round)
            round.reports[place.member] = report
            local = .success(report)
        } catch {
            local = .failure(await told(error, round))
        }
        lastKnownRound = round
        if case .failure(let error) = local, error is OutdatedRecord {
            return try await recall(spec, replacing: version)
                ?? Outlook(
                    member: "the record of the members, which comes from an old copy of the store, to be rewritten"
                )
        }
        let lead = try await lead(round)
        let report = try local.get()
        try requireData(report, round)
        try requireRelease(report, round)
        warning = report.isSilent ? nil : report.trouble ?? restoreFailure?.failure
        try requireAnswer(report, round)
        lastRound = round
        return await outlook(report, round, lead)
    }

    /// What one pass found in the store.
    struct Round: Sendable {
        var spec: EtcdSpec
        var record: ClusterRecord
        /// The version that a change of the record replaces; `nil` if the store has no record.
        var version: SlotVersion?
        var reports: [String: MemberReport] = [:]
    }

    /// Completes a pass with the machines' reports on their members.
    func round(_ spec: EtcdSpec, _ record: ClusterRecord, _ version: SlotVersion?) async throws -> Round {
        var round = Round(spec: spec, record: record, version: version)
        for name in Set(spec.members).union(record.members.keys).sorted() {
            round.reports[name] = try await report(of: name).value
        }
        return round
    }

    /// A member that is neither declared nor recorded has left, so nothing is expected of it.
    func awaited(_ report: MemberReport, _ round: Round) -> String? {
        let member = round.record.members[place.member]
        if member == nil, !round.spec.members.contains(place.member) { return nil }
        return report.awaited(as: member)
    }

    /// Writes this member's report to the store if it has changed.
    private func publish(_ report: MemberReport, after round: Round) async throws {
        var report = report
        if !report.isRunning, let last = round.reports[place.member] {
            report.ended = last.isRunning ? dependencies.date().formatted(.iso8601) : last.ended
        }
        if round.reports[place.member] == report { return }
        let held = try await self.report(of: place.member)
        guard held.value != report else { return }
        try await dependencies.registers.write(report, to: .report(of: place.member), replacing: held.version)
    }

    /// The report on a member; one that cannot be parsed counts as missing, and its machine rewrites it.
    func report(of member: String) async throws -> (value: MemberReport?, version: SlotVersion?) {
        try await dependencies.registers.readReplaceable(.report(of: member))
    }
}
