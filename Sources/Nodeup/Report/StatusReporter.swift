// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import StateStore
import SystemPackage

/// Reports the progress of a run to the machine's own journal file and to `publish`.
///
/// A new phase or a failure is written at once. Progress within a phase is written at most twice a second, because
/// every write to an object store is a request.
actor StatusReporter: ConvergeObserver {
    /// The machine's own copy of the last report.
    static let journal = NodePaths.nodeupStatus
    /// Has the report for `nodeup monitor` while the journal cannot be written, as on a full disk.
    private static let overflow: FilePath = "/run/kopslite/monitor/status.json"
    /// Ends the activity for as long as a task is being retried.
    static let waitingSuffix = ": waiting"

    private let node: any NodeWriter
    private let publish: @Sendable ([UInt8]) -> Void
    private let now: @Sendable () -> Date
    private var status: AgentStatus
    private var lastWrite = Date.distantPast
    private var phaseStart: Date
    private var running: [TaskID] = []
    /// The reasons why tasks are waiting.
    private var waits: [TaskID: AgentFailure] = [:]
    /// The failure that will end the run.
    private var root: AgentFailure?
    /// The latest failure of this run or the one before, which stays visible until the run ends or has another.
    private var latest: AgentFailure?
    /// Why the run before has left a generation alone, which is no error and holds only until this run has decided.
    private var hold: AgentFailure?
    private var explain: @Sendable (TaskID, Failure) async -> Failure = { $1 }

    /// Starts a report without writing anything yet.
    ///
    /// Tasks wait for every report, so `publish` must return quickly.
    init(
        boot: BootConfig,
        node: any NodeWriter,
        now: @escaping @Sendable () -> Date,
        publish: @escaping @Sendable ([UInt8]) -> Void
    ) {
        self.node = node
        self.publish = publish
        self.now = now
        self.phaseStart = now()
        self.status = AgentStatus(
            agent: "nodeup",
            instance: boot.instance,
            instanceGroup: boot.instanceGroup,
            phase: .acquiring,
            activity: "reading \(boot.store)",
            started: phaseStart,
            updated: phaseStart
        )
        status.featureLevel = FeatureLevel.current
        status.architecture = Architecture.current == .amd64 ? nil : .current
    }

    func enter(_ phase: AgentPhase, _ activity: String, inputs: NodeInputs? = nil) async {
        closePhase()
        status.phase = phase
        status.activity = activity
        if let inputs {
            hold = nil
            showFailure()
            status.role = inputs.config.role
            status.kubernetesVersion = inputs.config.kubernetesVersion
            if status.failedGeneration == nil { status.generation = inputs.followed.number }
            status.settingsGeneration = inputs.settingsGeneration
            let revisions = inputs.keysets.compactMapValues(\.revision)
            status.keysetRevisions = revisions.isEmpty ? nil : revisions
        }
        await write()
    }

    /// Says whose settings the machine has if it has rolled a generation back.
    func note(_ fallback: Fallback?) {
        status.failedGeneration = fallback?.rollback?.generation
        guard status.failedGeneration != nil else { return }
        status.generation = fallback?.generation
        status.settingsGeneration = fallback?.generation
    }

    func note(booted: Date?, as id: String) { (status.booted, status.bootID) = (booted, id) }

    /// Has the reasons for which tasks wait put into better words.
    func explainWaits(by explain: @escaping @Sendable (TaskID, Failure) async -> Failure) { self.explain = explain }

    func note(_ program: NodeupUpgrade.Program?) {
        status.programDigest = program?.sha256
        status.isPackaged = program?.isPackaged == true ? true : nil
    }

    func note(_ check: SettingsCheck.Outcome, of generation: Int) { status.note(check, of: generation) }

    /// The generation whose settings the machine runs.
    var generation: Int? { status.runningGeneration }

    /// Whether the machine is known to have converged and worked with some generation.
    var hasWorked: Bool { status.workingGenerations?.isEmpty == false }

    /// The last verdict on the machine.
    var health: HealthReport? { status.health }

    /// Says during a trial that the machine has passed its probes once, or no longer passes them.
    func noteInterim(_ report: HealthReport) async {
        guard report.hasPassedOnce != status.health?.hasPassedOnce else { return }
        status.health = report
        await write()
    }

    /// Reports a failure that does not end the run.
    func warn(_ failure: Failure) async {
        latest = AgentFailure(failure)
        showFailure()
        await write()
    }

    func end(_ phase: AgentPhase, _ activity: String, failure: Failure?, health: HealthReport? = nil) async {
        closePhase()
        status.phase = phase
        status.activity = activity
        if failure != nil || phase == .converged { status.failure = failure.map(AgentFailure.init) }
        if let health { status.note(health) }
        await write()
    }

    func runStarted(total: Int) async {
        status.tasksTotal = total
        status.tasksDone = 0
        status.tasksChanged = 0
        await write()
    }

    func taskStarted(_ id: TaskID) async {
        running.append(id)
        await progress()
    }

    func taskFinished(_ record: TaskRecord) async {
        running.removeAll { $0 == record.id }
        status.tasksDone += 1
        if record.changed { status.tasksChanged += 1 }
        if record.changed || record.end.timeIntervalSince(record.start) > 0.2 {
            status.spans.append(AgentStatus.Span(name: record.id.name, start: record.start, end: record.end))
        }
        if record.id.name.hasPrefix(DownloadTask.prefix) { extendDownloadsSpan(over: record) }
        let waited = waits.removeValue(forKey: record.id) != nil
        if let failure = record.failure, root == nil { root = AgentFailure(failure) }
        if waited || record.failure != nil {
            showFailure()
            showActivity()
            await write()
        } else {
            await progress()
        }
    }

    /// Keeps one span from the start of the first download to the end of the last.
    private func extendDownloadsSpan(over record: TaskRecord) {
        let name = DownloadTask.prefix + "assets"
        guard let index = status.spans.firstIndex(where: { $0.name == name }) else {
            status.spans.append(AgentStatus.Span(name: name, start: record.start, end: record.end))
            return
        }
        status.spans[index].start = min(status.spans[index].start, record.start)
        status.spans[index].end = max(status.spans[index].end, record.end)
    }

    func taskWaiting(_ id: TaskID, because failure: Failure) async {
        waits[id] = AgentFailure(await explain(id, failure))
        latest = waits[id]
        showFailure()
        showActivity()
        await write()
    }

    /// A failure that ends the run takes precedence over one that may pass.
    private func showFailure() {
        let waiting: AgentFailure? = waits.min { $0.key < $1.key }?.value
        status.failure = root ?? waiting ?? latest ?? hold
    }

    /// Takes over the failure and the generation of the previous run from the journal.
    ///
    /// A run that has converged has a failure too if it refused what the store offers.
    /// Without a generation, a rolling update that is planned just now could not tell what a change costs this machine.
    func recall() async {
        guard let last = await Self.last(on: node) else { return }
        if let code = last.failure?.code, code == DisruptiveChange.code || code == TrialCode.waiting {
            hold = last.failure
        } else if ![PodResolver.code, UndoRecord.warningCode].contains(last.failure?.code) {
            // Those are advice; during a run, `validate` would take them for failures.
            latest = last.failure
        }
        showFailure()
        status.generation = last.generation
        status.settingsGeneration = last.settingsGeneration
        status.failedGeneration = last.failedGeneration
        status.workingGenerations = last.workingGenerations
        status.health = last.health
        // It must not pass for this run's change.
        status.health?.hasPassedOnce = nil
        status.programDigest = last.programDigest
        status.isPackaged = last.isPackaged
        status.kubernetesVersion = last.kubernetesVersion
        status.refusedGeneration = last.refusedGeneration
        status.finishRefusals = last.finishRefusals
        status.finishAcceptances = last.finishAcceptances
        status.unaskedPrograms = last.unaskedPrograms
    }

    /// A task that is being retried takes precedence over those that run.
    private func showActivity() {
        let waiting = waits.keys.min().map { $0.name + Self.waitingSuffix }
        status.activity = waiting ?? running.first?.name ?? status.activity.replacing(Self.waitingSuffix, with: "")
    }

    private func progress() async {
        showActivity()
        if now().timeIntervalSince(lastWrite) >= 0.5 { await write() }
    }

    private func closePhase() {
        let end = now()
        status.spans.append(AgentStatus.Span(name: status.phase.rawValue, start: phaseStart, end: end))
        phaseStart = end
    }

    private func write() async {
        lastWrite = now()
        status.updated = lastWrite
        if let bytes = await Self.note(status, on: node) { publish(bytes) }
    }

    /// Writes a report to the machine's journal file, and returns its bytes.
    ///
    /// Ignores errors: a report that cannot be written must not keep the machine from becoming a node.
    static func note(_ status: AgentStatus, on node: any NodeWriter) async -> [UInt8]? {
        guard let bytes = try? status.encoded() else { return nil }
        try? await node.makeDirectory(journal.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
        do {
            try await node.write(bytes, to: journal, attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0))
        } catch {
            try? await node.write(bytes, to: overflow, attributes: FileAttributes(mode: 0o600))
        }
        return bytes
    }

    /// The last report on this machine.
    static func newest(on node: any NodeReader) async -> AgentStatus? { await last(on: node, in: [journal, overflow]) }

    /// The last report in some files; `nil`, with a warning, if one cannot be read, since the next run replaces it.
    static func last(on node: any NodeReader, in files: [FilePath] = [journal]) async -> AgentStatus? {
        do {
            var contents: [[UInt8]?] = []
            for file in files { contents.append(try await node.readIfPresent(file)) }
            return contents.compactMap { try? $0.map { try AgentStatus(parsing: $0) } }.max { $0.updated < $1.updated }
        } catch {
            Console.warn(error)
            return nil
        }
    }
}
