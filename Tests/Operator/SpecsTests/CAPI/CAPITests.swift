// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Specs

/// Objects of Cluster API as another spelling of kops' objects.
@Suite struct CAPITests {
    private static let name = "--name demo.example.com"
    private static let deployment = """
        apiVersion: cluster.k8s.io/v1alpha1
        kind: MachineDeployment
        metadata:
          name: batch
          labels: {cluster.k8s.io/cluster-name: demo.example.com}
        spec:
          replicas: 3
          selector: {matchLabels: {team: data}}
          strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 50%}}
          template:
            metadata: {labels: {team: data}}
            spec:
              metadata: {labels: {pool: batch}}
              taints: [{key: dedicated, value: batch, effect: NoSchedule}]
              versions: {kubelet: v1.20.2}
              providerSpec: {value: {packages: [nfs-common]}}
        """
    private static let cluster = """
        apiVersion: cluster.k8s.io/v1alpha1
        kind: Cluster
        metadata: {name: demo.example.com}
        spec:
          clusterNetwork:
            pods: {cidrBlocks: [100.112.0.0/12]}
            services: {cidrBlocks: [100.72.0.0/16]}
            serviceDomain: example.org
          providerSpec:
            value: {cloudProvider: local, kubernetesVersion: 1.20.2, subnets: [{name: a, zone: local-a}]}
        ---
        apiVersion: cluster.k8s.io/v1alpha1
        kind: MachineSet
        metadata: {name: control, labels: {cluster.k8s.io/cluster-name: demo.example.com}}
        spec: {template: {spec: {versions: {kubelet: 1.20.2, controlPlane: 1.20.2}}}}
        """

    @Test("there and back gives the same group", arguments: [CAPIKind.machineDeployment, .machineSet])
    func roundTrip(kind: CAPIKind) throws {
        let cluster = ClusterDraft(name: "demo.example.com", cloud: ProviderList.supported.embedded).cluster
        let options: [(String, JSONValue)] = [
            ("role", "Master"), ("maxSize", 9), ("cloudLabels", ["a": "b"]), ("nodeLabels", ["a.b/c": ""]),
            ("taints", ["a=b:NoSchedule", "a=:NoExecute", "a:NoSchedule"]), ("kubelet", ["maxPods": 50]),
            ("rollingUpdate", ["maxSurge": "10%", "maxUnavailable": 0, "drainAndTerminate": true]),
        ]
        for choice in 0..<(1 << options.count) {
            var spec: JSONValue = ["role": "Node", "minSize": 0, "maxSize": 0]
            for (bit, option) in options.enumerated() where (choice >> bit) & 1 == 1 { spec[option.0] = option.1 }
            let labels: JSONValue = ["kops.k8s.io/cluster": "demo.example.com", "c": "d"]
            let document: JSONValue = [
                "apiVersion": "kops.k8s.io/v1alpha2", "kind": "InstanceGroup", "spec": spec,
                "metadata": ["name": "g", "labels": labels, "annotations": ["e": "f"]],
            ]
            let there = CAPIDocuments(of: cluster, among: .supported).document(
                of: try InstanceGroup(document: document),
                as: kind
            )
            let back = try CAPITranslation(there)
            #expect(back?.object.document == document && back?.versionError(in: cluster) == nil, "\(there)")
        }
    }

    @Test("a cluster is created, shown, scaled and reduced in this spelling alone") func life() async throws {
        var bench = Bench()
        bench.files = ["all.yaml": Self.cluster + "\n---\n" + Self.deployment, "batch.yaml": Self.deployment]
        try await bench.succeed("create -f all.yaml")
        var text = try await bench.succeed("get all demo.example.com -o yaml")
        try await bench.edit("machinedeployments", "replicas: 3", "replicas: 1")
        let batch = try await bench.repository.groups(of: "demo.example.com").named("batch", in: "demo.example.com")
        #expect(batch.spec.minSize == 1 && batch.spec.maxSize == 1)
        let machine = CloudInventory.Machine(
            name: "control-1",
            instanceGroup: "control",
            role: .controlPlane,
            zone: "local-a",
            address: "10.64.0.2",
            state: "running"
        )
        bench.cloud = TestCloud(machines: [machine])
        for what in [
            "machinesets", "machinedeployments batch -o yaml", "machines", "machines control-1 -o json", "machines x",
        ] {
            text += "$ get \(what)\n" + (await bench.run("get \(what) \(Self.name)").text)
        }
        try expectGolden(text, "cluster-api.txt")
        bench.cloud = TestCloud()
        bench.files["web.yaml"] = Self.deployment.replacing("batch", with: "web")
        try await bench.succeed("create -f web.yaml", "delete -f batch.yaml --yes")
        #expect(try await bench.repository.groups(of: "demo.example.com").map(\.metadata.name) == ["control", "web"])
    }

    @Test("what cannot be translated or used is refused at its own line and path") func refusals() async throws {
        let edits = [
            ("v1alpha1", "v1beta1"), ("kind: MachineDeployment", "kind: Machine"),
            ("kind: MachineDeployment", "kind: MachineSet"),
            ("replicas: 3", "paused: true"), ("replicas: 3", "revisionHistoryLimit: 2"),
            ("replicas: 3", "replicas: many"),
            ("replicas: 3", "replicas: -1"), ("name: batch", "name: batch\n  namespace: other"),
            ("{cluster.k8s.io/cluster-name: demo.example.com}", "{}"),
            ("{matchLabels: {team: data}}", "{matchLabels: {team: web}}"),
            ("{matchLabels: {team: data}}", "{matchExpressions: []}"), ("{matchLabels: {team: data}}", "all"),
            ("{labels: {team: data}}", "{labels: {team: data, kops.k8s.io/instancegroup: nodes}}"),
            ("type: RollingUpdate", "type: Recreate"), ("effect: NoSchedule", "effect: Never"),
            ("effect: NoSchedule", "effect: NoSchedule, timeAdded: now"), ("v1.20.2", "v1.21.0"),
            ("{value: {packages: [nfs-common]}}", "{valueFrom: {}}"), ("packages: [nfs-common]", "minSize: 2"),
            ("packages:", "pakages:"), ("packages: [nfs-common]", "hooks: [{name: a}]"),
            (
                "{kubelet: v1.20.2}\n      providerSpec: {value: {",
                "{controlPlane: v1.20.2}\n      providerSpec: {value: {role: Node, "
            ),
        ]
        var bench = try await Bench.withCluster()
        var text = ""
        let files =
            edits.map { Self.deployment.replacing($0, with: $1) } + [
                Self.cluster.replacing("/12]", with: "/12, 10.0.0.0/8]")
            ]
        for file in files {
            bench.files["md.yaml"] = file
            let result = await bench.run("create -f md.yaml")
            #expect(result.code == 1, "\(file)")
            text += result.notes
        }
        try expectGolden(text, "cluster-api-refused.txt")
    }

    @Test func theGuidesExampleIsAccepted() async throws {
        let guide = URL(fileURLWithPath: inRepository("docs/reference/cluster-api.md"))
        let example = try String(contentsOf: guide, encoding: .utf8).firstMatch(of: /```yaml\n([^`]+)/)
        var bench = try await Bench.withCluster()
        bench.files["md.yaml"] = String(try #require(example).1)
        try await bench.succeed("create -f md.yaml")
    }
}
