// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeBuilders
import NodeOS
import Synchronization
import SystemPackage

/// Makes rounds of probes on this machine, among the routes that were last applied.
final class PathService: Sendable {
    private let routes = Mutex<PodRoutes?>(nil)
    private let hasNewLoss = Atomic(false)

    /// Whether another path has begun to lose packets since the last call.
    func takeLoss() -> Bool { hasNewLoss.exchange(false, ordering: .relaxed) }

    func note(_ applied: PodRoutes) { routes.withLock { $0 = applied } }

    /// Runs until the task is cancelled.
    func run(of inputs: NodeInputs, on node: LiveNode, in namespace: NetworkNamespace?) async throws {
        let runner = SubprocessRunner()
        var run = PathRun(
            of: inputs,
            through: ProbePort(in: namespace, node: node, runner: runner),
            node: node,
            causes: PathCauses(of: inputs, node: node, runner: runner)
        ) { try await inputs.apiClient(on: node, http: CurlClient(), timeouts: ProbeContext.timeouts) }
        while true {
            var pause = PathTiming.round / 4
            do {
                if let routes = routes.withLock({ $0 }) {
                    let isChanging = try RunLock.look(below: "/").isHeld
                    let losses = run.losses
                    pause = try await run.round(among: routes, isChanging: isChanging, at: .sinceBoot)
                    if run.losses > losses { hasNewLoss.store(true, ordering: .relaxed) }
                }
            } catch {
                Console.warn(error)
                pause = .seconds(60)
            }
            try await ContinuousClock().sleep(for: pause)
        }
    }
}
