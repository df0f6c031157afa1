// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import Clouds
import ClusterAPI
import Core

/// Tries the writes that a takeover can only make after the freeze, on the way back, or in its commit.
///
/// EC2 has dry runs, which obey every kind of policy. For other services only the caller's own policies can be asked.
struct LaterWrites {
    /// Those that no plan of an update asks for.
    private static let actions: Set = [
        "autoscaling:CreateOrUpdateTags", "autoscaling:DeleteTags", "autoscaling:ResumeProcesses",
        "autoscaling:SuspendProcesses",
        "autoscaling:TerminateInstanceInAutoScalingGroup", "autoscaling:UpdateAutoScalingGroup",
        "iam:TagRole", "iam:UntagRole", "secretsmanager:DeleteSecret",
    ]
    /// For the target group of kops-controller.
    private static let balancingActions: Set = [
        "autoscaling:DetachLoadBalancerTargetGroups", "elasticloadbalancing:DeleteTargetGroup",
    ]

    let found: AWSSnapshot

    func refusals() async throws -> [String] {
        let targets = found.objects.compactMap { $0 as? AutoscalingGroup }.flatMap(\.targetGroups.all)
        let actions = Self.actions.union(targets.contains(where: \.isOfKopsController) ? Self.balancingActions : [])
        let check = try await AccountCheck(found.account.client) { _ in try await found.account.caller() }
        var lines = try await check.missing(among: actions).sorted().map {
            "the caller lacks \($0), which the takeover needs later; add it to the caller's policy"
        }
        for (action, parameters) in dryRuns {
            do {
                try await found.account.ec2(action, parameters.overlaid(with: ["DryRun": true]))
            } catch let failure as Failure where failure.kind == .permanent {
                guard ![Failure.awsDryRun, Failure.awsAbsence].contains(failure.code) else { continue }
                lines.append(
                    "in a dry run, \(failure.message); \(failure.hint ?? "the takeover needs that call later")"
                )
            }
        }
        return lines
    }

    private var dryRuns: [(action: String, parameters: JSONValue)] {
        var calls: [(action: String, parameters: JSONValue)] = []
        for machine in found.inventory.machines where machine.role == .controlPlane {
            calls.append(("TerminateInstances", ["InstanceId": [.string(machine.name)]]))
        }
        if let volume = found.kopsVolumes.first {
            let tags = Tags(volume.found.tags)
            let parked = tags.parked(found.account.names)
            let ids = JSONValue.array(found.kopsVolumes.map { .string($0.id) })
            calls.append(("CreateTags", ["ResourceId": ids, "Tag": parked.list()]))
            calls.append(
                ("DeleteTags", ["ResourceId": ids, "Tag": .array(tags.keys(besides: parked).map { ["Key": $0] })])
            )
        }
        // These name a version and a rule that no cluster has.
        for case let template as LaunchTemplate in found.objects
        where template.tags.values[AWSNames.controlPlaneTag] != nil {
            calls.append(
                (
                    "DeleteLaunchTemplateVersions",
                    ["LaunchTemplateId": .string(template.id), "LaunchTemplateVersion": ["9999"]]
                )
            )
        }
        let rule: JSONValue = [
            "IpProtocol": "tcp", "FromPort": 9, "ToPort": 9, "IpRanges": [["CidrIp": "192.0.2.1/32"]],
        ]
        for case let group as SecurityGroup in found.objects where group.name == found.account.names.role(.controlPlane)
        {
            for action in ["AuthorizeSecurityGroupIngress", "RevokeSecurityGroupIngress"] {
                calls.append((action, ["GroupId": .string(group.id), "IpPermissions": [rule]]))
            }
        }
        return calls
    }
}

extension Link<TargetGroup> {
    var isOfKopsController: Bool { sharedID?.contains(":targetgroup/kops-controller-") == true }
}
