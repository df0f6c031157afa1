// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import Foundation
import KubeAPI
import PKI
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting

/// Our add-ons in place of those that kops has rendered and applied, on a real API server.
@Suite(.tier(.addons), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
struct RealHandOverTests {
    private static let fields = """
        networking: {amazonvpc: {}}, cloudControllerManager: {logLevel: 2}, cloudConfig: {awsEBSCSIDriver: {enabled: true}}, \
        clusterAutoscaler: {enabled: true}, metricsServer: {enabled: true, insecure: true}
        """

    private func applyKopsAddons(on server: RealAPIServer) async throws -> [ObjectReference] {
        let folder = "\(AddonCorpus.folder ?? "")/../kops-built/many-addons-ccm-irsa/data"
        let theirs =
            /addons-(coredns|aws-cloud-controller|aws-ebs-csi|networking|cluster-autoscaler|metrics-server|storage)/
        var workloads: [ObjectReference] = []
        for name in try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
        where name.contains(theirs) {
            let text = try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)
            for object in try AddonReader.objects(in: YamlDocument.manifest(text, file: name), from: name) {
                let reference = try ObjectReference(object)
                // cert-manager is not there, and no server answers for metrics.
                guard reference.group != "cert-manager.io", reference.kind != "APIService" else { continue }
                _ = try await server.client.apply(object, fieldManager: "kops", force: true)
                if reference.group == "apps" { workloads.append(reference) }
            }
        }
        return workloads
    }

    private func ownAddons() async throws -> [Addon] {
        let cluster = try SampleSpecs.resolved(Self.fields, in: "aws")
        var addons = try BuiltInAddonTests.addons(of: cluster).filter { $0.name == "kube-dns" }
        for chosen in Catalogue.standard.addons(of: cluster, account: "123456789012", keepsDefault: { _ in false }) {
            let contents = chosen.files.compactMap(AddonCorpus.path).compactMap(FileManager.default.contents).map {
                [UInt8]($0)
            }
            let objects = try await chosen.objects(
                from: contents,
                helm: Helm(environment: ["KOPSLITE_HELM": AddonCorpus.helm])
            )
            addons.append(
                try Addon(key: "catalogue.\(chosen.name)", json: AddonResolver.manifest(of: objects, from: chosen.name))
            )
        }
        return addons
    }

    @Test func noWorkloadIsDeletedAndMadeAgain() async throws {
        try await RealAPIServer.run { server in
            let workloads = try await applyKopsAddons(on: server).filter { $0.name != "coredns-autoscaler" }
            var before: [JSONValue] = []
            for workload in workloads { before.append(try #require(await server.client.get(workload))) }
            let addons = try await ownAddons()
            #expect(workloads.count == 7 && Set(workloads).isSubset(of: addons.flatMap(\.references)))

            var reconciler = AddonReconciler(
                AddonSet(addons, owner: "cluster"),
                in: server.client,
                clock: ContinuousClock()
            )
            let authority = try KeysetGenerator.certificateAuthority(
                name: "kubernetes-ca",
                commonName: "kubernetes-ca",
                now: Date()
            )
            reconciler.secrets = SecretSource(secrets: [:], authority: authority, dnsDomain: "cluster.local")
            let outcomes = try await reconciler.reconcile()
            #expect(outcomes.compactMap { outcome in outcome.failure.map { "\(outcome.name): \($0)" } } == [])
            for (workload, old) in zip(workloads, before) {
                let live = try #require(await server.client.get(workload))
                let own = try #require(addons.flatMap(\.objects).first { (try? ObjectReference($0)) == workload })
                #expect(live["metadata"]?["uid"] == old["metadata"]?["uid"], "\(workload)")
                #expect(live["spec"]?["selector"] == old["spec"]?["selector"], "\(workload)")
                #expect(Self.containers(of: live) == Self.containers(of: own), "\(workload) has nothing left of kops'")
            }
            #expect(try await reconciler.reconcile().flatMap(\.changes) == [])
        }
    }

    private static func containers(of workload: JSONValue) -> [String: [JSONValue?]] {
        let containers = workload.member(at: "spec.template.spec.containers")?.array ?? []
        return Dictionary(
            uniqueKeysWithValues: containers.map {
                ($0["name"]?.string ?? "", [$0["image"], $0["command"], $0["args"]])
            }
        )
    }
}
