// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite struct ObjectDifferenceTests {
    private func difference(_ name: String, _ old: JSONValue?, _ new: JSONValue?) throws -> ObjectDifference {
        let sides = try [old, new].map { side in try side.map { [name: try $0.encoded()] } ?? [:] }
        return ObjectDifference(from: sides[0], to: sides[1])
    }

    @Test func filesAndKubernetesObjectsAreComparedOneByOne() throws {
        func addon(_ replicas: Int) -> JSONValue {
            [
                [
                    "apiVersion": "apps/v1", "kind": "Deployment", "metadata": ["name": "dns"],
                    "spec": ["replicas": .int(replicas)],
                ]
            ]
        }
        #expect(
            try difference("addons/a.json", addon(2), addon(3)).lines()
                == ["~ addons/a.json", "    ~ Deployment/dns.spec.replicas: 2 -> 3"]
        )
        let files = ["YQ==", "Yg=="].map { ["files": [["path": "/a.b", "contents": .string($0)]]] as JSONValue }
        #expect(
            try difference("nodes/a.json", files[0], files[1]).lines(withholding: true).last
                == #"    ~ files["/a.b"].contents: "[redacted]" -> "[redacted]""#
        )
    }

    private static let changes: [(name: String, old: JSONValue?, new: JSONValue?, summary: String)] = [
        ("spec/cluster.json", ["spec": [:]], ["spec": ["kubelet": ["maxPods": 1]]], "cluster: kubelet.maxPods"),
        ("spec/cluster.json", [:], ["spec": ["a": 1, "b": 1, "c": 1, "d": 1, "e": 1]], "cluster: a, b, c, 2 more"),
        ("spec/instancegroups/a.json", nil, [:], "add group a"),
        ("spec/instancegroups/a.json", [:], nil, "delete group a"),
        ("nodes/a.json", [:], ["assets": ["nodeup": 1], "secrets": ["a"]], "update assets, keys and secrets"),
        ("addons/a.json", [1], [2], "update add-ons"),
    ]

    @Test func theSummarySaysWhatHasChanged() throws {
        for (name, old, new, summary) in Self.changes { #expect(try difference(name, old, new).summary == summary) }
    }
}
