// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// What a Service is told of its verdict.
struct BalancerStatus {
    private(set) var addresses: [String] = []
    /// That of its condition, in which each port that it holds is a word.
    let message: String
    /// The Event for a Service that does not get what it asks for.
    private(set) var warning: (reason: String, message: String)?
    private var holdsPorts = false

    init(_ verdict: PortAssignment.Verdict, of service: BalancedService, unmetWish: String?) {
        let ports = service.ports.joined(separator: " ")
        switch verdict {
        case .waiting(let reason): message = reason
        case .served(let given):
            (addresses, holdsPorts) = (given, true)
            let idle = "its externalTrafficPolicy is Local, and no node that could serve it has a ready pod"
            message = (given.isEmpty ? idle : unmetWish).map { "\($0); it keeps \(ports)" } ?? ports
        }
        if addresses.isEmpty {
            warning = ("NoAddress", "It gets no address, since \(message)")
        } else if let unmetWish {
            warning = ("OtherAddress", "It keeps the nodes' addresses, since \(unmetWish)")
        }
    }

    func document(at now: Date) -> JSONValue {
        let condition: JSONValue = [
            "type": .string(BalancedService.conditionType), "status": holdsPorts ? "True" : "False",
            "reason": addresses.isEmpty ? "Waiting" : "Served", "message": .string(message),
            "lastTransitionTime": .string(now.formatted(.iso8601)),
        ]
        return ["conditions": [condition], "loadBalancer": ["ingress": .array(addresses.map { ["ip": .string($0)] })]]
    }
}
