// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The firewall of a role's machines or of a load balancer, without its ``Ingress``, since groups admit each other.
struct SecurityGroup: AWSObject, Tagged {
    static let kind = "security-group"

    let name: String
    let vpc: Link<VPC>
    var tags: Tags
    var id = ""
    /// The rules that it was found with.
    var permissions: [AWSAnswer] = []
    /// Whether it lets all of IPv6 out.
    var hasIPv6Egress = false
    /// The IDs of the groups with a ``SharedIngress``, if this is the control plane's.
    var marks: Set<String> = []

    /// A link to a group by its name, or by its ID if it is somebody else's.
    static func link(_ name: String) -> Link<Self> {
        AWSNames.isID(name, of: "sg") ? .shared(id: name) : .own(name: name)
    }

    /// The name of the ``IPv6Block`` that it needs, which only the cluster's own VPC has.
    var ipv6Block: String? { if hasIPv6Egress, case .own(let name) = vpc { name } else { nil } }

    var summary: String { "Security group for \(name.prefix { $0 != "." })" }

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = ["vpc": vpc.attribute, "tags": tags.attribute]
        if hasIPv6Egress {
            all["ipv6-egress"] = ipv6Block.map { IPv6Block.reference($0) } ?? .text(IPv6Route.everywhere)
        }
        return all
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(kind, "securityGroupInfo", "DescribeSecurityGroups", id: "groupId")
        for (name, id, found) in listed {
            let vpc: Link<VPC> = await account.link(to: found["vpcId"])
            var group = Self(name: name, vpc: vpc, tags: Mark.securityGroup.others(in: found.tags), id: id)
            group.marks = Mark.securityGroup.names(in: found.tags)
            group.permissions = found.list("ipPermissions")
            group.hasIPv6Egress = letsIPv6Out(found)
            all.append(group)
        }
        return all
    }

    private static func letsIPv6Out(_ group: AWSAnswer) -> Bool {
        let rules = group.list("ipPermissionsEgress").filter { $0["ipProtocol"] == "-1" }
        return rules.flatMap { $0.list("ipv6Ranges") }.contains { $0["cidrIpv6"] == IPv6Route.everywhere }
    }

    func check(against found: Self) throws {
        try refuseChange(of: "spec.networkID", from: "\(found.vpc.attribute)", to: "\(vpc.attribute)")
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = found?.id ?? ""
        if let found {
            try await account.retag(id, from: found.tags, to: tags)
        } else {
            let vpc = try await vpc.id(in: account)
            let parameters: JSONValue = [
                "VpcId": vpc, "GroupName": .string(name), "GroupDescription": .string(summary),
            ]
            let made = try await account.create("security-group", "CreateSecurityGroup", parameters, tags: tags)
            id = made["groupId"]
        }
        if changed.contains("ipv6-egress") { try await Self.letIPv6Out(of: id, in: account) }
    }

    private static func letIPv6Out(of id: String, in account: AWSAccount) async throws {
        let rule: JSONValue = ["IpProtocol": "-1", "Ipv6Ranges": [["CidrIpv6": .string(IPv6Route.everywhere)]]]
        do {
            try await account.ec2("AuthorizeSecurityGroupEgress", ["GroupId": .string(id), "IpPermissions": [rule]])
        } catch let failure as Failure where failure.message.contains("InvalidPermission.Duplicate") {
            // AWS adds this rule by itself, but only to a group whose outgoing rules nobody has changed.
        }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteSecurityGroup", ["GroupId": .string(id)])
    }
}
