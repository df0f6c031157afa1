// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI

@testable import CommandTesting
@testable import TurnTesting

/// A published cluster with two Nodes, which say that they enforce policies.
struct PolicyScene {
    static let name = "demo.example.com"

    let bench: Bench

    init(enforces: Bool = true) async throws {
        var bench = try await Bench.withGeneration()
        bench.environment["KOPS_CLUSTER_NAME"] = Self.name
        if !enforces {
            try await bench.succeed("set cluster spec.networkPolicies.enabled=false", "update cluster --yes")
        }
        self.bench = bench
        bench.kube.nodes = [Self.node(1), Self.node(2)]
    }

    static func node(_ number: Int, says report: String? = "enforcing") -> JSONValue {
        var node = TestKube.readyNode("nodes-\(number)")
        node["metadata"]?["annotations"] = report.map { .object([Enforcement.annotation: .string($0)]) }
        node["spec"] = ["podCIDR": .string("100.96.\(number).0/24")]
        node["status"]?["addresses"] = [["type": "InternalIP", "address": .string("10.64.0.\(number)")]]
        return node
    }

    /// Selects all pods of its namespace.
    static func policy(_ name: String, in namespace: String = "shop", _ rules: JSONValue = [:]) -> JSONValue {
        let spec: JSONValue = ["podSelector": [:], "policyTypes": ["Ingress"]]
        return [
            "metadata": ["name": .string(name), "namespace": .string(namespace)], "spec": spec.merged(with: rules),
        ]
    }

    func listAsOversized(_ policy: String) {
        bench.kube["configmaps"].append([
            "metadata": ["name": .string(PolicyConfigMaps.oversizedName), "namespace": "kopslite-routes"],
            "data": .object([PolicyConfigMaps.key: .string("[\"\(policy)\"]")]),
        ])
    }
}
