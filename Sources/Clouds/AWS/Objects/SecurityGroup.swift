// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// The firewall of a role's machines or of a load balancer, without its ``Ingress``, since groups admit each other.
struct SecurityGroup: AWSObject {
    static let kind = "security-group"

    let name: String
    let vpc: Link<VPC>
    let tags: Tags
    var id = ""
    /// The rules that it was found with.
    var permissions: [AWSAnswer] = []

    var summary: String { "Security group for \(name.prefix { $0 != "." })" }

    var attributes: [String: AttributeValue] { ["vpc": vpc.attribute, "tags": tags.attribute] }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(kind, "securityGroupInfo", "DescribeSecurityGroups", id: "groupId")
        for (name, id, found) in listed {
            let vpc: Link<VPC> = await account.link(to: found["vpcId"])
            all.append(
                Self(name: name, vpc: vpc, tags: Tags(found.tags), id: id, permissions: found.list("ipPermissions"))
            )
        }
        return all
    }

    func check(against found: Self) throws {
        try refuseChange(of: "spec.networkID", from: "\(found.vpc.attribute)", to: "\(vpc.attribute)")
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let vpc = try await vpc.id(in: account)
        let parameters: JSONValue = ["VpcId": vpc, "GroupName": .string(name), "GroupDescription": .string(summary)]
        try await account.create("security-group", "CreateSecurityGroup", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteSecurityGroup", ["GroupId": .string(id)])
    }
}
