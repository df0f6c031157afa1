// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The /56 that Amazon chooses for the cluster's own VPC.
struct IPv6Block: VPCPart {
    static let kind = "ipv6-block"

    /// The VPC's name.
    let name: String
    /// Until it is `associated`, no subnet can have a part of it.
    var state = "associated"
    /// That of its association with the VPC.
    var id = ""

    var attributes: [String: AttributeValue] { ["vpc": VPC.reference(name), "state": .text(state)] }

    /// The account remembers each by its network, which is how subnets refer to it.
    static func all(of networks: [VPC], in account: AWSAccount) async -> [Self] {
        var all: [Self] = []
        for vpc in networks {
            guard let found = vpc.ipv6Association else { continue }
            let block = Self(name: vpc.name, state: found["ipv6CidrBlockState", "state"], id: found["associationId"])
            if block.state == "associated" { await account.remember(found["ipv6CidrBlock"], as: kind, vpc.name) }
            all.append(block)
        }
        return all
    }

    /// The IPv6 network of a VPC or a subnet, whose listing also shows former ones.
    static func association(of found: AWSAnswer) -> AWSAnswer? {
        let former: Set<String> = ["disassociating", "disassociated", "failing", "failed"]
        return found.list("ipv6CidrBlockAssociationSet").first { !former.contains($0["ipv6CidrBlockState", "state"]) }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        guard found == nil else {
            throw Failure(.waiting, code: "aws-unavailable", "Amazon has not chosen it yet", hint: "try again")
        }
        let vpc = try await account.id(of: VPC.kind, name)
        try await account.ec2("AssociateVpcCidrBlock", ["VpcId": vpc, "AmazonProvidedIpv6CidrBlock": true])
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DisassociateVpcCidrBlock", ["AssociationId": .string(id)])
    }
}

extension IPv6Slice {
    /// The slice that a /64 is of its /56.
    init(of network: String) { self.init(number: UInt8(truncatingIfNeeded: Self.groups(of: network)[3])) }

    /// This slice of a /56, such as `2001:db8:0:a01::/64`.
    func network(in block: String) -> String {
        var groups = Self.groups(of: block)
        groups[3] |= Int(number)
        return groups.map { String($0, radix: 16) }.joined(separator: ":") + "::/64"
    }

    /// The first 64 bits; zeros while Amazon has not chosen the network.
    private static func groups(of network: String) -> [Int] {
        guard let bytes = IPAddressText.bytes(of: String(network.prefix { $0 != "/" })), bytes.count == 16 else {
            return [0, 0, 0, 0]
        }
        return [0, 2, 4, 6].map { Int(bytes[$0]) << 8 | Int(bytes[$0 + 1]) }
    }
}
