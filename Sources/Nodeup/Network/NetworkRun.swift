// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import Synchronization

/// Keeps up the pod network for one version of the machine's inputs.
///
/// Routes change when the table does. Programs are otherwise started only by the check for drift, which brings back
/// what a firewall's reload or a link's restart has removed.
struct NetworkRun {
    let inputs: NodeInputs
    let node: any NodeWriter
    let runner: any CommandRunner
    let clock: any Clock<Duration>
    let say: (String) -> Void
    let paths = PathService()

    static let driftInterval = Duration.seconds(60)
    /// How often it looks whether anything is due.
    static let retryInterval = Duration.seconds(5)
    /// How long nothing may work before the log says why.
    static let grace = Duration.seconds(20)

    /// Runs until the task is cancelled; the routes stay as they are while the API server does not answer.
    func run(client: @escaping @Sendable () async throws -> KubeClient) async {
        guard let pods = IPv4CIDR(inputs.config.network.podCIDR) else {
            let failure = Failure(
                .permanent,
                code: "config-damaged",
                "\(inputs.config.network.podCIDR) is not a network"
            )
            return say(ErrorReport(failure).text(usage: nil))
        }
        let (watch, clock) = (RouteWatch(pods: pods, client: client), clock)
        let (turns, turn) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        // Workers come back over several seconds; control planes are few, and wait for their own server.
        let backoff = Backoff(first: .milliseconds(250), longest: .seconds(inputs.config.role == .node ? 15 : 1))
        let isStale = Flag()
        async let _ = watch.run(on: clock, backoff: backoff) { [turn] in
            isStale.raise()
            turn.yield()
        }
        async let _ = Self.tick(turn, on: clock)
        let elapsed = clock.stopwatch()
        var (routes, last) = (PodRoutes?.none, Attempt?.none)
        var (said, worked) = (String?.none, Duration.zero)
        for await _ in turns {
            if isStale.lower(), let table = watch.table { routes = PodRoutes(table, of: inputs.boot.instance) }
            do {
                // What a reload has removed is thus back before the probes call it a fault.
                if paths.takeLoss() { last?.due = .zero }
                if let routes {
                    last = await attempt(routes, among: pods, after: last, at: elapsed())
                    paths.note(routes)
                }
                if let failure = last?.failure { throw failure }
                if let failure = watch.failure { throw failure }
                if routes != nil, said != "" { say("the routes to the pods of other nodes are up to date") }
                if routes != nil { (said, worked) = ("", elapsed()) }
            } catch {
                // A machine that boots waits for its certificate, its server and its range in turn.
                let report = ErrorReport(error)
                guard elapsed() - worked >= Self.grace, report.code != said else { continue }
                say(report.text(usage: nil))
                said = report.code
            }
        }
    }

    /// What was last made of some routes.
    private struct Attempt {
        var routes: PodRoutes
        /// When everything is checked again.
        var due: Duration
        var failure: (any Error)?
        /// The failures in a row.
        var failures = 0
    }

    /// Applies routes that have changed, and everything if that is due; a lasting failure is retried ever more rarely.
    private func attempt(
        _ routes: PodRoutes,
        among pods: IPv4CIDR,
        after last: Attempt?,
        at now: Duration
    ) async -> Attempt {
        if let last, last.routes == routes, now < last.due { return last }
        let isWhole = last.map { $0.routes.own != routes.own || $0.failure != nil || now >= $0.due } ?? true
        do {
            try await apply(routes, among: pods, isWhole: isWhole)
            return Attempt(routes: routes, due: isWhole ? now + Self.driftInterval : last?.due ?? now)
        } catch {
            let failures = (last?.failures ?? 0) + 1
            let pause = Backoff(first: Self.retryInterval / 2, longest: Self.driftInterval).wait(after: failures)
            return Attempt(routes: routes, due: now + pause, failure: error, failures: failures)
        }
    }

    private static func tick(_ turn: AsyncStream<Void>.Continuation, on clock: any Clock<Duration>) async {
        while (try? await clock.sleep(for: retryInterval)) != nil { turn.yield() }
    }

    private func apply(_ routes: PodRoutes, among pods: IPv4CIDR, isWhole: Bool) async throws {
        var network = PodNetwork(node: node, runner: runner, pods: pods)
        if inputs.config.facts.podRouting == .tunnel, let address = IPv4Address(inputs.boot.address) {
            network.tunnel = PodTunnel(runner: runner, address: address)
        }
        guard isWhole else { return try await network.route(routes.others) }
        network.linkMTU = try await LinkMTU.of(inputs.boot.address, on: node)
        network.declaredMTU = inputs.config.podMTU
        network.runtime = inputs.config.containerRuntime
        // After the upgrade of its package, this service runs before the plugin is there, and no pod would start.
        let hasPlugin = try await node.status(of: PolicyPlugin.path) != nil
        network.enforcesPolicies = inputs.config.enforcesPolicies == true && hasPlugin
        try await network.converge(routes)
    }
}

/// A flag that one task raises and another lowers.
private final class Flag: Sendable {
    private let isRaised = Atomic(false)

    func raise() { isRaised.store(true, ordering: .releasing) }
    /// Returns whether it was raised.
    func lower() -> Bool { isRaised.exchange(false, ordering: .acquiring) }
}
