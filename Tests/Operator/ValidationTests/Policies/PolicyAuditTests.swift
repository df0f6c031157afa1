// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// What `validate` says about NetworkPolicies that are not in force.
struct PolicyAuditTests {
    private func scene(enforces: Bool = true, secondSays report: String? = "enforcing") async throws -> PolicyScene {
        let scene = try await PolicyScene(enforces: enforces)
        scene.bench.kube["networkpolicies"] = [PolicyScene.policy("deny-all")]
        scene.bench.kube.nodes[1] = PolicyScene.node(2, says: report)
        return scene
    }

    private func lines(_ problems: [ValidationReport.Problem]) -> String {
        problems.filter { $0.kind == "NetworkPolicy" || $0.message.contains("NetworkPolicies") }
            .map { "\($0.name) \($0.message)" }.joined(separator: "\n")
    }

    private func found(in scene: PolicyScene, judges: Bool = true) async throws -> (problems: String, warnings: String)
    {
        let bench = scene.bench
        let cluster = try await bench.repository.resolved(PolicyScene.name)
        let report = try await ValidationReport.validating(
            cluster,
            in: bench.repository,
            world: bench,
            judgesPolicies: judges
        )
        return (lines(report.problems), lines(report.warnings))
    }

    @Test func aPolicyWithoutEffectFailsUntilTheSpecDecides() async throws {
        let scene = try await scene(enforces: false)
        let declined = try await found(in: scene)
        #expect(declined.problems == "" && declined.warnings.hasPrefix("shop/deny-all has no effect"))
        try await scene.bench.succeed("unset cluster spec.networkPolicies")
        #expect(try await found(in: scene).problems.contains("or to false"))
        #expect(await scene.bench.run("validate cluster").exited(2).output.contains("shop/deny-all"))
        try await scene.bench.succeed("set cluster spec.networkPolicies.enabled=true")
        #expect(try await found(in: scene).problems.contains("policies; run kopslite update cluster"))
    }

    @Test func anEnforcerOfTheOperatorsOwnCounts() async throws {
        let scene = try await scene(enforces: false)
        try await scene.bench.succeed("unset cluster spec.networkPolicies")
        scene.bench.kube.pods = [["metadata": ["name": "a"], "spec": ["containers": [["image": "kube-router:v2"]]]]]
        #expect(try await found(in: scene) == ("", ""))
    }

    @Test(arguments: [
        ("flannel: {}", true, false), ("kindnet: {networkPolicies: false}", false, true), ("calico: {}", false, false),
        ("kindnet: {}", false, false), ("cni: {}", false, false),
    ])
    func aPodNetworkMayEnforcePolicies(network: String, fails: Bool, warns: Bool) async throws {
        let bench = try await scene(enforces: false).bench
        let findings = try await PolicyAudit(
            cluster: SampleSpecs.resolved("networking: {\(network)}"),
            observation: ClusterObservation(taken: bench.now),
            api: bench.kube,
            generation: bench.repository.generations(of: PolicyScene.name).current(),
            pods: [],
            clock: bench.clock
        ).findings()
        #expect(findings.problems.isEmpty != fails && findings.warnings.isEmpty != warns)
    }

    @Test(arguments: [(String?.none, "has not begun"), ("idle", "protokube"), ("it has no nft", "it has no nft")])
    func aMachineThatDoesNotEnforceFailsButHoldsUpNoChange(report: String?, words: String) async throws {
        let scene = try await scene(secondSays: report)
        let problems = try await found(in: scene).problems
        #expect(problems.hasPrefix("nodes-2 does not enforce") && problems.contains(words))
        #expect(try await found(in: scene, judges: false) == ("", problems))
    }

    @Test func anOlderNodeupIsNamedWhateverItsNodeStillSays() async throws {
        let scene = try await scene()
        #expect(try await found(in: scene) == ("", ""))
        var report = AgentStatus.sample("nodes-1", .converged)
        report.featureLevel = 8
        try await scene.bench.report(report)
        #expect(try await found(in: scene).problems.contains("nodes-1 does not enforce NetworkPolicies: its nodeup"))
    }

    @Test func aNodeThatIsDownIsNotNamedAgain() async throws {
        let scene = try await scene(secondSays: nil)
        scene.bench.kube.nodes[1]["status"]?["conditions"] = [["type": "Ready", "status": "Unknown"]]
        #expect(try await found(in: scene) == ("", ""))
    }

    @Test(arguments: [true, false]) func aPolicyThatHasJustComeOrGoneIsNoFailure(hasCome: Bool) async throws {
        let scene = try await scene(secondSays: "idle")
        scene.bench.kube.hooks.after = { [weak kube = scene.bench.kube] request in
            guard request.path.hasPrefix(NetworkPolicy.collection) else { return }
            if hasCome { kube?.nodes[1] = PolicyScene.node(2) } else { kube?["networkpolicies"] = [] }
        }
        #expect(try await found(in: scene) == ("", ""))
    }

    @Test func thePolicyOfADeepCheckCountsAsNoneAndCostsNoRequest() async throws {
        let scene = try await scene(secondSays: "idle")
        scene.bench.kube["networkpolicies"] = [PolicyScene.policy("probe", in: ProbeNamespace.prefix + "0a")]
        let paths = Bench.Recorder()
        scene.bench.kube.hooks.before = { paths.add($0.path) }
        #expect(try await found(in: scene) == ("", ""))
        #expect(paths.all.count { $0.contains("policies") } == 1)
    }

    @Test func anOversizedPolicyIsNamed() async throws {
        let scene = try await scene()
        scene.listAsOversized("shop/deny-all")
        #expect(try await found(in: scene).problems.hasPrefix("shop/deny-all is too large"))
    }

    @Test(arguments: ["networkpolicies", "policies-oversized"]) func whatIsUnreadIsUnchecked(path: String) async throws
    {
        let scene = try await scene()
        scene.bench.kube.hooks.before = { if $0.path.contains(path) { throw $0.refusal(429, "TooManyRequests", "no") } }
        #expect(try await found(in: scene).problems.contains("the NetworkPolicies could not be checked"))
    }

    @Test(arguments: [true, false]) func theDeepCheckGoesByWhatIsPublished(enforces: Bool) async throws {
        var bench = try await PolicyScene(enforces: enforces).bench
        try await bench.succeed("set cluster spec.networkPolicies.enabled=\(!enforces)")
        bench.kubeFailure = "it is down"
        let cluster = try await bench.repository.resolved(PolicyScene.name)
        let checks = await TrafficCheck.all(of: cluster, in: bench.repository, world: bench, options: .init()) { _ in }
        #expect(checks.contains { $0.kind == .policy } == enforces)
    }
}
