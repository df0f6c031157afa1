// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore

/// Who is declared to be a member of etcd, according to the newest generation that this machine can read.
///
/// nodeup applies a generation in its own time, and never one that has no place for its machine. Membership concerns
/// the whole cluster, so all machines go by the newest generation: otherwise one would add back a member that another
/// has just removed.
actor DeclaredMembers {
    /// What one generation declares; an etcd cluster that it lacks has no entry.
    private struct Declaration {
        var followed: FollowedGeneration
        var members: [String: [String]]
    }

    /// How often the store is read.
    private static let interval: Duration = .seconds(10)

    private let clusterState: ClusterState
    private let now: @Sendable () -> Duration
    private var newest: Declaration?
    private var asked: Duration?

    init(clusterState: ClusterState, now: @escaping @Sendable () -> Duration) {
        self.clusterState = clusterState
        self.now = now
    }

    /// The members of an etcd cluster and the generation that declares them: the sealed one if no newer one can be
    /// read.
    func members(of etcd: EtcdClusterConfig, after inputs: NodeInputs) async -> (names: [String], generation: Int) {
        let now = now()
        if asked.map({ now - $0 >= Self.interval }) ?? true {
            asked = now
            do { newest = try await declaration(after: inputs) ?? newest } catch {
                // The last result stays, and the add-ons' step reports a generation that cannot be read.
            }
        }
        guard let newest, newest.followed.number > inputs.followed.number, let names = newest.members[etcd.name] else {
            return (etcd.members, inputs.followed.number)
        }
        return (names, newest.followed.number)
    }

    private func declaration(after inputs: NodeInputs) async throws -> Declaration? {
        let last = newest.flatMap { $0.followed.number > inputs.followed.number ? $0.followed : nil } ?? inputs.followed
        let generation = try await clusterState.generation(after: last)
        guard generation.number > last.number else { return nil }
        let name = "nodes/\(inputs.config.instanceGroup).json"
        guard generation.manifest.objects[name] != nil else {
            // Without its instance group the machine has no member, whoever the other members are.
            let clusters = inputs.config.controlPlane?.etcdClusters ?? []
            return Declaration(
                followed: generation.followed,
                members: Dictionary(uniqueKeysWithValues: clusters.map { ($0.name, []) })
            )
        }
        let bytes = try await clusterState.object(name, of: generation)
        let config = try JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
        let clusters = config.controlPlane?.etcdClusters ?? []
        return Declaration(
            followed: generation.followed,
            members: Dictionary(uniqueKeysWithValues: clusters.map { ($0.name, $0.members) })
        )
    }
}
