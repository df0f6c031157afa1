// SPDX-License-Identifier: Apache-2.0
import Core

/// Finds the fields that have no effect in a cloud.
struct UnsupportedFields {
    /// The remedy that decoding gives, since it does not know the cloud; the cloud's own takes its place.
    static let pendingRemedy = "remove it, the cloud has no equivalent"

    let rules: any CloudRules
    let clouds: KnownClouds

    func all(of cluster: Cluster) -> [SpecProblem] {
        let (spec, support) = (cluster.spec, rules.support)
        let ofMembers = spec.membersWithPaths.flatMap {
            refusals(of: $0.cloudSettings, besides: support.etcdMember, at: $1)
        }
        let settings = ofMembers + refusals(of: spec.cloudSettings, besides: support.cluster, at: SpecPath("spec"))
        return decoding(cluster.written) + placeProblems(of: spec) + settings + featureProblems(of: spec)
            + zoneProblems(of: cluster)
    }

    func all(of group: InstanceGroup) -> [SpecProblem] {
        var stated = group.spec.cloudSettings
        if !rules.has(.machineTypes) {
            stated.values["machineType"] = group.spec.machineType.map(JSONValue.string)
            stated.values["rootVolumeSize"] = group.spec.rootVolumeSize.map(JSONValue.int)
        }
        return decoding(group.written) + refusals(of: stated, besides: rules.support.group, at: SpecPath("spec"))
    }

    private func decoding(_ written: Written) -> [SpecProblem] {
        written.problems.map {
            $0.remedy == Self.pendingRemedy
                ? SpecProblem($0.kind, at: $0.path, $0.message, remedy: rules.support.remedy) : $0
        }
    }

    private func refusals(
        of settings: CloudSettings,
        besides known: [String: SettingRule],
        at path: SpecPath
    ) -> [SpecProblem] {
        settings.values.keys.sorted().filter { known[$0] == nil }.map { refusal(at: path.key($0)) }
    }

    private func refusal(at path: SpecPath) -> SpecProblem {
        SpecProblem.unsupported(path, "is not supported", remedy: rules.support.remedy)
    }

    /// A subnet has either a zone or a region, as its cloud has it.
    private func placeProblems(of spec: ClusterSpec) -> [SpecProblem] {
        spec.subnets.enumerated().flatMap { number, subnet in
            let path = SpecPath("spec", "subnets").index(number)
            let (zone, region) = ((path.key("zone"), !subnet.zone.isEmpty), (path.key("region"), subnet.region != nil))
            let (needed, other) = rules.has(.regionalSubnets) ? (region, zone) : (zone, region)
            return (needed.1 ? [] : [SpecProblem(needed.0, "is missing")]) + (other.1 ? [refusal(at: other.0)] : [])
        }
    }

    private func zoneProblems(of cluster: Cluster) -> [SpecProblem] {
        guard cluster.spec.dnsZone != nil, cluster.dnsServer == nil, !rules.has(.dnsZone) else { return [] }
        let remedy = "name the zone's server in the annotation \(Cluster.dnsServerAnnotation) (--dns-server)"
        return [
            SpecProblem(
                SpecPath("spec", "dnsZone"),
                "needs a name server outside of \(clouds.titles(with: .dnsZone))",
                remedy: remedy
            )
        ]
    }

    private func featureProblems(of spec: ClusterSpec) -> [SpecProblem] {
        let (top, topology) = (SpecPath("spec"), SpecPath("spec", "topology"))
        var stated: [(path: SpecPath, isSet: Bool, needs: FieldSupport.Feature)] = [
            (top.key("api").key("loadBalancer"), spec.api?.loadBalancer != nil, .loadBalancer),

            (top.key("networkID"), spec.networkID != nil, .existingNetwork),
            (top.key("nodePortAccess"), !spec.nodePortAccess.isEmpty, .firewall),
            (topology.key("bastion"), spec.topology?.bastion != nil, .bastion),
            (topology.key("dns").key("type"), spec.topology?.dns?.type == .private, .privateTopology),
        ]
        for (number, subnet) in spec.subnets.enumerated() {
            let path = top.key("subnets").index(number)
            stated += [
                (path.key("egress"), subnet.egress != nil, .routes),
                (path.key("id"), subnet.id != nil, .existingNetwork),
                (path.key("ipv6CIDR"), subnet.ipv6CIDR != nil, .ipv6),
                (path.key("type"), subnet.type != .public, .privateTopology),
                (path.key("additionalRoutes"), !subnet.additionalRoutes.isEmpty, .routes),
            ]
        }
        return stated.filter { $0.isSet && !rules.has($0.needs) }.map {
            SpecProblem.unsupported(
                $0.path,
                "is only supported on \(clouds.titles(with: $0.needs))",
                remedy: "remove it"
            )
        }
    }
}

extension ClusterSpec {
    /// Each of etcd's members with its place in the spec.
    package var membersWithPaths: [(EtcdMemberSpec, SpecPath)] {
        etcdClusters.enumerated().flatMap { number, etcd in
            let path = SpecPath("spec", "etcdClusters").index(number).key("etcdMembers")
            return etcd.etcdMembers.enumerated().map { ($1, path.index($0)) }
        }
    }
}
