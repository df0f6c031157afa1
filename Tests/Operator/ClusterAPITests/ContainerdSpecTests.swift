// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite("spec.containerd")
struct ContainerdSpecTests {
    private static let cri = #"plugins."io.containerd.grpc.v1.cri""#

    private func cluster(_ containerd: JSONValue) -> JSONValue {
        let cluster = Sample.changed(Sample.cluster, ["spec", "containerRuntime"], to: "containerd")
        return Sample.changed(cluster, ["spec", "containerd"], to: containerd)
    }

    private func refusal(_ containerd: JSONValue) -> String {
        problems(of: cluster(containerd)).joined(separator: "\n")
    }

    /// The configuration of the workers.
    private func resolved(_ ofCluster: JSONValue, _ ofGroup: JSONValue) throws -> ContainerdSpec? {
        let workers = try InstanceGroup(
            document: Sample.changed(Sample.groups[1], ["spec", "containerd"], to: ofGroup)
        )
        let groups = [try InstanceGroup(document: Sample.groups[0]), workers]
        return try ResolvedCluster(Cluster(document: cluster(ofCluster)), groups: groups, store: nil)
            .containerd(for: workers)
    }

    @Test func dockerHasNone() {
        for document in [Sample.cluster, Sample.groups[1]] {
            let found = problems(of: Sample.changed(document, ["spec", "containerd"], to: ["logLevel": "warn"]))
            #expect(found.count == 1 && found[0].hasPrefix("spec.containerd: has no effect with docker"))
        }
    }

    @Test(arguments: ["..", "a/b", "/etc", "_default", "", "a:b", "a:1:2", "a\n", "*.example.com"])
    func aRegistryIsNoPath(name: String) {
        #expect(refusal(["registryMirrors": .object([name: ["https://a"]])]).contains("is not a registry"))
    }

    @Test(arguments: [
        "https://me:hunter2@a", "https://a/?token=hunter2", "https://a\"]\nhunter2", "hunter2", "ftp://hunter2",
        "https:///hunter2", "http://a:hunter2",
    ])
    func aBadMirrorIsRefusedAndNotRepeated(url: String) {
        let text = refusal(["registryMirrors": ["*": [.string(url)]]])
        #expect(text.hasPrefix("spec.containerd.registryMirrors.*[0]: ") && !text.contains("hunter2"))
    }

    @Test(arguments: [
        ("a]\n[b", "is not a key"), ("a..b", "is not a key"), ("a.\"b", "is not a key"),
        ("plugins.io.containerd.grpc.v1.cri.a", "is not a key"),
        ("plugins.\"io.containerd.cri.v1.images\".a", "version 3"), ("\"root\"", "is reserved"),
        ("plugins.\"io.containerd.cri.v1.runtime\".cni.conf_dir", "is reserved"),
        ("plugins", "is reserved"), ("plugins.\"io.containerd.grpc.v1.cri\".registry.configs.a.auth", "dockerconfig"),
        ("metrics", "conflicts with metrics.address"), ("\"metrics\".address", "conflicts with metrics.address"),
    ])
    func badAdditions(key: String, words: String) {
        #expect(refusal(["configAdditions": .object([key: "x", "metrics.address": "y"])]).contains(words))
    }

    @Test(arguments: [
        ("runtime", "containerd.runtimes.a.runtime_type", "containerd.runtimes.a.runtime_type"),
        ("runtime", "containerd.runtimes.a.sandboxer", "containerd.runtimes.a.sandbox_mode"),
        ("images", "max_concurrent_downloads", "max_concurrent_downloads"),
        ("images", "snapshotter", "containerd.snapshotter"),
    ])
    func aKeyOfVersion3IsPublishedAsItsTwin(plugin: String, key: String, twin: String) throws {
        let newer = "plugins.\"io.containerd.cri.v1.\(plugin)\".\(key)"
        let older = "\(Self.cri).\(twin)"
        let stated: [[String: JSONValue]] = [[older: "x"], [newer: "x"], [newer: "x", older: "x"]]
        for additions in stated {
            let merged = try resolved(["configAdditions": .object(additions)], ["logLevel": "warn"])
            #expect(merged?.configAdditions == stated[0])
        }
        #expect(refusal(["configAdditions": .object([newer: "x", older: "y"])]).contains("conflicts with"))
    }

    @Test func otherRefusals() {
        #expect(refusal(["registryMirrors": ["*": ["http://a", "http://a"]]]).hasSuffix("[1]: is listed twice"))
        #expect(refusal(["logLevel": "loud"]).contains("logLevel: must be one of"))
        #expect(refusal(["sandboxImage": "a --b"]).contains("sandboxImage: is not an image"))
        #expect(refusal(["configOverride": ""]).contains("configOverride: is empty"))
        #expect(refusal(["version": "2.1.0"]).hasPrefix("spec.containerd.version: is too new for Kubernetes 1.20"))
        #expect(refusal(["configOverride": "a", "logLevel": "warn"]).contains("logLevel: has no effect beside"))
        #expect(throws: InvalidCluster.self) { try resolved(["configOverride": "a"], ["logLevel": "warn"]) }
    }

    @Test func aGroupOverridesEntryByEntry() throws {
        let ofCluster: JSONValue = [
            "logLevel": "warn", "registryMirrors": ["docker.io": ["https://a"], "b:5000": ["http://10.0.0.1:80/v2/b"]],
            "configAdditions": .object([Self.cri + ".registry.config_path": "/etc/containerd/certs.d", "oom_score": 1]),
        ]
        let ofGroup: JSONValue = ["registryMirrors": ["docker.io": []], "configAdditions": ["oom_score": 2]]
        let merged = try #require(try resolved(ofCluster, ofGroup))
        #expect(merged.registryMirrors == ["docker.io": [], "b:5000": ["http://10.0.0.1:80/v2/b"]])
        #expect(merged.logLevel == "warn" && merged.configAdditions.count == 2)
        #expect(merged.configAdditions["oom_score"] == JSONValue.int(2))
        let alone = try #require(try resolved(ofCluster, ["configOverride": "a"]))
        #expect(alone.configOverride == "a" && alone.settings.isEmpty && alone.registryMirrors.isEmpty)
    }
}
