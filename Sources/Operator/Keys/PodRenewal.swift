// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Eviction
import Foundation
import KubeAPI
import PKI
import StateStore

/// Restarts the pods that hold up the next step in the rotation of a key.
///
/// kops' procedure counts on its rolling update for that, which replaces every machine and so every pod.
package struct PodRenewal {
    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let world: any World

    /// How long a workload's other pods get to become ready before the next one goes anyway, as far as its budget allows.
    private static let patience = Duration.seconds(120)
    /// How long nothing may happen.
    private static let limit = Duration.seconds(900)

    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) {
        (self.cluster, self.repository, self.world) = (cluster, repository, world)
    }

    /// Evicts them, one of each workload at a time, and tells of each; a pod without a controller stays.
    package func run(telling tell: (String) -> Void) async throws {
        let published = try await CurrentConfiguration(of: cluster.name, in: repository)?.nodes.values.first {
            $0.role == .controlPlane
        }
        let trusted = (published?.trustedPairs ?? [:]).filter { $0.value.count > 1 }
        guard trusted[KeysetName.kubernetes] ?? trusted[KeysetName.serviceAccount] != nil else { return }
        let api = try await world.kubeAPI(of: cluster, in: repository)
        let stale = try await distrusting(trusted[KeysetName.kubernetes] ?? [], api) + withOldTokens(api)
        let pods = stale.filter { !DrainedPod(object: $0).hasNoController }
        let eviction = PodEviction(get: { try await api.get($0) }, create: { try await api.create($0, in: $1) })
        let (uids, owners) = (Set(pods.map(Self.uid)), Set(pods.map(Self.owner)))
        let wait = Wait(on: world.clock)
        var moved: [String: Duration] = [:]
        while !uids.isEmpty {
            var reasons: [String] = []
            let workloads = Dictionary(
                grouping: try await api.items(at: "/api/v1/pods").filter(\.isLivePodOrLeaving),
                by: Self.owner
            )
            for (owner, all) in workloads.sorted(by: { $0.key < $1.key }) where owners.contains(owner) {
                let left = all.filter { uids.contains(Self.uid(of: $0)) && !$0.isLeaving }
                let busy = all.first { $0.isLeaving || !$0.isReady && !uids.contains(Self.uid(of: $0)) }
                if let busy, wait.elapsed() - moved[owner, default: .zero] < Self.patience {
                    reasons.append("the pod \(Self.name(of: busy)) is not ready")
                } else if let next = left.first(where: { !$0.isReady }) ?? left.first {
                    let refusal = try await eviction.evict(pod: next)
                    reasons.append(
                        "the pod \(Self.name(of: next)) " + (refusal.map { "cannot be evicted: \($0)" } ?? "is ending")
                    )
                    guard refusal == nil else { continue }
                    moved[owner] = wait.elapsed()
                    tell("Restarting the pod \(Self.name(of: next)), which has an old key.")
                }
            }
            guard let reason = reasons.first else { return }
            guard wait.elapsed() - (moved.values.max() ?? .zero) < Self.limit else {
                throw CommandFailure(
                    reason,
                    remedy: "let it leave, for example by relaxing its PodDisruptionBudget, and run this again"
                )
            }
            try await wait.pause(for: .seconds(2), because: reason)
        }
    }

    /// The pods that lack the newest published authority, while that does not sign yet.
    private func distrusting(_ published: [String], _ api: any KubernetesAPI) async throws -> [JSONValue] {
        let (change, keyset) = try await keyset(KeysetName.kubernetes)
        guard let id = try await change.neighbours().newer.last(where: published.contains),
            let pair = keyset.pairs.first(where: { $0.id == id })
        else { return [] }
        let wait = Wait(on: world.clock)
        while true {
            let trust = try await PodTrust(in: pair.certificate, by: api)
            guard let namespace = trust.behind.first else { return trust.stale }
            let reason = "the namespace \(namespace) does not have the certificate of keypair \(id) yet"
            guard wait.elapsed() < Self.patience else {
                throw CommandFailure(reason, remedy: "check the controller manager, and run this again")
            }
            try await wait.pause(for: .seconds(2), because: reason)
        }
    }

    /// The pods whose tokens an older key may have signed, once its successor is published.
    private func withOldTokens(_ api: any KubernetesAPI) async throws -> [JSONValue] {
        let (change, keyset) = try await keyset(KeysetName.serviceAccount)
        guard let id = try await change.neighbours().older.last, let pair = keyset.pairs.first(where: { $0.id == id }),
            let since = try await change.signing(since: keyset.primary)
        else { return [] }
        return try await TokenUse(of: pair, signingNoMoreSince: since, by: api, now: world.now).stale
    }

    private func keyset(_ name: String) async throws -> (KeysetChange, Keyset) {
        let keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        return (KeysetChange(name, of: cluster, in: repository, now: world.now), keyset)
    }

    private static func uid(of pod: JSONValue) -> String { pod["metadata"]?["uid"]?.string ?? name(of: pod) }
    private static func name(of pod: JSONValue) -> String { "\(DrainedPod(object: pod).namespace)/\(pod.objectName)" }
    private static func owner(of pod: JSONValue) -> String {
        let owner = pod["metadata"]?["ownerReferences"]?.array?.first
        return "\(DrainedPod(object: pod).namespace)/\(owner?["kind"]?.string ?? "")/\(owner?["name"]?.string ?? "")"
    }
}

extension JSONValue {
    fileprivate var isLeaving: Bool { self["metadata"]?["deletionTimestamp"]?.string != nil }
    fileprivate var isLivePodOrLeaving: Bool { isLivePod || isLeaving }
}
