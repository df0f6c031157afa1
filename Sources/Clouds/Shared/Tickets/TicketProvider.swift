// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core

/// The rules that all clouds share in which an update launches the machines with tickets.
package protocol TicketProvider: CloudProvider {}

extension TicketProvider {
    package func problem(ofStore url: String) -> SpecProblem? {
        guard !["s3://", "do://", "https://"].contains(where: url.hasPrefix) else { return nil }
        return SpecProblem(
            SpecPath(),
            "machines on \(title) cannot read the state store \(url)",
            remedy: "create the cluster in an s3://, do:// or https:// store"
        )
    }

    /// What none of them allows in a cluster.
    package func commonProblems(in check: ClusterCheck) -> [SpecProblem] {
        let spec = check.full
        let top = SpecPath("spec")
        let name = check.cluster.metadata.name
        var problems = check.accessSources.filter { IPv4CIDR($0.source) == nil && !IPv6Network.isCanonical($0.source) }
            .map {
                SpecProblem(
                    $0.path,
                    value: $0.source,
                    isNot: "a network",
                    remedy: "use one such as 192.0.2.0/24, or 2001:db8::/32 in its shortest form"
                )
            }
        if name.count > 63 {
            problems.append(
                SpecProblem(
                    SpecPath("metadata", "name"),
                    "is too long for the names of resources on \(title)",
                    remedy: "use up to 63 characters"
                )
            )
        }
        if has(.dnsZone), let zone = spec.dnsZone, check.cluster.dnsServer == nil,
            ![name, spec.masterPublicName ?? name].allSatisfy({ ".\($0)".hasSuffix(".\(zone)") })
        {
            problems.append(
                SpecProblem(
                    top.key("dnsZone"),
                    "does not contain the cluster's name and spec.masterPublicName",
                    remedy: "use the DNS name of a zone that does"
                )
            )
        }
        guard has(.loadBalancer) else { return problems }
        let balancer = spec.api?.loadBalancer
        let path = top.key("api").key("loadBalancer")
        let stated = [
            (top.key("topology").key("dns").key("type"), spec.topology?.dns?.type == .private),
            (path.key("accessLog"), balancer?.accessLog != nil),
            (path.key("additionalSecurityGroups"), balancer?.additionalSecurityGroups.isEmpty == false),
            (path.key("crossZoneLoadBalancing"), balancer?.crossZoneLoadBalancing == false),
            (path.key("securityGroupOverride"), balancer?.securityGroupOverride != nil),
            (path.key("sslCertificate"), balancer?.sslCertificate != nil),
            (path.key("sslPolicy"), balancer?.sslPolicy != nil),
            (path.key("subnets"), balancer?.subnets.isEmpty == false),
        ]
        return problems
            + stated.filter(\.1).map { SpecProblem.unsupported($0.0, "is not supported", remedy: support.remedy) }
    }

    /// The problem of labels, for a cloud that has none.
    package func refusal(ofLabels labels: [String: String]) -> [SpecProblem] {
        labels.isEmpty
            ? []
            : [
                SpecProblem.unsupported(
                    SpecPath("spec", "cloudLabels"),
                    "is not supported",
                    remedy: "remove it, or use nodeLabels"
                )
            ]
    }
}
