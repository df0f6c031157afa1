// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The way out of private subnets for IPv6, through which nobody can connect to them.
struct EgressOnlyGateway: AWSObject, Tagged {
    static let kind = "egress-only-gateway"

    let name: String
    /// The name of the cluster's own VPC.
    let vpc: String
    var tags: Tags
    var id = ""

    /// It is only looked for in a VPC with an ``IPv6Block``, so it must not outlive that.
    var attributes: [String: AttributeValue] {
        ["vpc": VPC.reference(vpc), "ipv6-block": IPv6Block.reference(vpc), "tags": tags.attribute]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(
            kind,
            "egressOnlyInternetGatewaySet",
            "DescribeEgressOnlyInternetGateways",
            id: "egressOnlyInternetGatewayId"
        )
        for (name, id, found) in listed {
            guard let attachment = found.list("attachmentSet").first else { continue }
            let vpc = await account.name(of: attachment["vpcId"])
            all.append(Self(name: name, vpc: vpc, tags: Tags(found.tags), id: id))
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let vpc = try await account.id(of: VPC.kind, vpc)
        let type = "egress-only-internet-gateway"
        try await account.create(type, "CreateEgressOnlyInternetGateway", ["VpcId": vpc], tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteEgressOnlyInternetGateway", ["EgressOnlyInternetGatewayId": .string(id)])
    }
}
