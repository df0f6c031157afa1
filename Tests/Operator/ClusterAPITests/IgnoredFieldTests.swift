// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterAPI

/// The fields that kops ignores are accepted whatever their value.
struct IgnoredFieldTests {
    private static let specs: [String: JSONValue] = [
        "topology.nodes": ["topology": ["nodes": "private"]], "topology.masters": ["topology": ["masters": "any"]],
        "etcdClusters[0].enableEtcdTLS": ["etcdClusters": [["name": "main", "enableEtcdTLS": false]]],
        "etcdClusters[0].enableTLSAuth": ["etcdClusters": [["name": "main", "enableTLSAuth": false]]],
        "networking.calico.majorVersion": ["networking": ["calico": ["majorVersion": "v2"]]],
        "networking.cilium.toFqdnsEnablePoller": ["networking": ["cilium": ["toFqdnsEnablePoller": true]]],
        "kubeProxy.featureGates": ["kubeProxy": ["enabled": false, "featureGates": ["A": "true"]]],
    ]

    private func written(_ spec: JSONValue) throws -> Written {
        var document = Sample.cluster
        document["spec"] = spec
        return try Cluster(document: document).written
    }

    @Test func eachGetsAWarningAndNoRefusal() throws {
        for (path, spec) in Self.specs {
            let found = try written(spec)
            #expect(found.warnings.map { "\($0.path)" } == ["spec.\(path)"])
            #expect(!found.problems.contains { "\($0.path)" == "spec.\(path)" })
        }
    }

    @Test func aValueThatIsTrueGetsNone() throws {
        let spec: JSONValue = [
            "subnets": [
                ["name": "a", "zone": "a", "type": "Private"], ["name": "b", "zone": "a", "type": "Utility"],
            ],
            "topology": ["masters": "private", "nodes": "public"],
            "etcdClusters": [["name": "main", "enableEtcdTLS": true]],
        ]
        #expect(try written(spec).warnings.isEmpty)
    }
}
