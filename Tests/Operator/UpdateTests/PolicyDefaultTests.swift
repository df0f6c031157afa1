// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Update

/// Which clusters' machines enforce NetworkPolicies.
struct PolicyDefaultTests {
    private static let name = "demo.example.com"
    private static let update = "update cluster \(name) --yes"
    private static let policy: JSONValue = ["metadata": ["namespace": "shop", "name": "deny-all"]]

    private func state(_ value: Bool) -> String { "set cluster \(Self.name) spec.networkPolicies.enabled=\(value)" }

    private func isOn(_ bench: Bench) async throws -> Bool {
        let nodes = try #require(try await CurrentConfiguration(of: Self.name, in: bench.repository)).nodes.values
        let flags = Set(nodes.map(\.enforcesPolicies) + nodes.compactMap(\.controlPlane).map(\.publishesPolicies))
        #expect(flags.count == 1)
        return flags == [true]
    }

    private func new(_ options: String = "") async throws -> Bench {
        try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url) \(options)")
    }

    /// A cluster whose first generation has no enforcer, and whose spec is silent.
    private func running() async throws -> Bench {
        let bench = try await new()
        try await bench.succeed(state(false), Self.update, "unset cluster \(Self.name) spec.networkPolicies")
        return bench
    }

    @Test(arguments: ["kubenet", "cni"]) func aNewClusterHasItWithOurNetworkAndKeepsIt(network: String) async throws {
        var bench = try await new("--networking \(network)")
        bench.kubeFailure = "it is down"
        try await bench.succeed(Self.update)
        #expect(try await isOn(bench) == (network == "kubenet"))
        let again = await bench.run("update cluster \(Self.name)")
        #expect(again.output.contains("No changes") && !again.notes.contains("NetworkPolicies"), "\(again.text)")
        #expect(try await bench.repository.resolved(Self.name).cluster.spec.statedPolicyEnforcement == nil)
    }

    @Test func aRunningClusterGetsItOnlyIfTheAPIShowsNoPolicy() async throws {
        var bench = try await running()
        bench.kubeFailure = "it is down"
        #expect(await bench.run(Self.update).exited(0).notes.contains("does not say whether there are any"))
        #expect(try await !isOn(bench))
        (bench.kubeFailure, bench.kube["networkpolicies"]) = (nil, [Self.policy])
        #expect(await bench.run(Self.update).exited(0).notes.contains("would begin to apply: shop/deny-all"))
        #expect(try await !isOn(bench))
        bench.kube["networkpolicies"] = []
        try await bench.succeed(Self.update)
        #expect(try await isOn(bench))
    }

    @Test(arguments: ["--urgent", "--instance-group nodes"])
    func aSpecialUpdateDoesNotBringIt(option: String) async throws {
        let bench = try await running()
        try await bench.succeed("\(Self.update) \(option)")
        #expect(try await !isOn(bench))
    }

    @Test(arguments: [true, false]) func aRevertTakesBackOnlyWhatWasStated(isStated: Bool) async throws {
        let bench = try await running()
        bench.kube["networkpolicies"] = [Self.policy]
        try await bench.succeed(Self.update)
        if isStated { try await bench.succeed(state(true)) } else { bench.kube["networkpolicies"] = [] }
        let notes = await bench.run(Self.update).exited(0).notes
        #expect(notes.contains("these NetworkPolicies begin to apply: shop/deny-all") == isStated)
        #expect(try await isOn(bench))
        try await bench.succeed("revert 2 --name \(Self.name) --yes")
        #expect(try await isOn(bench) == !isStated)
    }

    @Test(arguments: [
        ("networkPolicies: {enabled: true, failOpen: false}", "nodeup"),
        ("networkPolicies: {enabled: true}, sysctlParameters: [net.bridge.bridge-nf-call-iptables=0]", "nodeup"),
        ("addonOverrides: [{name: kube-network-policies, enabled: true}]", "nodeup"),
        ("networkPolicies: {enabled: true}, networking: {flannel: {}}", "kube-network-policies"),
        (
            "networkPolicies: {enabled: true}, addonOverrides: [{name: kube-network-policies, managed: false}]",
            "kube-network-policies"
        ),
    ])
    func aNetworkHasOneEnforcer(fields: String, enforcer: String) throws {
        let cluster = try SampleSpecs.resolved(fields)
        let addons = Catalogue.standard.addons(of: cluster) { _ in false }.map(\.name)
        #expect(Catalogue.standard.provider(of: .policies, in: cluster) { _ in false } == enforcer)
        #expect(cluster.enforcesPolicies == (enforcer == "nodeup"))
        #expect(addons.contains(ClusterSpec.policyAddon) != cluster.enforcesPolicies)
    }

    @Test func theAddonStaysInTheGenerationUntilItHasLeftTheCluster() async throws {
        var bench = try await Bench.withGeneration()
        var (earlier, addons) = (PublishedAddons(), ResolvedAddons())
        earlier.manifests[PolicyHandover.key] = Array("[]".utf8)
        earlier.index.addons[PolicyHandover.key] = AddonIndex.Entry()
        addons.published.keepSuperseded(PolicyHandover.key, of: earlier)
        #expect(
            addons.published.manifests == earlier.manifests && !addons.published.index.kept.contains(PolicyHandover.key)
        )
        func rest() async throws -> PublishedAddons? {
            let cluster = try await bench.repository.resolved(Self.name)
            let planner = PolicyPlanner(
                context: try UpdateContext(UpdateRequest(repository: bench.repository, cluster: cluster), in: bench),
                stored: try await StoredCluster(cluster, in: bench.repository, now: bench.now)
            )
            return try await planner.withoutRemovedEnforcer(addons)?.published
        }
        #expect(try await rest() == PublishedAddons())
        let inventory = #"{"addons": {"\#(PolicyHandover.key)": {"owner": "cluster", "objects": []}}}"#
        bench.kube["configmaps"] = [
            [
                "metadata": ["namespace": "kube-system", "name": "kopslite-addons"],
                "data": ["inventory.json": .string(inventory)],
            ]
        ]
        #expect(try await rest() == nil)
        (bench.kubeFailure, bench.kube["configmaps"]) = ("it is down", [])
        #expect(try await rest() == nil)
    }
}
