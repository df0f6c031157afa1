// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The way out of a zone's private subnets.
struct NATGateway: AWSObject, Tagged {
    static let kind = "nat-gateway"
    static let immutable: Set = ["subnet", "address", "state"]
    static let lingers = true

    let name: String
    let subnet: Link<Subnet>
    let address: Link<ElasticIP>
    /// The cluster's own internet gateway, which has to be attached for as long as this exists.
    let gateway: String?
    var tags: Tags
    var isDeleting = false
    var id = ""
    /// The IDs of the network interfaces that it was found with.
    var interfaces: [String] = []

    var attributes: [String: AttributeValue] {
        [
            "subnet": subnet.attribute, "address": address.attribute, "tags": tags.attribute,
            "gateway": gateway.map(InternetGateway.reference), "state": .text(isDeleting ? "deleting" : "available"),
        ].compactMapValues(\.self)
    }

    /// Those that have failed or are deleted stay in the list for an hour.
    static func all(in account: AWSAccount) async throws -> [Self] {
        let listed = try await account.tagged(kind, "natGatewaySet", "DescribeNatGateways", id: "natGatewayId") {
            !["failed", "deleted"].contains($0["state"])
        }
        var all: [Self] = []
        for (name, id, found) in listed {
            all.append(
                Self(
                    name: name,
                    subnet: await account.link(to: found["subnetId"]),
                    address: await account.link(to: found.list("natGatewayAddressSet").first?["allocationId"] ?? ""),
                    gateway: await account.ownGateway,
                    tags: Tags(found.tags),
                    isDeleting: found["state"] == "deleting",
                    id: id,
                    interfaces: found.list("natGatewayAddressSet").map { $0["networkInterfaceId"] }
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let parameters: JSONValue = [
            "SubnetId": try await subnet.id(in: account), "AllocationId": try await address.id(in: account),
        ]
        let made = try await account.create("natgateway", "CreateNatGateway", parameters, tags: tags)
        try await awaitOutcome(of: made.part("natGateway"), account.client)
    }

    /// Creation takes minutes, and may fail at any time; EC2 has no event to wait for.
    private func awaitOutcome(of made: AWSAnswer, _ client: AWSClient) async throws {
        let query: JSONValue = ["NatGatewayId": [.string(made["natGatewayId"])]]
        var gateway = made
        let pauses = Wait(on: client.clock)
        for _ in 0..<60 where gateway["state"] == "pending" {
            try await pauses.pause(for: .seconds(10), because: "the NAT gateway is still pending")
            let found = try await client.unlessAbsent { try await $0.call(.ec2, "DescribeNatGateways", query) }
            gateway = found?.list("natGatewaySet").first ?? gateway
        }
        if gateway["state"] == "pending" {
            throw Failure(
                .permanent,
                code: "nat-gateway-pending",
                "the NAT gateway is still pending after ten minutes",
                hint: "run the command again"
            )
        }
        guard gateway["state"] == "failed" else { return }
        throw Failure(.permanent, code: "aws-refused", gateway["failureMessage"], hint: "mend that, and try again")
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteNatGateway", ["NatGatewayId": .string(id)])
    }
}
