// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Tells a cluster with kops' conventions but without its defaults which of the things that its spec asks for it lacks.
enum KopsDefaultsOffer {
    static func warnings(for cluster: ResolvedCluster) -> [String] {
        let (declared, spec) = (cluster.cluster, cluster.cluster.spec)
        guard declared.hasKopsConventions, declared.metadata.annotations[Cluster.kopsDefaultsAnnotation] == nil,
            cluster.takeover == nil, cluster.heritage == nil
        else { return [] }
        let document = spec.document
        var lines: [String] = []
        if declared.wantsHostedZone, cluster.rules.has(.dnsZone), cluster.facts.launching.launchesSuccessors {
            lines.append(
                "\(spec.masterPublicName ?? cluster.name) has no record in DNS, as it would under kops; set spec.dnsZone,"
                    + " or spec.topology.dns.type to None"
            )
        }
        for name in ["gatewayAPI", "hubble", "ingress"] {
            guard let section = document.member(at: "networking.cilium.\(name)"), section["enabled"] == .none else {
                continue
            }
            lines.append("spec.networking.cilium.\(name) is off, unlike under kops; set its enabled to true or false")
        }
        if !spec.cloudLabels.isEmpty, cluster.rules.addonParameters(of: declared, account: "")["tags"] != .none {
            lines.append(
                "spec.cloudLabels do not reach the volumes and load balancers that add-ons make; for this and kops' other"
                    + " defaults, set the annotation \(Cluster.kopsDefaultsAnnotation) to true, or to false to do without"
            )
        }
        return lines
    }
}
