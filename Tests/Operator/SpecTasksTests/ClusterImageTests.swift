// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import NodeAPI

/// Images from a registry of one's own, and the programs that a spec names.
struct ClusterImageTests {
    @Test(arguments: [
        ("containerRegistry: a.io", "registry.k8s.io/coredns/coredns:v1", "a.io/coredns-coredns:v1"),
        ("containerRegistry: a.io/", "quay.io/cilium/cilium:v1@sha256:0", "a.io/quay.io-cilium-cilium:v1@sha256:0"),
        ("containerRegistry: a.io", "a.io/own:1", "a.io/own:1"),
        ("containerProxy: a.io", "quay.io/cilium/cilium:v1", "a.io/cilium/cilium:v1"),
        ("containerProxy: a.io", "calico/node:v3", "a.io/calico/node:v3"),
    ])
    func theyHaveTheNamesThatKopsGivesThem(field: String, image: String, expected: String) throws {
        #expect(
            try ImageRewrite(SampleSpecs.resolved("assets: {\(field)}").cluster.spec)?.applied(to: image) == expected
        )
    }

    @Test(.tier(.integration)) func everyImageComesFromTheRegistryAndIsListed() async throws {
        var bench = try await Bench.withGeneration()
        let manifest =
            "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: 'quay.io/b/c:1'}]}}"
        bench.fileRepository.elsewhere["https://example.com/a.yaml"] = manifest
        try await bench.succeed(
            "set cluster demo.example.com spec.assets.containerRegistry=a.io spec.addons[0].manifest=https://example.com/a.yaml"
                + " spec.hooks[0].execContainer.image=busybox:1",
            "update cluster demo.example.com --yes"
        )
        let listed = try await bench.succeed("get assets demo.example.com --images").split(separator: "\n").map {
            $0.split(separator: " ")
        }
        #expect(
            listed.contains(["quay.io/b/c:1", "a.io/quay.io-b-c:1"]) && listed.allSatisfy { !$0[0].hasPrefix("a.io") },
            "\(listed)"
        )

        let objects = try await bench.repository.generations(of: "demo.example.com").current().objects()
        let addons = try objects.filter { $0.key.hasPrefix("addons/") }.map { try JSONValue(parsing: $0.value) }
        let config = try #require(
            try await CurrentConfiguration(of: "demo.example.com", in: bench.repository)?.nodes["control-plane-local-a"]
        )
        let used = ManifestImages.all(in: addons).union((config.images ?? [:]).values)
            .union(["a.io/busybox:1", "a.io/e2e-test-images-busybox:1.36.1-1"])
        #expect(used == Set(listed.map { String($0[1]) }) && used.count == 9, "\(used)")
    }

    @Test func containerdsArchiveHasTheDigestOfItsProject() async throws {
        let file = "containerd-2.1.4-linux-amd64.tar.gz"
        let (url, digest) = (
            "https://github.com/containerd/containerd/releases/download/v2.1.4/\(file)",
            String(repeating: "a", count: 64)
        )
        var scene = try await UpgradeScene("1.34.3")
        scene.bench.fileRepository.lacking = ["/containerd/"]
        try await scene.bench.succeed("set ig nodes --name demo.example.com spec.containerd.version=2.1.4")
        await scene.refused(UpgradeScene.update, saying: file)

        scene.bench.fileRepository.elsewhere[url + ".sha256sum"] = "\(digest)  \(file)\n"
        try await scene.bench.succeed(UpgradeScene.update)
        let nodes = try await scene.published().nodes
        #expect(
            nodes["nodes"]?.assets["containerd"]?.sha256 == digest
                && nodes["nodes"]?.assets["containerd"]?.sources.last == url
        )
        #expect(nodes["control-plane-local-a"]?.assets.keys.contains { $0.hasPrefix("containerd") } == false)
    }
}
