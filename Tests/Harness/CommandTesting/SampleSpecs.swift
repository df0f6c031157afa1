// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// A small valid cluster as documents, which tests change field by field.
enum SampleSpecs {
    static let cluster = document(
        "Cluster",
        name: "demo.example.com",
        spec: [
            "cloudProvider": "local", "kubernetesVersion": "1.20.2", "subnets": [["name": "a", "zone": "local-a"]],
            "assets": ["fileRepository": "http://10.0.0.1/files"],
            "etcdClusters": [["name": "main", "etcdMembers": [["name": "a", "instanceGroup": "cp"]]]],
        ]
    )
    static let groups = [("cp", "Master"), ("nodes", "Node")].map { name, role in
        document("InstanceGroup", name: name, spec: ["role": .string(role), "minSize": 1, "maxSize": 1])
    }

    static func document(_ kind: String, name: String, spec: JSONValue) -> JSONValue {
        [
            "apiVersion": "kops.k8s.io/v1alpha2", "kind": .string(kind), "spec": spec,
            "metadata": ["name": .string(name), "labels": ["kops.k8s.io/cluster": "demo.example.com"]],
        ]
    }

    static func base(in cloud: any CloudRules) -> JSONValue {
        let place: [([String], JSONValue)] = [
            (["spec", "cloudProvider"], .string(cloud.name)), (["spec", "networkCIDR"], "10.64.0.0/24"),
            (["spec", "subnets", "[]", "zone"], .string(cloud.defaults.zones[0])),
            (["spec", "containerRuntime"], "containerd"),
        ]
        var document: JSONValue = Self.cluster
        for (path, value) in place { document = setting(path, to: value, in: document) }
        return document
    }

    static func setting(_ path: [String], to value: JSONValue, in document: JSONValue?) -> JSONValue {
        guard let first = path.first else { return value }
        let rest = Array(path.dropFirst())
        guard first == "[]" else {
            var members = document?.object ?? [:]
            members[first] = setting(rest, to: value, in: members[first])
            return .object(members)
        }
        var elements = document?.array ?? [[:]]
        elements[0] = setting(rest, to: value, in: elements[0])
        return .array(elements)
    }
}
