// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// Checks which networks contain or overlap each other, with defaults applied.
    func networkProblems() -> [SpecProblem] {
        guard let shared = full.nonMasqueradeCIDR else { return [] }
        let spec = SpecPath("spec")
        guard shared.prefix <= 20 else {
            return [
                SpecProblem(
                    spec.key("nonMasqueradeCIDR"),
                    "\(shared) is too small for pods and Services",
                    remedy: "use a prefix length of 20 or less"
                )
            ]
        }
        var problems: [SpecProblem] = []
        // As kops reads them, a subnet that stands for its network only has to avoid the ranges that are in use.
        let isSubnet = rules.has(.regionalSubnets) && cluster.spec.networkCIDR == nil
        if let machines = full.networkCIDR, !isSubnet, machines.overlaps(shared) {
            problems.append(
                SpecProblem(
                    spec.key("networkCIDR"),
                    "\(machines) overlaps nonMasqueradeCIDR \(shared)",
                    remedy: "use another private network, such as 10.64.0.0/24"
                )
            )
        }
        if let pods = full.podCIDR, !shared.contains(pods) {
            problems.append(SpecProblem(spec.key("podCIDR"), "\(pods) is outside nonMasqueradeCIDR \(shared)"))
        }
        for (name, range) in [("podCIDR", full.podCIDR), ("serviceClusterIPRange", full.serviceClusterIPRange)] {
            let machines = [full.networkCIDR].compactMap(\.self) + full.additionalNetworks
            guard let range, isSubnet || !shared.contains(range), let other = machines.first(where: range.overlaps)
            else { continue }
            problems.append(
                SpecProblem(
                    spec.key(name),
                    "\(range) overlaps the machines' network \(other)",
                    remedy: "set it to another range"
                )
            )
        }
        return problems + podProblems() + serviceProblems()
    }

    private func podProblems() -> [SpecProblem] {
        guard let pods = full.podCIDR, pods.prefix > 24 else { return [] }
        return [
            SpecProblem(
                SpecPath("spec", "podCIDR"),
                "\(pods) is too small: every machine needs a /24",
                remedy: "use a prefix length of 24 or less"
            )
        ]
    }

    private func serviceProblems() -> [SpecProblem] {
        guard let services = full.serviceClusterIPRange else { return [] }
        let spec = SpecPath("spec")
        var problems: [SpecProblem] = []
        if services.prefix > 24 {
            problems.append(
                SpecProblem(
                    spec.key("serviceClusterIPRange"),
                    "\(services) is too small",
                    remedy: "use a prefix length of 24 or less"
                )
            )
        }
        if let pods = full.podCIDR, pods.overlaps(services) {
            problems.append(
                SpecProblem(spec.key("serviceClusterIPRange"), "\(services) overlaps podCIDR \(pods)")
            )
        }
        if let dns = full.kubeDNS?.serverIP,
            !services.contains(dns) || dns <= services.base || dns == services.last
                || dns == services.address(at: 1)
        {
            problems.append(
                SpecProblem(
                    spec.key("kubeDNS").key("serverIP"),
                    "\(dns) must be in serviceClusterIPRange \(services), but not its first, second or last address",
                    remedy: services.address(at: 10).map { "remove it, or use \($0)" }
                )
            )
        }
        if let domain = cluster.spec.kubeDNS?.domain, let other = cluster.spec.clusterDNSDomain, domain != other {
            problems.append(
                SpecProblem(
                    spec.key("kubeDNS").key("domain"),
                    "\(domain) differs from clusterDNSDomain \(other)",
                    remedy: "remove one of them"
                )
            )
        }
        return problems
    }

    /// Checks that subnets exist, have unique names and known zones, and are in the machines' network without
    /// overlapping.
    func subnetProblems() -> [SpecProblem] {
        let path = SpecPath("spec", "subnets")
        let subnets = cluster.spec.subnets

        guard !subnets.isEmpty else {
            let zone = rules.defaults.zones.first ?? "a"
            let (field, example) =
                rules.has(.regionalSubnets) ? ("region", rules.region(ofZone: zone) ?? zone) : ("zone", zone)
            return [SpecProblem(path, "is empty", remedy: "use - {name: \(example), \(field): \(example)}")]
        }
        var problems: [SpecProblem] = []
        for (number, subnet) in subnets.enumerated() {
            let here = path.index(number)
            let before = subnets[..<number]
            if before.contains(where: { $0.name == subnet.name }) {
                problems.append(SpecProblem(here.key("name"), "\"\(subnet.name)\" is used twice"))
            }
            if subnet.region == nil, !rules.hasZone(subnet.zone) {
                problems.append(rules.unknownZone(subnet.zone, at: here.key("zone")))
            }
            guard let cidr = subnet.cidr else { continue }
            let isInAdditional = full.additionalNetworks.contains { $0.contains(cidr) }
            if let machines = full.networkCIDR, !machines.contains(cidr), !isInAdditional,
                !cluster.spec.lacksNetworkRange
            {
                let message = "\(cidr) is outside networkCIDR \(machines)"
                let hasOthers = rules.support.cluster["additionalNetworkCIDRs"] != nil
                let remedy: String? = hasOthers ? "use a part of that, or of one of additionalNetworkCIDRs" : nil
                problems.append(SpecProblem(here.key("cidr"), message, remedy: remedy))
            }
            if let other = before.first(where: { $0.cidr?.overlaps(cidr) == true }) {
                problems.append(SpecProblem(here.key("cidr"), "\(cidr) overlaps subnet \(other.name)"))
            }
            if !rules.has(.ownNetwork), let machines = full.networkCIDR, machines.contains(cidr), machines != cidr {
                problems.append(
                    SpecProblem.unsupported(
                        here.key("cidr"),
                        "all subnets of the \(full.cloudProvider) cloud share the network \(machines)",
                        remedy: "remove it"
                    )
                )
            }
        }
        return problems
    }
}
