// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Machines

/// Plans upgrades of a cluster.
///
/// They start from the published versions, not the declared ones, so that asking twice gives the same answer, and an
/// interrupted upgrade goes on where it stopped.
package struct ClusterUpgrade {
    let declaration: VersionDeclaration
    /// Where the channel is.
    let location: String
    let repository: ClusterRepository
    let world: any World
    /// As in ``UpdateOptions``.
    package var skipsSettingsCheck = false
    package var allowsRemovedSettings = false
    private let channels: ChannelReader
    /// The channel that is to replace the declared one.
    private let chosen: Channel?

    var name: String { declaration.cluster.name }
    var published: ClusterVersions? { declaration.published }
    var start: ClusterVersions { published ?? declaration.versions }

    /// Reads the specs and the current generation; `channel` replaces `spec.channel`.
    package init(
        of name: String,
        in repository: ClusterRepository,
        channel: String?,
        channels: ChannelReader,
        world: any World
    ) async throws {
        let declaration = try await VersionDeclaration(of: name, in: repository)
        if let takeover = declaration.cluster.takeover { throw takeover.refusal(of: "there is no upgrade", in: name) }
        self.declaration = declaration
        self.location = channel ?? declaration.cluster.cluster.spec.channel
        self.repository = repository
        self.world = world
        self.channels = channels
        if let channel { self.chosen = try await channels.channel(at: channel) } else { self.chosen = nil }
    }

    /// Read only when it is needed, so that the way back does not depend on its server.
    func channel() async throws -> Channel {
        if let chosen { return chosen }
        return try await channels.channel(at: location)
    }

    /// The release that a target stands for; throws if it is older than the cluster's.
    func release(for target: UpgradeTarget) async throws -> KubernetesVersion {
        let current = target.minor > start.served.minor ? start.kubernetes : start.served
        var release = target.release ?? current
        if target.release == nil, target.minor > current.minor {
            release = try await recommended(minor: target.minor, in: channel())
        } else if target.release == nil, target.minor == start.kubernetes.minor {
            release = max(current, try await channel().release(ofMinor: target.minor) ?? current)
        }
        guard target.minor < current.minor || release < current else { return release }
        let wanted = target.release?.description ?? "1.\(target.minor)"
        throw CommandFailure(
            "Kubernetes \(wanted) is older than \(current), which \(name) has",
            remedy: "choose a later release, or see what can be reverted with kopslite log \(name)"
        )
    }

    /// The steps to a release, starting with changes of etcd and the runtime that are declared but not published.
    func path(to release: KubernetesVersion, finishing: Bool) async throws -> UpgradePath {
        let declared = declaration.versions
        var path = UpgradePath(from: start)
        path.add { $0.etcd = declared.etcd }
        // With a release that has no choice of runtime, that is no wish of its own.
        if declared.kubernetes.standardRuntime == .docker, start.kubernetes.standardRuntime == .docker {
            path.add { $0.runtime = declared.runtime }
        }
        if release.minor > start.kubernetes.minor + 1 {
            let channel = try await channel()
            for minor in (start.kubernetes.minor + 1)..<release.minor {
                path.go(to: try recommended(minor: minor, in: channel))
            }
        }
        path.go(to: release)
        if finishing { path.finish() }
        return path
    }

    /// Makes sure that the specs are valid with some versions, and that their files exist.
    ///
    /// - Throws: ``Failure`` `release-unavailable` if files are missing.
    @discardableResult
    func verified(_ versions: ClusterVersions) async throws -> ResolvedCluster {
        let cluster = try await declaration.cluster(with: versions, channel: location)
        do {
            _ = try await AssetInventory(
                cluster: PublishedArchitectures(in: repository).withArchitectures(cluster),
                world: world
            ).lock()
        } catch let failure as Failure where failure.code == "asset-unknown" {
            throw Failure(
                .permanent,
                code: Self.unavailable,
                "cannot upgrade \(name) to Kubernetes \(versions.kubernetes) with etcd \(versions.etcd)",
                hint: "choose releases that exist, or add their files to the file repository",
                cause: failure
            )
        }
        return cluster
    }

    /// Refuses a step with which a component would not start.
    func refuseFatalSettings(in cluster: ResolvedCluster, after old: ClusterVersions) async throws {
        let check = FatalSettingCheck(cluster: cluster, old: old, retry: "add")
        if !allowsRemovedSettings { try check.refuseRemoved() }
        if !skipsSettingsCheck { try await check.refuseFinish(in: repository) }
    }

    /// The programs of which it is not known whether they start, if some versions finish the published upgrade.
    func unasked(before new: ClusterVersions, after old: ClusterVersions?) async throws -> [String] {
        guard let old, old.emulated != nil else { return [] }
        let cluster = try await declaration.cluster(with: new, channel: location)
        return try await FatalSettingCheck(cluster: cluster, old: old, retry: "add").unaskedAboutFinish(in: repository)
    }

    /// What the API servers say about the APIs that some versions no longer have.
    func apiUse(before new: ClusterVersions) async -> RemovedAPIUse {
        guard let published, new.kubernetes.minor > published.served.minor else { return RemovedAPIUse() }
        return await RemovedAPIUse(of: declaration.cluster, before: new.kubernetes.minor, in: repository, world)
    }

    static let unavailable = "release-unavailable"

    private func recommended(minor: Int, in channel: Channel) throws -> KubernetesVersion {
        if let release = channel.release(ofMinor: minor) { return release }
        throw CommandFailure(
            "the channel \(channel.name) recommends no release of Kubernetes 1.\(minor)",
            remedy: "choose another with --channel, or name a release of the next minor, such as"
                + " 1.\(start.kubernetes.minor + 1).0"
        )
    }
}
