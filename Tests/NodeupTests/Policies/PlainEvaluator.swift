// SPDX-License-Identifier: Apache-2.0
import Core

/// The rules of the API, applied to one connection at a time; it shares nothing with the product's resolver.
struct PlainEvaluator {
    let world: PolicyWorld

    func allows(_ probe: PolicyWorld.Probe) -> Bool {
        let isAtHome = { (pod: Int, other: Int) in pod < 8 && (other == pod || other == 8 + pod / 4) }
        if isAtHome(probe.from, probe.to) || isAtHome(probe.to, probe.from) { return true }
        return admits(probe, "Egress", pod: probe.from, peer: probe.to)
            && admits(probe, "Ingress", pod: probe.to, peer: probe.from)
    }

    private func admits(_ probe: PolicyWorld.Probe, _ type: String, pod: Int, peer: Int) -> Bool {
        guard pod < 8 else { return true }
        let metadata = world.pods[pod]["metadata"]
        let isolating = world.policies.filter {
            $0["metadata"]?["namespace"] == metadata?["namespace"]
                && list($0["spec"]?["policyTypes"]).contains(.string(type))
                && selects($0["spec"]?["podSelector"], metadata)
        }
        return isolating.isEmpty
            || isolating.flatMap { list($0["spec"]?[type.lowercased()]) }.contains { rule in
                let (peers, ports) = (list(rule[type == "Ingress" ? "from" : "to"]), list(rule["ports"]))
                return (peers.isEmpty || peers.contains { names($0, peer, beside: metadata?["namespace"]) })
                    && (ports.isEmpty || ports.contains { names(port: $0, of: probe) })
            }
    }

    private func names(_ peer: JSONValue, _ end: Int, beside namespace: JSONValue?) -> Bool {
        if let block = peer["ipBlock"] {
            let contains = { (cidr: JSONValue?) in
                IPv4Address(PolicyWorld.addresses[end]).flatMap { IPv4CIDR(loose: cidr?.string ?? "")?.contains($0) }
                    == true
            }
            return contains(block["cidr"]) && !list(block["except"]).contains(where: contains)
        }
        guard end < 8, let metadata = world.pods[end]["metadata"], selects(peer["podSelector"], metadata) else {
            return false
        }
        guard let selector = peer["namespaceSelector"] else { return metadata["namespace"] == namespace }
        return selects(
            selector,
            world.namespaces.first { $0["metadata"]?["name"] == metadata["namespace"] }?["metadata"]
        )
    }

    private func names(port: JSONValue, of probe: PolicyWorld.Probe) -> Bool {
        let transport = JSONValue.string(probe.transport.uppercased())
        guard port["protocol"] ?? "TCP" == transport else { return false }
        switch (port["port"], port["endPort"]) {
        case (.int(let first)?, .int(let last)?): return (first...last).contains(probe.port)
        case (.int(let number)?, _): return number == probe.port
        case (let name?, _):
            return probe.to < 8
                && list(world.pods[probe.to]["spec"]?["containers"]?[0]?["ports"]).contains {
                    $0["name"] == name && $0["protocol"] ?? "TCP" == transport
                        && $0["containerPort"] == .int(probe.port)
                }
        default: return true
        }
    }

    private func selects(_ selector: JSONValue?, _ metadata: JSONValue?) -> Bool {
        let labels = metadata?["labels"]?.object ?? [:]
        return (selector?["matchLabels"]?.object ?? [:]).allSatisfy { labels[$0] == $1 }
            && list(selector?["matchExpressions"]).allSatisfy { expression in
                let value = labels[expression["key"]?.string ?? ""]
                let isListed = list(expression["values"]).contains { $0 == value }
                let outcomes = [
                    "In": isListed, "NotIn": !isListed, "Exists": value != nil, "DoesNotExist": value == nil,
                ]
                return outcomes[expression["operator"]?.string ?? ""] == true
            }
    }

    private func list(_ value: JSONValue?) -> [JSONValue] { value?.array ?? [] }
}
