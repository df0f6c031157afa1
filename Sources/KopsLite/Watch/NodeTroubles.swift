// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import Machines

/// Asks the API server which machines do not work, since one that is cut off cannot say so in the store.
struct NodeTroubles {
    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let context: CommandContext
    private let elapsed: () -> Duration
    private var api: (any KubernetesAPI)?
    private var known: [String: NodeTrouble] = [:]
    private var due = Duration.zero
    private var hasWarned = false

    init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ context: CommandContext) {
        (self.cluster, self.repository, self.context) = (cluster, repository, context)
        elapsed = context.world.stopwatch()
    }

    /// The troubles by machine.
    ///
    /// A long list or a silent server is asked less often; while it is silent, what it has last said stands.
    mutating func current() async throws -> [String: NodeTrouble] {
        let start = elapsed()
        guard start >= due else { return known }
        do {
            if api == nil { api = try await context.world.kubeAPI(of: cluster, in: repository) }
            let nodes = try await api?.items(at: "/api/v1/nodes", keeping: ObservedFields.node) ?? []
            known = nodes.reduce(into: [:]) { $0[$1.objectName] = NodeTrouble(of: $1) }
            due = elapsed() + min((elapsed() - start) * 20, .seconds(30))
        } catch let error where !(error is CancellationError) {
            let warning = "warning: the Nodes cannot be read, so a machine may be cut off unnoticed"
            if !hasWarned { context.console.note("\(warning): \(CommandFailure.reason(of: error))") }
            // The address may have moved, or the client's certificate may have ended.
            (api, hasWarned, due) = (nil, true, elapsed() + .seconds(15))
        }
        return known
    }
}
