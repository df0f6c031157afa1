// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import KubeAPI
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

    /// Its words are the releases of its images, `down`, `busy` for a list that is full, and `upgraded` for a new kubelet.
    private static func node(_ text: String) -> JSONValue {
        let words = text.split(separator: " ")
        let names = words.contains("busy") ? (0..<50).map { "a.io/b:\($0)" } : words.map { "a.io/kube-proxy:\($0)" }
        return [
            "status": [
                "images": .array(names.map { ["names": [.string($0)]] }),
                "conditions": [["type": "Ready", "status": words.contains("down") ? "Unknown" : "True"]],
                "nodeInfo": ["kubeletVersion": words.contains("upgraded") ? "v2" : "v1"],
            ]
        ]
    }

    @Test(arguments: [
        ("v1", false), ("v1 v2", true), ("v1 down", true), ("busy", false), ("busy upgraded", true),
        ("v1,v2 down", true),
    ])
    func theOldPodsStayUntilEveryNodeHasTheImage(others: String, mayFollow: Bool) async throws {
        func images(_ tag: String) -> ProxyImages {
            ProxyImages(in: [
                ["spec": ["template": ["spec": ["containers": [["image": .string("a.io/kube-proxy:\(tag)")]]]]]]
            ])
        }
        let nodes = Nodes(all: (["v1 v2"] + others.split(separator: ",").map(String.init)).map(Self.node))
        #expect(try await images("v2").canReplace(images("v1"), in: nodes) == mayFollow)
        #expect(try await images("v1").canReplace(images("v1"), in: nodes))
    }
}
