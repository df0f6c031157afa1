// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting

/// Makes worlds from few labels, ports and ranges, so that they often meet.
struct RandomPolicies {
    static let ports = [80, 81, 90]

    var random: Seeded

    mutating func world() -> PolicyWorld {
        let names = ["a", "b", "c"]
        var world = PolicyWorld()
        world.namespaces = names.map { ["metadata": ["name": .string($0), "labels": labels()]] }
        world.pods = (0..<8).map { number in
            let ports = ["web", "dns"].prefix(pick([0, 1, 2, 2])).map { name -> JSONValue in
                ["name": .string(name), "containerPort": .int(pick(Self.ports)), "protocol": transport()]
            }
            return PolicyWorld.pod(number, in: pick(names + ["a"]), labels: labels(), ports: .array(ports))
        }
        world.policies = (0..<pick([1, 2, 3, 5, 8])).map { number in
            let spec: JSONValue = [
                "podSelector": selector(), "policyTypes": pick([["Ingress"], ["Egress"], ["Ingress", "Egress"]]),
                "ingress": rules("from"), "egress": rules("to"),
            ]
            return PolicyWorld.policy(spec, named: "n\(number)", in: pick(names + ["a"]))
        }
        return world
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[.random(in: values.indices, using: &random)]
    }

    private mutating func some(_ make: (inout Self) -> JSONValue) -> JSONValue {
        .array((0..<pick([0, 1, 1, 2, 3])).map { _ in make(&self) })
    }

    private mutating func transport() -> JSONValue { pick(["TCP", "TCP", "UDP", "SCTP"]) }

    private mutating func labels() -> JSONValue {
        .object(["x", "y"].reduce(into: [:]) { $0[$1] = pick([.none, "1", "2"]) })
    }

    private mutating func selector() -> JSONValue {
        let operation: JSONValue = pick(["In", "NotIn", "Exists", "DoesNotExist"])
        let values: JSONValue = ["In", "NotIn"].contains(operation) ? pick([["1"], ["2", "1", "2"], ["3"]]) : []
        let expressions: JSONValue = [["key": pick(["x", "y"]), "operator": operation, "values": values]]
        return pick([
            [:], ["matchLabels": labels()], ["matchExpressions": expressions],
            ["matchLabels": labels(), "matchExpressions": expressions],
        ])
    }

    private mutating func rules(_ side: String) -> JSONValue {
        some { .object([side: $0.some { $0.peer() }, "ports": $0.some { $0.port() }]) }
    }

    /// No block has a machine's address in the tunnel without having its own, where the API leaves the outcome open.
    private mutating func peer() -> JSONValue {
        let blocks: [JSONValue] = [
            ["cidr": "0.0.0.0/0"], ["cidr": "0.0.0.0/0", "except": ["10.0.0.0/8"]], ["cidr": "10.0.0.1/32"],
            ["cidr": "0.0.0.0/0", "except": ["100.96.0.2/31", "100.96.1.8/32", "10.0.0.9/32"]], ["cidr": "::/0"],
            ["cidr": "10.0.0.7/24", "except": ["10.0.0.2/32"]], ["cidr": "100.96.1.4/30", "except": ["100.96.1.7/32"]],
        ]
        return pick([
            ["podSelector": selector()], ["namespaceSelector": selector()], ["ipBlock": pick(blocks)],
            ["podSelector": selector(), "namespaceSelector": selector()],
        ])
    }

    private mutating func port() -> JSONValue {
        var port: JSONValue = pick([
            [:], ["port": .int(pick(Self.ports))], ["port": pick(["web", "dns"])],
            ["port": pick([1, 80, 81]), "endPort": pick([81, 89, 65535])],
        ])
        port["protocol"] = transport()
        return port
    }
}
