// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The rules that the cluster has added to somebody else's security group, known by their description; others stay.
struct SharedIngress: AWSObject {
    static let kind = "shared-ingress"
    /// How the description of any cluster's rules begins.
    static let notePrefix = "kopslite cluster "

    /// The security group's ID.
    let name: String
    let rules: Set<Ingress.Rule>
    let cluster: String

    var ingress: Ingress { Ingress(name: name, rules: rules, note: Self.note(of: cluster)) }

    /// The name of the cluster's own group that has the ``Mark``.
    private var keeper: String { AWSNames(cluster).role(.controlPlane) }

    var attributes: [String: AttributeValue] {
        ["marked-on": SecurityGroup.reference(keeper), "rules": .list(ingress.sortedRules.map(\.attribute))]
    }

    static func note(of cluster: String) -> String { notePrefix + cluster }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let groups = try await SecurityGroup.all(in: account)
        return try await all(markedOn: groups, in: account)
    }

    /// Costs no call unless there is a mark.
    static func all(markedOn groups: [SecurityGroup], in account: AWSAccount) async throws -> [Self] {
        let cluster = account.names.cluster
        let (keeper, note) = (account.names.role(.controlPlane), Self.note(of: cluster))
        let ids: Set<String> = groups.first { $0.name == keeper }?.marks ?? []
        let listed = try await Self.groups(ids, in: account)
        var all: [Self] = []
        for id in ids.sorted() {
            let permissions = listed[id]?.list("ipPermissions") ?? []
            let rules = await Ingress.rules(in: permissions, in: account) { $0 == note }
            all.append(Self(name: id, rules: rules, cluster: cluster))
        }
        return all
    }

    /// The security groups with these IDs, as far as they exist.
    static func groups(_ ids: Set<String>, in account: AWSAccount) async throws -> [String: AWSAnswer] {
        guard !ids.isEmpty else { return [:] }
        let query = JSONValue.ec2Filters(["group-id": ids.sorted()])
        let listed = try await account.client.list("securityGroupInfo", .ec2, "DescribeSecurityGroups", query)
        return listed.reduce(into: [:]) { $0[$1["groupId"]] = $1 }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if found == nil {
            let own = try await account.id(of: SecurityGroup.kind, keeper)
            try await Mark.securityGroup.set(name, on: own, in: account)
        }
        try await ingress.put(changed, over: found?.ingress, in: account)
    }

    func remove(in account: AWSAccount) async throws {
        // An earlier attempt may have revoked them.
        try await account.client.unlessAbsent { _ in try await ingress.remove(in: account) }
        let own = try await account.id(of: SecurityGroup.kind, keeper)
        try await Mark.securityGroup.remove(name, from: own, in: account)
    }
}
