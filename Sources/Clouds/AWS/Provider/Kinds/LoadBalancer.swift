// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// A network load balancer, without its ``Listener``.
struct LoadBalancer: AWSObject, Tagged {
    static let kind = "load-balancer"
    static let immutable: Set = ["scheme"]

    let name: String
    let isInternal: Bool
    let subnets: Links<Subnet>
    var securityGroups: Links<SecurityGroup>
    /// The cluster's own internet gateway, which has to be attached for as long as a public load balancer exists.
    let gateway: String?
    var tags: Tags
    /// Elastic IP addresses by their IDs, or private addresses if it is internal; AWS chooses the others.
    var addresses: [Link<Subnet>: String] = [:]
    /// For templates, in which they are part of the load balancer.
    var settings: BalancerSettings?
    /// Whether it was found with the tag of ``BalancerSettings``, which is not among its own.
    var isMarked = false
    var id = ""
    /// The DNS name that AWS has given it, and the hosted zone of that name.
    var address = (name: "", zone: "")

    var scheme: String { isInternal ? "internal" : "internet-facing" }

    var attributes: [String: AttributeValue] {
        let fixed: [String] = addresses.map { "\($0.key.attribute)=\($0.value)" }.sorted()
        let all: [String: AttributeValue?] = [
            "addresses": fixed.isEmpty ? nil : AttributeValue.list(fixed.map(AttributeValue.text)),
            "scheme": .text(scheme), "subnets": subnets.attribute, "security-groups": securityGroups.attribute,
            "gateway": gateway.map(InternetGateway.reference), "tags": tags.attribute,
        ]
        return all.compactMapValues(\.self)
    }

    /// A replacement is no way around this, since the old load balancer holds on to its addresses for a while.
    func check(against found: Self) throws {
        guard isInternal == found.isInternal else { return }
        for subnet in subnets.all
        where found.subnets.all.contains(subnet) && addresses[subnet] != found.addresses[subnet] {
            let (old, new) = (found.addresses[subnet], addresses[subnet])
            let unstated = "one that AWS chooses"
            throw Failure(
                .permanent,
                code: "aws-immutable",
                "spec.api.loadBalancer.subnets: the address of \(reference) in \(subnet.attribute) cannot be changed"
                    + " from \(old ?? unstated) to \(new ?? unstated)",
                hint: "undo the change, or take the load balancer out of the spec for one update"
            )
        }
    }

    /// What the calls and CloudFormation spell alike.
    func mapping(of subnet: Link<Subnet>, id: JSONValue) -> JSONValue {
        var members: [String: JSONValue] = ["SubnetId": id]
        if let address = addresses[subnet] { members[Self.addressKey(isInternal: isInternal)] = .string(address) }
        return .object(members)
    }

    private static func addressKey(isInternal: Bool) -> String { isInternal ? "PrivateIPv4Address" : "AllocationId" }

    /// The parameters of a call, with some of the subnets.
    private func placing(
        _ parameters: JSONValue,
        in links: Links<Subnet>,
        _ account: AWSAccount
    ) async throws -> JSONValue {
        let ids = try await links.ids(in: account)
        var placed = parameters
        if addresses.isEmpty {
            placed["Subnets"] = .array(ids)
        } else {
            placed["SubnetMappings"] = .array(zip(links.all, ids).map { mapping(of: $0, id: $1) })
        }
        return placed
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let cluster = account.names.cluster
        let listed = try await account.balancing(
            Self.self,
            "LoadBalancer",
            named: BalancedService.allCases.map { $0.balancer(of: cluster) }
        )
        var all: [Self] = []
        for (name, id, found, tags) in listed {
            let isInternal = found["Scheme"] == "internal"
            let key = addressKey(isInternal: isInternal)
            var addresses: [Link<Subnet>: String] = [:]
            for zone in found.list("AvailabilityZones") {
                let subnet: Link<Subnet> = await account.link(to: zone["SubnetId"])
                addresses[subnet] = zone.list("LoadBalancerAddresses").map { $0[key] }.first { !$0.isEmpty }
            }
            all.append(
                Self(
                    name: name,
                    isInternal: isInternal,
                    subnets: await account.links(to: found.list("AvailabilityZones").map { $0["SubnetId"] }),
                    securityGroups: await account.links(to: found.list("SecurityGroups").map(\.text)),
                    gateway: await account.ownGateway,
                    tags: Tags(tags.values.filter { $0.key != BalancerSettings.tag }),
                    addresses: addresses,
                    isMarked: tags.values[BalancerSettings.tag] != nil,
                    id: id,
                    address: (found["DNSName"], found["CanonicalHostedZoneId"])
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let groups = JSONValue.array(try await securityGroups.ids(in: account))
        guard let found else {
            let parameters: JSONValue = [
                "Name": .string(name), "Type": "network", "Scheme": .string(scheme),
                "SecurityGroups": groups, "Tags": tags.list(),
            ]
            try await account.balancing("CreateLoadBalancer", placing(parameters, in: subnets, account))
            return
        }
        // The tag is all that leads to the record.
        if found.tags.values[DNSRecord.tag] != tags.values[DNSRecord.tag] {
            try await DNSRecord.of(found, in: account)?.remove(in: account)
        }
        try await account.retag(balancing: found.id, from: found.tags, to: tags)
        let id = JSONValue.string(found.id)
        if changed.contains("subnets") {
            // A zone has to give up its subnet before it can take another.
            let kept = Links(found.subnets.all.filter(subnets.all.contains))
            if !kept.all.isEmpty, kept != found.subnets, kept != subnets {
                try await account.balancing("SetSubnets", placing(["LoadBalancerArn": id], in: kept, account))
            }
            try await account.balancing("SetSubnets", placing(["LoadBalancerArn": id], in: subnets, account))
        }
        if changed.contains("security-groups") {
            try await account.balancing("SetSecurityGroups", ["LoadBalancerArn": id, "SecurityGroups": groups])
        }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.balancing("DeleteLoadBalancer", ["LoadBalancerArn": .string(id)])
    }
}
