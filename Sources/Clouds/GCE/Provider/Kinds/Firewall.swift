// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import GCEMachine

/// A rule that lets traffic reach machines with some tags.
enum Firewall: ComputeKind {
    static let collection = "firewalls"
    static let scope = ComputeScope.network
    static let schema = KindSchema(
        "firewall",
        terraform: "google_compute_firewall",
        [
            Attribute("network", api: "network", .link("name"), .replace),
            Attribute("disabled", api: "disabled", .flag),
            Attribute(
                "allow",
                api: "allowed",
                .blocks([Attribute("protocol", api: "IPProtocol"), Attribute("ports", api: "ports", .texts)])
            ),
            Attribute("source_ranges", api: "sourceRanges", .texts),
            Attribute("source_tags", api: "sourceTags", .texts),
            Attribute("target_tags", api: "targetTags", .texts),
        ]
    )
}
