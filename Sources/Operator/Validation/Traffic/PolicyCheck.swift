// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI

/// Lets a NetworkPolicy admit only some pods to those that serve, and tries one of each kind from every node.
struct PolicyCheck {
    let namespace: ProbeNamespace
    let options: TrafficOptions

    func run(between servers: [TrafficValidation.Server]) async -> TrafficCheck {
        do {
            try await addPolicy()
            let open = try await misses(of: .denied, between: servers)
            guard open.isEmpty else {
                return TrafficCheck(
                    .policy,
                    .failed,
                    "pods on \(TrafficCheck.listing(open)) reach a pod that a policy denies them; see kubectl describe node for the annotation \(Enforcement.annotation), or the logs of the pods that enforce policies"
                )
            }
            // The control comes second, when the policy is known to be in force.
            let closed = try await misses(of: .admitted, between: servers)
            guard closed.isEmpty else {
                return TrafficCheck(
                    .policy,
                    .failed,
                    "pods on \(TrafficCheck.listing(closed)) do not reach a pod to which a policy admits them; if the check pods has passed, the enforcer drops too much"
                )
            }
            return TrafficCheck(
                .policy,
                .passed,
                "a policy denies and admits pods on \(Count.of(servers.count, "node"))"
            )
        } catch {
            return TrafficCheck(.policy, preventedBy: error)
        }
    }

    private func addPolicy() async throws {
        func selector(_ role: ProbePod.Role) -> JSONValue { ["matchLabels": ["role": .string(role.rawValue)]] }
        let policy: JSONValue = [
            "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": ["name": "probe"],
            "spec": ["podSelector": selector(.serve), "ingress": [["from": [["podSelector": selector(.admitted)]]]]],
        ]
        try await namespace.api.create(
            policy,
            in: "/apis/networking.k8s.io/v1/namespaces/\(namespace.name)/networkpolicies"
        )
    }

    /// The nodes whose pods do not fare as their role says; each asks on its own bridge, and on the next node.
    private func misses(of role: ProbePod.Role, between servers: [TrafficValidation.Server]) async throws -> [String] {
        let pods = servers.enumerated().map { index, server in
            ProbePod(
                role: role,
                index: index,
                node: server.node,
                arguments: [server.address, servers[(index + 1) % servers.count].address]
            )
        }
        let states = try await namespace.run(pods, image: options.image, within: options.podTimeout + .seconds(60))
        return try zip(servers, states).compactMap { server, state in
            switch state {
            case .ended(true, "policy ok\n"): nil
            case .ended(false, "policy failed\n"): server.node.name
            case .keptOut(let reason): throw CommandFailure(reason)
            default: throw CommandFailure("the pod on \(server.node.name) has no network, or has not finished in time")
            }
        }
    }
}
