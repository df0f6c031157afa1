// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
package import Clouds
package import ClusterAPI
import Core
import ObjectStores

/// Finds the permissions and quotas that an account certainly lacks, for a plan or for a cluster's whole life.
///
/// Each of its calls may fail, which leaves that question open, and is noted.
final class AccountCheck {
    /// Its notes name the questions without an answer.
    fileprivate var open = AccountSurvey()
    private let client: AWSClient
    /// The answer to `GetCallerIdentity`.
    private let caller: AWSAnswer
    private var principal: Principal? { Principal(caller: caller["Arn"]) }

    init(_ client: AWSClient, identify: (AWSClient) async throws -> AWSAnswer) async throws {
        var client = client
        client.attempts = 3
        self.client = client
        caller = try await identify(client)
    }

    /// Refuses a plan that would certainly stop halfway, and returns any other with notes on what may stop it.
    ///
    /// A plan that is only shown gets notes instead of a refusal: somebody else may apply it, or later.
    static func check(_ changes: [PlanEntry], in account: AWSAccount, isPreview: Bool) async throws -> [PlanEntry] {
        let actions = Set(changes.flatMap { PermissionTable.actions(for: $0) })
        guard !actions.isEmpty else { return changes }
        let check = try await Self(account.client) { try await account.caller(asking: $0) }
        let (doubted, missing) = try await check.denied(among: actions, of: changes, refusing: !isPreview)
        var plan = noting(missing, isCertain: true, in: changes)
        plan = noting(doubted.subtracting(missing), isCertain: false, in: plan)
        for quota in Quota.all {
            let own = changes.filter { $0.kind == quota.kind }
            let added = own.count { $0.action == .create } - own.count { $0.action == .delete }
            guard let excess = await check.excess(over: quota, adding: added)?.text,
                let place = plan.firstIndex(where: { $0.kind == quota.kind && $0.action == .create })
            else { continue }
            guard isPreview else { throw refusal(of: excess, over: quota) }
            let note = "a quota is too low: \(excess)"
            plan[place].notes.append(note)
            plan[place].obstacles.append(note)
        }
        plan[0].notes += check.open.notes
        return plan
    }

    /// Those of some actions that the caller certainly lacks.
    func missing(among actions: Set<String>) async throws -> Set<String> {
        try await denied(among: actions, of: [], refusing: false).missing
    }

    /// Names each action at the first change that needs it.
    private static func noting(_ actions: Set<String>, isCertain: Bool, in changes: [PlanEntry]) -> [PlanEntry] {
        var rest = actions
        return changes.map { change in
            var change = change
            let own = rest.intersection(PermissionTable.actions(for: change))
            rest.subtract(own)
            guard !own.isEmpty else { return change }
            let note = "the caller \(isCertain ? "lacks" : "may lack") \(own.sorted().joined(separator: ", "))"
            change.notes.append(note)
            if isCertain { change.obstacles.append(note) }
            return change
        }
    }

    /// The actions that the simulator denies, and those of them for which the policies themselves prove it right.
    private func denied(
        among actions: Set<String>,
        of changes: [PlanEntry],
        refusing: Bool
    ) async throws -> (doubted: Set<String>, missing: Set<String>) {
        guard let principal else { return ([], []) }
        var doubted =
            await open.asking(about: "the permissions") { try await principal.doubted(among: actions, client) } ?? []
        if doubted.contains(PermissionTable.linking), await !lacksLinkedRole(for: changes) {
            doubted.remove(PermissionTable.linking)
        }
        guard !doubted.isEmpty else { return ([], []) }
        let policies = await open.asking(about: "the policies") { try await principal.policies(client) }
        guard let policies else { return (doubted, []) }
        let missing: Set<String> = doubted.filter { policies.omit($0) || policies.forbid($0) }
        guard missing.isEmpty || !refusing else {
            throw Self.refusal(of: missing.sorted(), by: policies, of: caller["Arn"])
        }
        // The simulator is not told the names of the secrets, to which the printed policy is limited.
        return (doubted.filter { !OperatorPolicy.isScoped($0) || missing.contains($0) }, missing)
    }

    /// Whether IAM says that a service has not been used in the account yet.
    private func lacksLinkedRole(for changes: [PlanEntry]) async -> Bool {
        let roles = changes.filter { $0.action == .create }.compactMap { PermissionTable.linkedRoles[$0.kind] }
        for role in Set(roles).sorted() {
            let isMissing = await open.asking(about: "the role \(role)") {
                try await client.unlessAbsent { try await $0.call(.iam, "GetRole", ["RoleName": .string(role)]) } == nil
            }
            if isMissing == true { return true }
        }
        return false
    }

    private static func refusal(of missing: [String], by policies: IdentityPolicies, of caller: String) -> Failure {
        let forbidden = missing.filter { policies.forbid($0) }.joined(separator: ", ")
        let list = missing.map { "\"\($0)\"" }.joined(separator: ", ")
        let statement = #"{"Effect": "Allow", "Action": [\#(list)], "Resource": "*"}"#
        let removal = forbidden.isEmpty ? "" : ", and remove what denies \(forbidden)"
        let (names, advice) = (missing.joined(separator: ", "), statement + removal)
        return Failure(
            .permanent,
            code: "aws-not-permitted",
            "the plan needs \(names), which the policies of \(caller) do not allow",
            hint:
                "add this to the caller's policy: \(advice); to go on anyway, export KOPSLITE_SKIP_AWS_CHECKS=1"
        )
    }

    private static func refusal(of excess: String, over quota: Quota) -> Failure {
        Failure(
            .permanent,
            code: "aws-quota",
            "a quota is too low: \(excess)",
            hint:
                "have the quota \(quota.code) of \(quota.service) raised, or delete what is not needed; to go on anyway, export KOPSLITE_SKIP_AWS_CHECKS=1"
        )
    }

    private func excess(over quota: Quota, adding added: Int) async -> AccountSurvey.Lack? {
        await open.asking(about: "the quota of \(quota.title)") {
            try await quota.excess(adding: added, in: caller["Account"], client)
        }
    }
}

/// Each question is asked by itself, so that one denial hides no other lack.
extension AccountCheck {
    /// A policy of a user or a role cannot lack an action that only a resource's own policy allows, so S3 is left out.
    fileprivate func surveyPermissions(for purposes: Set<OperatorPolicy.Purpose>, in result: inout AccountSurvey) async
    {
        guard let principal else { return }
        let needed = PermissionTable.actions(for: purposes)
        let policies: IdentityPolicies
        do {
            policies = try await principal.policies(client)
        } catch {
            guard (error as? Failure)?.isCloudDenial == true else {
                return result.note(error, about: "the policies")
            }
            let all = needed + PermissionTable.actions(for: [.checks, .indirect])
            result.grantOfAll = principal.command(
                granting: OperatorPolicy.document(allowing: all, adding: [OperatorPolicy.keyStatement])
            )
            return result.notes.append(
                "the caller may not read its own policies; for all that it needs, run kopslite toolbox policy"
            )
        }
        let forbidden = needed.filter(policies.forbid)
        if !forbidden.isEmpty {
            let text = "a policy of \(caller["Arn"]) denies \(forbidden.joined(separator: ", ")); remove that denial"
            result.lacks.append(AccountSurvey.Lack(text))
        }
        let missing = needed.filter(policies.omit)
        guard !missing.isEmpty else { return }
        // With these, the next attempt can ask what this one may not.
        let granted = missing + PermissionTable.actions(for: [.checks, .indirect]).filter(policies.omit)
        result.lacks.append(
            AccountSurvey.Lack(
                "\(caller["Arn"]) may not call \(missing.joined(separator: ", "))",
                commands: [principal.command(granting: OperatorPolicy.document(allowing: granted))]
            )
        )
    }

    fileprivate func surveyNetworkQuotas(of cluster: ResolvedCluster, in result: inout AccountSurvey) async {
        let spec = cluster.cluster.spec
        let exits = Dictionary(grouping: spec.subnets.filter { $0.type == .private && $0.id == nil }, by: \.zone)
        let added = [
            VPC.kind: spec.networkID == nil ? 1 : 0, ElasticIP.kind: exits.values.count { $0[0].egress == nil },
        ]
        for quota in Quota.all {
            if let lack = await excess(over: quota, adding: added[quota.kind, default: 0]) {
                result.lacks.append(lack)
            }
        }
    }

    fileprivate func surveyProcessors(of cluster: ResolvedCluster, in result: inout AccountSurvey) async {
        for quota in ProcessorQuota.all {
            do {
                try await quota.check(cluster, client, in: &result)
            } catch {
                let reason = (error as? Failure)?.message ?? "\(error)"
                result.notes.append("the quota of vCPUs for \(quota.title) instances was not checked: \(reason)")
            }
        }
    }

    fileprivate func surveyDiscoveryStore(of cluster: ResolvedCluster, in result: inout AccountSurvey) async {
        guard let location = cluster.cluster.discoveryLocation else { return }
        do {
            _ = try await PublicFolder(location.url, owner: caller["Account"], client: client)
                .stored(DiscoveryStore.keysName)
        } catch let failure as Failure where failure.isCloudDenial {
            let folders = BucketLocation(url: location.url).map { [$0] } ?? []
            let policy = OperatorPolicy.document(
                allowing: [],
                in: folders,
                adding: folders.map(OperatorPolicy.publishing)
            )
            result.lacks.append(
                AccountSurvey.Lack(
                    "\(caller["Arn"]) may not read the discovery store \(location.url)",
                    commands: principal.map { [$0.command(granting: policy)] } ?? []
                )
            )
        } catch {
            guard (error as? Failure)?.code == "aws-bucket-missing" else {
                return result.note(error, about: "the discovery store")
            }
            result.lacks.append(
                AccountSurvey.Lack(
                    "\(client.region) has no bucket for the discovery store \(location.url)",
                    commands: [location.creation(in: client.region)]
                )
            )
        }
    }
}

extension AWSCloud: AccountSurveying {
    package func survey(
        for cluster: ResolvedCluster,
        at stage: AccountSurvey.Stage,
        sharesKeyring: Bool
    ) async -> AccountSurvey {
        var survey = AccountSurvey()
        guard checksAccount else { return survey }
        let check = await survey.asking(about: "the account") {
            try await AccountCheck(client(cluster.name)) { try await $0.call(.sts, "GetCallerIdentity", [:]) }
        }
        guard let check else { return survey }
        let purposes = OperatorPolicy.purposes(of: cluster, sharesKeyring: sharesKeyring)
        await check.surveyPermissions(for: purposes, in: &survey)
        if stage != .existing { await check.surveyProcessors(of: cluster, in: &survey) }
        if stage == .unplanned {
            await check.surveyNetworkQuotas(of: cluster, in: &survey)
            await check.surveyDiscoveryStore(of: cluster, in: &survey)
        }
        survey.notes += check.open.notes
        return survey
    }
}
