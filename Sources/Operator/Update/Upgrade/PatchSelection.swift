// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Machines

/// The patch releases that a proposal takes along, and why it leaves out others.
struct PatchSelection {
    private(set) var patches: [PatchRelease] = []
    /// The titles of those whose files were not found.
    private(set) var unavailable: [String] = []
    private(set) var notes: [String] = []

    /// Takes none.
    init() {}

    /// Takes those that can be had; one that cannot holds up neither the others nor Kubernetes.
    init(for upgrade: ClusterUpgrade, with versions: ClusterVersions) async throws {
        let isEmulating = versions.emulated != nil || upgrade.start.emulated != nil
        for patch in PatchRelease.all(for: upgrade.declaration.cluster, etcd: versions.etcd) {
            if patch.program == .etcd, isEmulating {
                notes.append("\(patch.title) is proposed once the emulation has ended, since it rules out a revert.")
            } else if let obstacle = try await Self.obstacle(to: patch, in: upgrade, with: versions) {
                guard !unavailable.contains(patch.title) else { continue }
                unavailable.append(patch.title)
                notes.append("warning: \(patch.title) should replace \(patch.old), but \(obstacle)")
            } else {
                patches.append(patch)
            }
        }
    }

    /// Some versions with the selected release of etcd.
    func applied(to versions: ClusterVersions) -> ClusterVersions { Self.versions(versions, with: patches) }

    private static func versions(_ versions: ClusterVersions, with patches: [PatchRelease]) -> ClusterVersions {
        var patched = versions
        for patch in patches where patch.program == .etcd { patched.etcd = patch.new }
        return patched
    }

    /// Why its files cannot be had; `nil` if they can.
    private static func obstacle(
        to patch: PatchRelease,
        in upgrade: ClusterUpgrade,
        with versions: ClusterVersions
    ) async throws -> String? {
        let old = try await inventory(of: upgrade, with: versions, patches: [])
        let new = try await inventory(of: upgrade, with: versions, patches: [patch])
        do {
            let isThere = try await new.hasFiles(beyond: old)
            return isThere ? nil : "the file repository lacks its files; add that release to it"
        } catch let failure as Failure {
            return CommandFailure.reason(of: failure)
        }
    }

    private static func inventory(
        of upgrade: ClusterUpgrade,
        with versions: ClusterVersions,
        patches: [PatchRelease]
    ) async throws -> AssetInventory {
        let cluster = try await upgrade.declaration.cluster(
            with: Self.versions(versions, with: patches),
            patches: patches,
            channel: upgrade.location
        )
        let surveyed = try await PublishedArchitectures(in: upgrade.repository).withArchitectures(cluster)
        return AssetInventory(cluster: surveyed, world: upgrade.world)
    }
}
