// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import ClusterAPI
import Core

extension KopsSurvey {
    init(of cluster: Cluster, in found: AWSSnapshot) async throws {
        self.init()
        let (client, name) = (found.account.client, cluster.metadata.name)
        machines = found.inventory.machines
        for volume in found.kopsVolumes { volumes[volume.found.tags["Name"] ?? volume.id] = volume.id }
        let groups = try await client.autoscalingGroups(of: name)
        guard !groups.isEmpty else {
            obstacles = [
                "\(client.region) has no autoscaling group of \(name) in this account; use the credentials that kops uses"
            ]
            return
        }
        let templates = try await client.tagged(name, "launchTemplates", "DescribeLaunchTemplates")
        obstacles = groups.flatMap { Self.obstacles(of: $0, among: templates) }
        obstacles += found.objects.compactMap { $0 as? DetachedInstance }.map {
            "a rolling update has detached \($0.name) from its group; finish it with kops rolling-update cluster --yes"
        }
        obstacles += Self.obstacles(among: found.tagged, of: found.account.names)
        obstacles += found.kopsVolumes.compactMap { Self.obstacle(ofEtcd: $0, found.account.names) }
        let superseded = await found.account.superseded.sorted().joined(separator: ", ")
        if !superseded.isEmpty {
            warnings.append(
                "kops has replaced \(superseded), through which the API will not answer after the switch; delete them first with kops update cluster --yes --prune"
            )
        }
        if let balancer = found.objects.lazy.compactMap({ $0 as? LoadBalancer }).first(where: {
            $0.name == BalancedService.api.balancer(of: name)
        }) {
            keep(balancer, of: cluster)
        }
    }

    private static func obstacles(of group: AWSAnswer, among templates: [AWSAnswer]) -> [String] {
        let name = group["AutoScalingGroupName"]
        var lines: [String] = []
        if group.hasWarmPool {
            lines.append(
                "the group \(name) has a warm pool, whose instances could not join; remove it under kops first"
            )
        }
        for tag in group.list("Tags") where tag["PropagateAtLaunch"] == "false" {
            lines.append(
                "the tag \(tag["Key"]) of the group \(name) is not passed on to its machines; pass it on, or remove it"
            )
        }
        if group.tags[AWSNames.controlPlaneTag] != nil { lines += obstacles(toStandbyIn: group) }
        let mixed = group.part("MixedInstancesPolicy", "LaunchTemplate", "LaunchTemplateSpecification")
        let stated = Int(mixed["Version"] + group["LaunchTemplate", "Version"])
        let current =
            stated ?? templates.first { $0["launchTemplateName"] == name }.flatMap { Int($0["latestVersionNumber"]) }
        let outdated = group.list("Instances").filter { Int($0["LaunchTemplate", "Version"]) ?? current != current }
        if let first = outdated.first {
            lines.append(
                "a rolling update of the group \(name) is pending, since \(first["InstanceId"]) has an older launch template;"
                    + " finish it with kops rolling-update cluster --yes"
            )
        }
        return lines
    }

    /// A group of the control plane has to launch exactly one more machine, and to keep it while its API port is closed.
    private static func obstacles(toStandbyIn group: AWSAnswer) -> [String] {
        let start = "the group \(group["AutoScalingGroupName"])"
        let suspended = group.list("SuspendedProcesses").map { $0["ProcessName"] }
        var lines = ["Launch", "AddToLoadBalancer"].filter(suspended.contains).map {
            "\(start) has suspended the process \($0); resume it"
        }
        if group["HealthCheckType"].contains("ELB") {
            lines.append("\(start) heeds the health checks of its load balancer; set its type of health check to EC2")
        }
        if group["MaxSize"] != "1" || group["DesiredCapacity"] != "1" {
            lines.append("\(start) is not limited to one machine; set its maximum and its desired capacity to 1")
        }
        return lines
    }

    private static func obstacle(ofEtcd volume: TaggedResource, _ names: AWSNames) -> String? {
        let tags = Tags(volume.found.tags)
        // Our volumes lack this tag, which is what hides them from the running etcd-manager.
        guard tags.values["k8s.io/role/control-plane"] != nil else {
            return
                "\(volume.text) dates from before kops 1.26, whose etcd-manager would take kopslite's volumes for its own; update and roll the cluster with a later kops"
        }
        let excess = tags.adding(tags.parked(names).values).values.count - TagRules.limit
        return excess > 0 ? "\(volume.text) has no room for the tags that park it; remove \(excess) of its tags" : nil
    }

    /// Our role lets the storage driver move only volumes with its tag, which older and static ones lack.
    private static func obstacles(among resources: [TaggedResource], of names: AWSNames) -> [String] {
        let tag = "ebs.csi.aws.com/cluster"
        let untagged = resources.filter { resource in
            let tags = resource.found.tags
            return resource.kind == EBSVolume.kind && tags[AWSNames.clusterTag] == names.cluster && tags[tag] != "true"
                && tags[AWSNames.groupTag] == nil && !tags.keys.contains { $0.hasPrefix("k8s.io/") }
        }
        guard !untagged.isEmpty else { return [] }
        return [
            "some volumes lack the storage driver's tag, so it could not move them to new workers; add it with aws ec2 create-tags"
                + " --tags Key=\(tag),Value=true --resources \(untagged.map(\.id).joined(separator: " "))"
        ]
    }

    /// kops puts it into every zone, and its workers know its address in each.
    private mutating func keep(_ balancer: LoadBalancer, of cluster: Cluster) {
        if balancer.securityGroups.all.isEmpty {
            obstacles.append(
                "the load balancer \(balancer.name) has no security group; have kops 1.29 or later replace it, with kops update cluster --yes and kops rolling-update cluster --yes"
            )
        }
        guard cluster.spec.api?.loadBalancer?.subnets.isEmpty == true else { return }
        let used = cluster.spec.subnets.filter { subnet in
            balancer.subnets.all.contains(
                subnet.id.map { .shared(id: $0) } ?? .own(name: "\(subnet.name).\(cluster.metadata.name)")
            )
        }
        settings = settings.setting("api.loadBalancer.subnets", to: .array(used.map { ["name": .string($0.name)] }))
    }
}
