// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// An instance that has left its autoscaling group, and so would outlive it; it is found, but never declared.
struct DetachedInstance: AWSObject {
    static let kind = "instance"
    /// What a rolling update marks it with, as in kops.
    static let tag = "kops.k8s.io/detached-from-asg"

    let name: String
    /// The name of its former autoscaling group.
    let group: String

    var attributes: [String: AttributeValue] { [:] }

    static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost { .drain }

    static func all(in account: AWSAccount) async throws -> [Self] {
        among(try await account.client.instances(of: account.names.cluster), account.names)
    }

    static func among(_ instances: [EC2Instance], _ names: AWSNames) -> [Self] {
        instances.filter { $0.tags[tag] != nil || $0.tags[AWSNames.memberTag] == nil }
            .map { Self(name: $0.id, group: names.group($0.group, role: $0.role)) }
    }

    static func terminate(_ instance: String, with client: AWSClient) async throws {
        try await client.call(.ec2, "TerminateInstances", ["InstanceId": [.string(instance)]])
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) {}

    func remove(in account: AWSAccount) async throws { try await Self.terminate(name, with: account.client) }
}
