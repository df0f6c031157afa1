// SPDX-License-Identifier: Apache-2.0
import Core

extension Cluster {
    /// The annotation that turns gossip on or off, whatever the cluster's name.
    package static let gossipAnnotation = "kopslite.io/gossip"
    /// The annotation with the name server of `spec.dnsZone`, if that is not in the cloud.
    package static let dnsServerAnnotation = "kopslite.io/dns-server"
    /// The annotation that lets control planes take over the DNS records that kops has left.
    package static let dnsAdoptAnnotation = PublishedNames.adoptAnnotation

    package var dnsServer: String? { metadata.annotations[Self.dnsServerAnnotation] }

    /// Whether its names belong in a zone of the cloud that the spec does not name.
    package var wantsHostedZone: Bool {
        spec.dnsZone == nil && dnsServer == nil && !metadata.name.hasSuffix(".k8s.local")
            && (spec.topology != nil || hasKopsDefaults) && spec.topology?.dns?.type != .unpublished
    }

    /// Whether its name is below `k8s.local`, for which kops ignores `dnsZone`, and the zone is none that could serve it.
    package var hasIdleZone: Bool {
        guard let zone = spec.dnsZone, metadata.name.hasSuffix(".k8s.local"), dnsServer == nil else { return false }
        let isElsewhere = zone.contains(".") && !".\(metadata.name)".hasSuffix(".\(zone)")
        let isIgnoredByKops = hasKopsConventions && spec.topology?.dns?.type != .private
        return (isElsewhere || isIgnoredByKops) && spec.masterPublicName?.hasSuffix(".k8s.local") != false
    }

    /// The zone in which control planes keep the names; a load balancer's name does not change, so an update sets that.
    package var maintainedZone: String? { spec.api?.loadBalancer == nil ? spec.dnsZone : nil }
}

extension ClusterCheck {
    func zoneWarnings() -> [SpecProblem] {
        guard cluster.hasIdleZone else { return [] }
        return [
            SpecProblem.unsupported(
                SpecPath("spec", "dnsZone"),
                "has no effect for a name below k8s.local",
                remedy: "remove it"
            )
        ]
    }

    func discoveryProblems() -> [SpecProblem] {
        let (annotations, zone) = (SpecPath("metadata", "annotations"), SpecPath("spec", "dnsZone"))
        var problems = [Cluster.gossipAnnotation, Cluster.dnsAdoptAnnotation].compactMap { name -> SpecProblem? in
            guard let value = cluster.metadata.annotations[name], !["true", "false"].contains(value) else { return nil }
            return SpecProblem(annotations.key(name), mustBe: "true or false", found: "\"\(value)\"")
        }
        if full.dnsZone != nil, full.topology?.dns?.type == .unpublished {
            problems.append(
                SpecProblem(zone, "has no effect if topology.dns.type is None", remedy: "remove one of them")
            )
        }
        let namesBalancers = cluster.dnsServer == nil && (rules.has(.balancerNames) || !rules.has(.dnsZone))
        if full.dnsZone != nil, full.api?.loadBalancer != nil, !namesBalancers {
            problems.append(
                SpecProblem(zone, "cannot name a load balancer here", remedy: "remove it or spec.api.loadBalancer")
            )
        }
        guard let server = cluster.dnsServer else { return problems }
        let parts = server.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        if !DNSName.isSubdomain(parts[0])
            || !parts.dropFirst().allSatisfy({ UInt16($0) ?? 0 > 0 && $0.allSatisfy(\.isNumber) })
        {
            let remedy = "use an address or a name, such as 192.0.2.53 or ns.example.com:5353"
            problems.append(
                SpecProblem(
                    annotations.key(Cluster.dnsServerAnnotation),
                    value: server,
                    isNot: "a name server",
                    remedy: remedy
                )
            )
        }
        if !DNSName.isSubdomain(full.dnsZone ?? "") {
            problems.append(
                SpecProblem(
                    zone,
                    "must name a zone of the server \(server)",
                    remedy: "set it to a name in lower case such as example.com (--dns-zone)"
                )
            )
        }
        return problems
    }
}

extension ResolvedCluster {
    /// As ``Cluster/maintainedZone``; control planes that are launched with tickets cannot call their cloud, so an update keeps its zone.
    package var maintainedZone: String? {
        if takeover?.needsInternalName == true { return cluster.spec.dnsZone }
        return facts.launching.issuesTickets && cluster.dnsServer == nil ? nil : cluster.maintainedZone
    }
}

extension PublishedNames {
    package init(of cluster: Cluster, zone: String, zoneID: String?, owner: String) {
        let publicName = cluster.spec.masterPublicName ?? "api.\(cluster.metadata.name)"
        self.init(zone: zone, zoneID: zoneID, owner: owner, publicName: publicName)
        server = cluster.dnsServer
        isPrivate = cluster.spec.topology?.dns?.type == .private
        adopts = cluster.metadata.annotations[Cluster.dnsAdoptAnnotation] == "true"
    }
}
