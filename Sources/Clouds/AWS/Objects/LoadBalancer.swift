// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// A network load balancer, without its ``Listener``.
struct LoadBalancer: AWSObject {
    static let kind = "load-balancer"
    static let immutable: Set = ["scheme"]

    let name: String
    let isInternal: Bool
    let subnets: Links<Subnet>
    let securityGroups: Links<SecurityGroup>
    /// The cluster's own internet gateway, which has to be attached for as long as a public load balancer exists.
    let gateway: String?
    let tags: Tags
    var id = ""
    /// The DNS name that AWS has given it, and the hosted zone of that name.
    var address = (name: "", zone: "")

    var scheme: String { isInternal ? "internal" : "internet-facing" }

    var attributes: [String: AttributeValue] {
        [
            "scheme": .text(scheme), "subnets": subnets.attribute, "security-groups": securityGroups.attribute,
            "gateway": gateway.map(InternetGateway.reference), "tags": tags.attribute,
        ].compactMapValues(\.self)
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
            all.append(
                Self(
                    name: name,
                    isInternal: found["Scheme"] == "internal",
                    subnets: await account.links(to: found.list("AvailabilityZones").map { $0["SubnetId"] }),
                    securityGroups: await account.links(to: found.list("SecurityGroups").map(\.text)),
                    gateway: await account.ownGateway,
                    tags: tags,
                    id: id,
                    address: (found["DNSName"], found["CanonicalHostedZoneId"])
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let subnets = JSONValue.array(try await subnets.ids(in: account))
        let groups = JSONValue.array(try await securityGroups.ids(in: account))
        guard let found else {
            let parameters: JSONValue = [
                "Name": .string(name), "Type": "network", "Scheme": .string(scheme), "Subnets": subnets,
                "SecurityGroups": groups, "Tags": tags.list(),
            ]
            try await account.balancing("CreateLoadBalancer", parameters)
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
            let kept = Links(found.subnets.all.filter(self.subnets.all.contains))
            if !kept.all.isEmpty, kept != found.subnets, kept != self.subnets {
                let ids = JSONValue.array(try await kept.ids(in: account))
                try await account.balancing("SetSubnets", ["LoadBalancerArn": id, "Subnets": ids])
            }
            try await account.balancing("SetSubnets", ["LoadBalancerArn": id, "Subnets": subnets])
        }
        if changed.contains("security-groups") {
            try await account.balancing("SetSecurityGroups", ["LoadBalancerArn": id, "SecurityGroups": groups])
        }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.balancing("DeleteLoadBalancer", ["LoadBalancerArn": .string(id)])
    }
}
