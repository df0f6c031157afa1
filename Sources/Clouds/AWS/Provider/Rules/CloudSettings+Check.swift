// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI
import Core

extension ClusterCheck {
    func awsSettingProblems() -> [SpecProblem] {
        let (settings, path) = (full.cloudSettings, SpecPath("spec"))
        var problems: [SpecProblem] = []
        if settings.text("sshKeyName")?.hasPrefix(AWSNames(cluster.metadata.name).keyPairPrefix) == true {
            let remedy = "use another key pair, or declare the key as an SSHCredential"
            problems.append(SpecProblem(path.key("sshKeyName"), "names one of the cluster's own", remedy: remedy))
        }
        for field in ["additionalPolicies", "externalPolicies"]
        where InstanceRole.controlPlane.policyKeys.allSatisfy({ settings.part(field)?.values[$0] != nil }) {
            problems.append(SpecProblem(path.key(field), "has both master and control-plane", remedy: "join the two"))
        }
        // Without bastions, their policies ask for nothing.
        for field in ["additionalPolicies", "externalPolicies"]
        where settings.part(field)?.values["bastion"] != nil && groups.contains(where: \.spec.role.isBastion) {
            let remedy = "remove it, bastions have no role in IAM unless their group names one with iam.profile"
            problems.append(SpecProblem.unsupported(path.key(field).key("bastion"), "is not supported", remedy: remedy))
        }
        for role in InstanceRole.allCases where !role.needsIAMRole(among: groups) {
            for field in ["additionalPolicies", "externalPolicies"] {
                let key = role.policyKey(in: settings.part(field))
                guard settings.part(field)?.values[key] != nil else { continue }
                problems.append(
                    SpecProblem(
                        path.key(field).key(key),
                        "has no effect, since all groups of that role have an iam.profile",
                        remedy: "add the policy to the role of that profile"
                    )
                )
            }
        }
        return problems
    }

    func awsSettingWarnings() -> [SpecProblem] {
        var warnings: [SpecProblem] = []
        if full.cloudSettings.part("nodeTerminationHandler")?.flag("enableSQSTerminationDraining") == false {
            let path = SpecPath("spec", "nodeTerminationHandler", "enableSQSTerminationDraining")
            let message = "notices come through a queue nevertheless, not from the metadata service"
            warnings.append(SpecProblem.unsupported(path, message, remedy: "remove it"))
        }
        if full.topology?.bastion?.bastionPublicName != nil, full.dnsZone == nil, !cluster.wantsHostedZone {
            let path = SpecPath("spec", "topology", "bastion", "bastionPublicName")
            warnings.append(
                SpecProblem(path, "has no effect without a hosted zone", remedy: "set spec.dnsZone, or remove it")
            )
        }
        return warnings
    }
}

extension GroupCheck {
    private var settings: CloudSettings { group.spec.cloudSettings }

    func awsSettingProblems() -> [SpecProblem] {
        let (path, full) = (SpecPath("spec"), group.completed(in: cluster, by: rules).spec)
        var problems = EBSSettings.problems(of: settings, .root, size: full.rootVolumeSize ?? 0, at: path)
        for (number, balancer) in settings.parts("externalLoadBalancers").enumerated() where balancer.values.count != 1
        {
            let message = "must have either loadBalancerName or targetGroupArn"
            problems.append(SpecProblem(path.key("externalLoadBalancers").index(number), message))
        }
        return problems + volumeProblems() + mixProblems() + quorumProblems() + warmPoolProblems()
    }

    /// What lets AWS replace all control planes at the same time.
    private func quorumProblems() -> [SpecProblem] {
        guard group.spec.role.role == .controlPlane else { return [] }
        let mix = settings.part("mixedInstancesPolicy")
        let hasSpotShare = mix?.number("onDemandAboveBase") ?? 100 < 100 && mix?.number("onDemandBase") ?? 0 == 0
        let risks = [
            (SpecPath("spec", "maxInstanceLifetime"), settings.seconds("maxInstanceLifetime") ?? 0 > 0),
            (SpecPath("spec", "mixedInstancesPolicy", "onDemandAboveBase"), hasSpotShare),
            (SpecPath("spec", "capacityRebalance"), settings.flag("capacityRebalance") == true),
        ]
        return risks.filter(\.1).map {
            SpecProblem.unsupported(
                $0.0,
                "lets AWS replace control planes without regard to etcd's quorum",
                remedy: "remove it"
            )
        }
    }

    private func volumeProblems() -> [SpecProblem] {
        var taken = group.spec.role.role == .controlPlane ? EtcdClusterConfig.names.map(AWSNames.device(ofEtcd:)) : []
        return settings.parts("volumes").enumerated().flatMap { number, volume -> [SpecProblem] in
            let path = SpecPath("spec", "volumes").index(number)
            guard let device = volume.text("device"), let size = volume.number("size") else {
                return [SpecProblem(path, "must have a device and a size")]
            }
            defer { taken.append(device) }
            return EBSSettings.problems(of: volume, .additional, size: size, at: path)
                + (taken.contains(device) ? [SpecProblem(path.key("device"), "\(device) has another volume")] : [])
        }
    }

    private func mixProblems() -> [SpecProblem] {
        guard let mix = settings.part("mixedInstancesPolicy") else { return [] }
        let (path, types) = (SpecPath("spec", "mixedInstancesPolicy"), group.spec.mixedInstanceTypes)
        var problems: [SpecProblem] = []
        if Set(types).count < types.count { problems.append(SpecProblem(path.key("instances"), "has a type twice")) }
        if group.statedArchitectures == nil,
            let place = types.firstIndex(where: { Architecture(ofInstanceType: $0) != group.awsArchitecture })
        {
            let reason =
                "\(types[place]) is not for \(group.awsArchitecture), as \(group.spec.machineType ?? types[0]) is"
            problems.append(
                SpecProblem(path.key("instances").index(place), reason, remedy: "use a group for each architecture")
            )
        }
        if let strategy = mix.text("spotAllocationStrategy"), strategy != "lowest-price",
            mix.number("spotInstancePools") != nil
        {
            problems.append(
                SpecProblem.unsupported(
                    path.key("spotInstancePools"),
                    "has no effect with \(strategy)",
                    remedy: "remove it"
                )
            )
        }
        return problems
    }
}
