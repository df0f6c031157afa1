// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import Machines
import StateStore

/// What an update may do while a cluster is being taken over from kops.
package struct TakeoverGuard: UpdatePart {
    let context: UpdateContext

    /// Whether nothing needs to be kept for kops' workers any more.
    func ends(beside launched: [CloudInventory.Machine]) -> Bool {
        cluster.takeover?.stage == .committed && !options.leavesMachines && !options.isOfTakeover
            && !launched.contains { cluster.isLaunchedByKops($0.name) }
    }

    func refuseUpdate() async throws {
        guard let takeover = cluster.takeover, !options.isOfTakeover else { return }
        guard takeover.stage != .switching else { throw takeover.refusal(of: "there is no update", in: cluster.name) }
        if let target = options.cloudTarget {
            throw takeover.refusal(of: "--target \(target.name) cannot be used", in: cluster.name)
        }
        try await Self.refuseUpgrade(of: cluster, in: repository)
        guard takeover.stage == .switched else { return }
        let published = try await repository.generations(of: cluster.name).current().objects()
        let declared =
            if let edit = request.edit { edit.declared } else {
                try await repository.declared(cluster.name).mapValues(\.bytes)
            }
        guard request.past == nil, Self.withoutSizes(published) == Self.withoutSizes(declared) else {
            throw takeover.refusal(of: "only the sizes of instance groups can be changed", in: cluster.name)
        }
    }

    package static func refuseUpgrade(of cluster: ResolvedCluster, in repository: ClusterRepository) async throws {
        guard let takeover = cluster.takeover,
            let inForce = try await CurrentConfiguration(of: cluster.name, in: repository),
            let old = ClusterVersions(inForce)
        else { return }
        let new = ClusterVersions(cluster)
        guard (old.kubernetes, old.served, old.etcd) != (new.kubernetes, new.served, new.etcd) else { return }
        throw takeover.refusal(
            of: "the spec has to keep Kubernetes \(old.kubernetes) and etcd \(old.etcd)",
            in: cluster.name
        )
    }

    private static func withoutSizes(_ objects: [String: [UInt8]]) -> [String: JSONValue] {
        objects.filter { $0.key.hasPrefix("spec/") }.compactMapValues { bytes in
            (try? JSONValue(parsing: bytes))?.removing(SpecPath("spec", "minSize")).removing(
                SpecPath("spec", "maxSize")
            )
        }
    }
}
