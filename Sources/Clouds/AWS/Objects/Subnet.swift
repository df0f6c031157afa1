// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// The part of the network in one zone.
struct Subnet: AWSObject {
    static let kind = "subnet"
    static let typeTag = "SubnetType"

    let name: String
    let vpc: Link<VPC>
    let zone: String
    let cidr: String
    let tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] {
        ["vpc": vpc.attribute, "zone": .text(zone), "cidr": .text(cidr), "tags": tags.attribute]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for (name, id, found) in try await account.tagged(kind, "subnetSet", "DescribeSubnets", id: "subnetId") {
            let (vpc, zone): (Link<VPC>, String) = (await account.link(to: found["vpcId"]), found["availabilityZone"])
            all.append(Self(name: name, vpc: vpc, zone: zone, cidr: found["cidrBlock"], tags: Tags(found.tags), id: id))
        }
        return all
    }

    func check(against found: Self) throws {
        try refuseChange(of: "zone in spec.subnets", from: found.zone, to: zone)
        try refuseChange(of: "cidr in spec.subnets", from: found.cidr, to: cidr)
        guard let old = found.tags.values[Self.typeTag], let new = tags.values[Self.typeTag] else { return }
        try refuseChange(of: "type in spec.subnets", from: old, to: new)
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let vpc = try await vpc.id(in: account)
        let parameters: JSONValue = ["VpcId": vpc, "AvailabilityZone": .string(zone), "CidrBlock": .string(cidr)]
        try await account.create("subnet", "CreateSubnet", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteSubnet", ["SubnetId": .string(id)])
    }
}
