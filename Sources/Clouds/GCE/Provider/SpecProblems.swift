// SPDX-License-Identifier: Apache-2.0

import Clouds
package import ClusterAPI
import Core
import GCEMachine

/// What GCE does not allow a cluster, and what is not built for it.
extension GCEProvider {
    static let spec = SpecPath("spec")

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        let full = check.full
        let names = GCENames(check.cluster.metadata.name)
        var problems = labelProblems(full.cloudLabels) + subnetProblems(of: full) + balancerProblems(of: full)
        if full.cloudSettings.text("project") == nil {
            problems.append(
                SpecProblem(
                    Self.spec.key("project"),
                    "is missing",
                    remedy: "name the project of the cluster (--project)"
                )
            )
        }
        if names.plain.count > GCENames.limit || names.plain.first?.isLetter != true {
            let remedy = "use up to \(GCENames.limit) characters, starting with a letter"
            problems.append(
                SpecProblem(SpecPath("metadata", "name"), "cannot be the name of a network on GCE", remedy: remedy)
            )
        }
        for (source, path) in check.accessSources where IPv4CIDR(source) == nil && !IPv6Network.isCanonical(source) {
            let remedy = "use one such as 192.0.2.0/24, or 2001:db8::/32 in its shortest form"
            problems.append(SpecProblem(path, value: source, isNot: "a network", remedy: remedy))
        }
        if full.topology?.dns?.type == .private {
            problems.append(
                SpecProblem.unsupported(
                    Self.spec.key("topology").key("dns").key("type"),
                    "is not supported",
                    remedy: support.remedy
                )
            )
        }
        if let zone = full.dnsZone, !DNSName.isSubdomain(zone) {
            problems.append(
                SpecProblem(
                    Self.spec.key("dnsZone"),
                    value: zone,
                    isNot: "a zone",
                    remedy: "use its DNS name without the last dot, or the name of the managed zone"
                )
            )
        }
        if let id = full.networkID, ExistingNetwork.parts(of: id) == nil {
            problems.append(
                SpecProblem(
                    Self.spec.key("networkID"),
                    value: id,
                    isNot: "a network",
                    remedy: "use NAME, or PROJECT/NAME for a shared VPC"
                )
            )
        }
        let host = full.networkID.flatMap(ExistingNetwork.parts)?.project
        let isShared = host != nil && host != full.cloudSettings.text("project")
        return problems + etcdProblems(of: full)
            + check.subnetIDProblems(missing: isShared ? "only its host project can add one to a shared VPC" : nil)
    }

    package func warnings(in check: ClusterCheck) -> [SpecProblem] {
        let full = check.full
        let path = Self.spec.key("api").key("loadBalancer")
        var warnings: [SpecProblem] = []
        if full.cloudSettings.sharedAccount != nil {
            let message = "gives workers the control plane's access to the state store, including etcd's backups"
            warnings.append(
                SpecProblem(
                    Self.spec.key("cloudConfig").key("gceServiceAccount"),
                    message,
                    remedy: "remove it from new clusters"
                )
            )
            warnings += ControlPlaneFiles(in: check).warnings(because: "all machines have one service account")
        }
        if full.api?.loadBalancer?.subnets.contains(where: { $0.name != full.subnets.first?.name }) == true {
            warnings.append(
                SpecProblem.unsupported(
                    path.key("subnets"),
                    "the cluster's only subnet is used instead",
                    remedy: "remove it"
                )
            )
        }
        return warnings + claimWarnings(in: check)
    }

    private func subnetProblems(of spec: ClusterSpec) -> [SpecProblem] {
        guard let subnet = spec.subnets.first else { return [] }
        let path = Self.spec.key("subnets").index(0)
        let region = subnet.region ?? ""
        let rules: [(isBroken: Bool, problem: SpecProblem)] = [
            (
                spec.subnets.count > 1,
                SpecProblem(
                    Self.spec.key("subnets").index(1),
                    "a cluster on GCE has one subnet, in one region",
                    remedy: "list the zones in the groups"
                )
            ),
            (
                !hasZone("\(region)-a"),
                SpecProblem(path.key("region"), value: region, isNot: "a region", remedy: "use one such as us-central1")
            ),
            (
                !Self.isName(subnet.name, upTo: 52),
                SpecProblem(
                    path.key("name"),
                    "cannot be the name of a subnet on GCE",
                    remedy: "use up to 52 small letters, digits and dashes"
                )
            ),
            (
                !Self.isName(subnet.id ?? "a", upTo: GCENames.limit),
                SpecProblem(
                    path.key("id"),
                    "is not the name of a subnet",
                    remedy: "leave out its project and its region"
                )
            ),
            (
                subnet.type == .utility,
                SpecProblem(
                    path.key("type"),
                    mustBe: "Public or Private",
                    found: "Utility",
                    remedy: "NAT needs no subnet of its own"
                )
            ),
            (
                !(8...29).contains(subnet.cidr?.prefix ?? 20),
                SpecProblem(path.key("cidr"), "cannot be a subnet", remedy: "use a prefix length from 8 to 29")
            ),
        ]
        return rules.filter(\.isBroken).map(\.problem)
    }

    private func balancerProblems(of spec: ClusterSpec) -> [SpecProblem] {
        guard let balancer = spec.api?.loadBalancer else { return [] }
        let path = Self.spec.key("api").key("loadBalancer")
        var stated = [
            (path.key("accessLog"), balancer.accessLog != nil),
            (path.key("additionalSecurityGroups"), !balancer.additionalSecurityGroups.isEmpty),
            (path.key("crossZoneLoadBalancing"), balancer.crossZoneLoadBalancing == false),
            (path.key("securityGroupOverride"), balancer.securityGroupOverride != nil),
            (path.key("sslCertificate"), balancer.sslCertificate != nil),
            (path.key("sslPolicy"), balancer.sslPolicy != nil),
        ]
        for (number, subnet) in balancer.subnets.enumerated() {
            let place = path.key("subnets").index(number)
            stated += [
                (place.key("allocationId"), subnet.allocationID != nil),
                (place.key("privateIPv4Address"), subnet.privateIPv4Address != nil),
            ]
        }
        return stated.filter(\.1).map { SpecProblem.unsupported($0.0, "is not supported", remedy: support.remedy) }
    }

    private func etcdProblems(of spec: ClusterSpec) -> [SpecProblem] {
        let longest =
            spec.etcdClusters.map { GCENames.escaped($0.etcdMembers.map(\.name).joined(separator: ",")).count }.max()
            ?? 0
        return spec.membersWithPaths.compactMap { member, path in
            guard Self.isName("d\(member.name)", upTo: 41),
                GCENames.escaped("\(member.name)/").count + longest <= GCENames.limit
            else {
                let remedy = "give all members short names, such as a, b and c"
                return SpecProblem(
                    path.key("name"),
                    "does not fit into the name and the label of a disk",
                    remedy: remedy
                )
            }
            guard let size = member.volumeSize, size < 10 else { return nil }
            return SpecProblem(path.key("volumeSize"), mustBe: "at least 10 GiB", found: "\(size)")
        }
    }

    /// Labels are written in lower case.
    func labelProblems(_ labels: [String: String]) -> [SpecProblem] {
        let keys = labels.keys.sorted()
        return keys.enumerated().compactMap { number, key in
            let path = Self.spec.key("cloudLabels").key(key)
            let value = labels[key, default: ""]
            if ["k8s-io-", "kopslite-", "goog-"].contains(where: key.lowercased().hasPrefix) {
                return SpecProblem(path, "is a reserved label", remedy: "use another key")
            }
            if let twin = keys[..<number].first(where: { $0.lowercased() == key.lowercased() }) {
                return SpecProblem(path, "is the same as \(twin) on GCE")
            }
            if number >= 28 {
                return SpecProblem(path, "is too many for the 64 labels of a resource", remedy: "use up to 28")
            }
            let isLabel =
                key.first?.isLetter == true
                && [key, value].allSatisfy {
                    $0.isEmpty || $0.count <= GCENames.limit && FlagRule.consists($0, of: "-_")
                }
            return isLabel
                ? nil
                : SpecProblem(
                    path,
                    "is not a label of GCE",
                    remedy:
                        "use up to 63 letters, digits, - and _ in the key and in the value, and start the key with a letter"
                )
        }
    }

    static func isName(_ text: String, upTo limit: Int) -> Bool {
        DNSName.isLabel(text) && text.count <= limit && text.first?.isLetter == true
    }
}
