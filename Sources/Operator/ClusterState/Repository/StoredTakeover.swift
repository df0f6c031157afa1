// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials

/// A ``TakeoverRecord`` as the store has it.
///
/// - Shape: JSON at `rollout/takeover.json`. A switch that is under way has format 2, in which the cloud is changed before the
///   freeze; a release that does not know that would give the cluster back with our templates. All other steps have format 1.
struct StoredTakeover: Codable {
    static let newestFormat = 2

    private let format: Int?
    private let step: TakeoverProgress.Step
    private let abandonment: TakeoverRecord.Abandonment?
    private let source, fingerprint, kopsVersion, identity: String
    private let specs: [JSONValue]
    private let needsInternalName: Bool
    private let controllers, controlPlanes, workers, readyWorkers: [String]
    private let before: JSONValue?
    private let held: [String: Int]
    private let isPrepared: Bool?
    private let attempt, backup: String?
    private let frozen: Date?
    private let outage: Int?
    private let additions: CloudAdditions?

    init(_ record: TakeoverRecord) {
        let progress = record.progress
        format = (.held ..< .switched).contains(record.step) ? Self.newestFormat : nil
        step = record.step
        abandonment = record.abandonment
        source = record.source
        fingerprint = record.fingerprint
        kopsVersion = record.kopsVersion
        identity = record.identity
        needsInternalName = record.needsInternalName
        controllers = record.controllers
        additions = record.additions
        specs = [record.cluster] + (progress == .planned ? record.otherSpecs : [])
        before = progress.hold?.before
        held = progress.hold?.replicas ?? [:]
        workers = progress.hold?.workers ?? []
        readyWorkers = progress.hold?.readyWorkers ?? []
        isPrepared = progress.hold?.isPrepared
        attempt = progress.attempt?.id
        controlPlanes = progress.attempt?.controlPlanes ?? []
        frozen = progress.cutover?.frozen
        backup = progress.cutover?.backup
        outage = progress.cutover?.outage
    }

    /// `nil` if it lacks something that its step needs.
    var record: TakeoverRecord? {
        guard let cluster = specs.first, let progress else { return nil }
        var record = TakeoverRecord(
            source: source,
            fingerprint: fingerprint,
            kopsVersion: kopsVersion,
            cluster: cluster,
            otherSpecs: Array(specs.dropFirst()),
            needsInternalName: needsInternalName,
            identity: identity,
            controllers: controllers
        )
        record.progress = progress
        record.abandonment = abandonment
        record.additions = additions
        return record
    }

    private var progress: TakeoverProgress? {
        switch step {
        case .planned: .planned
        case .imported: hold.map { .holding($0) } ?? .imported
        case .held: hold.map { hold in freeze.map { .freezing(hold, $0) } ?? .held(hold) }
        case .snapshotted: cutover.map { .switching(.snapshotted, $0) }
        case .fenced: cutover.map { .switching(.fenced, $0) }
        case .terminated: cutover.map { .switching(.terminated, $0) }
        case .parked: cutover.map { .switching(.parked, $0) }
        case .claimed: cutover.map { .switching(.claimed, $0) }
        case .launched: cutover.map { .switching(.launched, $0) }
        case .switched: cutover.map { .switched($0) }
        case .committing: hold.map { .committing($0) }
        case .committed: hold.map { .committed($0) }
        case .finished: .finished
        }
    }

    private var hold: TakeoverProgress.Hold? {
        guard let before else { return nil }
        var hold = TakeoverProgress.Hold(before: before, replicas: held)
        hold.workers = workers
        hold.readyWorkers = readyWorkers
        hold.isPrepared = isPrepared == true
        return hold
    }

    private var freeze: TakeoverProgress.Attempt? { attempt.flatMap { .init(id: $0, controlPlanes: controlPlanes) } }

    private var cutover: TakeoverProgress.Cutover? {
        guard let hold, let freeze, let frozen, let backup, !backup.isEmpty else { return nil }
        var cutover = TakeoverProgress.Cutover(hold: hold, attempt: freeze, frozen: frozen, backup: backup)
        cutover.outage = outage
        return cutover
    }
}
