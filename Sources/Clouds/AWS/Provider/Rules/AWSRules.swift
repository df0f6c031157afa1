// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
package import ClusterAPI
import Core
import FoundationEssentials
package import NodeAPI
import ObjectStores

extension AWSProvider {
    package var name: String { "aws" }
    package var title: String { "AWS" }

    /// The metadata service's limit of one hop keeps pods away.
    package var facts: CloudFacts {
        CloudFacts(
            launch: .byGroup,
            apiAddress: .perMachine,
            podRouting: .tunnel,
            keys: .admission,
            metadataAnswersPods: false
        )
    }

    package var defaults: CloudDefaults {
        CloudDefaults(
            zones: ["us-east-1a"],
            suggestedZone: "us-east-1c",
            networkCIDR: IPv4CIDR("172.20.0.0/16"),
            etcdVolumeSize: 20,
            // Another value would replace the machines of every group that names no image.
            image: "136693071363/debian-12-amd64-*",
            imageOfNewGroups: "136693071363/debian-13-amd64-*"
        )
    }

    package var support: FieldSupport { Self.support }

    private static let support = FieldSupport(
        features: [
            .machineTypes, .firewall, .anyProtocol, .sshKey, .ownNetwork, .privateTopology, .loadBalancer, .dnsZone,
            .balancerNames,
            .existingNetwork,
            .routes, .ipv6, .bastion, .dottedGroupNames, .terraform, .cloudFormation,
        ],
        cluster: SettingRule.cluster,
        etcdMember: SettingRule.etcdMember,
        group: SettingRule.group,
        remedy: "remove it, it has no effect on AWS yet"
    )

    package func hasZone(_ zone: String) -> Bool { region(ofZone: zone) != nil }
    package func region(ofZone zone: String) -> String? { AWSNames.region(ofZone: zone) }

    /// As in kops, a cluster with private subnets has a public load balancer unless it says otherwise.
    package func complete(_ spec: inout ClusterSpec, from declared: ClusterSpec) {
        spec.assignSubnetCIDRs()
        spec.separateServicesFromVPC(declared: declared)
        if declared.api == nil, spec.hasPrivateSubnets { spec.api = APIAccess(loadBalancer: LoadBalancerSpec()) }
    }

    package func complete(_ spec: inout InstanceGroupSpec) {
        let role = spec.role
        let architecture = architecture(of: spec) ?? .amd64
        let family = architecture == .amd64 ? "t3" : "t4g"
        spec.image = spec.image ?? defaults.image.map(architecture.counterpart)
        spec.machineType = spec.machineType ?? (role.isBastion ? "\(family).micro" : "\(family).medium")
        spec.rootVolumeSize = spec.rootVolumeSize ?? (role.isBastion ? 32 : role.role == .controlPlane ? 64 : 128)
    }

    package func kopsLabels(of spec: InstanceGroupSpec) -> [String: String] {
        let mix = spec.cloudSettings.part("mixedInstancesPolicy")
        let isAllSpot =
            spec.hasSpotInstances && ["onDemandBase", "onDemandAboveBase"].allSatisfy { mix?.number($0) ?? 0 == 0 }
        return isAllSpot ? ["node-role.kubernetes.io/spot-worker": "true"] : [:]
    }

    package func architecture(of spec: InstanceGroupSpec) -> Architecture? {
        Architecture(ofInstanceType: spec.machineType ?? spec.mixedInstanceTypes.first ?? "")
    }

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        check.awsProblems() + check.awsSettingProblems() + check.discoveryProblems() + check.serviceAccountProblems()
    }

    package func warnings(in check: ClusterCheck) -> [SpecProblem] {
        func profiles(of role: InstanceRole) -> Set<String> {
            Set(check.groups.filter { $0.spec.role == SpecRole(role) }.compactMap(\.spec.instanceProfile))
        }
        let isShared = !profiles(of: .node).isDisjoint(with: profiles(of: .controlPlane))
        return check.egressWarnings() + check.awsSettingWarnings() + check.controllerWarnings()
            + (isShared ? ControlPlaneFiles(in: check).warnings(because: "both roles have one iam.profile") : [])
    }

    package func problems(of member: EtcdMemberSpec, at path: SpecPath) -> [SpecProblem] {
        let settings = member.cloudSettings
        return settings.values.isEmpty
            ? [] : EBSSettings.problems(of: settings, .etcd, size: member.volumeSize ?? 0, at: path)
    }

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        check.awsProblems() + check.awsSettingProblems() + check.topologyProblems()
    }

    package func problem(ofStore url: String) -> SpecProblem? {
        guard BucketLocation(url: url)?.scheme == "s3" else {
            let remedy = "create the cluster in a bucket of S3, with --state s3://BUCKET"
            return SpecProblem(SpecPath(), "machines on AWS cannot read the state store \(url)", remedy: remedy)
        }
        let options = Set(URLComponents(string: url)?.queryItems?.map(\.name) ?? [])
        return options.intersection(["kms-key", "acl", "requester"]).min().map {
            let message = "the option \($0) of the state store is not supported on AWS yet"
            return SpecProblem(SpecPath(), message, remedy: "use a bucket that does not need it")
        }
    }

    package func conflict(of cluster: Cluster, withStore url: String) -> SpecProblem? {
        let name = cluster.metadata.name
        guard let location = cluster.discoveryLocation, location.bucket == BucketLocation(url: url)?.bucket,
            let other = DiscoveryLocation("s3://\(location.bucket.prefix(53))-discovery/\(name)")
        else { return nil }
        return SpecProblem(
            SpecPath("spec", "serviceAccountIssuerDiscovery", "discoveryStore"),
            "\(location.url) has to be public, but is in the bucket of the state store, whose writers could then assume the pods' roles",
            remedy: "no update takes that, so set the field to \(other.url), or give create cluster"
                + " --discovery-store s3://\(other.bucket), after: \(other.creation(in: cluster.awsRegion ?? ""))"
        )
    }

    package func issuer(of cluster: Cluster) -> String? {
        cluster.discoveryLocation?.issuer(in: cluster.awsRegion ?? "")
    }

    package var registries: [String] {
        ["*.dkr.ecr.*.amazonaws.com", "*.dkr.ecr-fips.*.amazonaws.com", "*.dkr-ecr.*.on.aws"]
    }
    package var balancerKinds: [BalancerKind] { [NetworkBalancer.kind] }
    package var timeServers: [String] { ["169.254.169.123"] }

    package func complete(_ spec: inout ClusterSpec, with defaults: PublishedDefaults) {
        guard defaults.drainsOnNotice, spec.leavesTerminationHandlerOpen else { return }
        spec.cloudSettings.values["nodeTerminationHandler"] = ["enabled": true]
    }

    package func warnings(about cluster: ResolvedCluster) -> [String] {
        let spot = cluster.groups.filter(\.spec.hasSpotInstances).map(\.metadata.name)
        guard cluster.cluster.spec.leavesTerminationHandlerOpen, !spot.isEmpty else { return [] }
        return [
            "AWS takes the spot instances of \(spot.joined(separator: ", ")) away without a drain; to drain them, as new"
                + " clusters do: kopslite set cluster \(cluster.name) spec.nodeTerminationHandler.enabled=true"
        ]
    }

    package func terminationSettings(of cluster: Cluster) -> TerminationSettings {
        var settings = TerminationSettings()
        guard let handler = cluster.spec.terminationHandler else { return settings }
        settings.cordonsOnAdvice =
            handler.flag("enableRebalanceMonitoring") == true && handler.flag("enableRebalanceDraining") != true
        settings.leavesLoadBalancers = handler.flag("excludeFromLoadBalancers") ?? cluster.hasKopsDefaults
        settings.podGracePeriod = handler.number("podTerminationGracePeriod").flatMap { $0 < 0 ? nil : $0 }
        return settings
    }

    package func noticeQueue(of cluster: Cluster) -> String? {
        cluster.spec.terminationHandler.map { _ in AWSNames(cluster.metadata.name).terminationQueue }
    }
}
