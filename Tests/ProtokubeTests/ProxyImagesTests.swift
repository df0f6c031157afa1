// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import KubeAPI
import NodeAPI
import Testing

@testable import Protokube

struct ProxyImagesTests {
    private struct Nodes: TrialCluster {
        let all: [JSONValue]

        func items(at path: String, fields: FieldMask) -> [JSONValue] { all }
        func nodes() -> [JSONValue] { all }
        func hasNodes() -> Bool { true }
        func text(at path: String) -> String { "" }
        func find(_ object: ObjectReference) -> JSONValue? { .none }
        func write(_ object: JSONValue, isDryRun: Bool) -> JSONValue { object }
        func amend(_ object: ObjectReference, by patch: JSONValue) -> JSONValue { patch }
        func remove(_ object: ObjectReference) {}
        func objects(matching rule: PruneRule) -> [JSONValue] { [] }
    }

    /// Its words are the releases of its images, `down`, `busy` for a list that is full, `upgraded` for a new kubelet, and
    /// `stuck` for a pod that lacks its image. It stands for the node and for its pod.
    private static func node(_ text: String) -> JSONValue {
        let words = text.split(separator: " ")
        let names = words.contains("busy") ? (0..<50).map { "a.io/b:\($0)" } : words.map { "a.io/kube-proxy:\($0)" }
        let state: JSONValue = words.contains("stuck") ? ["waiting": ["reason": "ErrImageNeverPull"]] : ["running": [:]]
        return [
            "metadata": ["name": .string(text)], "spec": ["nodeName": .string(text)],
            "status": [
                "images": .array(names.map { ["names": [.string($0)]] }), "containerStatuses": [["state": state]],
                "conditions": [["type": "Ready", "status": words.contains("down") ? "Unknown" : "True"]],
                "nodeInfo": ["kubeletVersion": words.contains("upgraded") ? "v2" : "v1"],
            ],
        ]
    }

    /// The change of a DaemonSet from v1, while machines are given v2.
    private static func change(to tag: String) -> ProxyImages? {
        func objects(_ tag: String) -> [JSONValue] {
            [["spec": ["template": ["spec": ["containers": [["image": .string("a.io/kube-proxy:\(tag)")]]]]]]]
        }
        let network = NetworkConfig(
            apiHost: "",
            apiPort: 443,
            podCIDR: "",
            serviceCIDR: "",
            apiServiceAddress: "",
            dnsAddress: "",
            dnsDomain: ""
        )
        let config = NodeConfig(
            clusterName: "",
            instanceGroup: "",
            role: .controlPlane,
            cloud: "local",
            kubernetesVersion: "",
            containerRuntime: .containerd,
            network: network,
            certificateAuthorities: [:],
            assets: ["kube-proxy": Asset(sha256: "", sources: [], image: "a.io/kube-proxy:v2")]
        )
        return ProxyImages(in: objects(tag), after: objects("v1"), of: config)
    }

    @Test(arguments: [
        ("v1", false), ("v1 v2", true), ("v1 down", true), ("busy", false), ("busy upgraded", true), ("v1,v2", false),
        ("v1,v2 stuck", true), ("v1 stuck", false),
    ])
    func theOldPodsStayUntilEveryNodeHasTheImage(others: String, mayFollow: Bool) async throws {
        let nodes = Nodes(all: (["v1 v2"] + others.split(separator: ",").map(String.init)).map(Self.node))
        #expect(try await Self.change(to: "v2")?.areDue(in: nodes) == mayFollow)
    }

    @Test(arguments: ["v1", "patched"]) func nothingWaitsForAnImageThatNoMachineFetches(tag: String) {
        #expect(Self.change(to: tag) == nil)
    }
}
