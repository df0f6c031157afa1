// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

/// That the cluster's own VPC uses the cluster's ``DHCPOptions``.
struct DHCPAssociation: VPCPart {
    static let kind = "dhcp-options-association"
    static let trustsCreation = true

    /// The name of both.
    let name: String

    var attributes: [String: AttributeValue] { ["options": DHCPOptions.reference(name), "vpc": VPC.reference(name)] }

    static func all(of networks: [VPC], in account: AWSAccount) async -> [Self] {
        var all: [Self] = []
        for vpc in networks {
            let options = await account.name(of: vpc.dhcpOptionsID)
            if options == vpc.name { all.append(Self(name: options)) }
        }
        return all
    }

    /// Notes in a plan which options a new association displaces, since nothing else records them.
    static func explained(_ entry: PlanEntry, among networks: [VPC]) -> PlanEntry {
        guard entry.kind == kind, entry.action == .create,
            let old = networks.first(where: { $0.name == entry.name })?.dhcpOptionsID, old.hasPrefix("dopt-")
        else { return entry }
        var entry = entry
        entry.notes.append("replaces \(old), which is not deleted")
        return entry
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let options = try await account.id(of: DHCPOptions.kind, name)
        try await associate(options, in: account)
    }

    func remove(in account: AWSAccount) async throws { try await associate("default", in: account) }

    private func associate(_ options: JSONValue, in account: AWSAccount) async throws {
        let vpc = try await account.id(of: VPC.kind, name)
        try await account.ec2("AssociateDhcpOptions", ["DhcpOptionsId": options, "VpcId": vpc])
    }
}
