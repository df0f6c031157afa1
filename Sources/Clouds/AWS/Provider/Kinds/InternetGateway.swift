// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The network's connection to the internet.
struct InternetGateway: AWSObject, Tagged {
    static let kind = "internet-gateway"

    let name: String
    /// `nil` until it is attached.
    let vpc: String?
    var tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] {
        ["vpc": vpc.map(VPC.reference), "tags": tags.attribute].compactMapValues(\.self)
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(
            kind,
            "internetGatewaySet",
            "DescribeInternetGateways",
            id: "internetGatewayId"
        )
        for (name, id, found) in listed {
            var vpc = found.list("attachmentSet").first?["vpcId"]
            if let id = vpc { vpc = await account.name(of: id) }
            all.append(Self(name: name, vpc: vpc, tags: Tags(found.tags), id: id))
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = found?.id ?? ""
        if let found {
            try await account.retag(id, from: found.tags, to: tags)
        } else {
            let made = try await account.create("internet-gateway", "CreateInternetGateway", [:], tags: tags)
            id = made["internetGateway", "internetGatewayId"]
        }
        if changed.contains("vpc") { try await call("AttachInternetGateway", id, account) }
    }

    func remove(in account: AWSAccount) async throws {
        // An earlier attempt may have detached it.
        try await account.client.unlessAbsent { _ in try await call("DetachInternetGateway", id, account) }
        try await account.ec2("DeleteInternetGateway", ["InternetGatewayId": .string(id)])
    }

    private func call(_ action: String, _ id: String, _ account: AWSAccount) async throws {
        guard let vpc else { return }
        try await account.ec2(action, ["InternetGatewayId": .string(id), "VpcId": account.id(of: VPC.kind, vpc)])
    }
}
