// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The names that a plan is about to give to resources, each looked up once, since listings by tag miss those of others.
actor NameConflicts {
    /// As many as Auto Scaling takes in one call.
    private static let batch = 50

    private var checked: Set<ResourceReference> = []

    /// Notes in the account which names of missing objects are taken.
    func check(_ missing: [AWSSnapshot.Target.Object], in account: AWSAccount) async throws {
        let new = missing.filter { !checked.contains($0.reference) }
        var taken: [AttributeValue] = []
        for names in Self.batches(new.filter { $0 is LaunchTemplate }) {
            taken += try await Self.templates(names, in: account).map { LaunchTemplate.reference($0) }
        }
        for names in Self.batches(new.filter { $0 is AutoscalingGroup }) {
            let found = try await account.client.autoscalingGroups(named: names)
            let foreign = found.filter { !account.names.isOfGroup($0["AutoScalingGroupName"], tags: $0.tags) }
            taken += foreign.map { AutoscalingGroup.reference($0["AutoScalingGroupName"]) }
        }
        taken += try await Self.firewalls(new.compactMap { $0 as? SecurityGroup }, in: account).map {
            SecurityGroup.reference($0)
        }
        for reference in taken { await account.note(taken: reference) }
        if taken.isEmpty { checked.formUnion(new.map { $0.reference }) }
    }

    private static func templates(_ names: [String], in account: AWSAccount) async throws -> [String] {
        let query = JSONValue.ec2Filters(["launch-template-name": names])
        let found = try await account.client.list("launchTemplates", .ec2, "DescribeLaunchTemplates", query)
        return found.filter { !account.names.isOfGroup($0["launchTemplateName"], tags: $0.tags) }.map {
            $0["launchTemplateName"]
        }
    }

    /// Their names only have to be unique in a VPC, so only one of somebody else is looked at.
    private static func firewalls(_ groups: [SecurityGroup], in account: AWSAccount) async throws -> [String] {
        guard let first = groups.first, case .shared(let vpc) = first.vpc else { return [] }
        let query = JSONValue.ec2Filters(["vpc-id": [vpc], "group-name": groups.map(\.name)])
        let found = try await account.client.list("securityGroupInfo", .ec2, "DescribeSecurityGroups", query)
        return found.filter { account.names.identity(of: $0) == nil }.map { $0["groupName"] }
    }

    private static func batches(_ objects: [AWSSnapshot.Target.Object]) -> [[String]] {
        let names = objects.map { $0.name }
        return stride(from: 0, to: names.count, by: batch).map { Array(names[$0...].prefix(batch)) }
    }
}
