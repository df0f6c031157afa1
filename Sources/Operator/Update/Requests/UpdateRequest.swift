// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import StateStore

/// What an operator asks an update to do.
package struct UpdateRequest: Sendable {
    /// Where the specs to publish come from.
    enum Source: Sendable {
        /// Those in the store.
        case specs
        /// Those in the store, apart from some groups that stay as they were published.
        case limited(HeldGroups)
        /// New ones, which replace those in the store.
        case edit(DeclarationEdit)
        case revert(PastGeneration)
        /// Those that a recovery has written, with the only specs, keys and secrets that may be signed if they are known.
        case recovery(RecoveredObjects?)
    }

    package let repository: ClusterRepository
    /// The completed and validated specs.
    package let cluster: ResolvedCluster
    let source: Source
    package let options: UpdateOptions

    var past: PastGeneration? { if case .revert(let past) = source { past } else { nil } }
    var edit: DeclarationEdit? { if case .edit(let edit) = source { edit } else { nil } }
    var held: HeldGroups { if case .limited(let held) = source { held } else { HeldGroups() } }
    /// Whether the store has lost the earlier generations and the reports, which machines write again for a new one.
    package var isRecovery: Bool { if case .recovery = source { true } else { false } }

    /// The changes to the specs that were never published and that a revert discards, as lines of a difference.
    package var discardedChanges: [String] { past?.discarded ?? [] }

    /// The same request with other options.
    package func with(_ change: (inout UpdateOptions) -> Void) -> UpdateRequest {
        var changed = options
        change(&changed)
        return UpdateRequest(repository: repository, cluster: cluster, source: source, options: changed)
    }
}

extension UpdateRequest {
    /// Requests that a cluster match the specs that ``ClusterRepository/resolved(_:)`` has returned.
    package init(repository: ClusterRepository, cluster: ResolvedCluster, options: UpdateOptions = UpdateOptions()) {
        self.init(repository: repository, cluster: cluster, source: .specs, options: options)
    }

    /// Requests the publication that ends a recovery.
    package init(
        recovering name: String,
        expecting objects: RecoveredObjects? = nil,
        in repository: ClusterRepository,
        options: UpdateOptions
    ) async throws {
        var accepting = options
        accepting.acceptsRollback = true
        let cluster = try await repository.resolved(name)
        self.init(repository: repository, cluster: cluster, source: .recovery(objects), options: accepting)
    }

    /// Requests that a cluster go back to an earlier generation.
    package init(
        reverting name: String,
        to generation: Int,
        in repository: ClusterRepository,
        options: UpdateOptions = UpdateOptions()
    ) async throws {
        let history = try await repository.generations(of: name).history()
        // A generation also brings back specs that the store has lost.
        if history.isEmpty { _ = try await repository.existing(name) }
        let chosen = try history.generation(generation, of: name)
        var past = try await PastGeneration(chosen)
        if let lock = try await AgentHistory(history).substitute(forAgentsOf: chosen, past.lock) {
            past.keepAgents(of: lock)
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
        self.init(repository: repository, cluster: cluster, source: .revert(past), options: options)
    }
}
