// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// An additional IPv4 network of the cluster's own VPC.
struct CIDRBlock: VPCPart {
    static let kind = "cidr-block"

    /// The network.
    let name: String
    /// The VPC's name.
    let vpc: String
    /// Until then, no subnet can have a part of it.
    var isAssociated = true
    /// Whether it has a ``Mark``; otherwise it may be an operator's.
    var isMarked = true
    /// That of its association with the VPC; empty if only its mark was found.
    var id = ""

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = ["vpc": VPC.reference(vpc)]
        if isAssociated { all["state"] = .text("associated") }
        return all
    }

    /// The account notes them, so that subnets that are listed later refer to them.
    static func all(of networks: [VPC], in account: AWSAccount) async -> [Self] {
        var all: [Self] = []
        for vpc in networks {
            let names = vpc.marks.union(vpc.ipv4Associations.map { $0["cidrBlock"] }).subtracting([vpc.cidr])
            for name in names.sorted() {
                let found = vpc.ipv4Associations.first { $0["cidrBlock"] == name }
                all.append(
                    Self(
                        name: name,
                        vpc: vpc.name,
                        isAssociated: found?["cidrBlockState", "state"] == "associated",
                        isMarked: vpc.marks.contains(name),
                        id: found?["associationId"] ?? ""
                    )
                )
            }
        }
        await account.note(networks: all.filter { !$0.id.isEmpty }.compactMap { IPv4CIDR($0.name) })
        return all
    }

    /// The IPv4 networks of a VPC, whose listing also shows former ones.
    static func associations(of vpc: AWSAnswer) -> [AWSAnswer] {
        let former: Set<String> = ["disassociated", "failing", "failed"]
        return vpc.list("cidrBlockAssociationSet").filter { !former.contains($0["cidrBlockState", "state"]) }
    }

    /// The name of the network that contains a subnet.
    static func name(around subnet: String, among networks: [IPv4CIDR]) -> String? {
        guard let cidr = IPv4CIDR(subnet) else { return nil }
        return networks.first { $0.contains(cidr) }?.description
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found, !found.id.isEmpty {
            throw Failure(.waiting, code: "aws-unavailable", "its association is still changing", hint: "try again")
        }
        let vpc = try await account.id(of: VPC.kind, vpc)
        if found == nil { try await Mark.network.set(name, on: vpc, in: account) }
        try await account.ec2("AssociateVpcCidrBlock", ["VpcId": vpc, "CidrBlock": .string(name)])
    }

    func remove(in account: AWSAccount) async throws {
        if !id.isEmpty {
            try await account.client.unlessAbsent {
                try await $0.call(.ec2, "DisassociateVpcCidrBlock", ["AssociationId": .string(id)])
            }
        }
        let vpc = try await account.id(of: VPC.kind, vpc)
        try await Mark.network.remove(name, from: vpc, in: account)
    }
}
