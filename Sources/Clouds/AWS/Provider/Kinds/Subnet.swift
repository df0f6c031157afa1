// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The part of the network in one zone.
struct Subnet: AWSObject, Tagged {
    static let kind = "subnet"
    static let typeTag = "SubnetType"

    let name: String
    let vpc: Link<VPC>
    let zone: String
    let cidr: String
    var tags: Tags
    var id = ""
    var slice: IPv6Slice?
    /// The IPv6 network of an existing VPC.
    var sharedIPv6Block: String?
    /// The name of the ``CIDRBlock`` that it is in, if any.
    var block: String?

    /// Its IPv6 network in an existing VPC.
    var sharedIPv6: String? { sharedIPv6Block.flatMap { slice?.network(in: $0) } }

    /// Its slice, and the block of the cluster's own VPC that it is of.
    var ipv6: (slice: IPv6Slice, block: String)? {
        guard let slice, case .own(let block) = vpc else { return nil }
        return (slice, block)
    }

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = [
            "vpc": vpc.attribute, "zone": .text(zone), "cidr": .text(cidr), "tags": tags.attribute,
        ]
        if let block { all["cidr-block"] = CIDRBlock.reference(block) }
        if let ipv6 { all["ipv6-block"] = IPv6Block.reference(ipv6.block) }
        if let slice { all["ipv6-cidr"] = .text(slice.description) }
        return all
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for (name, id, found) in try await account.tagged(kind, "subnetSet", "DescribeSubnets", id: "subnetId") {
            let (vpc, zone): (Link<VPC>, String) = (await account.link(to: found["vpcId"]), found["availabilityZone"])
            var subnet = Self(
                name: name,
                vpc: vpc,
                zone: zone,
                cidr: found["cidrBlock"],
                tags: Tags(found.tags),
                id: id
            )
            subnet.slice = IPv6Block.association(of: found).map { IPv6Slice(of: $0["ipv6CidrBlock"]) }
            subnet.block = CIDRBlock.name(around: subnet.cidr, among: await account.additionalNetworks)
            all.append(subnet)
        }
        return all
    }

    func check(against found: Self) throws {
        try refuseChange(of: "zone in spec.subnets", from: found.zone, to: zone)
        try refuseChange(of: "cidr in spec.subnets", from: found.cidr, to: cidr)
        // AWS takes no network from a subnet whose machines have addresses in it.
        if let old = found.slice, let slice {
            try refuseChange(of: "ipv6CIDR in spec.subnets", from: old.description, to: slice.description)
        }
        guard let old = found.tags.values[Self.typeTag], let new = tags.values[Self.typeTag] else { return }
        try refuseChange(of: "type in spec.subnets", from: old, to: new)
    }

    /// Without private subnets, kops lets the public ones have internal load balancers too, which Services may depend on.
    func keepingInternalRole(among found: [AWSSnapshot.Target.Object]) -> Self {
        let old = found.lazy.compactMap { $0 as? Subnet }.first { $0.name == name }
        var subnet = self
        subnet.tags = tags.adding(old?.tags.values.filter { $0.key == "kubernetes.io/role/internal-elb" } ?? [:])
        return subnet
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let network = try await ipv6Network(in: account)
        if let found {
            try await account.retag(found.id, from: found.tags, to: tags)
            guard found.slice == nil, let network else { return }
            try await account.ec2(
                "AssociateSubnetCidrBlock",
                ["SubnetId": .string(found.id), "Ipv6CidrBlock": network]
            )
            return
        }
        let vpc = try await vpc.id(in: account)
        var parameters: JSONValue = ["VpcId": vpc, "AvailabilityZone": .string(zone), "CidrBlock": .string(cidr)]
        parameters["Ipv6CidrBlock"] = network
        try await account.create("subnet", "CreateSubnet", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteSubnet", ["SubnetId": .string(id)])
    }

    private func ipv6Network(in account: AWSAccount) async throws -> JSONValue? {
        if let sharedIPv6 { return .string(sharedIPv6) }
        guard let ipv6 else { return nil }
        let block = try await account.id(of: IPv6Block.kind, ipv6.block)
        return JSONValue.string(ipv6.slice.network(in: block.string ?? ""))
    }
}
