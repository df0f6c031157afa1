// SPDX-License-Identifier: Apache-2.0
package import Clouds
public import ClusterAPI
public import ClusterState
import StateStore

/// An update of a cluster.
public struct UpdateRequest: Sendable {
    /// Where the specs are.
    var repository: ClusterRepository
    /// The completed and validated specs.
    package internal(set) var cluster: ResolvedCluster
    /// Whether to publish the changes without managing machines.
    public var leavesMachines = false
    /// Who creates the resources on AWS; `nil` for this program.
    package var cloudTarget: CloudTarget?
    /// The generation to revert to; `nil` for none.
    var past: PastGeneration?
    /// New specs that replace those in the store; `nil` for none.
    var edit: DeclarationEdit?
    var held = HeldGroups()
    /// Whether the plan is for others to read, and so shows only the values that a ``ValueAllowlist`` does.
    package var withholdsFreeText = false
    /// Whether it is a step of a takeover from kops, during whose switch no other update may run.
    package var isOfTakeover = false
    /// Whether machines are deleted without a drain or a look at their local volumes.
    public var isCloudOnly = false
    /// Whether a group may shrink while the API does not answer, if the termination handler drains it, as with kops.
    package var reliesOnTerminationHandler = false
    /// Whether the plan is only shown, which takes no permission to carry it out.
    package var isPreview = false
    /// Whether adding and removing workers is left to a ``RollingUpdate``, which does so after the control plane.
    public var defersWorkers = false
    /// Whether to publish files whose digests have changed in the file repository, or that nobody else confirms.
    public var acceptsNewDigests = false
    /// Limits that to the files that a refusal has shown, by the digest that it gave for all of them.
    public var expectedDigests: String?
    /// The ``UpdatePlan/digest`` of the only plan that may be applied; `nil` for any.
    public var expectedPlan: String?
    /// Whether to publish specs, secrets and keys that come from an older copy of the store.
    public var acceptsRollback = false
    /// Whether to publish an older minor release of Kubernetes than the control plane has run.
    public var allowsDowngrade = false

    /// Whether the generation waits for no turn, wave, drain or paused update; one is then published even without changes.
    package var isUrgent = false
    /// Whether machines take the generation without asking its programs first; one is then published unless the current one says so.
    package var skipsPreflight = false
    /// Whether to change the minor release although ``RemovedSettings`` says that a component will not start.
    package var allowsRemovedSettings = false
    /// Whether the store has lost the earlier generations and the reports, which machines write again for a new one.
    package var isRecovery = false
    /// The only specs, keys and secrets that may be signed; `nil` for those in the store.
    package var recovered: RecoveredObjects?
    /// The command line for which this is a rehearsal in memory, and which a refusal therefore has to name.
    package var rehearsed: String?

    /// The changes to the specs that were never published and that a revert discards, as lines of a difference.
    public var discardedChanges: [String] { past?.discarded ?? [] }

    /// Requests that a cluster match the specs that ``ClusterRepository/resolved(_:)`` has returned.
    public init(repository: ClusterRepository, cluster: ResolvedCluster) {
        self.repository = repository
        self.cluster = cluster
    }

    /// Requests the publication that ends a recovery.
    package init(recovering name: String, in repository: ClusterRepository) async throws {
        self.init(repository: repository, cluster: try await repository.resolved(name))
        acceptsRollback = true
        isRecovery = true
    }

    /// Requests that a cluster go back to an earlier generation.
    public init(reverting name: String, to generation: Int, in repository: ClusterRepository) async throws {
        let history = try await repository.generations(of: name).history()
        // A generation also brings back specs that the store has lost.
        if history.isEmpty { _ = try await repository.existing(name) }
        let chosen = try history.generation(generation, of: name)
        var past = try await PastGeneration(chosen)
        // A damaged current generation must not stand in the way of a revert.
        if try await chosen.predatesTurns, let current = history.first, (try? await current.predatesTurns) == false {
            past.keepAgents(of: try await PastGeneration(current).lock)
        }
        let cluster: ResolvedCluster
        do {
            cluster = try await repository.withHosts(past.resolved(name, beside: repository))
        } catch let refusal as InvalidCluster {
            throw CommandFailure(
                reasons: CommandFailure.lines(of: refusal),
                details: [
                    "this release refuses the specs of generation \(generation); choose another one, or edit the specs"
                ]
            )
        }
        try await past.compare(with: repository, name, since: history)
        self.init(repository: repository, cluster: cluster)
        self.past = past
    }
}
