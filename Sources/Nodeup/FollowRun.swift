// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore
import SystemPackage
import Turns

/// Checks whether this machine has to follow a new generation, or a change of its resolver.
///
/// nodeup.service does the actual work: it reports, and pauses between failed attempts. This check changes nothing on
/// the machine and costs one request.
struct FollowRun: Sendable {
    /// What a check found in the store, and when it last made the machine follow that.
    struct Attempt: Codable, Equatable {
        /// The digest of a generation's manifest, or the error code if the head could not be used.
        var found: String
        var began: Date
        /// The number of that generation.
        var generation: Int?
    }

    /// When the store was last read, and when it last had something else.
    private struct Look: Codable {
        var found: String
        var time: Date
        var timeBefore: Date?
    }

    static let service = NodeupService.name
    /// The last attempt; below `/run`, because nodeup.service runs at every boot anyway.
    static let memory: FilePath = "/run/kopslite/follow.json"
    private static let lastLook: FilePath = "/run/kopslite/look.json"

    let node: any NodeWriter
    let open: @Sendable (String) throws -> any StateStore
    /// Looks at the run lock.
    let lock: @Sendable () throws -> RunLock.Snapshot
    let now: @Sendable () -> Date
    /// Waits for a resolv.conf without servers to be filled again.
    var awaitResolver: @Sendable () async throws -> Void = { try await Task.sleep(for: .seconds(20)) }

    /// Checks the store, and restarts nodeup.service if there is a reason.
    ///
    /// - Returns: The reason, on one line; `nil` if there was none.
    /// - Throws: ``Failure`` `nothing-sealed`, `store-unreadable` and the like, but no failure of the run, which
    ///   reports its own.
    func run() async throws -> String? {
        let isRung = try await node.status(of: DoorbellRun.marker) != nil
        if isRung { try await node.remove(DoorbellRun.marker) }
        guard try !lock().isHeld else { return nil }
        let inputs = try await SealedInputs.required(on: node, by: "follow", for: "there is no cluster to follow")
        let lookup = try await look(inputs)
        await FollowNote.keep(nil, on: node)
        if inputs.config.hasSeveralControlPlanes { try await noteLook(finding: lookup.found) }
        let last = try await Self.lastAttempt(on: node)
        if isRung, lookup.isFollowed || last?.found == lookup.found { return nil }
        var status = await StatusReporter.last(on: node)
        // Another run would only repeat these warnings.
        if [UndoRecord.warningCode, PodResolver.code].contains(status?.failure?.code) { status?.failure = nil }
        let isAnnounced = await status?.failedGeneration == nil ? true : MachineGateSite.isSettled(on: node)
        let isReported = try await node.status(of: StatusPublisher.owed) == nil && isAnnounced
        var reason = lookup.text
        if !Self.isDue(lookup, status: status, isReported: isReported, last: last, at: now()) {
            // A run that fails may not get as far as the resolver.
            guard status?.phase == .converged || Self.hasPaused(after: last, status, at: now()),
                await hasOtherResolver(than: inputs.facts), try !lock().isHeld
            else { return nil }
            reason = "the machine's resolver has changed"
        }
        guard try await !isTrying(lookup, last) else { return nil }
        try await note(Attempt(found: lookup.found, began: now(), generation: lookup.generation))
        do {
            try await node.changeUnit(Self.service, .restart)
        } catch let failure as Failure where ["unit-failed", "unit-timeout"].contains(failure.code) {}
        return reason
    }

    /// Whether a run would give kubelet another resolv.conf.
    private func hasOtherResolver(than facts: NodeFacts) async -> Bool {
        let (probe, known) = (ResolverProbe(node: node), (facts.resolverFile, facts.podResolver))
        do {
            let found = try await probe.observe()
            guard found != known, found.resolver?.servers.isEmpty == true else { return found != known }
            try await awaitResolver()
            return try await probe.observe() != known
        } catch {
            // This service has fewer rights than a run, and its other work must go on.
            Console.warn(error)
            return false
        }
    }

    static func lastAttempt(on node: any NodeReader) async throws -> Attempt? { try await node.note(at: memory) }

    /// When a control plane has last found another generation than that of a manifest; `nil` if not in this boot.
    static func lastLook(before manifest: String, on node: any NodeReader) async throws -> Date? {
        let look: Look? = try await node.note(at: lastLook)
        return look.flatMap { $0.found == manifest ? $0.timeBefore : $0.time }
    }

    /// Without this note, the time of a generation's publication decides whether it is older than an outage.
    private func noteLook(finding found: String) async throws {
        let look = Look(found: found, time: now(), timeBefore: try await Self.lastLook(before: found, on: node))
        try? await node.write(note: look, to: Self.lastLook)
    }

    /// Withdraws the verdict of a monitor that no longer runs.
    func reportStoppedMonitor() async throws {
        guard try !lock().isHeld, let status = await StatusReporter.newest(on: node), status.health != nil,
            status.faults.isEmpty, try await NodeStage.hasStarted(on: node),
            try await node.unit(named: NodeupService.monitor).active != "active",
            let inputs = try await SealedInputs.read(from: node)
        else { return }
        let context = ProbeContext(required: try NodeRequirements(inputs), node: node)
        for unit in try await RunningUnit.read([NodeupService.monitor], with: context.runner) where !unit.isActive {
            let failure = await ServiceProbe.failure(of: unit, readsLog: true, in: context)
            try await RepairRequest(
                run: status.started,
                report: HealthReport(.failed, reasons: [AgentFailure(failure)])
            ).send(on: node)
        }
    }

    /// What a check found in the store.
    struct Lookup {
        /// As in ``Attempt``.
        var found: String
        /// Whether it is the generation that the machine already follows.
        var isFollowed = false
        var text: String
        var generation: Int?
    }

    private func look(_ inputs: NodeInputs) async throws -> Lookup {
        do {
            let store = try open(inputs.boot.store)
            let layout = ClusterLayout(clusterName: inputs.boot.clusterName)
            let trust = HeadTrust(inputs.boot.trust(after: inputs.followed.trust), now: now)
            guard let head = try await GenerationReader(store: store, layout: layout, trust: trust).head()?.head else {
                throw GenerationError.notPublished(cluster: layout.clusterName)
            }
            let isFollowed = head.generation == inputs.followed.number && head.manifest == inputs.followed.manifest
            if isFollowed, let expiry = inputs.followed.expiry(of: layout.clusterName, at: now()) { throw expiry }
            return Lookup(
                found: head.manifest,
                isFollowed: isFollowed,
                text: "generation \(head.generation) is current",
                generation: head.generation
            )
        } catch let error as GenerationError {
            // An unusable head has to be reported, which is the job of the run.
            return Lookup(found: error.code, text: "\(error)")
        } catch {
            let failure = Failure(acquiringFrom: inputs.boot.store, error)
            await FollowNote.keep(AgentFailure(failure), on: node)
            throw failure
        }
    }

    /// Whether there is a reason to run: anything new at once, and a failure or an unusable head after a while.
    static func isDue(
        _ lookup: Lookup,
        status: AgentStatus?,
        isReported: Bool = true,
        last: Attempt?,
        at now: Date
    ) -> Bool {
        if lookup.isFollowed, status?.phase == .converged, status?.failure == nil, isReported { return false }
        if lookup.isFollowed, status?.phase == .failed, status?.failedGeneration != nil, isReported { return false }
        guard last.map({ $0.found == lookup.found }) ?? lookup.isFollowed else { return true }
        if status?.failure?.code == DisruptiveChange.code { return false }
        if status?.failure?.code == TrialCode.waiting { return true }
        return hasPaused(after: last, status, at: now)
    }

    private static func hasPaused(after last: Attempt?, _ status: AgentStatus?, at now: Date) -> Bool {
        let since = max(last?.began ?? .distantPast, status?.updated ?? .distantPast)
        return now.timeIntervalSince(since) >= TimeInterval(RetryPause.limit.components.seconds)
    }

    /// Whether nodeup.service is between two attempts at this generation, which it makes by itself.
    private func isTrying(_ lookup: Lookup, _ last: Attempt?) async throws -> Bool {
        guard lookup.isFollowed || last?.found == lookup.found else { return false }
        return try await node.unit(named: Self.service).active == "activating"
    }

    private func note(_ attempt: Attempt) async throws {
        try await node.makeDirectory(Self.memory.removingLastComponent(), attributes: FileAttributes(mode: 0o755))
        try await node.write(
            [UInt8](JSONEncoder().encode(attempt)),
            to: Self.memory,
            attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0)
        )
    }
}
