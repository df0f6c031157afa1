// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import Foundation
import KubeAPI
import PKI
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover

/// Takeovers of the accounts that the program kops has built, with what years of use leave in them.
@Suite(.tier(.takeover), .enabled(if: KopsAccount.hasDirect, KopsAccount.directRemedy))
struct UsedClusterTests {
    private static let accounts = ["direct/default", "direct/ha"]
    private static let traits = [
        "control_plane_policy", "worker_policy", "replaced_balancers", "additions", "bare_keypairs",
    ]

    @Test(arguments: accounts) func aNewOneIsTakenOverAndDeleted(name: String) async throws {
        try await KopsAccount.with(name) { account in try await account.trying { try await $0.takeOverAndDelete() } }
    }

    @Test(arguments: accounts) func anOldOneKeepsAllThatItHas(name: String) async throws {
        try await KopsAccount.with(name) { account in
            try await account.trying { try await takeOver($0, with: Self.traits) }
            try await account.trying { scene in
                try await scene.age(Self.traits + ["no_worker_policy"])
                try await scene.abandon(killedBefore: nil)
            }
        }
    }

    @Test(.tier(.soak), arguments: accounts) func soItDoesWithEachTraitAlone(name: String) async throws {
        try await KopsAccount.with(name) { account in
            for trait in Self.traits + ["unpruned_balancers"] {
                try await account.trying { try await takeOver($0, with: [trait]) }
            }
        }
    }

    private func takeOver(_ scene: KopsScene, with traits: [String]) async throws {
        func theirs() async throws -> Set<String> {
            // A group's summary also has what the takeover changes.
            try await scene.account.state().filter {
                $0.contains(/theirs|30080|198\.51\.100|r3v1s0/) && !$0.contains(/kops-controller|3988|\[\]/)
            }
        }
        try await scene.age(traits)
        let before = try await theirs()
        try await scene.succeed("\(scene.adopt) --yes")
        try await scene.succeed("adopt cluster --commit --yes")
        try await scene.expectCommitted()
        try await scene.replaceWorkers()
        #expect(try await theirs().symmetricDifference(before) == [], "\(traits)")
        let left = try await scene.account.state().filter { $0.contains(/kopslite-takeover|admits tcp (3988|1 2379)/) }
        #expect(left == [], "\(traits)")
        guard traits.contains("additions") else { return }
        // What is inherited does not keep what leaves the spec.
        try await scene.succeed("set cluster spec.nodePortAccess=203.0.113.0/24")
        try await scene.succeed("update cluster --yes")
        try await scene.succeed("unset cluster spec.nodePortAccess spec.additionalPolicies")
        try await scene.succeed("update cluster --yes")
        let state = try await scene.account.state()
        #expect(state.filter { $0.contains(/203\.0\.113| additional\./) } == [])
        #expect(before.filter { $0.contains("30080") }.isSubset(of: state))
    }

    @Test func whatCannotWorkIsFoundWhileKopsServes() async throws {
        try await KopsAccount.with("direct/default") { account in
            for (trait, reasons) in [
                ("full_policy", ["characters of inline policies"]), ("other_default_route", ["the default route of"]),
                (
                    "tuned_control_plane",
                    ["suspended the process Launch", "heeds the health checks", "not limited to one machine"]
                ),
            ] {
                try await account.trying { scene in
                    try await scene.age([trait])
                    try await scene.expectRefusal(reasons)
                }
            }
            try await account.trying { scene in
                scene.bench.wire.inject(.init(denied: "DeleteLaunchTemplateVersions"))
                try await scene.expectRefusal(["in a dry run, ec2:DeleteLaunchTemplateVersions"])
                scene.bench.wire.inject(.init())
                let before = try await scene.account.state()
                await scene.machines.breakBoot()
                let result = await scene.run("\(scene.adopt) --yes")
                #expect(result.code != 0 && result.notes.contains("kubelet cannot be downloaded"), "\(result.text)")
                #expect(await !scene.machines.hasFrozen)
                try await scene.succeed("adopt cluster --abandon --yes")
                try await scene.expectBack(to: before, keepsVolumes: false)
                for file in [
                    "cluster-completed.spec", "backups/etcd/main/2026-01-01T00:00:00Z-000001/_etcd_backup.meta",
                ] {
                    let text = try await String(decoding: scene.kops[file].bytes() ?? [], as: UTF8.self)
                    try await scene.kops[file].write(Array(text.replacing(/3\.5\.\d+/, with: "3.7.1").utf8))
                }
                try await scene.expectRefusal(["but the cluster runs 3.7.1; pass programs of that minor release"])
            }
        }
    }

    @Test(
        .enabled(
            if: !AddonCorpus.missing.contains("cilium") && AddonCorpus.hasHelm,
            "optional: name the folder with Cilium's chart in ADDON_FILES"
        )
    )
    func ciliumAndTheOthersAreHandedOverOnARealAPIServer() async throws {
        try await KopsAccount.with("direct/default") { account in
            try await account.trying { scene in
                try await scene.succeed("\(scene.adopt) --yes")
                try await scene.succeed("adopt cluster --commit --yes")
                let published = try await ClusterRepository(store: scene.bench.store).generations(of: account.cluster)
                    .current().objects()
                let addons = try published.compactMap { name, json in
                    try AddonIndex.key(of: name).map { try Addon(key: $0, json: json) }
                }
                try await RealAPIServer.run { try await handOver(addons, from: scene.kops["addons"], on: $0.client) }
            }
        }
    }

    private func handOver(_ addons: [Addon], from folder: KopsFolder, on client: KubeClient) async throws {
        var before: [ObjectReference: JSONValue] = [:]
        for path in try await folder.paths() where path.contains(/cilium|coredns|aws-|storage/) {
            let text = try await String(decoding: folder[path].bytes() ?? [], as: UTF8.self)
            for object in try AddonReader.objects(in: YamlDocument.manifest(text, file: path), from: path) {
                _ = try await client.apply(object, fieldManager: "kops", force: true)
                let reference = try ObjectReference(object)
                if reference.group == "apps", reference.name != "coredns-autoscaler" {
                    before[reference] = try await client.get(reference)
                }
            }
        }
        let reconciler = AddonReconciler(AddonSet(addons, owner: "cluster"), in: client, clock: ContinuousClock())
        #expect(try await reconciler.reconcile().compactMap { $0.failure.map { "\($0)" } } == [])
        #expect(
            Set(before.keys) == Set(addons.flatMap(\.references).filter { $0.group == "apps" }) && before.count == 6
        )
        for (workload, old) in before {
            let live = try #require(await client.get(workload))
            #expect(live["metadata"]?["generation"] != old["metadata"]?["generation"], "\(workload)")
            for path in ["metadata.uid", "spec.strategy", "spec.updateStrategy"] {
                #expect(live.member(at: path) == old.member(at: path), "\(path) of \(workload)")
            }
            let tags = [old, live].map {
                AddonContinuity.images(of: $0, in: "containers").compactMapValues { image in
                    image.firstMatch(of: /:v([\d.]+)/)?.1.split(separator: ".").compactMap { Int($0) }
                }
            }
            // A newer release is taken where its files are at hand, but never an older one.
            let older = tags[0].filter { tags[1][$0]?.lexicographicallyPrecedes($1) == true }
            #expect(older == [:], "\(workload) has \(tags[1])")
        }
        let corefile = try await client.get("/api/v1/namespaces/kube-system/configmaps/coredns")?["data"]?["Corefile"]?
            .string
        #expect(
            corefile?.contains(
                "\n    rewrite name exact api.internal.demo.example.com kubernetes.default.svc.cluster.local\n"
            ) == true
        )
        #expect(try await reconciler.reconcile().flatMap(\.changes) == [])
    }
}
