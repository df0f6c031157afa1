// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core

extension AWSModel {
    private static let userDataLimit = 16384
    /// kops' newer tag for the role; during a takeover, its etcd-manager would take a volume with it for its own.
    private static let kopsRoleTags = [("k8s.io/role/control-plane", "1")]

    var volumes: [any AWSResource] {
        spec.etcdClusters.flatMap { etcd in
            etcd.etcdMembers.map { member -> any AWSResource in
                let name = "\(member.name).etcd-\(etcd.name).\(cluster.name)"
                let members = etcd.etcdMembers.map(\.name).joined(separator: ",")
                var settings = EBSSettings(member.cloudSettings, .etcd)
                if pinned.encryption[name] ?? pinned.encryptsByDefault { settings.isEncrypted = true }
                var own = [
                    EtcdClusterConfig.volumeLabel(of: etcd.name): "\(member.name)/\(members)",
                    AWSNames.controlPlaneTag: "1", AWSNames.groupTag: member.instanceGroup,
                ]
                own[EBSVolume.keyTag] = settings.key
                let group = cluster.groups.first { $0.metadata.name == member.instanceGroup }
                let hasKopsTags = cluster.cluster.hasKopsConventions && cluster.takeover == nil
                return EBSVolume(
                    name: name,
                    zone: group.flatMap { spec.zones(of: $0).first } ?? "",
                    size: member.volumeSize ?? Cluster.standardVolumeSize,
                    settings: settings,
                    tags: identifyingTags(name).adding(own).filling(with: hasKopsTags ? Self.kopsRoleTags : [])
                )
            }
        }
    }

    var keyPair: KeyPair? {
        guard let credential = cluster.sshCredential else { return nil }
        let name = KeyPair.name(of: credential, names)
        var tags = tags(cluster.cluster.hasKopsConventions ? cluster.name : name)
        // CloudFormation changes a key pair's tags by replacing it, which fails since the name is taken.
        if case .cloudFormation = target {
            tags = Tags(tags.values.filter { spec.cloudLabels[$0.key] == nil || $0.key == names.ownershipTag })
        }
        return KeyPair(name: name, publicKey: credential.line, tags: tags)
    }

    func machines(of group: InstanceGroup) throws -> [any AWSResource] {
        let role = group.spec.role.role
        let name = names.group(group.metadata.name, role: role)
        let own = [
            role == .controlPlane ? AWSNames.controlPlaneTag : "k8s.io/role/node": "1",
            AWSNames.groupTag: group.metadata.name,
        ]
        // By its tag, nobody waits for a bastion to become a node.
        let tags = tags(name).adding(group.spec.cloudLabels.filter { $0.key != names.ownershipTag })
            .adding(group.spec.role.isBastion ? [AWSNames.bastionTag: "1"] : own)
        var scaling = addingWarmPool(of: group, to: try autoscalingGroup(name, of: group, tags))
        scaling.awaitsKeys = declaration.unknown.contains(.keys)
        scaling = draining(scaling, of: group)
        scaling.tags = addingKopsTags(of: group, to: scaling.tags)
        if group.spec.role.role == .node { scaling.tags = scaling.tags.describingNodes(of: group.spec) }
        // A machine gets the tags of both, which together have to stay within the limit.
        let common = addingKopsTags(of: group, to: tags).values.filter { scaling.tags.values[$0.key] != nil }
        var template = try launchTemplate(name, of: group, Tags(common))
        template.awaitsUserData = declaration.unknown.contains(.userData) && !group.spec.role.isBastion
        return [template, scaling]
    }

    private func addingKopsTags(of group: InstanceGroup, to tags: Tags) -> Tags {
        guard cluster.cluster.hasKopsConventions else { return tags }
        var others: [(String, String)] = [(AWSNames.groupTag, group.metadata.name)]
        if group.spec.role.role == .controlPlane { others += Self.kopsRoleTags }
        if let handler = spec.terminationHandler {
            others.append((handler.text("managedASGTag") ?? "aws-node-termination-handler/managed", ""))
        }
        return tags.filling(with: others).describingNodes(of: group.spec)
    }

    private func launchTemplate(_ name: String, of group: InstanceGroup, _ tags: Tags) throws -> LaunchTemplate {
        let (settings, placement) = (group.spec.cloudSettings, placement(of: group))
        let ownProfile: Link<InstanceProfile>? =
            group.spec.role.isBastion ? nil : .own(name: names.iamRole(group.spec.role.role))
        let sharedKey = spec.cloudSettings.text("sshKeyName") ?? ""
        return LaunchTemplate(
            name: name,
            image: images[group.imageKey]?.id ?? "",
            instanceType: group.spec.machineType ?? "",
            disks: try disks(of: group),
            profile: group.spec.instanceProfile.map { .shared(id: $0) } ?? ownProfile,
            keyPair: sharedKey.isEmpty ? keyPair.map { .own(name: $0.name) } : .shared(id: sharedKey),
            securityGroups: Links(
                placement.securityGroups.all + settings.texts("additionalSecurityGroups").map { .shared(id: $0) }
            ),
            hasPublicAddress: placement.isPublic && settings.flag("associatePublicIp") != false,
            hasIPv6Address: spec.hasIPv6(group),
            options: Self.options(settings),
            userData: try userData(of: group),
            tags: tags
        )
    }

    private static func options(_ settings: CloudSettings) -> Options<LaunchTemplate.Option> {
        var options = Options<LaunchTemplate.Option>()
        let metadata = settings.part("instanceMetadata")
        options.set(.metadataEndpoint, "enabled")
        // An account may turn this on by default, and EC2 then launches nothing with a slash in a tag.
        options.set(.metadataTags, "disabled")
        options.set(.metadataTokens, metadata?.text("httpTokens") ?? "required")
        options.set(.metadataHops, metadata?.number("httpPutResponseHopLimit") ?? 1)
        options.set(.ebsOptimization, settings.flag("rootVolumeOptimization"))
        // Terraform leaves out a block that only says false.
        if settings.flag("detailedInstanceMonitoring") == true { options.set(.monitoring, true) }
        options.set(.tenancy, settings.text("tenancy"))
        options.set(.cpuCredits, settings.text("cpuCredits"))
        // A group with mixed instances has the price itself, and refuses a template that asks for spot instances.
        if let price = settings.text("maxPrice"), settings.part("mixedInstancesPolicy") == nil {
            options.set(.market, "spot")
            options.set(.maxPrice, price)
            options.set(.interruption, settings.text("instanceInterruptionBehavior"))
        }
        return options
    }

    private func disks(of group: InstanceGroup) throws -> [String: Options<LaunchTemplate.DiskOption>] {
        let (settings, root) = (group.spec.cloudSettings, images[group.imageKey]?.rootDevice ?? "")
        var disks = [root: Options(EBSSettings(settings, .root), size: group.spec.rootVolumeSize)]
        for (number, volume) in settings.parts("volumes").enumerated() {
            guard let device = volume.text("device"), device != root else {
                let reason = "\(root) is the image's root device"
                throw group.refusal("device-taken", "volumes[\(number)].device", reason, hint: "choose another one")
            }
            let isDeleted = volume.flag("deleteOnTermination") ?? true
            disks[device] = Options(EBSSettings(volume, .additional), size: volume.number("size"), isDeleted: isDeleted)
        }
        return disks
    }

    private func userData(of group: InstanceGroup) throws -> [UInt8] {
        let userData = Array(declaration.userData[group.metadata.name, default: ""].utf8)
        guard userData.count > Self.userDataLimit else { return userData }
        let reason = "the user-data would have \(userData.count) bytes, but AWS allows \(Self.userDataLimit)"
        let canCompress = group.spec.compressUserData != true && !group.spec.role.isBastion
        let hint = "move files to spec.fileAssets" + (canCompress ? ", or set spec.compressUserData" : "")
        throw group.refusal("user-data-too-large", "additionalUserData", reason, hint: hint)
    }

    /// To even out its zones, a group terminates machines, and no drain saves their local claims.
    private func suspendedProcesses(of group: InstanceGroup) throws -> Set<String> {
        let stated = Set(group.spec.cloudSettings.texts("suspendProcesses"))
        let isPinned =
            cluster.defaults.pinsLocalClaims && cluster.hasLocalPathProvisioner && group.spec.role == SpecRole(.node)
        guard case .cloudFormation = target else { return stated.union(isPinned ? ["AZRebalance"] : []) }
        let reason = "CloudFormation cannot suspend processes"
        guard stated.isEmpty else {
            throw group.refusal("target-lacks", "suspendProcesses", reason, hint: "remove it, or use another target")
        }
        guard isPinned, Set(spec.subnets(of: group).map(\.zone)).count > 1 else { return [] }
        throw group.refusal(
            "target-lacks",
            "subnets",
            "\(reason), so AWS would delete machines with local claims to even out the zones",
            hint: "use a group for each zone, or another target"
        )
    }

    private func autoscalingGroup(_ name: String, of group: InstanceGroup, _ tags: Tags) throws -> AutoscalingGroup {
        let (settings, placement) = (group.spec.cloudSettings, placement(of: group))
        let balancers = settings.parts("externalLoadBalancers")
        return AutoscalingGroup(
            name: name,
            minSize: group.spec.minSize ?? 0,
            maxSize: group.spec.maxSize ?? 0,
            template: name,
            subnets: placement.subnets,
            targetGroups: Links(
                placement.targetGroups.all + balancers.compactMap { $0.text("targetGroupArn") }.map { .shared(id: $0) }
            ),
            loadBalancers: Set(balancers.compactMap { $0.text("loadBalancerName") }),
            mix: MixedInstances(of: group.spec),
            suspendedProcesses: try suspendedProcesses(of: group),
            rebalances: settings.flag("capacityRebalance") ?? false,
            protectsMachines: settings.flag("instanceProtection") ?? false,
            lifetime: settings.seconds("maxInstanceLifetime") ?? 0,
            tags: tags.adding(
                group.spec.role.isBastion ? [:] : LaunchTag.tags(for: declaration.digest(of: group, images: images))
            )
        )
    }
}

extension InstanceGroup {
    /// Refuses a field for a reason that the spec alone does not show.
    func refusal(_ code: String, _ field: String, _ reason: String, hint: String) -> Failure {
        Failure(.permanent, code: code, "InstanceGroup \(metadata.name): spec.\(field): \(reason)", hint: hint)
    }
}
