// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The cluster's own network.
struct VPC: AWSObject, Tagged {
    static let kind = "vpc"

    let name: String
    let cidr: String
    var tags: Tags
    var id = ""
    /// Whether an ``IPv6Block`` is declared, which Terraform takes as a part of the VPC.
    var hasIPv6 = false
    /// The block that it was found with.
    var ipv6Association: AWSAnswer?
    /// Whether private hosted zones resolve in it; `nil` if that does not matter, since it takes a call to find out.
    var hasHostNames: Bool?
    /// The DHCP options that it was found with.
    var dhcpOptionsID = ""
    /// The IPv4 networks that it was found with.
    var ipv4Associations: [AWSAnswer] = []
    /// The additional networks that are the cluster's.
    var marks: Set<String> = []

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = ["cidr": .text(cidr), "tags": tags.attribute]
        if let hasHostNames { all["dns-host-names"] = .text("\(hasHostNames)") }
        return all
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await account.tagged(kind, "vpcSet", "DescribeVpcs", id: "vpcId").map {
            Self(
                name: $0.name,
                cidr: $0.found["cidrBlock"],
                tags: Mark.network.others(in: $0.found.tags),
                id: $0.id,
                ipv6Association: IPv6Block.association(of: $0.found),
                dhcpOptionsID: $0.found["dhcpOptionsId"],
                ipv4Associations: CIDRBlock.associations(of: $0.found),
                marks: Mark.network.names(in: $0.found.tags)
            )
        }
    }

    func current(in account: AWSAccount) async throws -> Self? {
        let found = try await Self.all(in: account).first { $0.name == name }
        guard hasHostNames != nil else { return found }
        return try await found?.readingHostNames(in: account)
    }

    /// This found VPC with ``hasHostNames``.
    func readingHostNames(in account: AWSAccount) async throws -> Self {
        let query: JSONValue = ["VpcId": .string(id), "Attribute": "enableDnsHostnames"]
        let answer = try await account.client.unlessAbsent { try await $0.call(.ec2, "DescribeVpcAttribute", query) }
        var vpc = self
        vpc.hasHostNames = answer?.part("enableDnsHostnames", "value").text == "true"
        return vpc
    }

    func check(against found: Self) throws { try refuseChange(of: "spec.networkCIDR", from: found.cidr, to: cidr) }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = found?.id ?? ""
        if let found {
            try await account.retag(id, from: found.tags, to: tags)
        } else {
            let made = try await account.create("vpc", "CreateVpc", ["CidrBlock": .string(cidr)], tags: tags)
            id = made["vpc", "vpcId"]
        }
        guard changed.contains("dns-host-names") else { return }
        try await account.ec2("ModifyVpcAttribute", ["VpcId": .string(id), "EnableDnsHostnames": ["Value": true]])
    }

    func remove(in account: AWSAccount) async throws {
        do {
            try await account.ec2("DeleteVpc", ["VpcId": .string(id)])
        } catch let failure as Failure where failure.code == "aws-in-use" {
            // No snapshot has this gateway if somebody has removed the IPv6 block. The deletion is then tried again.
            for gateway in try await EgressOnlyGateway.all(in: account) where gateway.vpc == name {
                try await gateway.delete(in: account)
            }
            throw failure
        }
    }
}
