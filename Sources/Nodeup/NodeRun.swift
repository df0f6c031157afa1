// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import HTTP
import KnownPlatforms
import NodeAPI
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
        if try await NodeupUpgrade(node: node).due(for: outcome.inputs.config) != nil {
            Console.error("nodeup: besides these tasks, it will replace itself with the generation's nodeup")
        }
        let tasks = try NodeGraph.tasks(for: outcome.inputs)
        return try await InputsRun.list(tasks, of: boot, undoing: UndoRecord.read(on: node), on: node).plan(request)
    }

    /// Converges the machine, and reports to the store from the start.
    func converge(_ request: ListRun.Request, options: ConvergeOptions) async throws -> RunResult {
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
        let result: RunResult = try await publisher.accompany(on: ContinuousClock()) {
            do {
                let run = InputsRun(node: node, store: store, reporter: reporter, request: request, options: options)
                let result = try await converge(boot, with: run)
                if result.failure == nil || result.isRolledBack { try await NodeStage.noteConverged(on: node) }
                await reporter.note(try await NodeupUpgrade(node: node).installed())
                let phase: AgentPhase = result.failure == nil ? .converged : .failed
                await reporter.end(
                    phase,
                    result.activity,
                    failure: result.failure ?? result.warning,
                    health: result.health
                )
                return result
            } catch {
                let failure =
                    error as? Failure ?? Failure(.permanent, code: "unexpected", "nodeup stopped", cause: error)
                await reporter.end(.failed, "stopped", failure: failure)
                throw failure
            }
        }
        if result.failure == nil { try await warmStart?.noteConverged() }
        return result
    }

    private func converge(_ boot: BootConfig, with run: InputsRun) async throws -> RunResult {
        var run = run
        let node = run.node
        let start = ContinuousClock.now
        await run.reporter.recall()
        await run.reporter.enter(.acquiring, "reading \(boot.store)")
        let loader = try await inputLoader(boot, run.store, node)
        let sealed = try await SealedInputs.read(from: node)
        var outcome = try await loader.run(sealed: sealed, clock: ContinuousClock())
        try loader.checkMachineKey()
        if sealed == nil, let note = try await ImageCheck(node: node).admit(to: outcome.inputs.config, isHurried: true)
        {
            Console.error("nodeup: \(note)")
            run.baked = try await ImageReceipt.read(on: node)?.assets ?? [:]
        }
        // Whoever has seen a plan gets just its tasks.
        let mayDefer = !isAttended && run.request.expected == nil
        run.isFirstBoot = sealed == nil && loader.stage == .new && mayDefer
        // A first run that is retried has sealed its inputs already.
        let startsPackages = loader.stage == .new && mayDefer
        // In doubt, this run installs them itself.
        let arePackagesUnderWay = run.isFirstBoot ? false : (try? await DeferredPackages.isUnderWay(on: node)) == true
        run.defersPackages = startsPackages || mayDefer && arePackagesUnderWay

        let former = sealed?.boot == boot ? sealed : nil
        let trial = SettingsTrial(of: outcome.inputs, after: former?.config, with: run)
        var fallback = try await Fallback.read(on: node)
        let offered = outcome.deferred ?? outcome.inputs.followed.number
        if let fallback, fallback.rollback?.generation == offered, !isAttended || outcome.obstacle != nil {
            return try await trial.rollBack(outcome.inputs, to: fallback)
        }
        var situation = ChangeGate.Situation(
            stage: loader.stage,
            isOnTrial: fallback.map { $0.rollback == nil } ?? false
        )
        let isUnconfirmed = try await trial.upgrade.isUnconfirmed()
        // A new nodeup goes on in the turn of its predecessor.
        situation.isUrged = isAttended || isUnconfirmed && former?.followed.number == offered
        let hasReadStore = outcome.obstacle == nil || outcome.deferred != nil
        if loader.stage != .new, outcome.obstacle == nil {
            situation.needsNodeup = try await trial.upgrade.due(for: outcome.inputs.config) != nil
        }
        outcome = try await admit(outcome, after: former, situation, by: trial.gate, from: loader)
        if let obstacle = outcome.obstacle {
            Console.error(ErrorReport(obstacle).text(usage: nil))
            await run.reporter.warn(obstacle)
        }

        let inputs = outcome.inputs
        // As for kubelet's settings, an operator's run asks for another trial.
        if isAttended, try await node.status(of: NodePaths.failedManifests) != nil {
            try await node.remove(NodePaths.failedManifests)
        }
        if fallback == nil, let former, loader.stage != .new {
            let isChange = former.config.trialSettings != inputs.config.trialSettings || situation.needsNodeup
            if isUnconfirmed || isChange && outcome.obstacle == nil {
                // A trial that has begun goes on without another turn, so it must not begin with a failed download.
                try await run.download(inputs)
                fallback = try await trial.fallback(to: former, stage: loader.stage)
            }
        }
        if fallback?.rollback != nil, outcome.obstacle == nil { try await run.download(inputs) }
        var result: RunResult
        if let fallback, fallback.rollback == nil || outcome.obstacle == nil {
            let areCurrent = isUnconfirmed ? hasReadStore : outcome.obstacle == nil && run.request.expected == nil
            result = try await trial.run(inputs, keeping: fallback, areCurrent: areCurrent)
        } else {
            await run.reporter.note(fallback)
            result = RunResult(try await run.apply(inputs), of: inputs)
            if result.failure == nil {
                try await check(&result, of: inputs, at: loader.stage, by: trial)
                if outcome.obstacle?.code != TrialCode.waiting { result.warning = try await trial.gate.settle() }
            }
            if result.failure == nil, startsPackages, !arePackagesUnderWay {
                let limit = DeferredPackages.runLimit - start.duration(to: ContinuousClock.now)
                result = try await installLastPackages(of: inputs, with: run, waitingUpTo: limit) ?? result
            }
        }
        result.warning = outcome.obstacle ?? result.warning
        if result.warning == nil, try await trial.upgrade.due(for: inputs.config) != nil {
            result.warning = Failure(
                .waiting,
                code: TrialCode.waiting,
                "\(boot.instance) has yet to upgrade its nodeup",
                hint: "it does so by itself when it is its turn"
            )
        }
        result.warning = result.warning ?? inputs.facts.podResolver?.warning(in: inputs.config)
        return result
    }

    /// Leaves the packages to their unit; if that fails, an ordinary run installs them, or returns why it cannot.
    private func installLastPackages(
        of inputs: NodeInputs,
        with run: InputsRun,
        waitingUpTo limit: Duration
    ) async throws -> RunResult? {
        let packages = try DeferredPackages(of: inputs, on: run.node, clock: ContinuousClock())
        if try await packages.delegate(with: SubprocessRunner(), waitingUpTo: limit) { return nil }
        var run = run
        run.isFirstBoot = false
        run.defersPackages = false
        let result = RunResult(try await run.apply(inputs), of: inputs)
        return result.failure == nil ? nil : result
    }

    /// Keeps the former inputs until it is this machine's turn, or if the new ones' proxy does not work.
    private func admit(
        _ outcome: InputLoader.Outcome,
        after former: NodeInputs?,
        _ situation: ChangeGate.Situation,
        by gate: ChangeGate,
        from loader: InputLoader
    ) async throws -> InputLoader.Outcome {
        var outcome = outcome
        if let former, loader.stage != .new {
            switch try await gate.admit(outcome.inputs, after: former.config, situation) {
            case .proceeds: break
            case .waits(let reason): outcome = .init(inputs: former, obstacle: reason)
            case .takesKeys(let reason):
                var inputs = Fallback(to: former, earlierSymptoms: []).restored(in: outcome.inputs)
                // A new protokube may be the remedy, if this one is down or no other control plane could serve.
                if let etcd = former.config.controlPlane?.etcdClusters.first,
                    try await gate.node.unit(named: NodeupService.protokube).active != "active"
                        || etcd.members.count < 3
                {
                    inputs.config.assets["protokube"] = outcome.inputs.config.assets["protokube"]
                }
                outcome = .init(inputs: inputs, obstacle: reason)
            }
        }
        let refusal = await MachineProxy.change(
            from: EgressProxy.current,
            to: outcome.inputs.config.egressProxy,
            use: { EgressProxy.current = $0 },
            readStore: { _ = try await loader.store.read(ClusterLayout(clusterName: loader.boot.clusterName).head()) }
        )
        guard let refusal else { return outcome }
        guard let former else { throw refusal }
        return .init(inputs: former, obstacle: refusal)
    }

    /// Without new settings, only an operator waits for the verdict; otherwise `nodeup monitor` gives it.
    private func check(
        _ result: inout RunResult,
        of inputs: NodeInputs,
        at stage: NodeStage,
        by trial: SettingsTrial
    ) async throws {
        let last = await trial.reporter.health
        let hasRestarted = result.report?.tasks.contains { $0.changed && $0.id.name.hasPrefix("service:") } == true
        let isStillValid = stage == .serving && (!hasRestarted || last?.verdict == .failed)
        result.health = (isStillValid ? last : nil) ?? HealthReport(.unknown)
        if stage == .new {
            let advice = MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts)
            try await KubeletHealth(node: trial.node, http: CurlClient(), clock: trial.clock).wait(
                on: inputs.boot,
                advice: advice
            )
            try await ImageCheck(node: trial.node).verifyRest(for: inputs.config)
        } else if isAttended, try await !trial.node.isInMachineNetwork() {
            Console.error("nodeup: warning: from another network namespace, it cannot check whether the machine works")
        } else if isAttended {
            var check = HealthCheck(try trial.context(inputs))
            let diagnosis = try await check.settle(on: trial.node, clock: trial.clock, until: \.pending.isEmpty)
            result.health = diagnosis.report
            result.isUndecided = !diagnosis.pending.isEmpty
        }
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
}
