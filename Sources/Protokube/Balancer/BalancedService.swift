// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI

/// A Service, as far as it matters for giving it the nodes' addresses.
struct BalancedService {
    /// The condition that marks a status as ours; while it is true, its message names the granted ports.
    static let conditionType = ListeningPorts.serviceCondition
    static let fields: FieldMask = [
        "metadata": ["namespace": .all, "uid": .all, "creationTimestamp": .all],
        "spec": [
            "type": .all, "loadBalancerClass": .all, "ports": .all, "externalTrafficPolicy": .all,
            "loadBalancerIP": .all,
        ],
        "status": .all,
    ]

    let object: JSONValue

    var namespace: String { object["metadata"]?["namespace"]?.string ?? "" }
    var name: String { "\(namespace)/\(object.objectName)" }
    var created: String { object["metadata"]?["creationTimestamp"]?.string ?? "" }
    var condition: JSONValue? {
        object["status"]?["conditions"]?.array?.first { $0["type"]?.string == Self.conditionType }
    }

    var addresses: [String] {
        (object.member(at: "status.loadBalancer.ingress")?.array ?? []).map { $0["ip"]?.string ?? "" }
    }

    /// Whether kube-proxy passes its requests only to pods on the node that has got them.
    var isLocal: Bool { object["spec"]?["externalTrafficPolicy"] == "Local" }

    /// The only address that it asks for; `nil` if it takes any.
    var wish: String? { object["spec"]?["loadBalancerIP"]?.string.flatMap { $0.isEmpty ? nil : $0 } }

    /// Such as `tcp/80`.
    var ports: [String] {
        (object["spec"]?["ports"]?.array ?? []).map {
            "\(($0["protocol"]?.string ?? "TCP").lowercased())/\($0["port"]?.scalarText ?? "")"
        }
    }

    /// Those of its ports that it has already.
    var granted: [String] {
        guard condition?["status"] == "True" else { return [] }
        let listed = (condition?["message"]?.string ?? "").split(separator: " ")
        return ports.filter { listed.contains(Substring($0)) }
    }

    /// Whether it asks for a load balancer, and no other controller has it.
    var isOurs: Bool {
        guard object["spec"]?["type"] == "LoadBalancer", object["spec"]?["loadBalancerClass"] == nil else {
            return false
        }
        return addresses.isEmpty || condition?["status"] == "True"
    }

    /// Whether there is anything to give it, or to take from it.
    var matters: Bool { object["spec"]?["type"] == "LoadBalancer" || condition != nil }
}
