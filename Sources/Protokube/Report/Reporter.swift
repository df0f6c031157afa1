// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import EtcdManager
import FoundationEssentials
import Logging
import NodeAPI

/// Turns the progress of the pipeline into protokube's status, its log and its messages to the service manager.
actor Reporter: PipelineReport {
    /// What protokube tells the service manager.
    protocol ServiceManager: Sendable {
        func ready(_ status: String)
        func status(_ text: String)
        func alive()
        func stopping()
    }

    private let subject: String
    private let serviceManager: any ServiceManager
    private let publish: @Sendable (AgentStatus) -> Void
    private let now: @Sendable () -> Date
    private let log: Logger
    private var status: AgentStatus
    /// For the metrics.
    private(set) var health = ControlPlaneHealth()
    /// Whether a pass over the add-ons has ended since protokube has started.
    private(set) var hasAppliedAddons = false
    private var published: AgentStatus?
    private var starts: [String: Date] = [:]
    private var storeFailure: Failure?
    /// The generation of each part of the control plane, and the parts that have to be known.
    private var generations: [String: Int] = [:]
    private var parts = Set([Reporter.addons] + RestartTurn.Subject.allCases.map(\.rawValue))

    /// Starts a report; `subject` is what the steps maintain.
    init(
        boot: BootConfig,
        subject: String = "control plane",
        serviceManager: any ServiceManager,
        log: Logger,
        now: @escaping @Sendable () -> Date,
        publish: @escaping @Sendable (AgentStatus) -> Void
    ) {
        self.subject = subject
        self.serviceManager = serviceManager
        self.publish = publish
        self.now = now
        self.log = log
        let start = now()
        status = AgentStatus(
            agent: "protokube",
            instance: boot.instance,
            instanceGroup: boot.instanceGroup,
            role: .controlPlane,
            phase: .acquiring,
            activity: "starting",
            started: start,
            updated: start
        )
        status.featureLevel = FeatureLevel.current
    }

    /// Adds etcd clusters to the parts that count for the machine's generation.
    func includes(etcdClusters: [String]) { parts.formUnion(etcdClusters.map(Self.part)) }

    /// Notes the generation that the add-ons follow, and why no newer one could be read: that blocks nothing but is
    /// reported.
    func follows(generation: Int, despite failure: Failure? = nil) {
        generations[Self.addons] = generation
        status.generation = oldest
        storeFailure = failure
    }

    /// Notes the generation of running static pods, which may restart long after their manifests were written.
    func runs(generation: Int, _ subject: RestartTurn.Subject) {
        generations[subject.rawValue] = generation
        status.generation = oldest
    }

    /// Notes the generation of this machine's running member of an etcd cluster.
    func runs(generation: Int, etcdCluster: String) {
        generations[Self.part(etcdCluster)] = generation
        status.generation = oldest
    }

    private static let addons = "add-ons"
    private static func part(_ etcdCluster: String) -> String { "etcd \(etcdCluster)" }

    /// The oldest of all parts; `nil` until each of them is known.
    private var oldest: Int? {
        parts.isSubset(of: generations.keys) ? generations.values.min() : nil
    }

    /// Notes the state of an etcd cluster's backups, on the machine that leads it.
    func summarises(_ etcdCluster: String, _ summary: BackupSummary?) {
        health.backups[etcdCluster] = summary
        let before = status.backups?.first { $0.etcdCluster == etcdCluster }
        if let before, let proven = summary?.newestProven, proven != before.newestProven {
            log.info("a new backup of etcd \(etcdCluster) is proven")
        }
        var backups = (status.backups ?? []).filter { $0.etcdCluster != etcdCluster }
        if let summary {
            backups.append(
                AgentStatus.Backups(
                    etcdCluster: etcdCluster,
                    count: summary.count,
                    newestProven: summary.newestProven,
                    damaged: summary.damaged
                )
            )
        }
        status.backups = backups.isEmpty ? nil : backups.sorted { $0.etcdCluster < $1.etcdCluster }
    }

    /// Notes the health of the add-ons that a pass has applied, and forgets those that are gone.
    func surveys(_ outcomes: [AddonReconciler.Outcome], among keys: [String]) {
        hasAppliedAddons = true
        for outcome in outcomes { health.addons[outcome.key] = outcome.health }
        health.addons = health.addons.filter { keys.contains($0.key) }
    }

    /// Notes the addresses that gossip has brought to this machine.
    func hears(_ addresses: [String: String]) { status.gossiped = addresses }

    func sees(_ turn: TurnReport?) { status.turn = turn }

    func begin(_ steps: [any Step]) {
        status.tasksTotal = steps.count
        // Ready as soon as it reports: the status says how far the control plane is, and `systemctl start` should not
        // wait for a cloud volume.
        serviceManager.ready(status.activity)
        emit()
    }

    func alive() { serviceManager.alive() }

    func began(_ index: Int, _ states: [StepState], _ steps: [any Step]) {
        let step = steps[index]
        if starts[step.name] == nil { starts[step.name] = now() }
        guard !states[index].hasEverConverged, states[index].attempts == 0 else { return }
        // A step of a lane may begin while an earlier one is what the machine waits for.
        guard zip(steps, states).prefix(index).allSatisfy({ !$0.isEssential || $1.hasConverged }) else { return }
        if step.isEssential {
            status.phase = .converging
            status.activity = step.activity
            emit()
        }
    }

    func progress(_ activity: String) {
        serviceManager.alive()
        guard !activity.isEmpty, status.phase == .converging else { return }
        serviceManager.status(activity)
    }

    func partBegan(_ name: String) {
        starts[name] = now()
        guard status.phase == .converging else { return }
        status.activity = name
        emit()
    }

    func partEnded(_ name: String) { close(name) }

    func ended(_ step: any Step) {
        close(step.name)
        // The others find nothing to do at a start, or say themselves what they have done.
        if step.isEssential { log.info("converged", metadata: ["step": "\(step.name)"]) }
    }

    func states(_ states: [StepState], _ steps: [any Step], now: Duration) {
        let summary = PhaseSummary(steps, states, now: now, subject: subject)
        let failure = summary.failure ?? storeFailure.map(AgentFailure.init)
        if let failure, failure.code != status.failure?.code {
            log.warning("\(failure.message) [\(failure.code)]\(failure.hint.isEmpty ? "" : "; " + failure.hint)")
        }
        status.phase = summary.phase
        status.activity = summary.activity
        status.failure = failure
        status.tasksDone = summary.done
        let open = zip(steps, states).first { $0.isEssential && !$1.hasConverged }
        status.isStandingBy = open?.0 is StandbyStep && open?.1.failure?.kind == .waiting ? true : nil
        health.steps = Dictionary(zip(steps.map(\.name), states)) { $1 }
        emit()
    }

    func stopping() {
        log.info("stopping")
        serviceManager.stopping()
    }

    private func close(_ name: String) {
        guard let start = starts.removeValue(forKey: name), !status.spans.contains(where: { $0.name == name }) else {
            return
        }
        status.spans.append(AgentStatus.Span(name: name, start: start, end: now()))
    }

    /// Publishes changes at once, and an unchanged status at every heartbeat.
    private func emit() {
        status.updated = now()
        health.updated = status.updated
        if var last = published, status.updated.timeIntervalSince(last.updated) < AgentStatus.heartbeat {
            last.updated = status.updated
            // The message of a wait counts seconds; that change alone can wait for the next heartbeat.
            last.failure?.message = status.failure?.message ?? ""
            if last == status { return }
        }
        if status.activity != published?.activity || status.phase != published?.phase {
            serviceManager.status("\(status.phase.rawValue): \(status.activity)")
        }
        published = status
        publish(status)
    }
}
