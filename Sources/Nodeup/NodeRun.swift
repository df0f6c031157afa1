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
        let sealed = try await SealedInputs.read(from: node)
        let loader = try await inputLoader(boot, try openStore(boot.store), node)
        var outcome = try await loader.run(sealed: sealed, clock: ContinuousClock())
        if let sealed, sealed.boot == boot, loader.stage != .new,
            let change = DisruptiveChange(from: sealed.config, to: outcome.inputs.config), case .replacement = change
        {
            outcome = .init(
                inputs: sealed.preloadingProxy(of: outcome.inputs),
                obstacle: change.failure(of: outcome.inputs)
            )
        }
        if let obstacle = outcome.obstacle { Console.error(ErrorReport(obstacle).text(usage: nil)) }
        if try await NodeupUpgrade(node: node).due(for: outcome.inputs.config) != nil {
            Console.error("nodeup: besides these tasks, it will replace itself with the generation's nodeup")
        }
        return try await Self.plan(outcome.inputs, request, on: node)
    }

    /// What a run with some inputs would change.
    static func plan(_ inputs: NodeInputs, _ request: ListRun.Request, on node: any NodeWriter) async throws -> Plan {
        let boot = inputs.boot
        let tasks = try NodeGraph.tasks(for: inputs)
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
        await RenewalKey.provide(on: node)
        let publisher = try StatusPublisher(
            of: boot,
            to: AuthenticatedStore(store, keys: MachineKeyFile(on: node)),
            spacing: .milliseconds(Int.random(in: 5000...10000)),
            ended: { await StatusPublisher.note(isWritten: $0, on: node) }
        )
        let reporter = StatusReporter(boot: boot, node: node, now: { Date() }, publish: { publisher.publish($0) })
        await reporter.note(booted: BootTime.of(node, now: Date()), as: try await node.bootID())
        let result: RunResult = try await publisher.accompany(on: ContinuousClock()) {
            do {
                let run = InputsRun(node: node, store: store, reporter: reporter, request: request, options: options)
                let result = try await converge(boot, with: run)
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
        // Whoever has seen a plan gets just its tasks.
        if request.expected == nil, let config = try await SealedInputs.read(from: node)?.config {
            await PolicyPackage.request(for: config, on: node, with: SubprocessRunner())
        }
        if result.failure == nil { try await warmStart?.noteConverged() }
        return result
    }

    /// A newer generation takes the place of one whose trial or downloads it has ended.
    func converge(
        _ boot: BootConfig,
        with run: InputsRun,
        makeTrial: SettingsTrial.Maker = SettingsTrial.init
    ) async throws -> RunResult {
        await run.reporter.recall()
        var tried = 0
        while true {
            let loader = try await inputLoader(boot, run.store, run.node, now: run.options.now)
            let result: RunResult
            // Once it has been a node, its pods run however this ends.
            do {
                result = try await GenerationRun(with: loader, run, isAttended: isAttended)
                    .converge(after: tried, makeTrial: makeTrial)
            } catch let error where loader.stage != .new {
                try? await NodeStage.noteConverged(on: run.node)
                throw error
            }
            if loader.stage != .new || result.failure == nil { try await NodeStage.noteConverged(on: run.node) }
            guard let successor = result.successor else { return try await result.naming(leftOn: run.node) }
            tried = successor
        }
    }

    private func boot(on node: LiveNode) async throws -> BootConfig {
        EgressProxy.current = await MachineProxy.read(on: node, boot: configFile)
        let boot = try await BootConfig(
            from: configFile,
            on: node,
            otherwise: "without a cluster, use `nodeup apply --tasks FILE`"
        )
        try await MachineTrust(node: node).start(with: boot.trustBundle)
        return boot
    }

    private func inputLoader(
        _ boot: BootConfig,
        _ store: any StateStore,
        _ node: any NodeReader,
        now: @escaping @Sendable () -> Date = { Date() }
    ) async throws -> InputLoader {
        InputLoader(
            boot: boot,
            store: store,
            facts: try await NodeFactsProbe.observe(node),
            readerKey: { try await MachineSecrets.key(on: node) },
            now: now,
            machineKey: try await MachineKeyFile(on: node).read(),
            stage: try await NodeStage(on: node)
        )
    }
}
