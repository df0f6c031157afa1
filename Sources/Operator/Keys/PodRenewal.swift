// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Core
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

    /// How long the controller manager gets to hand out a certificate.
    private static let patience = Duration.seconds(120)
    /// How long no pod may leave, as in a drain.
    private static let limit = Duration.seconds(900)

    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) {
        (self.cluster, self.repository, self.world) = (cluster, repository, world)
    }

    /// The pods with an old key and a controller; the API is asked only while a rotation is published.
    package func pods() async throws -> [JSONValue] {
        let published = try await CurrentConfiguration(of: cluster.name, in: repository)?.nodes.values.first {
            $0.role == .controlPlane
        }
        let trusted = (published?.trustedPairs ?? [:]).filter { $0.value.count > 1 }
        guard trusted[KeysetName.kubernetes] ?? trusted[KeysetName.serviceAccount] != nil else { return [] }
        let api = try await world.kubeAPI(of: cluster, in: repository)
        let stale = try await distrusting(trusted[KeysetName.kubernetes] ?? [], api) + withOldTokens(api)
        return stale.filter { !DrainedPod(object: $0).hasNoController }
    }

    /// Evicts some pods and tells of each; a ready one goes only while all other pods of its workload are ready.
    package func restart(_ pods: [JSONValue], telling tell: (String) -> Void) async throws {
        let api = try await world.kubeAPI(of: cluster, in: repository)
        let eviction = PodEviction(get: { try await api.get($0) }, create: { try await api.create($0, in: $1) })
        let uids = Set(pods.map(Self.uid))
        let wait = Wait(on: world.clock)
        var (weakened, lastEviction) = (Set<String>(), Duration.zero)
        while true {
            var reasons: [String] = []
            let present = try await api.items(at: "/api/v1/pods").filter(\.isLivePodOrLeaving)
            for (owner, all) in Dictionary(grouping: present, by: Self.owner).sorted(by: { $0.key < $1.key }) {
                let left = all.filter { uids.contains(Self.uid(of: $0)) && !$0.isLeaving }
                let busy = all.first { $0.isLeaving || !$0.isReady }
                guard let next = left.first(where: { !$0.isReady }) ?? (busy == nil ? left.first : .none) else {
                    if let busy, !left.isEmpty || weakened.contains(owner) {
                        reasons.append("the pod \(Self.name(of: busy)) is not ready")
                    }
                    continue
                }
                let refusal = try await eviction.evict(pod: next)
                reasons.append(
                    "the pod \(Self.name(of: next)) " + (refusal.map { "cannot be evicted: \($0)" } ?? "is ending")
                )
                guard refusal == nil else { continue }
                if next.isReady { weakened.insert(owner) }
                lastEviction = wait.elapsed()
                tell("Restarting the pod \(Self.name(of: next)), which has an old key.")
            }
            guard let reason = reasons.first else { return }
            guard wait.elapsed() - lastEviction < Self.limit else {
                throw CommandFailure(
                    reason,
                    remedy:
                        "the other pods of its workload keep running; mend it or relax its budget, and run this again"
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
