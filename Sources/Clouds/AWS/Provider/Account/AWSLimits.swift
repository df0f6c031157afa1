// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// Refuses a plan that would take one resource beyond what AWS allows it, together with what others have added.
///
/// New tags and rules are added before old ones are removed, so both count. The model checks the size of user-data.
///
/// - Source: "IAM and AWS STS quotas", "Amazon VPC quotas", and "Tag restrictions" in the Amazon EC2 User Guide.
struct AWSLimits {
    typealias Object = AWSSnapshot.Target.Object

    private static let managedPolicySize = 6144
    /// What every account has, so that the quotas are not worth a call below that.
    private static let initialPolicies = 10
    private static let initialRules = 60

    private let snapshot: AWSSnapshot

    init(of snapshot: AWSSnapshot) { self.snapshot = snapshot }

    private var client: AWSClient { snapshot.account.client }

    /// Checks those of the declared objects that change, and returns a warning for each quota that cannot be read.
    func check(_ declared: [Object], changing changes: [PlanEntry]) async throws -> [String] {
        let changing = Set(changes.map(\.resource))
        var warnings: [String?] = []
        for object in declared where changing.contains("\(object.reference)") {
            let found = snapshot.objects.first { $0.reference == object.reference }
            if let tagged = object as? any Tagged { try checkTags(of: tagged, over: found) }
            switch object {
            case let role as IAMRole:
                try await checkInlinePolicies(of: role, over: found as? IAMRole)
                let count = role.attached.count + declared.count { ($0 as? TakeoverPolicy)?.role == role.name }
                warnings.append(try await check(attachedPolicies: count, of: role))
            case let managed as TakeoverPolicy:
                try require(
                    managed.policy.policySize,
                    "characters",
                    of: object,
                    atMost: Self.managedPolicySize,
                    hint: "use a shorter prefix for the state store"
                )
            case let ingress as Ingress:
                warnings.append(
                    try await check(rules: ingress.rules.union((found as? Ingress)?.rules ?? []), of: object)
                )
            case let shared as SharedIngress:
                let group = try await SharedIngress.groups([shared.name], in: snapshot.account)[shared.name]
                let others = await Ingress.rules(in: group?.list("ipPermissions") ?? [], in: snapshot.account) { _ in
                    true
                }
                warnings.append(try await check(rules: shared.rules.union(others), of: object))
            default: break
            }
        }
        return warnings.compactMap(\.self)
    }

    /// The sizes of the inline policies that an existing role would have, by their names.
    func inlineSizes(of role: IAMRole) async throws -> [String: Int] {
        let additional = IAMRole.additionalName(of: role.name)
        let hadAdditional = snapshot.objects.contains {
            $0.reference == role.reference && ($0 as? IAMRole)?.additional != nil
        }
        var sizes: [String: Int] = [:]
        sizes[role.name] = role.policy?.policySize
        sizes[additional] = role.additional?.policySize
        let listed = try await unlessDenied {
            try await client.list("PolicyNames", .iam, "ListRolePolicies", ["RoleName": .string(role.name)])
        }
        for name in (listed ?? []).map(\.text) where name != role.name && !(name == additional && hadAdditional) {
            sizes[name] = try await IAMRole.inlinePolicy(name, of: role.name, in: snapshot.account)?.policySize
        }
        return sizes
    }

    private func checkInlinePolicies(of role: IAMRole, over found: IAMRole?) async throws {
        if let found, found.policy == role.policy, found.additional == role.additional { return }
        let sizes = found == nil ? [role.name: role.policy?.policySize ?? 0] : try await inlineSizes(of: role)
        let parts = sizes.sorted(by: <).map { "\($1) in \($0)" }.joined(separator: ", ")
        try require(
            sizes.values.reduce(0, +),
            "characters of inline policies (\(parts))",
            of: role,
            atMost: AWSModel.policyLimit,
            hint: "move statements of your own to a managed policy, and name it in spec.externalPolicies"
        )
    }

    private func checkTags(of object: any Tagged, over found: Object?) throws {
        // A listing also has the marks, which no plan compares.
        let listed = snapshot.tagged.first { $0.kind == object.reference.kind && $0.identity == object.reference.name }
        let old = listed.map { Tags($0.found.tags) } ?? (found as? any Tagged)?.tags
        try require(
            object.tags.adding(old?.values ?? [:]).values.count,
            "old and new tags",
            of: object.erased,
            atMost: TagRules.limit,
            hint: "first remove some of its tags, or of cloudLabels in an update of its own"
        )
    }

    private func check(attachedPolicies count: Int, of role: IAMRole) async throws -> String? {
        guard count > Self.initialPolicies else { return nil }
        let summary = try await unlessDenied { try await client.call(.iam, "GetAccountSummary", [:]) }
        let quota = summary?.list("SummaryMap").first { $0["key"] == "AttachedPoliciesPerRoleQuota" }
        return try require(
            count,
            "managed policies",
            of: role,
            atMost: quota.flatMap { Int($0["value"]) },
            hint: "attach fewer, as in spec.externalPolicies, or have the quota L-0DA4ABF3 of iam raised"
        )
    }

    /// IPv4 and IPv6 are counted apart, and a rule for a group counts for both.
    private func check(rules: Set<Ingress.Rule>, of object: Object) async throws -> String? {
        let networks = rules.compactMap { if case .network(let network) = $0.source { network } else { nil } }
        let ipv6 = networks.count { $0.contains(":") }
        let count = rules.count - min(ipv6, networks.count - ipv6)
        guard count > Self.initialRules else { return nil }
        let quota = try await unlessDenied { try await Quota.value("L-0EA8095F", of: "vpc", client) }
        return try require(
            count,
            "old and new rules",
            of: object,
            atMost: quota,
            hint:
                "first remove networks from kubernetesApiAccess, sshAccess or nodePortAccess, or have the quota L-0EA8095F of vpc raised"
        )
    }

    /// Returns a warning if the limit is not known.
    @discardableResult
    private func require(
        _ count: Int,
        _ what: String,
        of object: Object,
        atMost limit: Int?,
        hint: String
    ) throws -> String? {
        let need = "\(object.reference) would have \(count) \(what)"
        guard let limit else {
            return "\(need), more than a new account may have, and the caller may not read that quota"
        }
        guard count > limit else { return nil }
        throw Failure(.permanent, code: "aws-limit", "\(need), but AWS allows \(limit)", hint: hint)
    }

    /// No update has to be allowed these calls.
    private func unlessDenied<Value>(_ call: () async throws -> Value?) async throws -> Value? {
        do { return try await call() } catch let failure as Failure where failure.isCloudDenial { return nil }
    }
}
