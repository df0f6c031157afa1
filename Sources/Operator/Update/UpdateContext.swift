// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import Keys
import Machines
import StateStore

/// What the parts of one update work on.
struct UpdateContext: Sendable {
    @Indirect private(set) var request: UpdateRequest
    let cloud: any Cloud
    let world: any World
    /// One time for everything that the update writes.
    let now: Date
    /// The request's cluster, with what the planning has found out about it so far.
    var cluster: ResolvedCluster
    /// The request's repository, or the view of it that the planning checks.
    var repository: ClusterRepository

    /// Reads nothing; throws if the cluster's cloud is not supported.
    init(_ request: UpdateRequest, in world: any World) throws {
        self.request = request
        self.world = world
        cloud = try world.cloud(for: request)
        now = world.now
        cluster = request.cluster
        repository = request.repository
    }

    /// The same update without what has been found out.
    var asRequested: UpdateContext {
        var context = self
        context.cluster = request.cluster
        context.repository = request.repository
        return context
    }
}

/// One job within an update.
protocol UpdatePart: Sendable {
    var context: UpdateContext { get }
}

extension UpdatePart {
    var request: UpdateRequest { context.request }
    var options: UpdateOptions { request.options }
    var cluster: ResolvedCluster { context.cluster }
    var repository: ClusterRepository { context.repository }
    var store: any StateStore { repository.store }
    var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }
    var cloud: any Cloud { context.cloud }
    var world: any World { context.world }
    var now: Date { context.now }
    var provisioner: KeyProvisioner { KeyProvisioner(repository: repository, cluster: cluster, now: now) }

    var commands: UpdateCommands {
        UpdateCommands(
            clusterName: cluster.name,
            leavesMachines: options.leavesMachines,
            template: options.cloudTarget?.options ?? "",
            past: request.past?.number,
            deletedGroups: request.edit?.deletedGroups.sorted() ?? [],
            overrides: [
                "--accept-new-digests": options.acceptsNewDigests,
                "--accept-rollback": options.acceptsRollback, "--allow-downgrade": options.allowsDowngrade,
                Urgency.option: options.isUrgent, "--skip-preflight": options.skipsSettingsCheck,
                "--allow-removed-settings": options.allowsRemovedSettings, "--cloudonly": options.isCloudOnly,
            ].filter(\.value).keys.sorted() + (options.expectedDigests.map { ["--expect-digests \($0)"] } ?? []),
            rehearsed: options.rehearsed
        )
    }

    func kubeAPI() async throws -> any KubernetesAPI { try await world.kubeAPI(of: cluster, in: repository) }

    /// Asks Kubernetes without waiting long, since the update may be what mends it.
    func answer<Value: Sendable>(
        _ question: @escaping @Sendable (any KubernetesAPI) async throws -> Value
    ) async -> Result<Value, any Error> {
        let asking = Task { try await question(kubeAPI()) }
        let timer = Task {
            // One silent address of several takes five seconds of this.
            try await Task.sleep(for: .seconds(8))
            asking.cancel()
        }
        defer { timer.cancel() }
        return await asking.result.mapError { asking.isCancelled ? CommandFailure("it has not answered in time") : $0 }
    }

    func machines(_ lock: AssetLock, _ keyring: Keyring?) -> MachineRenderer {
        MachineRenderer(cluster, lock, keyring, in: repository, world)
    }
}

extension World {
    func cloud(for request: UpdateRequest) throws -> any Cloud {
        let (cluster, options) = (request.cluster, request.options)
        var context = context(for: request.repository)
        context.target = options.cloudTarget ?? .direct
        if let feature = context.target.feature, !cluster.rules.has(feature) {
            throw CommandFailure(
                "--target \(context.target.name) is only for \(request.repository.providers.rules.titles(with: feature))"
                    + (cluster.launcher.objectionToTemplates.map { "; on \(cluster.rules.title), \($0)" } ?? ""),
                remedy: "remove it"
            )
        }
        context.place =
            CloudPlace(of: cluster.cluster.spec, by: cluster.rules)
            ?? CloudPlace(region: "", settings: cluster.cluster.spec.cloudSettings)
        context.takeover = cluster.takeover.map { _ in CloudTakeover(of: cluster.cluster) }
        // A plan that is only for others to read takes no permission to write.
        (context.checksAccount, context.isPreview) = (!options.withholdsFreeText, options.isPreview)
        return try cloud(named: cluster.rules.name, among: request.repository.providers, in: context)
    }
}
