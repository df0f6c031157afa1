// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
package import Clouds
package import ClusterAPI
package import Core

extension AWSCloud: KopsAdopting {
    package var kindsToKeep: Set<String> {
        [
            VPC.kind, Subnet.kind, InternetGateway.kind, NATGateway.kind, ElasticIP.kind, RouteTable.kind,
            SecurityGroup.kind,
            LoadBalancer.kind, TargetGroup.kind, InstanceProfile.kind, OIDCProvider.kind, KeyPair.kind, EventQueue.kind,
            LaunchTemplate.kind, AutoscalingGroup.kind,
        ]
    }

    package func storeModule(
        for folder: String,
        of clusterName: String
    ) async throws -> (source: [UInt8], arguments: [String]) {
        (PackageResources.bucket_folder_py, [folder, try await client(clusterName).region])
    }

    package func survey(of cluster: Cluster) async throws -> KopsSurvey {
        try await KopsSurvey(of: cluster, in: look(at: cluster.metadata.name))
    }

    package func state(of cluster: Cluster) async throws -> JSONValue {
        try await KopsState(of: cluster, in: look(at: cluster.metadata.name)).document
    }

    package func refusedWrites(of clusterName: String) async throws -> [String] {
        checksAccount ? try await LaterWrites(found: look(at: clusterName)).refusals() : []
    }

    package func additions(in found: (any CloudSnapshot)?, beside desired: DesiredCloud) async throws -> CloudAdditions
    {
        let snapshot = if let known = found as? AWSSnapshot { known } else { try await look(at: desired.clusterName) }
        return try await snapshot.work(for: desired).additions
    }

    package func suspendLaunches(of clusterName: String) async throws {
        let client = try await client(clusterName)
        for group in try await client.autoscalingGroups(of: clusterName) where group.launches {
            let launches = Self.launches(of: group["AutoScalingGroupName"])
            // This changes nothing, but proves that the suspension can be undone.
            try await client.call(.autoscaling, "ResumeProcesses", launches)
            try await client.call(.autoscaling, "SuspendProcesses", launches)
        }
    }

    package func launchSuccessors(of clusterName: String, before: JSONValue) async throws {
        let client = try await client(clusterName)
        for (name, group) in try KopsState(before).groups.sorted(by: { $0.key < $1.key })
        where group.role == .controlPlane {
            try await Self.resize(name, to: 2 * group.maxSize, with: client)
            try await client.call(.autoscaling, "ResumeProcesses", Self.launches(of: name))
        }
    }

    package func resumeLaunches(of clusterName: String, for roles: [InstanceRole], before: JSONValue) async throws {
        let client = try await client(clusterName)
        let states = try KopsState(before).groups
        for group in try await client.autoscalingGroups(of: clusterName) {
            let name = group["AutoScalingGroupName"]
            guard roles.contains(states[name]?.role ?? .node) else { continue }
            if let state = states[name], state.role == .controlPlane, Int(group["MaxSize"]) != state.maxSize {
                // The group must not be the one to choose between two control planes.
                let staying = group.list("Instances").filter { !$0["LifecycleState"].hasPrefix("Terminat") }
                guard staying.count <= state.maxSize else {
                    throw Failure(
                        .waiting,
                        code: "aws-in-use",
                        "\(name) still has \(staying.map { $0["InstanceId"] }.joined(separator: " and "))",
                        hint: "try again"
                    )
                }
                try await Self.resize(name, to: state.maxSize, with: client)
            }
            guard !group.launches, states[name]?.launches != false else { continue }
            try await client.call(.autoscaling, "ResumeProcesses", Self.launches(of: name))
        }
    }

    private static func resize(_ group: String, to size: Int, with client: AWSClient) async throws {
        let sizes: JSONValue = [
            "AutoScalingGroupName": .string(group), "MaxSize": .int(size), "DesiredCapacity": .int(size),
        ]
        try await client.call(.autoscaling, "UpdateAutoScalingGroup", sizes)
    }

    private static func launches(of group: String) -> JSONValue {
        ["AutoScalingGroupName": .string(group), "ScalingProcesses": ["Launch"]]
    }

    /// The group is told first, so that it does not wait for a health check; EC2 then waits for no hook.
    package func terminate(_ machines: [String], of clusterName: String) async throws -> [String] {
        guard !machines.isEmpty else { return [] }
        let client = try await client(clusterName)
        let groups = try await client.autoscalingGroups(of: clusterName)
        var refused: Set<String> = []
        for machine in machines {
            guard let member = Membership(of: machine, among: groups) else { continue }
            if !member.isLeaving {
                let parameters: JSONValue = ["InstanceId": .string(machine), "ShouldDecrementDesiredCapacity": false]
                do { try await client.call(.autoscaling, "TerminateInstanceInAutoScalingGroup", parameters) } catch let
                    failure as Failure where failure.kind == .permanent
                {
                    // A dry run has proven EC2's call, of which the group learns by its health check.
                    refused.insert(machine)
                }
            } else if member.state == "Terminating:Wait", let group = member.group.tags[AWSNames.groupTag] {
                let parameters: JSONValue = [
                    "AutoScalingGroupName": member.groupName, "InstanceId": .string(machine),
                    "LifecycleHookName": .string(AWSNames.terminationHook(of: group)),
                    "LifecycleActionResult": "CONTINUE",
                ]
                // The hook may be somebody else's, or have been completed just now; it only delays the group.
                _ = try? await client.call(.autoscaling, "CompleteLifecycleAction", parameters)
            }
        }
        let listed = try await client.list(
            "reservationSet",
            .ec2,
            "DescribeInstances",
            .ec2Filters(["instance-id": machines])
        )
        let left = listed.flatMap { $0.list("instancesSet") }.filter { $0["instanceState", "name"] != "terminated" }
        for instance in left where instance["instanceState", "name"] != "shutting-down" {
            do {
                try await DetachedInstance.terminate(instance["instanceId"], with: client)
            } catch let failure as Failure where failure.kind == .permanent {
                // Its group terminates it anyway, only later.
                let id = instance["instanceId"]
                guard Membership(of: id, among: groups) != nil, !refused.contains(id) else { throw failure }
            }
        }
        return refused.union(left.map { $0["instanceId"] }).sorted()
    }

    package func parkVolumes(of clusterName: String, before: JSONValue) async throws {
        let account = AWSAccount(client: try await client(clusterName), cluster: clusterName)
        for (id, tags) in try KopsState(before).volumes.sorted(by: { $0.key < $1.key }) {
            try await account.retag(id, from: Tags(tags), to: Tags(tags).parked(account.names))
        }
    }

    package func restoreLaunches(of clusterName: String, to before: JSONValue) async throws {
        try await KopsRestore(to: KopsState(before), from: look(at: clusterName)).restoreLaunches()
    }

    package func restoreRecords(of clusterName: String, to before: JSONValue) async throws {
        try await KopsRestore(to: KopsState(before), from: look(at: clusterName)).restoreRecords()
    }

    package func restore(_ clusterName: String, to before: JSONValue, keepingVolumes: Bool) async throws -> [String] {
        try await KopsRestore(to: KopsState(before), from: look(at: clusterName)).run(keepingVolumes: keepingVolumes)
    }

    package func clearAfterKops(_ cluster: Cluster, before: JSONValue) async throws -> [String] {
        let found = try await look(at: cluster.metadata.name)
        let names = found.account.names
        let state = try KopsState(before)
        for case let policy as TakeoverPolicy in found.objects { try await policy.delete(in: found.account) }
        try await found.account.listBalancingAhead(in: found.networkIDs)
        var balancing = await found.account.superseded
        for group in await found.account.othersBalancing where group.title.hasPrefix("kops-controller-") {
            do {
                try await group.remove(in: found.account)
            } catch let failure as Failure where failure.code == "aws-in-use" && !balancing.isEmpty {
                balancing.insert(group.title)
            }
        }
        var roles = found.objects.compactMap { $0 as? IAMRole }.filter { $0.tags.values[AWSAccount.regionTag] == nil }
            .map(\.name)
        if state.groups.values.contains(where: { $0.tags[AWSNames.bastionTag] != nil }) {
            roles.append("bastions.\(names.cluster)")
        }
        let volumes = state.volumes.sorted { $0.key < $1.key }.map {
            "the volume \($0.key) (\(Tags.parkedPrefix)\($0.value["Name"] ?? "")), with etcd's data from before the switch"
        }
        let aliases = found.objects.compactMap { $0 as? DNSRecord }.map {
            "any other aliases of \($0.balancer) than the A record \($0.host), which stay when the cluster is deleted"
        }
        let replaced = balancing.sorted().map { "the load balancer or target group \($0), which kops has replaced" }
        return volumes + aliases + replaced + roles.sorted().map { "the IAM role \($0), which kopslite does not use" }
    }
}

extension AWSAnswer {
    /// Whether a listed autoscaling group may launch machines.
    var launches: Bool { !list("SuspendedProcesses").contains { $0["ProcessName"] == "Launch" } }
}
