// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The public address of a NAT gateway.
struct ElasticIP: AWSObject, Tagged {
    static let kind = "elastic-ip"

    let name: String
    var tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] { ["tags": tags.attribute] }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await account.tagged(kind, "addressesSet", "DescribeAddresses", id: "allocationId").map {
            Self(name: $0.name, tags: Tags($0.found.tags), id: $0.id)
        }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        try await account.create("elastic-ip", "AllocateAddress", ["Domain": "vpc"], tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("ReleaseAddress", ["AllocationId": .string(id)])
    }
}
