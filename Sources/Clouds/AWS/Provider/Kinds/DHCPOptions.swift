// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The name server and the search domain of the machines in the cluster's own VPC.
///
/// - Source: kops `pkg/model/awsmodel/network.go`.
struct DHCPOptions: AWSObject, Tagged {
    static let kind = "dhcp-options"
    static let nameServer = "AmazonProvidedDNS"

    let name: String
    var tags: Tags
    var id = ""

    /// The options themselves follow from the region, and EC2 lets nobody change them.
    var attributes: [String: AttributeValue] { ["tags": tags.attribute] }

    static func domain(in region: String) -> String {
        region == "us-east-1" ? "ec2.internal" : "\(region).compute.internal"
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await account.tagged(kind, "dhcpOptionsSet", "DescribeDhcpOptions", id: "dhcpOptionsId").map {
            Self(name: $0.name, tags: Tags($0.found.tags), id: $0.id)
        }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let domain: JSONValue = ["Key": "domain-name", "Value": [.string(Self.domain(in: account.client.region))]]
        let servers: JSONValue = ["Key": "domain-name-servers", "Value": [.string(Self.nameServer)]]
        let parameters: JSONValue = ["DhcpConfiguration": .array([domain, servers])]
        try await account.create("dhcp-options", "CreateDhcpOptions", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteDhcpOptions", ["DhcpOptionsId": .string(id)])
    }
}
