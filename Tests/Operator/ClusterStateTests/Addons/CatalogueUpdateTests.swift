// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting

/// The add-ons of the catalogue, from their sources into a generation.
struct CatalogueUpdateTests {
    private static let update = "update cluster demo.example.com --yes"
    private static let manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"
    private static let origin = "https://example.com/a.yaml"

    private func resolve(
        _ fields: String,
        files: [String: String],
        after earlier: ResolvedAddons?,
        pin: String = manifest.utf8.sha256
    ) async throws -> ResolvedAddons {
        let entry = """
            {name: metrics-server, field: metricsServer, default: true, settings: {enabled: , image: , insecure: }, fixed: {insecure: "${settings.insecure}"}, source: "https://example.com",
            files: {a.yaml: \(pin)}, releases: [{version: v1, kubernetes: ">=1.20.0"}],
            patches: [{target: {kind: ConfigMap}, patch: {data: {image: "${settings.image}"}}}]}
            """
        var bench = Bench()
        bench.fileRepository.elsewhere = files
        var resolver = AddonResolver(
            cluster: try SampleSpecs.resolved(fields),
            earlier: earlier?.published,
            world: bench
        )
        resolver.catalogue = Catalogue(entries: [Array(entry.utf8)], parse: YamlDocument.manifest)
        return try await resolver.resolve()
    }

    @Test func aDefaultIsForNewClustersAndForThoseThatHaveIt() async throws {
        let files = [Self.origin: Self.manifest]
        let new = try await resolve("", files: files, after: nil)
        #expect(Array(new.published.manifests.keys) == ["catalogue.metrics-server"])
        #expect(
            try await resolve("", files: [:], after: new).published == new.published,
            "it needs no source while it is unchanged"
        )
        #expect(try await resolve("", files: files, after: ResolvedAddons()).published == PublishedAddons())
        await #expect(throws: Failure.self) { try await resolve("", files: [:], after: nil) }
        let off = try await resolve(
            "addonOverrides: [{name: metrics-server, enabled: false}]",
            files: files,
            after: new
        )
        #expect(off.published == PublishedAddons())
    }

    @Test func aFixedSettingCannotBeChanged() async throws {
        let files = [Self.origin: Self.manifest]
        let first = try await resolve("metricsServer: {enabled: true, insecure: true}", files: files, after: nil)
        let failure = await #expect(throws: CommandFailure.self) {
            try await resolve("metricsServer: {enabled: true, insecure: false}", files: files, after: first)
        }
        #expect("\(failure as Any)".contains("spec.metricsServer.insecure cannot be changed from true"))
    }

    @Test func aPatchMayHaveSeveralLines() throws {
        let cluster = try SampleSpecs.resolved(
            #"addonOverrides: [{name: kube-dns, patches: [{target: {kind: ConfigMap}, patch: {data: {Corefile: "a\nb"}}}]}]"#
        )
        #expect(cluster.cluster.spec.addonOverrides.first?.patches.first?["patch"]?["data"]?["Corefile"] == "a\nb")
    }

    @Test(arguments: [true, false]) func aFileMustHaveItsPinnedOrLockedDigest(isPinned: Bool) async throws {
        let (pin, change) = (isPinned ? Self.manifest.utf8.sha256 : "", "metricsServer: {enabled: true, image: b}")
        let first = try await resolve("", files: [Self.origin: Self.manifest], after: nil, pin: pin)
        for (files, code) in [([Self.origin: Self.manifest + "\n"], "addon-digest"), ([:], "addon-unavailable")] {
            let failure = await #expect(throws: Failure.self) {
                try await resolve(change, files: files, after: first, pin: pin)
            }
            #expect(failure?.code == code)
        }
        let mirrored = [RepositoryHTTP.url + "/addons/metrics-server/v1/a.yaml": Self.manifest, Self.origin: "other"]
        #expect(
            try await resolve(change, files: mirrored, after: first, pin: pin).published.manifests
                != first.published.manifests
        )
    }

    @Test(.tier(.integration), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func aPodNetworkIsPublishedWatchedAndCannotBeExchanged() async throws {
        try await AddonCorpus.withRepository { mirror in
            var bench = try await Bench.withCluster(
                "--zones local-a --node-count 1 --networking flannel --file-repository \(RepositoryHTTP.url)"
            )
            bench.cloud = TestCloud(isReal: true)
            try await bench.succeed("set cluster demo.example.com spec.assets.mirrors[0]=\(mirror)")
            #expect(
                try await bench.succeed("update cluster demo.example.com").contains(
                    "+ DaemonSet kube-system/kube-flannel-ds"
                )
            )
            try await bench.succeed(Self.update)
            #expect(
                try await bench.succeed("get assets demo.example.com -o json").contains(
                    "addons/flannel/v0.18.1/kube-flannel.yml"
                )
            )
            let generation = try await bench.repository.generations(of: "demo.example.com").current()
            let survey = try await AddonSurvey(of: generation, in: TestKube())
            let message = "the add-on flannel is unhealthy: DaemonSet kube-system/kube-flannel-ds does not exist"
            #expect(survey.findings(ofRequired: true).map(\.message) == [message])
            bench.kubeFailure = "no route"
            #expect(
                try await bench.succeed("get addons demo.example.com").contains(
                    /flannel\s+catalogue\s+v0.18.1\s+unknown/
                )
            )
            try await bench.edit("all", "    flannel: {}", "    kubenet: {}")
            await bench.run(Self.update).expectRefusal("cannot be changed from flannel")
        }
    }
}
