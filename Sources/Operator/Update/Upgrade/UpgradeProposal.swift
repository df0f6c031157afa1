// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Machines

/// A change of a cluster's spec that one update can publish.
///
/// - Source: kops `cmd/kops/upgrade_cluster.go`.
/// - Differs: kops proposes the channel's newest release, however many minor releases that skips.
package struct UpgradeProposal {
    /// A field that changes, under kops' names.
    package struct Change {
        package let item, property, old, new: String
    }

    /// Empty if no upgrade is required.
    package let changes: [Change]
    /// Whether and how the change can be taken back.
    package let advice: [String]
    /// What stands in the way of the channel's recommendations, and what is left to do.
    package let notes: [String]
    fileprivate let versions: ClusterVersions
    fileprivate let patches: [PatchRelease]
    /// The patch releases of other programs whose files were not found, such as `runc 1.4.3`.
    package let unavailablePatches: [String]
    /// The recommended releases, if the file repository lacks files for every one of them.
    package fileprivate(set) var unavailable: [String] = []
}

extension ClusterUpgrade {
    /// Proposes a release, with the etcd release and the container runtime that it needs.
    ///
    /// A release that is left to the channel comes with the patch releases of containerd, runc, the CNI plugins and etcd.
    ///
    /// - Parameters:
    ///   - target: The release; `nil` for the channel's next one, or with `finishing` for the declared one.
    ///   - finishing: Whether the control plane is not to emulate the previous release.
    /// - Returns: The changes, without making any.
    /// - Throws: If the release is older, lacks files or breaks a version rule.
    package func proposal(for target: UpgradeTarget?, finishing: Bool) async throws -> UpgradeProposal {
        let patching = !finishing && target?.release == nil && location != Channel.disabled.name
        if let target { return try await proposal(of: release(for: target), finishing: finishing, patching: patching) }
        if finishing {
            return try await proposal(of: declaration.versions.kubernetes, finishing: true, patching: false)
        }
        let channel = try await channel()
        let current = start.kubernetes
        var notes: [String] = []
        if let required = channel.requirement(for: current), required > current {
            notes.append("warning: the channel \(channel.name) requires Kubernetes \(required) or later")
        }
        let releases = candidates(in: channel)
        for release in releases {
            do {
                return try await proposal(of: release, finishing: false, patching: patching, notes: notes)
            } catch let failure as Failure where failure.code == Self.unavailable {
                notes.append(
                    "warning: the channel \(channel.name) recommends Kubernetes \(release), but the file repository"
                        + " lacks files for it"
                )
            }
        }
        try await refuseUnpublishable(declaration.cluster)
        var unchanged = try await proposal(declaring: declaration.versions, patching: patching, notes: notes)
        unchanged.unavailable = releases.map(\.description)
        return unchanged
    }

    /// Changes the spec, and nothing else.
    package func declare(_ proposal: UpgradeProposal) async throws {
        try await declaration.declare(proposal.versions, patches: proposal.patches, channel: location, by: world.author)
    }

    /// Ends a declaration that was interrupted after its last spec.
    package func finishDeclaration(of name: String) async throws {
        try await PendingChange.finish("upgrade", of: name, in: repository)
    }

    /// The next minor release, unless an upgrade is unfinished, and then a patch release.
    private func candidates(in channel: Channel) -> [KubernetesVersion] {
        let (current, declared) = (start.kubernetes, declaration.versions)
        // Somebody has decided to finish the upgrade or to take it back.
        if start.emulated != nil, declared.emulated == nil { return [] }
        let next = start.emulated == nil ? channel.release(ofMinor: current.minor + 1) : nil
        let patch = channel.recommendation(for: current).flatMap { $0.minor == current.minor ? $0 : nil }
        return [next, patch].compactMap(\.self).filter { $0 > current && $0 > declared.kubernetes }
    }

    private func proposal(
        of release: KubernetesVersion,
        finishing: Bool,
        patching: Bool,
        notes: [String] = []
    ) async throws -> UpgradeProposal {
        if let published, release.minor > published.served.minor + 1 { throw refusal(ofSkipTo: release) }
        // A cluster that has never run has nothing to go back to.
        let versions = try await path(to: release, finishing: finishing || published == nil).end
        if versions == declaration.versions {
            try await refuseUnpublishable(declaration.cluster)
        } else {
            try await refuseUnpublishable(verified(versions))
        }
        return try await proposal(declaring: versions, patching: patching, notes: notes)
    }

    /// Fails as the update would that a proposal recommends, with the same remedy.
    private func refuseUnpublishable(_ cluster: ResolvedCluster) async throws {
        let commands = UpdateCommands(clusterName: name)
        _ = try await VersionCheck(cluster: cluster, repository: repository, world: world, commands: commands).run()
        if let published { try await refuseFatalSettings(in: cluster, after: published) }
    }

    private func refusal(ofSkipTo release: KubernetesVersion) -> CommandFailure {
        CommandFailure(
            "\(name) cannot go from Kubernetes \(start.served) to \(release) at once, because the control plane cannot"
                + " skip a minor release",
            remedy: "see the steps with kopslite upgrade cluster \(name) --to \(release)"
        )
    }

    private func proposal(
        declaring versions: ClusterVersions,
        patching: Bool,
        notes: [String]
    ) async throws -> UpgradeProposal {
        var selection = PatchSelection()
        if patching { selection = try await PatchSelection(for: self, with: versions) }
        let old = declaration.versions
        let new = selection.applied(to: versions)
        let fields: [(property: String, old: String, new: String)] = [
            ("Channel", declaration.cluster.cluster.spec.channel, location),
            ("ContainerRuntime", old.runtime.rawValue, new.runtime.rawValue),
            ("EmulatedVersion", old.emulated?.description ?? "-", new.emulated?.description ?? "-"),
            ("EtcdVersion", old.etcd, new.etcd),
            ("KubernetesVersion", old.kubernetes.description, new.kubernetes.description),
        ]
        let isPending = new == old && old != start
        let removed = RemovedSettings.warnings(for: declaration.cluster, in: new.kubernetes, serving: new.served)
        let use = await apiUse(before: new)
        let unasked = try await unasked(before: new, after: published)
        let age = RuntimeAge.warnings(for: declaration.cluster, with: new)
        var lacking: [String] = []
        if new.kubernetes != start.kubernetes, ImageInventory.isLimited(declaration.cluster) {
            lacking = try await SiteInventory.shortfalls(
                of: declaration.cluster(with: new, channel: location),
                in: repository,
                world
            )
        }
        let warnings: [String] = (removed + use.warnings + age + unasked + lacking).map { "warning: \($0)" }
        var changes: [UpgradeProposal.Change] = selection.patches.compactMap { $0.change }
        for field in fields where field.old != field.new {
            changes.append(
                UpgradeProposal.Change(item: "Cluster", property: field.property, old: field.old, new: field.new)
            )
        }
        var advice: [String] = published.map { UpgradeStep(old: $0, new: new).advice(for: name) } ?? []
        if published != nil, selection.patches.contains(where: { $0.program == .containerd }) {
            advice.insert("Machines take another containerd after a drain, so it needs a rolling update.", at: 0)
        }
        var lines: [String] = notes + selection.notes + use.notes + warnings
        if isPending { lines.append("The declared versions are not published yet: kopslite update cluster \(name)") }
        return UpgradeProposal(
            changes: changes,
            advice: advice,
            notes: lines,
            versions: new,
            patches: selection.patches,
            unavailablePatches: selection.unavailable
        )
    }
}
