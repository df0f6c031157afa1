// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// The cluster's own network.
struct VPC: AWSObject {
    static let kind = "vpc"

    let name: String
    let cidr: String
    let tags: Tags
    var id = ""
    /// Whether an ``IPv6Block`` is declared, which Terraform takes as a part of the VPC.
    var hasIPv6 = false
    /// The block that it was found with.
    var ipv6Association: AWSAnswer?

    var attributes: [String: AttributeValue] { ["cidr": .text(cidr), "tags": tags.attribute] }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await account.tagged(kind, "vpcSet", "DescribeVpcs", id: "vpcId").map {
            Self(
                name: $0.name,
                cidr: $0.found["cidrBlock"],
                tags: Tags($0.found.tags),
                id: $0.id,
                ipv6Association: IPv6Block.association(of: $0.found)
            )
        }
    }

    func check(against found: Self) throws { try refuseChange(of: "spec.networkCIDR", from: found.cidr, to: cidr) }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        try await account.create("vpc", "CreateVpc", ["CidrBlock": .string(cidr)], tags: tags)
    }

    func remove(in account: AWSAccount) async throws { try await account.ec2("DeleteVpc", ["VpcId": .string(id)]) }
}
