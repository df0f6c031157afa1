// SPDX-License-Identifier: Apache-2.0

import CloudClients
package import ClusterAPI
import Core

/// Tells by their names the images on which nodeup cannot run.
package enum UnsupportedImage {
    package static let annotation = "kopslite.io/accept-image"

    /// Their C library is older than that of Ubuntu 22.04.
    private static let outdated = [
        "Ubuntu 20.04": ["focal", "20.04", "ubuntu-2004", "ubuntu-20-04"],
        "Ubuntu 18.04": ["bionic", "18.04", "ubuntu-1804", "ubuntu-18-04"],
        "Debian 11": ["bullseye", "debian-11"], "Debian 10": ["buster", "debian-10"],
    ]
    /// They have no apt.
    private static let foreign: Set<Substring> = [
        "al2023", "alma", "almalinux", "amzn", "amzn2", "bottlerocket", "centos", "coreos", "cos", "fedora", "flatcar",
        "opensuse", "photon", "rhel", "rocky", "rockylinux", "sles", "suse", "talos", "windows",
    ]

    /// Whether the operator has said that the name of a group's image is misleading.
    package static func isAccepted(by group: InstanceGroup) -> Bool { group.metadata.annotations[annotation] == "true" }

    /// What a group's image is, as a warning; `nil` unless its name shows that it cannot be used.
    package static func warning(about name: String, of group: InstanceGroup) -> String? {
        let plain = name.lowercased().replacing(" ", with: "-")
        let isForeign = plain.split { !$0.isLetter && !$0.isNumber }.contains(where: foreign.contains)
        let release = outdated.filter { $0.value.contains { plain.contains($0) } }.keys.min()
        // A date in a name may look like an old release.
        let isRecent = ["jammy", "noble", "bookworm", "trixie"].contains { plain.contains($0) }
        guard !isRecent, let system = release ?? (isForeign ? "neither Debian nor Ubuntu" : nil) else { return nil }
        return "InstanceGroup \(group.metadata.name): spec.image: \(name) is \(system), on which nodeup does not run;"
            + " use Debian 12, Ubuntu 22.04, or a later release with cloud-init"
    }

    /// The warnings about the names in a cluster's specs; a path on this host says nothing about its contents.
    package static func warnings(for cluster: ResolvedCluster) -> [String] {
        guard cluster.rules.has(.machineTypes) else { return [] }
        return cluster.groups.compactMap { warning(about: $0.spec.image ?? "", of: $0) }
    }

    /// Throws for a group that the cloud does not have yet, if its image's name shows that no machine would join.
    package static func refuse(
        _ name: String,
        ofNew group: InstanceGroup,
        in cluster: ResolvedCluster,
        beside found: CloudInventory
    ) throws {
        let existing = found.groups + found.machines.map(\.instanceGroup)
        let size = cluster.launching.capacity(of: group.spec)
        guard cluster.rules.has(.machineTypes), cluster.takeover == nil, size != 0,
            !existing.contains(group.metadata.name), !isAccepted(by: group),
            let reason = warning(about: name, of: group)
        else { return }
        throw Failure.cloudRefused(
            reason,
            hint: "if the image's name is misleading, give the group the annotation \(annotation)=true"
        )
    }

    /// The warning about the name that the cloud gives a group's image, unless the spec shows as much.
    package static func warning(aboutResolved name: String, of group: InstanceGroup) -> String? {
        warning(about: group.spec.image ?? "", of: group) == nil ? warning(about: name, of: group) : nil
    }
}
