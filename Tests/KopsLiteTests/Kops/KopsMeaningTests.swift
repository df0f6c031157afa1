// SPDX-License-Identifier: Apache-2.0
import Catalogue
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

/// What a file and a command mean when the program is called kops.
@Suite(.tier(.integration)) struct KopsMeaningTests {
    private static let (name, update) = (
        "demo.example.com", "update cluster demo.example.com --create-kube-config=false"
    )

    /// A cluster from a file that leaves the releases open, with further fields as the inside of a map in YAML.
    private static func declared(
        _ fields: String = "",
        files: String = RepositoryHTTP.url
    ) async throws -> (Bench, JSONValue) {
        var bench = Bench().asKops
        bench.environment["KOPSLITE_TRUSTED_REPOSITORIES"] = files
        let line = "create cluster \(name) --zones local-a --networking kubenet --file-repository \(files) --dry-run"
        var objects = try #require(await bench.json(of: line).array)
        objects[0]["metadata"] = ["name": .string(name)]
        let etcd = (objects[0]["spec"]?["etcdClusters"]?.array ?? []).map { $0.removing(SpecPath("version")) }
        let more = try YamlDocument.all(in: "{\(fields)}", file: "fields")[0].value
        let spec: JSONValue = [
            "kubernetesVersion": "v1.37.3", "iam": ["legacy": false], "cloudConfig": [:], "etcdClusters": .array(etcd),
        ]
        objects[0] = objects[0].overlaid(with: ["spec": spec.overlaid(with: more)])
        bench.files["c.yaml"] = try YamlText.documents(objects)
        try await bench.succeed("create -f c.yaml")
        return (bench, objects[0])
    }

    private static func published(by bench: Bench) async throws -> NodeConfig {
        try #require(
            try await CurrentConfiguration(of: name, in: bench.repository)?.nodes.values.first {
                $0.role == .controlPlane
            }
        )
    }

    @Test(arguments: ["replace", "replace --force"])
    func whatAnUpdateFindsIsNeitherShownNorLost(replace: String) async throws {
        var (bench, written) = try await Self.declared()
        try await bench.succeed(Self.update + " --yes")
        let stored = try await bench.repository.existing(Self.name)
        #expect(stored.spec.containerd?.release != nil && stored.cniPlugins != nil && stored.hasKopsDefaults)

        bench.files["shown.yaml"] = try await bench.output(of: "get cluster \(Self.name) -o yaml")
        let shown = try YamlDocument.all(in: bench.files["shown.yaml"] ?? "", file: "output")[0].value
        #expect(
            shown.removing(SpecPath("spec", "configBase")).removing(SpecPath("metadata", "creationTimestamp"))
                == written
        )
        for file in ["c.yaml", "shown.yaml"] {
            try await bench.succeed("\(replace) -f \(file)")
            #expect(try await bench.repository.existing(Self.name).document == stored.document)
        }

        for version in [try #require(stored.document.member(at: "spec.containerd.version")?.string), "2.2.10"] {
            try await bench.succeed("edit cluster \(Self.name) --set spec.containerd.version=\(version)")
            let containerd = try await bench.json(of: "get cluster \(Self.name)").member(at: "spec.containerd")
            #expect(containerd == ["version": .string(version)])
        }
    }

    @Test func aLostSpecComesBackWithItsConventions() async throws {
        let (bench, _) = try await Self.declared()
        try await bench.succeed(Self.update + " --yes")
        let stored = try await bench.repository.existing(Self.name)
        try await bench.store.remove(ClusterLayout(clusterName: Self.name).cluster(), when: .always)
        try await bench.succeed("replace --force -f c.yaml")
        #expect(try await bench.repository.existing(Self.name).document == stored.document)
    }

    @Test func programsFindKopsWordsAndColumns() async throws {
        await Bench().asKops.refuse("get cluster a.example.com", saying: #"cluster not found "a.example.com""#)
        var (bench, _) = try await Self.declared()
        await bench.refuse("get ig --name a.example.com", saying: "cluster not found")
        await bench.refuse("get ig large --name \(Self.name)", saying: #"instancegroup not found "large""#)
        bench.files["s"] = "text"
        try await bench.succeed(Self.update + " --yes", "create secret one -f s --name \(Self.name)")
        #expect(try await bench.output(of: "get secrets --name \(Self.name)") == "NAME\none\n")
    }

    @Test func servicesTokensAndLimitsAreKops() async throws {
        let (bench, _) = try await Self.declared("nonMasqueradeCIDR: 172.24.0.0/13")
        let plan = try await bench.succeed(Self.update + " --yes")
        let config = try await Self.published(by: bench)
        #expect(config.network.dnsAddress == "100.64.0.10", "\(plan)")
        #expect(
            config.flags["kube-apiserver"]?["api-audiences"]
                == "https://kubernetes.default.svc.cluster.local,kubernetes.svc.default"
        )
        let objects = try await bench.repository.generations(of: Self.name).current().objects()
        #expect(objects["addons/bootstrap.json"]?.contains("LimitRange".utf8) == true)
    }

    @Test func aSectionOfCiliumIsOnUnlessItSaysOtherwise() throws {
        let native = try SampleSpecs.resolved(
            "networking: {cilium: {hubble: {metrics: [drop]}, ingress: {}, gatewayAPI: {enabled: false}}}"
        )
        for hasDefaults in [true, false] {
            var cluster = native.cluster
            cluster.metadata.annotations[Cluster.kopsDefaultsAnnotation] = "\(hasDefaults)"
            let resolved = try ResolvedCluster(cluster, groups: native.groups, store: nil)
            let values = Catalogue.standard.addons(of: resolved) { _ in false }.first?.recipe["values"]
            let sections = ["hubble", "ingressController", "gatewayAPI"].map { values?[$0]?["enabled"] == true }
            #expect(sections == [hasDefaults, hasDefaults, false])
        }
    }

    @Test func additionsWithAFieldOfTheirOwnTakeEffect() async throws {
        let cri = #"plugins."io.containerd.grpc.v1.cri""#
        let (bench, _) = try await Self.declared(
            "containerd: {configAdditions: {'\(cri).sandbox_image': 'r.example/pause:3', debug.level: warn,"
                + " '\(cri).registry.mirrors.\"docker.io\".endpoint': 'https://m.example'}}"
        )
        try await bench.succeed(Self.update + " --yes")
        let containerd = try await Self.published(by: bench).containerd
        #expect(containerd?.sandboxImage == "r.example/pause:3" && containerd?.logLevel == "warn")
        #expect(containerd?.registryMirrors == ["docker.io": ["https://m.example"]])
    }

    @Test func anEtcdForCiliumIsLeftOutWithAWarning() async throws {
        let (bench, _) = try await Self.declared()
        let added =
            #"spec.etcdClusters[2]={"name":"cilium","etcdMembers":[{"name":"a","instanceGroup":"control-plane-local-a"}]}"#
        #expect(
            await bench.run("edit cluster \(Self.name) --set \(added)").exited(0).notes.contains(
                "Cilium keeps its state"
            )
        )
        try await bench.succeed(Self.update + " --yes")
        #expect(try await Self.published(by: bench).controlPlane?.etcdClusters.map(\.name) == ["main", "events"])
    }

    @Test(arguments: [true, false]) func onlyANewClusterGivesMetricsThePortOfEvents(isNew: Bool) async throws {
        let (bench, _) = try await Self.declared()
        let field = "spec.etcdClusters[0].manager.listenMetricsURLs"
        if !isNew { try await bench.succeed(Self.update + " --yes") }
        try await bench.succeed("edit cluster \(Self.name) --set \(field)=http://localhost:2382")
        guard isNew else {
            await bench.refuse(Self.update, "--yes", saying: "the port 2382")
            return
        }
        try await bench.succeed(
            Self.update + " --yes",
            "edit cluster \(Self.name) --unset \(field)",
            Self.update + " --yes"
        )
        #expect(try await Self.published(by: bench).controlPlane?.etcdClusters.map(\.clientPort) == [2379, 2381])
    }

    @Test func aMirrorInKopsLayoutIsReadAndTheRestComesFromTheProjects() async throws {
        let folder = URL(fileURLWithPath: NSTemporaryDirectory() + "mirror-\(UUID())")
        defer { try? FileManager.default.removeItem(at: folder) }
        let paths = [
            "release/v1.37.3/bin/linux/amd64/kubelet", "release/v1.37.3/bin/linux/amd64/kubectl",
            "containernetworking/plugins/releases/download/v1.9.1/cni-plugins-linux-amd64-v1.9.1.tgz",
            "kopslite/linux/amd64/nodeup", "kopslite/linux/amd64/protokube",
        ]
        for path in paths {
            let file = folder.appending(path: path)
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(path.utf8).write(to: file)
            try Data(path.utf8.sha256.utf8).write(to: file.appendingPathExtension("sha256"))
        }
        var (bench, _) = try await Self.declared(files: "file://\(folder.path)")
        bench.fileRepository.intercept = { RepositoryHTTP.official($0) }
        try await bench.succeed(Self.update + " --yes --accept-new-digests")
        let assets = try await Self.published(by: bench).assets
        #expect(assets["kubelet"]?.sources == ["file://\(folder.path)/\(paths[0])"])
        #expect(assets["cni-plugins"]?.sha256 == paths[2].utf8.sha256)
        #expect(
            assets["kube-apiserver"]?.sources == [
                "https://dl.k8s.io/release/v1.37.3/bin/linux/amd64/kube-apiserver.tar"
            ]
        )
        #expect(assets["kube-apiserver"]?.image != nil)
        #expect(try await bench.output(of: Self.update).contains("No changes"))
    }
}
