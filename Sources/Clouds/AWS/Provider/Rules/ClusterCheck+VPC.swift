// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI
import Core

extension ClusterCheck {
    func awsSubnetProblems() -> [SpecProblem] {
        var problems = Self.problems(ofID: full.networkID, "vpc", at: SpecPath("spec", "networkID"))
        for (number, subnet) in full.subnets.enumerated() {
            let path = SpecPath("spec", "subnets").index(number)
            func refuse(_ field: String, _ message: String, _ remedy: String) {
                problems.append(SpecProblem(path.key(field), message, remedy: remedy))
            }
            if !DNSName.isSubdomain(subnet.name) {
                refuse("name", "\"\(subnet.name)\" is not a valid name", "use lower-case letters, digits and dashes")
            }
            if let region = cluster.awsRegion, let own = AWSNames.region(ofZone: subnet.zone), own != region {
                refuse("zone", "\(subnet.zone) is not in \(region)", "use the zones of one region")
            }
            if let cidr = subnet.cidr, cidr.prefix > 28 {
                refuse("cidr", "\(cidr) is too small", "use a prefix length of 28 or less")
            } else if let cidr = subnet.cidr, cidr.prefix < 16, full.networkID != nil {
                refuse("cidr", "\(cidr) is too large for a subnet", "state one with a prefix length of 16 or more")
            } else if subnet.cidr == nil, subnet.id == nil {
                refuse("cidr", "no eighth of networkCIDR is left for this subnet", "state its network")
            }
            if subnet.id != nil, full.networkID == nil {
                refuse("id", "an existing subnet needs an existing VPC", "set spec.networkID")
            } else if let id = subnet.id, full.subnets[..<number].contains(where: { $0.id == id }) {
                refuse("id", "\(id) is used twice", "remove one of the subnets")
            }
            if let slice = subnet.ipv6CIDR, full.subnets[..<number].contains(where: { $0.ipv6CIDR == slice }) {
                refuse("ipv6CIDR", "\(slice) is used twice", "give each subnet another number")
            }
            problems += Self.problems(ofID: subnet.id, "subnet", at: path.key("id"))
            problems += egressProblem(of: subnet, at: path.key("egress")).map { [$0] } ?? []
        }
        return problems
    }

    private func egressProblem(of subnet: SubnetSpec, at path: SpecPath) -> SpecProblem? {
        if let egress = subnet.egress, egress != SubnetSpec.externalEgress {
            guard subnet.type == .private else { return SpecProblem(path, "is only for private subnets") }
            let kinds = ["nat", "tgw", "eipalloc", "i"]
            guard kinds.contains(where: { AWSNames.isID(egress, of: $0) }) else {
                let remedy = "use External, or an ID that starts with \(kinds.joined(separator: "-, "))-"
                return SpecProblem(path, value: egress, isNot: "a way out of this subnet", remedy: remedy)
            }
        }
        guard subnet.type == .private, subnet.id == nil else { return nil }
        if subnet.needsNATGateway, full.subnet(in: subnet.zone, facing: .public) == nil {
            let remedy = "add a subnet of the type Utility there, or name another egress"
            return SpecProblem(path, "zone \(subnet.zone) has no subnet for a NAT gateway", remedy: remedy)
        }
        guard let first = full.subnets.first(where: { $0.zone == subnet.zone && $0.type == .private && $0.id == nil }),
            first.egress != subnet.egress
        else { return nil }
        return SpecProblem(path, "differs from that of \(first.name)", remedy: "use one egress in each zone")
    }

    /// A file may be completed with its VPC before the first update, so only the plan refuses it without one.
    func egressWarnings() -> [SpecProblem] {
        full.subnets.enumerated().compactMap { number, subnet in
            let path = SpecPath("spec", "subnets").index(number).key("egress")
            guard let egress = subnet.egress, egress != SubnetSpec.externalEgress else { return nil }
            if subnet.id != nil, !egress.hasPrefix("nat-") {
                return SpecProblem.unsupported(
                    path,
                    "has no effect, since an existing subnet keeps its routes",
                    remedy: "remove it"
                )
            }
            guard subnet.leavesByExistingObject, full.networkID == nil else { return nil }
            return SpecProblem(
                path,
                "\(egress) cannot serve a VPC that is new",
                remedy: "set spec.networkID before the first update"
            )
        }
    }

    /// The problems of load balancers and their names.
    func awsAccessProblems() -> [SpecProblem] {
        let (api, zone, bastion) = (SpecPath("spec", "api"), SpecPath("spec", "dnsZone"), full.topology?.bastion)
        let bastionPath = SpecPath("spec", "topology", "bastion")
        var problems = [(full.api?.loadBalancer, api), (bastion?.loadBalancer, bastionPath)].flatMap { balancer, path in
            (balancer?.additionalSecurityGroups ?? []).enumerated().flatMap {
                Self.problems(ofID: $1, "sg", at: path.key("loadBalancer").key("additionalSecurityGroups").index($0))
            }
        }
        func refuse(_ path: SpecPath, _ message: String, _ remedy: String) {
            problems.append(SpecProblem(path, message, remedy: remedy))
        }
        let replacement = api.key("loadBalancer").key("securityGroupOverride")
        problems += Self.problems(ofID: full.api?.loadBalancer?.securityGroupOverride, "sg", at: replacement)
        problems += apiBalancerProblems()
        if let name = bastion?.bastionPublicName {
            let path = bastionPath.key("bastionPublicName")
            if cluster.dnsServer != nil {
                refuse(path, "needs a hosted zone", "set spec.dnsZone, or remove it")
            }
            if !DNSName.isSubdomain(name) || name == full.masterPublicName {
                refuse(path, "\"\(name)\" cannot be the bastions' name", "use bastion.\(cluster.metadata.name)")
            }
        }
        switch (full.dnsZone, full.topology?.dns?.type) {
        case (nil, _): break
        case (_, .unpublished): break
        case (let name?, _):

            if !AWSNames.isHostedZoneID(name), !DNSName.isSubdomain(name) {
                refuse(zone, "\"\(name)\" is not a hosted zone", "use its name without the last dot, or its ID")
            }
        }
        return problems
    }

    static func problems(ofID id: String?, _ kind: String, at path: SpecPath) -> [SpecProblem] {
        guard let id, !AWSNames.isID(id, of: kind) else { return [] }
        return [SpecProblem(path, value: id, isNot: "an ID such as \(kind)-0123456789abcdef0")]
    }
}
