// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// Makes IAM accept the tokens of the cluster's service accounts, for the roles that trust it.
///
/// It has no thumbprint, since IAM knows the authorities behind the certificates of S3.
struct OIDCProvider: AWSObject, Tagged {
    static let kind = "oidc-provider"

    /// The issuer without its scheme, as in the ARN.
    let name: String
    let location: DiscoveryLocation
    let audiences: Set<String>
    var tags: Tags
    /// Empty unless it was found.
    var arn = ""

    var url: String { "https://\(name)" }
    var audienceList: JSONValue { .array(audiences.sorted().map(JSONValue.string)) }

    var attributes: [String: AttributeValue] {
        ["documents": DiscoveryStore.reference(location.url), "audiences": .set(audiences), "tags": tags.attribute]
    }

    static func name(for location: DiscoveryLocation, in region: String) -> String {
        String(location.issuer(in: region).dropFirst("https://".count))
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await all(at: KeySecret.all(in: account).flatMap(\.discoveryLocations), in: account)
    }

    /// The cluster's own; those of others are noted as taken.
    static func all(at locations: [DiscoveryLocation], in account: AWSAccount) async throws -> [Self] {
        guard !locations.isEmpty else { return [] }
        let listed = try await account.client.list("OpenIDConnectProviderList", .iam, "ListOpenIDConnectProviders", [:])
        let arns: [String] = listed.map { $0["Arn"] }
        var all: [Self] = []
        for location in locations {
            let name = Self.name(for: location, in: account.client.region)
            guard let arn = arns.first(where: { $0.hasSuffix(":oidc-provider/\(name)") }) else { continue }
            let found = try await account.client.unlessAbsent {
                try await $0.call(.iam, "GetOpenIDConnectProvider", ["OpenIDConnectProviderArn": .string(arn)])
            }
            guard let found else { continue }
            guard account.owns(global: found.tags) else {
                await account.note(taken: reference(name))
                continue
            }
            let audiences = Set(found.list("ClientIDList").map(\.text))
            all.append(Self(name: name, location: location, audiences: audiences, tags: Tags(found.tags), arn: arn))
        }
        return all
    }

    func current(in account: AWSAccount) async throws -> Self? { try await Self.all(at: [location], in: account).first }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        guard let found else {
            let provider: JSONValue = ["Url": .string(url), "ClientIDList": audienceList, "Tags": tags.list()]
            try await account.client.call(.iam, "CreateOpenIDConnectProvider", provider)
            return
        }
        for audience in audiences.subtracting(found.audiences).sorted() {
            try await found.call("AddClientIDTo", ["ClientID": .string(audience)], account)
        }
        for audience in found.audiences.subtracting(audiences).sorted() {
            try await found.call("RemoveClientIDFrom", ["ClientID": .string(audience)], account)
        }
        if !tags.isPart(of: found.tags) { try await found.call("Tag", ["Tags": tags.list()], account) }
        let surplus = found.tags.keys(besides: tags)
        if !surplus.isEmpty { try await found.call("Untag", ["TagKeys": .array(surplus)], account) }
    }

    func remove(in account: AWSAccount) async throws { try await call("Delete", [:], account) }

    private func call(_ verb: String, _ parameters: JSONValue, _ account: AWSAccount) async throws {
        var parameters = parameters
        parameters["OpenIDConnectProviderArn"] = .string(arn)
        try await account.client.call(.iam, "\(verb)OpenIDConnectProvider", parameters)
    }
}
