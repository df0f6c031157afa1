// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import Logging
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage
import Turns

/// The steps for static pods.
struct StaticPodSteps {
    /// Withdraws them, and runs before anything that waits for etcd.
    let idle: any Step
    let handover: any Step
    let early: EarlyAPIServerStep
    /// Starts the API server once etcd serves.
    let apiServer: any Step
    /// Start the other pods, and restart all.
    let later: [any Step]

    /// A busy API server takes seconds, but the pipeline has to keep looking after etcd.
    private static let timeouts = Timeouts(connect: .seconds(5), total: .seconds(8), stall: .seconds(8))

    init(
        of run: Run,
        reporter: Reporter,
        etcd: [EtcdPlace],
        recess: AddressSuspension,
        outage: OutageRecord,
        discovery: DiscoveryStep,
        waking pipeline: WakeSignal
    ) {
        let nodeState = NodeState(node: run.node)
        let api = LocalAPIServer(nodeState: nodeState, http: run.http, timeouts: Self.timeouts)
        var pods = StaticPods(node: run.node, now: { Date() })
        pods.log = { run.log.info("\($0)") }
        pods.didHandOver = { pipeline.wake(HandoverStep.name) }
        let elapsed = run.clock.stopwatch()
        let restart = APIServerRestart(now: elapsed)
        func turn(_ subject: RestartTurn.Subject) -> RestartTurn {
            RestartTurn(
                subject: subject,
                turn: run.controlPlaneTurn(),
                identity: run.boot.instance,
                address: run.boot.address,
                api: api,
                machines: { try await nodeState.controlPlaneCount() }
            )
        }
        let sandboxImage = SandboxImage(pods: pods) {
            let config = try await nodeState.inputs().config
            guard config.containerRuntime == .containerd else { return nil }
            return config.sandboxImage(in: try KubernetesRelease(config.kubernetesVersion))
        }
        let logs = PodLogs(node: run.node) {
            let declared = try await nodeState.inputs().config.kubeletConfiguration?["podLogsDir"]?.string
            return declared.map { FilePath($0) } ?? PodLogs.standard
        }
        let recovery = PodRecovery(
            pods: pods,
            logs: logs,
            boot: run.boot,
            now: elapsed,
            cloud: { try await nodeState.inputs().config.facts },
            isAlone: { try await nodeState.controlPlaneCount() == 1 },
            writes: { await api.probeWrites() },
            reachesAPI: { await run.controlPlaneTurn().api.answers(about: run.boot.instance) }
        )
        let leadership = LeadershipTrial(
            api: api,
            hostname: { try await run.node.sysctl("kernel.hostname") ?? run.boot.instance },
            date: { Date() },
            now: elapsed
        )
        let etcdServes: @Sendable () async -> Bool = {
            for place in etcd where await !place.serves() { return false }
            return true
        }
        idle = IdlePodsStep(
            api: LocalAPIServer(nodeState: nodeState, http: run.http, timeouts: KubeLeases.timeouts),
            pods: pods,
            etcdServes: etcdServes,
            now: elapsed,
            sees: { try await outage.note(isReady: $0) }
        )
        handover = HandoverStep(pods: pods, logs: logs)
        early = EarlyAPIServerStep(nodeState: nodeState, pods: pods)
        apiServer = APIServerStep(
            api: api,
            pods: pods,
            restart: restart,
            sandboxImage: sandboxImage,
            recovery: recovery,
            etcdServes: etcdServes,
            mendingInterval: .seconds(2),
            overlaps: {
                try await KubernetesRelease(nodeState.inputs().config.kubernetesVersion).startsPodsWithoutAPI
            }
        )
        later = [
            APIServerRestartStep(
                api: api,
                pods: pods,
                restart: restart,
                turn: turn(.apiServer),
                recess: recess,
                recovery: recovery,
                runs: { [pods] generation in
                    // If this fails, that step reports it and tries again.
                    try? await discovery.noteServing(
                        minor: pods.handed(NodePaths.apiServerManifest)?.manifest.servedMinor
                    )
                    await reporter.runs(generation: generation, .apiServer)
                }
            ),
            FirstNodeStep(nodeState: nodeState, api: api, pods: pods),
            ManifestsStep(pods: pods),
            ControllerRestartStep(
                api: api,
                pods: pods,
                turn: turn(.controllers),
                recovery: recovery,
                leadership: leadership,
                runs: { await reporter.runs(generation: $0, .controllers) }
            ),
        ]
    }
}
