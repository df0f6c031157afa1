// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import FoundationEssentials
import Glibc
import HTTP
import KnownPlatforms
import NodeBuilders
import NodeOS
import NodeTasks
import ObjectStores
import Platform
import StateStore
import SystemPackage

/// Makes the machine a node of its cluster: acquires, downloads, plans, converges and reports.
struct NodeRun {
    let configFile: FilePath
    /// Whether an operator is present, who has drained the node if necessary.
    var isAttended = true

    /// Where a file takes effect just by being there, so that a revert has to remove it.
    static let tidied: [FilePath] =
        NodePaths.registryLoginFiles + NodePaths.systemSettings + NodePaths.runtimePrograms + [
            "/etc/systemd/system", "/etc/sysctl.d", NodePaths.cniConfiguration, NodePaths.manifests,
            NodePaths.registryHosts, NodePaths.aptProxy, NodePaths.gossipConfiguration,
        ]

    /// The name under which a cluster's tasks are recorded.
    static func list(of cluster: String) -> String { "cluster \(cluster)" }

    /// Plans from the store or from the sealed inputs, without changing anything.
    func plan(_ request: ListRun.Request) async throws -> Plan {
        let node = LiveNode()
        let boot = try await boot(on: node)
        let sealed = try await SealedInputs(node: node).read()
        let outcome = try await inputLoader(boot, try openStore(boot.store), node).run(
            sealed: sealed,
            clock: ContinuousClock()
        )
        if let obstacle = outcome.obstacle { Console.error(ErrorReport(obstacle).text(usage: nil)) }
        let tasks = try NodeGraph.tasks(for: outcome.inputs)
        return try await run(tasks, of: boot, undoing: UndoRecord.read(on: node), on: node).plan(request)
    }

    /// Converges the machine, and reports to the store from the start.
    func converge(_ request: ListRun.Request, options: ConvergeOptions) async throws -> ConvergeReport {
        let node = LiveNode(runner: ProxiedRunner())
        let boot = try await boot(on: node)
        let store = try boot.writableStore()
        let warmStart = WarmStart(of: boot, on: node)
        try await warmStart?.awaitService { try await WarmingRun(boot: boot, store: store, node: node).run() }
        try await InstanceKeys(
            boot: boot,
            store: store,
            node: node,
            clock: ContinuousClock(),
            cloud: boot.services.admission
        ).fetch(now: Date())
        let publisher = try StatusPublisher(
            of: boot,
            to: AuthenticatedStore(store, keys: MachineKeyFile(on: node)),
            spacing: .milliseconds(Int.random(in: 5000...10000)),
            ended: { await StatusPublisher.note(isWritten: $0, on: node) }
        )
        let reporter = StatusReporter(boot: boot, node: node, now: { Date() }, publish: { publisher.publish($0) })
        let report: ConvergeReport = try await publisher.accompany(on: ContinuousClock()) {
            do {
                // Whoever has seen a plan gets just its tasks.
                let isUnplanned = !isAttended && request.expected == nil
                return try await converge(boot, store, node, reporter, mayAddTasks: isUnplanned) { run in
                    try await run.converge(request, pid: getpid(), options: options, observer: reporter)
                }
            } catch {
                let failure =
                    error as? Failure ?? Failure(.permanent, code: "unexpected", "nodeup stopped", cause: error)
                await reporter.end(.failed, "stopped", failure: failure)
                throw failure
            }
        }
        if !report.failed { try await warmStart?.noteConverged() }
        return report
    }

    private func converge(
        _ boot: BootConfig,
        _ store: any StateStore,
        _ node: LiveNode,
        _ reporter: StatusReporter,
        mayAddTasks: Bool,
        _ converge: (ListRun) async throws -> ConvergeReport
    ) async throws -> ConvergeReport {
        await reporter.recall()
        await reporter.enter(.acquiring, "reading \(boot.store)")
        let seal = SealedInputs(node: node)
        let inputLoader = try await inputLoader(boot, store, node)
        let sealed = try await seal.read()
        var outcome = try await inputLoader.run(sealed: sealed, clock: ContinuousClock())
        try inputLoader.checkMachineKey()
        if let sealed, sealed.boot == boot, inputLoader.stage != .new {
            // A disruptive change only gets this far if the node has been drained or has just booted.
            let isUrged = isAttended || DisruptiveChange(from: sealed.config, to: outcome.inputs.config) != nil
            let wait = try await canary(sealed, node).admit(
                from: sealed.config,
                to: outcome.inputs.config,
                isUrged: isUrged
            )
            if let wait { outcome = .init(inputs: sealed, obstacle: wait) }
        }
        var baked: [String: String] = [:]
        if sealed == nil, let note = try await ImageCheck(node: node).admit(to: outcome.inputs.config) {
            Console.error("nodeup: \(note)")
            baked = try await ImageReceipt.read(on: node)?.assets ?? [:]
        }
        let refusal = await MachineProxy.change(
            from: EgressProxy.current,
            to: outcome.inputs.config.egressProxy,
            use: { EgressProxy.current = $0 },
            readStore: { _ = try await store.read(ClusterLayout(clusterName: boot.clusterName).head()) }
        )
        if let refusal {
            guard let sealed, sealed.boot == boot else { throw refusal }
            outcome = .init(inputs: sealed, obstacle: refusal)
        }
        try await seal.write(outcome.inputs)
        if let obstacle = outcome.obstacle {
            Console.error(ErrorReport(obstacle).text(usage: nil))
            await reporter.warn(obstacle)
        }

        let config = outcome.inputs.config
        await reporter.enter(.downloading, "\(config.assets.count) assets", inputs: outcome.inputs)
        let fetch: @Sendable () async throws -> Void = { [inputs = outcome.inputs, baked] in
            try await Downloads(http: CurlClient()).fetch(for: inputs, besides: baked, from: store, to: node)
        }
        var downloads: [any NodeTask] = []
        if sealed == nil, inputLoader.stage == .new, mayAddTasks {
            downloads = [DownloadTask(of: config.assets, fetch: fetch)]
        } else {
            try await fetch()
        }

        let tasks = try NodeGraph.tasks(for: outcome.inputs)
        var undo = try await UndoRecord.read(on: node)
        try await undo.note(config.operatorTasks(among: tasks), on: node)
        let run = try await run(downloads + tasks, of: boot, undoing: undo, on: node)
        await reporter.enter(.converging, "planning", inputs: outcome.inputs)
        let began = Date()
        let lasting = run.tasks.filter { !($0 is DownloadTask) }
        let report = try await Baseline.keep(during: lasting, on: node) { try await converge(run) }
        if let root = report.rootFailures.first {
            await reporter.end(.failed, root.id.name, failure: config.attributing(root.failure, to: root.id))
        } else {
            try await undo.finish(besides: tasks, on: node)
            let kubelet = TaskID("service:\(KubeletHealth.unit)")
            let restart = report.tasks.contains { $0.id == kubelet && $0.changed } ? began : nil
            let warning = try await checkKubelet(outcome.inputs, inputLoader.stage, restart: restart, node)
            try await NodeStage.noteConverged(on: node)
            await reporter.end(
                .converged,
                report.changedCount == 0 ? "nothing to do" : "done",
                failure: outcome.obstacle ?? warning ?? outcome.inputs.facts.podResolver?.warning(in: config)
            )
        }
        return report
    }

    /// Waits for a kubelet that is new or has new settings, and returns a warning if other machines cannot be told.
    private func checkKubelet(
        _ inputs: NodeInputs,
        _ stage: NodeStage,
        restart: Date?,
        _ node: LiveNode
    ) async throws -> Failure? {
        let canary = canary(inputs, node)
        let isOnTrial = try await canary.isOnTrial()
        guard isOnTrial || stage == .new else { return nil }
        try await KubeletHealth(node: node, http: CurlClient(), clock: ContinuousClock()).wait(
            on: inputs.boot,
            advice: MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts)
        )
        guard isOnTrial else { return nil }
        if let restart { try await canary.awaitReady(since: restart, clock: ContinuousClock()) }
        return try await canary.pass(inputs.config)
    }

    private func canary(_ inputs: NodeInputs, _ node: LiveNode) -> KubeletCanary {
        let registry = LiveNodeRegistry(inputs: inputs, node: node, http: CurlClient())
        return KubeletCanary(boot: inputs.boot, node: node, registry: registry, cloud: inputs.config.facts)
    }

    private func boot(on node: LiveNode) async throws -> BootConfig {
        EgressProxy.current = await MachineProxy.read(on: node, boot: configFile)
        return try await BootConfig(
            from: configFile,
            on: node,
            otherwise: "without a cluster, use `nodeup apply --tasks FILE`"
        )
    }

    private func inputLoader(_ boot: BootConfig, _ store: any StateStore, _ node: LiveNode) async throws -> InputLoader
    {
        InputLoader(
            boot: boot,
            store: store,
            facts: try await NodeFactsProbe.observe(node),
            readerKey: { try await MachineSecrets.key(on: node) },
            now: { Date() },
            machineKey: try await MachineKeyFile(on: node).read(),
            stage: try await NodeStage(on: node),
            isAttended: isAttended
        )
    }

    private func run(
        _ tasks: [any NodeTask],
        of boot: BootConfig,
        undoing undo: UndoRecord,
        on node: LiveNode
    ) async throws -> ListRun {
        try await undo.run(of: tasks, as: Self.list(of: boot.clusterName), on: node).tidying(Self.tidied)
    }
}
