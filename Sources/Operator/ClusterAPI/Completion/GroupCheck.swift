// SPDX-License-Identifier: Apache-2.0
import Core

/// Finds the problems of one instance group.
package struct GroupCheck {
    package let group: InstanceGroup
    package let cluster: Cluster
    package let rules: any CloudRules
    let clouds: KnownClouds

    func problems() -> [SpecProblem] {
        let fields = UnsupportedFields(rules: rules, clouds: clouds)
        let unsupported = fields.all(of: group)
        guard !unsupported.leaveTheRestInDoubt, !fields.all(of: cluster).leaveTheRestInDoubt else {
            return unsupported
        }
        let all: [[SpecProblem]] = [
            identityProblems(), sizeProblems(), placeProblems(), taintProblems(), labelProblems(),
            userDataProblems(), group.spec.cloudSettings.problems(by: rules.support.group, at: spec),
            rules.problems(in: self), rollingUpdateProblems(),
            group.spec.fileAssets.enumerated().flatMap { $1.problems(at: spec.key("fileAssets").index($0)) },
            FlagRule.problems(of: group.spec.kubelet, in: "kubelet"), bastionProblems(),
            KubeletLayers(of: group, in: cluster).problems(ofGroup: true), group.imageKeyProblems,
            group.architectureProblems(on: rules.facts),
            cluster.problems(ofKubelet: group.spec.kubelet),
            FlagRule.problems(ofPackages: group.spec.packages, sysctls: group.spec.sysctlParameters),
            ContainerdCheck.problems(of: group.spec.containerd, in: cluster.spec),
            kubeletCheck.problems, group.spec.repair?.problems(of: group.spec) ?? [],
            clouds.tasks.problems(of: group, in: cluster), policyProblems(),
        ]
        let problems = unsupported + all.flatMap { $0 }.besides(unsupported)
        return problems + group.document.controlCharacters().besides(problems)
    }

    private var spec: SpecPath { SpecPath("spec") }

    /// Only the add-on depends on the sysctl; nodeup sets what it needs on the bridge itself.
    private func policyProblems() -> [SpecProblem] {
        let key = "net.bridge.bridge-nf-call-iptables"
        guard cluster.spec.addonSettings.part("networkPolicies")?.flag("enabled") == true,
            !cluster.spec.suitsOwnEnforcer,
            (cluster.spec.sysctlParameters + group.spec.sysctlParameters).last(where: { $0.key == key })?.value == "0"
        else { return [] }
        let message = "with \(key)=0, spec.networkPolicies would not see the traffic between the pods of one machine"
        return [
            SpecProblem(spec.key("sysctlParameters"), message, remedy: "remove that setting, here or in the Cluster")
        ]
    }

    private func identityProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        let name = group.metadata.name
        // A control plane's name may become that of an etcd member, and its group in the cloud ends with .masters.
        let mayHaveDots =
            rules.has(.dottedGroupNames) && group.spec.role.role != .controlPlane && !name.hasSuffix(".masters")
        // Host names are the group's name plus a dash and a number, and limited to 63 characters.
        if !(mayHaveDots ? DNSName.isSubdomain(name) : DNSName.isLabel(name)) || name.count > 56 {
            problems.append(
                SpecProblem(
                    SpecPath("metadata", "name"),
                    value: group.metadata.name,
                    isNot: "a valid instance group name",
                    remedy: "use up to 56 lower-case letters, digits and dashes"
                )
            )
        }
        let path = SpecPath("metadata", "labels").key(ObjectMeta.clusterLabel)
        if group.metadata.cluster == nil {
            problems.append(SpecProblem(path, "is missing", remedy: "use \(cluster.metadata.name)"))
        } else if let other = group.metadata.cluster, other != cluster.metadata.name {
            problems.append(SpecProblem(path, "is \(other), but the cluster is \(cluster.metadata.name)"))
        }
        return problems
    }

    private func userDataProblems() -> [SpecProblem] {
        let parts = !rules.facts.launching.providesMachines ? [] : group.spec.additionalUserData
        return parts.enumerated().flatMap {
            $1.problems(after: parts[..<$0], at: spec.key("additionalUserData").index($0))
        }
    }

    private func rollingUpdateProblems() -> [SpecProblem] {
        group.spec.rollingUpdate?.problems(of: group.spec, inheriting: cluster.spec.rollingUpdate) ?? []
    }

    private func sizeProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        for (name, size) in [("minSize", group.spec.minSize), ("maxSize", group.spec.maxSize)] {
            guard let size, !(0...1000).contains(size) else { continue }
            problems.append(SpecProblem(spec.key(name), mustBe: "between 0 and 1000", found: "\(size)"))
        }
        if let least = group.spec.minSize, let most = group.spec.maxSize, least > most {
            problems.append(SpecProblem(spec.key("minSize"), "\(least) is greater than maxSize \(most)"))
        }
        return problems
    }

    func missingSubnets() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        let names = cluster.spec.subnets.map(\.name)
        for (number, subnet) in group.spec.subnets.enumerated() where !names.contains(subnet) {
            problems.append(
                SpecProblem(
                    spec.key("subnets").index(number),
                    "the cluster has no subnet \"\(subnet)\"",
                    remedy: "subnets: \(names.joined(separator: ", "))"
                )
            )
        }
        return problems
    }

    private func placeProblems() -> [SpecProblem] {
        var problems = missingSubnets()
        let zones = cluster.spec.subnets.map { $0.region.map { "those of \($0)" } ?? $0.zone }
        for (number, zone) in group.spec.zones.enumerated()
        where !cluster.spec.subnets.contains(where: { $0.covers(zone: zone) }) {
            problems.append(
                SpecProblem(
                    spec.key("zones").index(number),
                    "the cluster has no subnet in zone \"\(zone)\"",
                    remedy: "zones: \(zones.joined(separator: ", "))"
                )
            )
        }
        return problems.isEmpty && !rules.has(.regionalSubnets) ? overriddenZoneProblems() : problems
    }

    /// Subnets take precedence, so zones beside them can only repeat where those are.
    private func overriddenZoneProblems() -> [SpecProblem] {
        let used = cluster.spec.subnets.filter { group.spec.subnets.contains($0.name) }.map(\.zone)
        guard !used.isEmpty, !group.spec.zones.isEmpty, Set(used) != Set(group.spec.zones) else { return [] }
        return [SpecProblem(spec.key("zones"), "are not the zones of spec.subnets", remedy: "remove one of them")]
    }

    private func taintProblems() -> [SpecProblem] {
        let effects = FlagRule.taintEffects
        return group.spec.taints.enumerated().compactMap { number, taint in
            FlagRule.taint.accepts(taint)
                ? nil
                : SpecProblem(
                    spec.key("taints").index(number),
                    value: taint,
                    isNot: "a taint",
                    remedy: "use key=value:Effect with one of the effects \(effects.joined(separator: ", "))"
                )
        }
    }

    private func labelProblems() -> [SpecProblem] {
        group.spec.nodeLabels.sorted { $0.key < $1.key }.compactMap { key, value in
            let isRight = FlagRule.isLabel(key: key, value: value)
            return isRight ? nil : SpecProblem(spec.key("nodeLabels").key(key), "\"\(key)=\(value)\" is not a label")
        }
    }
}
