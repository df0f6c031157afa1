// SPDX-License-Identifier: Apache-2.0
import Addons
import CloudObjects
import ClusterAPI
import Core
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Rollout

/// The add-ons of `spec.addons`, from their URLs into a generation.
@Suite struct CustomAddonTests {
    private static let update = "update cluster demo.example.com --yes"
    private static let site = "https://example.com/addons/"

    private static func configMap(_ value: String) -> String {
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {value: \(value)}\n"
    }

    private static func channel(_ entries: String...) -> String {
        "kind: Addons\nspec:\n  addons:\n" + entries.map { "  - {\($0)}\n" }.joined()
    }

    /// A cluster that has never been updated, whose add-ons are in `addon.yaml` among the files.
    private func declared(_ files: [String: String]) async throws -> Bench {
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"
        )
        for (name, text) in files { bench.fileRepository.elsewhere[Self.site + name] = text }
        try await bench.succeed("set cluster demo.example.com spec.addons[0].manifest=\(Self.site)addon.yaml")
        return bench
    }

    /// The value in each add-on's ConfigMap.
    private func values(in addons: PublishedAddons) throws -> [String: String] {
        try addons.objects().filter { $0.key != AddonIndex.objectName }.mapValues {
            try JSONValue(parsing: $0)[0]?["data"]?["value"]?.string ?? ""
        }
    }

    private func published(by bench: Bench) async throws -> [String: String] {
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        return try values(in: await PublishedAddons(of: generation))
    }

    @Test func theNewestEntryForTheReleaseIsPublished() async throws {
        let right = Self.configMap("right")
        let bench = try await declared([
            "addon.yaml": Self.channel(
                "name: a, version: 1.9.0, manifest: absent.yaml",
                "name: a, version: 1.10.0, manifest: x/../a.yaml, manifestHash: \(right.utf8.dropLast().sha256)",
                "name: a, version: 1.2.0, manifest: absent.yaml",
                "name: a, version: 2.0.0, manifest: absent.yaml, kubernetesVersion: '>=1.30.0'"
            ),
            "a.yaml": right,
        ])
        try await bench.succeed(Self.update)
        #expect(try await published(by: bench) == ["addons/custom.a.json": "right"])
        #expect(bench.fileRepository.requests.all.count { $0.hasPrefix(Self.site) } == 2, "each file is read once")
    }

    @Test func localPathIsNoSecondDefaultClass() async throws {
        let marked = "annotations: {storageclass.kubernetes.io/is-default-class: 'true'}"
        let classes = ["fast", "local-path"].map {
            "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: \($0), \(marked)}\n"
        }
        let bench = try await declared(["addon.yaml": classes.joined(separator: "---\n")])
        // The project's own file is not at hand, so its class is among the operator's.
        let unmanaged = "spec.addonOverrides[0].name=local-path-provisioner spec.addonOverrides[0].managed=false"
        try await bench.succeed("set cluster demo.example.com spec.localPathProvisioner.enabled=true \(unmanaged)")
        let result = await bench.run(Self.update)
        #expect(
            result.code == 1 && result.notes.contains("spec.localPathProvisioner.defaultClass: fast is"),
            "\(result.text)"
        )
    }

    @Test func aChangeIsPlannedAndRevertedWithoutItsSource() async throws {
        var bench = try await declared(["addon.yaml": Self.configMap("old")])
        try await bench.succeed(Self.update)
        bench.fileRepository.elsewhere[Self.site + "addon.yaml"] = Self.configMap("new")
        let plan = await bench.run("update cluster demo.example.com").exited(0)
        #expect(plan.output.contains(#"data.value: "old" -> "new""#), "\(plan.text)")
        try await bench.succeed(Self.update)
        #expect(try await published(by: bench) == ["addons/custom.addon.json": "new"])
        bench.fileRepository.elsewhere = [:]
        try await bench.succeed("revert 1 --name demo.example.com --yes")
        #expect(try await published(by: bench) == ["addons/custom.addon.json": "old"])
        try await bench.succeed("unset cluster demo.example.com spec.addons")
        try await bench.succeed(Self.update)
        #expect(try await published(by: bench).isEmpty)
    }

    private static let refusals: [(text: String, reason: String)] = [
        ("apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {a: hunter2}", "Secret s has data"),
        (
            "kind: List\nitems: [{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: hunter2}}]",
            "Secret s has data"
        ),
        ("apiVersion: v1\nkind: ConfigMap", "metadata.name is missing"),
        (
            "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: kube-proxy, namespace: kube-system}",
            "DaemonSet kube-system/kube-proxy is declared differently"
        ),
        (channel("name: a, manifest: a.yaml, manifestHash: abc"), "the manifestHash of a is abc"),
        (channel("name: a, manifest: a.yaml, needsPKI: true"), "spec.addons[0].needsPKI is not supported"),
        (channel("name: a, manifest: 'file:///etc/a.yaml'"), "spec.addons[0].manifest is not valid"),
        (channel("name: a, manifest: a.yaml, needsRollingUpdate: some"), "needsRollingUpdate is not valid"),
        (
            channel("name: a, manifest: a.yaml, prune: {kinds: [{kinds: a}]}"),
            "spec.addons[0].prune.kinds[0].kinds is not supported"
        ),
        (
            "{apiVersion: v1, kind: Secret, metadata: {name: s, annotations: {kopslite.io/from-secrets: a=b}}}",
            "needs the secret b"
        ),
        (channel("name: ../a, manifest: a.yaml"), "cannot name an add-on"),
        (channel("name: a, manifest: absent.yaml"), "cannot read the add-on \(site)absent.yaml"),
    ]

    @Test func whatCannotBePublishedIsRefused() async throws {
        var bench = try await declared(["a.yaml": Self.configMap("a")])
        for (text, reason) in Self.refusals {
            bench.fileRepository.elsewhere[Self.site + "addon.yaml"] = text
            let result = await bench.run(Self.update)
            #expect(result.code == 1 && result.notes.contains(reason), "\(result.text)")
            #expect(!result.text.contains("hunter2"))
        }
    }

    @Test(arguments: ["addon.yaml", "http://a/b", "https://u:p@a/b", "s3://bucket", "s3://bucket/a/", "file://a/b"])
    func malformedURLsAreRefused(url: String) async throws {
        let result = try await Bench.withCluster().run("set cluster demo.example.com spec.addons[0].manifest=\(url)")
        #expect(result.code == 1 && result.notes.contains("spec.addons[0].manifest: must be"), "\(result.text)")
    }

    private func read(_ url: String, in bench: Bench) async throws -> [String: String] {
        let resolver = AddonResolver(
            cluster: try SampleSpecs.resolved("addons: [{manifest: '\(url)'}]"),
            earlier: nil,
            world: bench
        )
        return try values(in: await resolver.resolve().published)
    }

    @Test func aBucketKeepsItsOptionsForManifests() async throws {
        let bench = Bench(store: TestStore(url: "s3://bucket/addons?region=eu-west-1"))
        for (name, text) in [("all.yaml", Self.channel("name: a, manifest: a.yaml")), ("a.yaml", Self.configMap("a"))] {
            try await bench.store.write(Array(text.utf8), to: StoreKey(name), when: .always)
        }
        let found = try await read("s3://bucket/addons/all.yaml?region=eu-west-1", in: bench)
        #expect(found == ["addons/custom.a.json": "a"])
    }

    @Test func aFileIsReadUpToTheLimit() async throws {
        let path = NSTemporaryDirectory() + "addon-\(UUID()).yaml"
        defer { try? FileManager.default.removeItem(atPath: path) }
        try Data(Self.configMap("a").utf8).write(to: URL(fileURLWithPath: path))
        #expect(try await Array(read("file://\(path)", in: Bench()).values) == ["a"])
        try Data(count: AddonReader.sizeLimit + 1).write(to: URL(fileURLWithPath: path))
        let failure = await #expect(throws: Failure.self) { try await read("file://\(path)", in: Bench()) }
        #expect(failure?.chain.contains("larger than 8 MiB") == true)
    }

    @Test(arguments: ["s3://bucket/all.yaml", "s3://bucket/all.yaml?region=eu-west-1"])
    func aBucketCannotChooseTheEndpoint(text: String) throws {
        let channel = try #require(ManifestURL(text))
        #expect(channel.resolving("s3://other/a.yaml?endpoint=https://example.com") == nil)
        #expect(channel.resolving("a.yaml?endpoint=https%3A%2F%2Fexample.com&kms-key=") == nil)
        #expect(channel.resolving("s3://other/a.yaml")?.text == "s3://other/a.yaml")
    }

    @Test(arguments: ["- {a: *long}\n", "- {*long : a}\n"])
    func aliasesCannotMultiplyALongText(item: String) {
        let text = "- {a: &long \(String(repeating: "x", count: 100_000))}\n" + String(repeating: item, count: 20)
        let failure = #expect(throws: CommandFailure.self) { try YamlDocument.manifest(text, file: "a.yaml") }
        #expect(failure.map { CommandFailure.lines(of: $0).joined() }?.contains("too large") == true)
    }

    @Test func thePlanNamesTheObjectsOfANewAddon() async throws {
        let first = "name: a, manifest: a.yaml"
        let binding = "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\nmetadata: {name: b}"
        var bench = try await declared([
            "addon.yaml": Self.channel(first), "a.yaml": Self.configMap("a"), "b.yaml": binding,
        ])
        #expect(await bench.run("update cluster demo.example.com").exited(0).output.contains("+ ConfigMap a"))
        try await bench.succeed(Self.update)
        bench.fileRepository.elsewhere[Self.site + "addon.yaml"] = Self.channel(first, "name: b, manifest: b.yaml")
        #expect(await bench.run("update cluster demo.example.com").exited(0).output.contains("+ ClusterRoleBinding b"))
    }

    @Test func aGroupIsDeletedWithoutTheSources() async throws {
        var bench = try await declared(["addon.yaml": Self.configMap("old")])
        try await bench.succeed("create ig more --name demo.example.com", Self.update)
        bench.fileRepository.elsewhere = [:]
        try await bench.succeed("delete ig more --name demo.example.com --yes")
        #expect(try await published(by: bench) == ["addons/custom.addon.json": "old"])
    }

    @Test func aPrereleaseGetsTheAddonsOfItsRelease() throws {
        let text = Self.channel("name: a, manifest: a.yaml, kubernetesVersion: '>=1.34.0'")
        let url = try #require(ManifestURL(Self.site + "addon.yaml"))
        let channel = try AddonChannel(YamlDocument.manifest(text, file: "addon.yaml"), at: url)
        let candidate = try #require(KubernetesVersion("1.34.0-rc.1"))
        #expect(channel.entries(for: candidate).count == 1)
    }

    @Test func numbersAreReadAsKubernetesDoes() throws {
        let expected: JSONValue = ["mode": 420, "share": .double(0.5), "text": "0644", "time": "20:00"]
        let text = "mode: 0644\nshare: 0.50\ntext: '0644'\ntime: 20:00\n"
        #expect(try YamlDocument.manifest(text, file: "a.yaml") == [expected])
    }

    @Test func aSourceThatIsDownStopsOnlyAChangeOfItsAddon() async throws {
        var bench = try await declared([
            "addon.yaml": Self.channel("name: a, manifest: a.yaml"), "a.yaml": Self.configMap("old"),
        ])
        try await bench.succeed(Self.update)
        for (file, pods) in [("a.yaml", 50), ("addon.yaml", 60)] {
            bench.fileRepository.elsewhere[Self.site + file] = nil
            try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=\(pods)")
            let result = await bench.run(Self.update)
            #expect(result.code == 0 && result.notes.contains("stays as it is"), "\(result.text)")
            #expect(try await published(by: bench) == ["addons/custom.a.json": "old"])
        }
        try await bench.succeed(
            #"set cluster demo.example.com spec.addonOverrides=[{"name":"a","patches":[{"patch":{"kind":"ConfigMap"}}]}]"#
        )
        await bench.refuse(Self.update, saying: "error: cannot read the add-on")
    }

    @Test func thePlanSaysWhatIsDeletedAndWhatStays() async throws {
        let namespace = "---\n{apiVersion: v1, kind: Namespace, metadata: {name: b}}"
        var bench = try await declared([
            "addon.yaml": Self.channel("name: a, manifest: a.yaml"), "a.yaml": Self.configMap("old") + namespace,
        ])
        try await bench.succeed(Self.update)
        bench.fileRepository.elsewhere[Self.site + "addon.yaml"] = Self.channel(
            "name: a, manifest: a.yaml, kubernetesVersion: '>1.30.0'"
        )
        let omitted = await bench.run("update cluster demo.example.com").exited(0)
        #expect(omitted.notes.contains("has no entry of a for Kubernetes 1.20.2"), "\(omitted.text)")
        #expect(omitted.output.contains("- ConfigMap a (stays in the cluster)"), "\(omitted.text)")
        try await bench.succeed("unset cluster demo.example.com spec.addons")
        let removed = await bench.run("update cluster demo.example.com").exited(0).output
        #expect(
            removed.contains("- ConfigMap a\n") && removed.contains("- Namespace b (stays in the cluster)"),
            "\(removed)"
        )
        try await bench.succeed(
            "set cluster demo.example.com spec.addonOverrides[0].name=kube-proxy spec.addonOverrides[0].managed=false"
        )
        #expect(
            await bench.run("update cluster demo.example.com").exited(0).output.contains(
                "- DaemonSet kube-system/kube-proxy (stays"
            )
        )
    }

    @Test func anImmutableFieldGetsAWarning() async throws {
        let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {a: 1}}}"
        var bench = try await declared(["addon.yaml": job])
        try await bench.succeed(Self.update)
        bench.fileRepository.elsewhere[Self.site + "addon.yaml"] = job.replacing("a: 1", with: "a: 2")
        #expect(
            await bench.run("update cluster demo.example.com").exited(0).notes.contains(
                "changes spec.template of Job j, which the API server refuses"
            )
        )
    }

    @Test func needsRollingUpdateDrainsItsRoleOnAChange() async throws {
        var bench = try await declared([
            "addon.yaml": Self.channel("name: a, manifest: a.yaml, needsRollingUpdate: worker")
        ])
        var configs: [[String: NodeConfig]] = []
        for value in ["old", "new"] {
            bench.fileRepository.elsewhere[Self.site + "a.yaml"] = Self.configMap(value)
            try await bench.succeed(Self.update)
            configs.append(
                try #require(try await CurrentConfiguration(of: "demo.example.com", in: bench.repository)).nodes
            )
        }
        let costs = try configs[0].mapValues {
            MachineChange(from: $0, to: try #require(configs[1][$0.instanceGroup])).cost
        }
        #expect(costs == ["nodes": .drain, "control-plane-local-a": .nothing])
    }
}
