// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore

/// Writes a cluster's address and CA to a kubeconfig, with the user that is asked for.
struct KubeconfigExport {
    let configuration: KubectlConfiguration
    var user: KubectlConfiguration.User
    let lifetime: Duration
    let isInternal: Bool
    /// Who gets the certificate instead of an administrator.
    var identity: UserIdentity?
    /// Whether a template is still to be applied, so that there may be no load balancer yet.
    var precedesResources = false

    func run(for cluster: ResolvedCluster, in repository: ClusterRepository, _ context: CommandContext) async throws {
        if let identity { try configuration.refuseReplacement(by: identity.name, in: cluster.name) }
        let spec = cluster.cluster.spec
        var world = context.world as? RedirectedWorld ?? RedirectedWorld(context.world)
        let isChosen = world.server != nil
        if isInternal, !isChosen {
            world.server = (try await internalHost(of: cluster, in: repository, world), cluster.network.apiPort)
        }
        // kops writes a kubeconfig before any machine runs, which a name in DNS allows.
        if world.server == nil, context.dialect == .kops, spec.dnsZone != nil,
            spec.api?.loadBalancer == nil || precedesResources
        {
            let port = spec.api?.loadBalancer?.passthroughPort ?? cluster.network.apiPort
            world.server = spec.masterPublicName.map { ($0, port) }
        }
        var credentials = try await world.adminCredentials(of: cluster, in: repository, lifetime: lifetime)
        if let pair = try await identity?.issue(in: cluster.name, of: repository, lifetime: lifetime, now: world.now) {
            credentials = credentials.held(by: pair)
        }
        // They may be from a CA that the cluster no longer has.
        CredentialCache(of: cluster.name, environment: world.environment)?.clear()
        // Nobody's kubectl becomes another user's by itself.
        let isOthers = identity != nil && configuration.namedFile == nil
        let isCurrent = !isOthers || configuration.currentContext ?? cluster.name == cluster.name
        try await configuration.set(credentials, as: cluster.name, user: user, isCurrent: isCurrent, clock: world.clock)
        if let file = configuration.namedFile, identity != nil {
            context.console.line("kopslite has written the context \(cluster.name) to \(file)")
        } else if isCurrent {
            context.console.line("kopslite has set your kubectl context to \(cluster.name)")
        } else {
            context.console.line("kopslite has added a context; to use it: kubectl config use-context \(cluster.name)")
        }
        if let identity, case .admin = user {
            let expiry = (world.now + lifetime / .seconds(1)).formatted(.iso8601)
            context.console.line("It signs in as \(identity.name) until \(expiry).")
        }

        if cluster.facts.apiAddress == .perMachine,
            isInternal ? cluster.maintainedZone == nil : spec.api?.loadBalancer == nil && spec.dnsZone == nil,
            !isChosen
        {
            context.console.note(
                "It leads to one control-plane machine, so export it again once that is replaced; with spec.dnsZone or spec.api.loadBalancer it would last."
            )
        }
        if case .unchanged = user {
            context.console.note("No credentials were written; to add some, pass --admin or --user.")
        }
    }

    /// The internal name is in DNS only where control planes keep the zone.
    private func internalHost(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> String {
        if cluster.maintainedZone != nil { return cluster.network.apiHost }
        let machines = try await world.cloud(named: cluster.rules.name, for: repository).inventory(of: cluster.name)
            .machines
        if let machine = machines.first(where: { $0.role == .controlPlane && $0.state == "running" }) {
            return machine.address
        }
        throw Failure(
            .waiting,
            code: "no-control-plane",
            "no control-plane machine of \(cluster.name) runs",
            hint: "see kopslite get instances \(cluster.name)"
        )
    }

    /// Does not wait for the API server's address.
    func runIfPossible(
        for cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        do {
            try await run(for: cluster, in: repository, context)
        } catch let failure as Failure where failure.kind == .waiting {
            context.console.note(
                "warning: no kubeconfig was written: \(failure.message); later, run kopslite export kubeconfig \(cluster.name) --admin"
            )
        }
    }

    /// Waits up to ten minutes for the API server's address, which a new cluster has only once a machine has booted.
    func runWhenPossible(
        for cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let elapsed = context.world.stopwatch()
        var hasSaidSo = false
        while true {
            do {
                return try await run(for: cluster, in: repository, context)
            } catch let failure as Failure where failure.kind == .waiting && elapsed() < .seconds(600) {
                if !hasSaidSo { context.console.note("waiting to write the kubeconfig: \(failure.message)") }
                hasSaidSo = true
                try await context.world.clock.sleep(for: .seconds(1))
            }
        }
    }
}
