// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// The part of the network in one zone.
struct Subnet: AWSObject {
    static let kind = "subnet"

    let name: String
    let vpc: String
    let zone: String
    let cidr: String
    let tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] {
        ["vpc": VPC.reference(vpc), "zone": .text(zone), "cidr": .text(cidr), "tags": tags.attribute]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for (name, id, found) in try await account.tagged(kind, "subnetSet", "DescribeSubnets", id: "subnetId") {
            let (vpc, zone) = (await account.name(of: found["vpcId"]), found["availabilityZone"])
            all.append(Self(name: name, vpc: vpc, zone: zone, cidr: found["cidrBlock"], tags: Tags(found.tags), id: id))
        }
        return all
    }

    func check(against found: Self) throws {
        try refuseChange(of: "spec.subnets[0].zone", from: found.zone, to: zone)
        try refuseChange(of: "spec.subnets[0].cidr", from: found.cidr, to: cidr)
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let vpc = try await account.id(of: VPC.kind, vpc)
        let parameters: JSONValue = ["VpcId": vpc, "AvailabilityZone": .string(zone), "CidrBlock": .string(cidr)]
        try await account.create("subnet", "CreateSubnet", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteSubnet", ["SubnetId": .string(id)])
    }
}
