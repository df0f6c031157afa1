// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore

/// Compares the libraries that the agents need with those that the groups' images have.
///
/// Only agents on this computer are read: those beside the CLI, and those in a `file://` repository.
struct AgentLibraryCheck {
    let cluster: ResolvedCluster
    /// `nil` if the update leaves the cloud alone.
    let cloud: (any Cloud)?
    let world: any World

    /// Throws for a group on whose image an agent would not start, and returns warnings about the unknown images.
    func run(on lock: AssetLock) async throws -> [String] {
        var warnings: [String] = []
        for entry in lock.assets where ["nodeup", "protokube"].contains(entry.plainName) {
            let needs = LibraryVersions(neededBy: contents(of: entry))
            let recent = needs.exceeding(KnownSystem.oldest.libraries)
            guard !recent.isEmpty else { continue }
            let resolved = try await (cloud as? any ImageNaming)?.imageNames(of: cluster) ?? [:]
            let groups = cluster.groups(on: entry.architecture).filter {
                $0.spec.maxSize != 0 && (entry.plainName == "nodeup" || $0.spec.role.role == .controlPlane)
            }
            var unknown: [String] = []
            for group in groups {
                let image = resolved[group.metadata.name] ?? group.spec.image ?? cluster.rules.defaults.image ?? ""
                guard !UnsupportedImage.isAccepted(by: group), let system = KnownSystem(ofImage: image) else {
                    unknown.append(group.metadata.name)
                    continue
                }
                try refuse(entry, lacking: needs.exceeding(system.libraries), on: system, of: group)
            }
            guard !unknown.isEmpty else { continue }
            warnings.append(
                "\(entry.name) needs \(recent.joined(separator: " and ")), which \(KnownSystem.oldest.title) lacks;"
                    + " it starts on the machines of \(unknown.joined(separator: ", ")) only if their system has that"
            )
        }
        return warnings
    }

    private func refuse(
        _ agent: AssetLock.Entry,
        lacking versions: [String],
        on system: KnownSystem,
        of group: InstanceGroup
    ) throws {
        guard !versions.isEmpty else { return }
        throw Failure(
            .permanent,
            code: "agent-too-new",
            "InstanceGroup \(group.metadata.name): spec.image: \(agent.name) would not start on \(system.title), which lacks \(versions.joined(separator: " and "))",
            hint:
                "build the agents with make install, or use a later image; if the image's name is misleading, give the group the annotation \(UnsupportedImage.annotation)=true"
        )
    }

    /// Empty if the file is not at hand, as the agent of an earlier generation may not be.
    private func contents(of entry: AssetLock.Entry) -> [UInt8] {
        if entry.asset.isInStore { return (try? entry.installed(in: world)) ?? [] }
        guard let source = entry.sources.first, source.hasPrefix("file://"), let url = URL(string: source),
            let data = try? Data(contentsOf: url, options: .mappedIfSafe)
        else { return [] }
        return [UInt8](data)
    }
}
