// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import NodeAPI

/// Writes `docs/reference/clouds.md` from the facts and the features that each cloud states.
struct CloudReferenceTests {
    private static let features: KeyValuePairs<String, FieldSupport.Feature> = [
        "Machine types": .machineTypes, "Firewalls": .firewall, "IP-in-IP through those firewalls": .anyProtocol,
        "An SSH key in the spec": .sshKey, "Private subnets": .privateTopology, "Bastions": .bastion,
        "A load balancer for the API": .loadBalancer, "A name in the cloud's DNS": .dnsZone,
        "That name for the load balancer": .balancerNames, "Subnets in an existing network": .existingNetwork,
        "Routes of your own": .routes, "IPv6 for machines": .ipv6, "Terraform": .terraform,
        "CloudFormation": .cloudFormation,
    ]

    @Test func page() throws {
        let clouds = KnownClouds.supported.all
        func row(_ title: String, _ cell: (any CloudRules) -> String) -> String {
            "| " + ([title] + clouds.map(cell)).joined(separator: " | ") + " |"
        }
        var rows = [
            row("`--cloud`") { $0.name }, "|" + String(repeating: "---|", count: clouds.count + 1),
            row("Machines are launched by") { launcher(of: $0.facts) },
            row("Several control planes have") { addresses(of: $0.facts) },
            row("The default pod network uses") { $0.facts.podRouting == .link ? "routes" : "a tunnel" },
        ]
        for (title, feature) in Self.features { rows.append(row(title) { $0.has(feature) ? "✓" : "–" }) }
        let text = """
            # What each cloud can do

            <!-- Written by CloudReferenceTests; UPDATE_GOLDEN=1 make unit rewrites it. -->

            kopslite either sets up a thing in a cloud (✓), or refuses the fields that ask for it (–). [Spec fields](fields.md) lists each field.

            \(rows.joined(separator: "\n"))

            """
        try expectGolden(text, "../../../docs/reference/clouds.md")
    }

    private func launcher(of facts: CloudFacts) -> String {
        switch facts.launching.way {
        case .onThisHost: "`update`, on this host"
        case .byGroups: "the cloud's groups"
        case .withTickets: "`update`, with a [ticket](../start/glossary.md#ticket)"
        case .byEnrollment: "you"
        }
    }

    private func addresses(of facts: CloudFacts) -> String {
        switch facts.apiAddress {
        case .floating: "a shared address"
        case .declared: "a shared address that you name"
        case .perMachine: "an address each"
        }
    }
}
