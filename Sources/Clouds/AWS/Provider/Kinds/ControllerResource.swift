// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// What a controller in the cluster has created and marked as owned by it; it is only found, and deleted with the cluster.
struct ControllerResource: AWSObject {
    enum Form: String {
        case classicBalancer = "classic-load-balancer"
        case balancer = "load-balancer"
        case targetGroup = "target-group"
        case securityGroup = "security-group"
    }

    static let kind = "controller-resource"

    let form: Form
    /// Its name in AWS.
    let title: String
    let id: String
    /// The ID of its VPC.
    let network: String
    /// The cluster's own objects that have to outlast it, since a later deletion finds the network by them.
    var anchors: [AttributeValue] = []

    var name: String { "\(form.rawValue)/\(title)" }
    var attributes: [String: AttributeValue] { ["anchors": .list(anchors)] }
    var isBalancer: Bool { form == .classicBalancer || form == .balancer }

    /// Whether a network interface with this description is one of this load balancer's.
    func owns(interface description: String) -> Bool {
        form == .classicBalancer
            ? description == "ELB \(title)" : isBalancer && id.hasSuffix("/\(description.dropFirst(4))")
    }

    /// Only a deletion looks for them.
    static func all(in account: AWSAccount) -> [Self] { [] }

    /// Nothing lists a single one, so it counts as there until AWS has accepted its deletion.
    func current(in account: AWSAccount) -> Self? { self }

    /// The classic load balancers of Services in some VPCs.
    static func classicBalancers(in networks: Set<String>, of account: AWSAccount) async throws -> [Self] {
        let client = account.client
        let listed = try await client.list("LoadBalancerDescriptions", .classicBalancing, "DescribeLoadBalancers", [:])
        var all: [Self] = []
        for balancer in listed where networks.contains(balancer["VPCId"]) {
            let name = balancer["LoadBalancerName"]
            let described = try await client.unlessAbsent {
                try await $0.call(.classicBalancing, "DescribeTags", ["LoadBalancerNames": [.string(name)]])
            }
            guard account.names.isMarkedAsOwned(described?.list("TagDescriptions").first?.tags ?? [:]) else { continue }
            all.append(Self(form: .classicBalancer, title: name, id: name, network: balancer["VPCId"]))
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) {}

    func remove(in account: AWSAccount) async throws {
        let id = JSONValue.string(id)
        switch form {
        case .classicBalancer:
            try await account.client.call(.classicBalancing, "DeleteLoadBalancer", ["LoadBalancerName": id])
        case .balancer: try await account.balancing("DeleteLoadBalancer", ["LoadBalancerArn": id])
        case .targetGroup: try await account.balancing("DeleteTargetGroup", ["TargetGroupArn": id])
        case .securityGroup: try await account.ec2("DeleteSecurityGroup", ["GroupId": id])
        }
    }
}
