// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// A changed ConfigMap, from its source through the plan into the template of the pods that read it.
struct RestartedPodsTests {
    private static let preview = "update cluster demo.example.com"
    private static let update = "update cluster demo.example.com --yes"
    private static let url = "https://example.com/addons/own.yaml"
    private static let restart = "~ the pods of Deployment a restart"

    private static func manifest(value: String, replicas: Int = 1) -> String {
        """
        {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {value: \(value)}}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: a}
        spec: {replicas: \(replicas), template: {spec: {volumes: [{name: a, configMap: {name: a}}]}}}
        """
    }

    private func template(of addon: String, in bench: Bench) async throws -> JSONValue {
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        let json = try await generation.object(named: "addons/\(addon).json")
        let templates = try Addon(key: addon, json: json).objects.compactMap { $0.member(at: "spec.template") }
        return try #require(templates.first)
    }

    private func declared() async throws -> Bench {
        try await Bench.withCluster("--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)")
    }

    @Test func podsRestartWithEachChangeOfTheirConfigMapAndOnlyThen() async throws {
        var bench = try await declared()
        bench.fileRepository.elsewhere[Self.url] = Self.manifest(value: "old")
        try await bench.succeed("set cluster demo.example.com spec.addons[0].manifest=\(Self.url)")
        try await bench.succeed(Self.update)
        var running = try await template(of: "custom.own", in: bench)
        #expect(running["metadata"]?.object == nil, "it is published as earlier releases have published it")

        let steps: [(manifest: String, restarts: Bool)] = [
            (Self.manifest(value: "old", replicas: 2), false), (Self.manifest(value: "new", replicas: 2), true),
            (Self.manifest(value: "new", replicas: 3), false),
        ]
        for step in steps {
            bench.fileRepository.elsewhere[Self.url] = step.manifest
            let plan = try await bench.succeed(Self.preview)
            try await bench.succeed(Self.update)
            let next = try await template(of: "custom.own", in: bench)
            #expect((next != running) == step.restarts && plan.contains(Self.restart) == step.restarts, "\(plan)")
            running = next
        }
        let again = try await bench.succeed(Self.preview)
        #expect(!again.contains("addons/"), "\(again)")

        try await bench.succeed("revert 1 --name demo.example.com --yes")
        let reverted = try await template(of: "custom.own", in: bench)
        #expect(reverted != running && reverted["metadata"]?.object != nil)
    }

    @Test func aBuiltInAddonKeepsItsCopy() async throws {
        let bench = try await declared()
        try await bench.succeed(Self.update)
        let dns = try await template(of: "kube-dns", in: bench)
        try await bench.succeed(
            "set cluster demo.example.com spec.kubeProxy.proxyMode=ipvs spec.kubeDNS.upstreamNameservers=192.0.2.1"
        )
        let plan = try await bench.succeed(Self.preview)
        #expect(plan.contains("the pods of DaemonSet kube-system/kube-proxy restart"), "\(plan)")
        #expect(plan.contains("+ ConfigMap kube-system/kube-proxy-") && plan.contains("Corefile"), "\(plan)")
        try await bench.succeed(Self.update)
        let later = try await template(of: "kube-dns", in: bench)
        #expect(plan.contains("the pods of Deployment kube-system/coredns restart"), "\(plan)")
        let maps = [dns, later].map { $0.member(at: "spec.volumes")?[0]?.member(at: "configMap.name")?.string ?? "" }
        #expect(maps[0] == "coredns" && maps[1].hasPrefix("coredns-"))
        let again = try await bench.succeed(Self.preview)
        #expect(!again.contains("addons/"), "\(again)")
    }
}
