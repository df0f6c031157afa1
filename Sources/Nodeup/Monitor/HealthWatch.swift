// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS

/// Checks the machine between nodeup's runs, and starts `nodeup repair` when there is something to restore or to report.
struct HealthWatch {
    /// The pause between two looks at a machine without symptoms.
    private static let restInterval = Duration.seconds(30)
    private static let backoff = Backoff(first: .seconds(10), longest: .seconds(60))

    private let node: any NodeWriter
    private let lock: () throws -> RunLock.Snapshot
    private let makeContext: (NodeInputs) throws -> ProbeContext
    let copies = CopyWatch()
    private var hasSeenOtherBoot = false
    private var check: HealthCheck?
    /// The start of the run whose inputs the check has.
    private var run: Date?
    private var nextLook = Duration.zero
    private var nextRequest = Duration.zero
    /// The requests in a row that have not helped.
    private var requests = 0
    private var isReportOwed = false
    /// Whether this may be a worker that has just started, for whose first good look a rolling update waits.
    private(set) var awaitsFirstPass = true

    init(
        node: any NodeWriter,
        lock: @escaping () throws -> RunLock.Snapshot,
        context: @escaping (NodeInputs) throws -> ProbeContext
    ) {
        self.node = node
        self.lock = lock
        makeContext = context
    }

    /// When kubelet had last been started, at the last look.
    var kubeletStart: Duration? { check?.lastUnits.first { $0.name == KubeletBuilder.service }?.started }

    mutating func pass(elapsed: Duration) async throws {
        if elapsed > .seconds(120) { awaitsFirstPass = false }
        let before = try lock()
        guard !before.isHeld, try await NodeStage.hasStarted(on: node),
            let status = await StatusReporter.newest(on: node)
        else { return }
        // The other machine may have replaced this one's report.
        let seesOtherBoot = check.map { copies.changes(at: $0.context.uptime()) > 0 } ?? false
        if exchange(&hasSeenOtherBoot, with: seesOtherBoot), !seesOtherBoot { isReportOwed = true }
        if seesOtherBoot { nextLook = elapsed }
        if elapsed < nextLook, status.started == run, await check?.isUnchanged() == true { return }
        if status.started != run {
            let context = try makeContext(
                await SealedInputs.required(on: node, by: "monitor", for: "there is nothing to check")
            )
            check = check ?? HealthCheck(context)
            check?.context = context
            let copies = copies
            check?.amend = { copies.amend($0, at: context.uptime()) }
            run = status.started
        }
        guard let diagnosis = await check?.look(), try lock() == before else { return }
        // libcurl would keep using its HTTP/2 connection to an API server that has vanished.
        if diagnosis.symptoms.contains(where: { $0.kind == .unknown }), let inputs = check?.context.inputs {
            let fresh = try makeContext(inputs)
            check?.context = fresh
        }
        let isAtRest = diagnosis.faults.isEmpty && diagnosis.pending.isEmpty && status.health?.verdict == .passed
        nextLook = isAtRest ? elapsed + Self.restInterval : elapsed

        let isUndecided = status.role == .node && status.health?.verdict == .unknown
        let hasPassedOnce = diagnosis.report.hasPassedOnce
        if !isUndecided || hasPassedOnce == true { awaitsFirstPass = false }
        let isProgress = isUndecided && hasPassedOnce != status.health?.hasPassedOnce
        let news = isProgress || Self.isNews(diagnosis, after: status.health) ? diagnosis.report : nil
        guard news != nil || isReportOwed || !diagnosis.repairs.isEmpty else {
            requests = 0
            return
        }
        guard news != nil || requests == 0 || elapsed >= nextRequest else { return }
        requests += 1
        nextRequest = elapsed + Self.backoff.wait(after: requests)
        let report = news ?? (isReportOwed ? status.health : nil)
        isReportOwed = report != nil
        try await RepairRequest(run: status.started, report: report, repairs: diagnosis.repairs).send(on: node)
        isReportOwed = false
    }

    /// An API server that is down changes no verdict, or all machines would write to the store at once.
    private static func isNews(_ diagnosis: Diagnosis, after last: HealthReport?) -> Bool {
        let report = diagnosis.report
        guard report.verdict != .unknown else { return last?.verdict == .failed && diagnosis.pending.isEmpty }
        // A message may quote a log, and so differ at each look.
        let reasons = [report, last].map { $0?.reasons.map { $0.code + $0.hint } }
        return report.verdict != last?.verdict || reasons[0] != reasons[1] || report.warnings != last?.warnings
    }
}
