// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// Decides which Services get the nodes' addresses.
///
/// kube-proxy forwards every port of a Service at each address in its status, so a Service gets all its ports or none.
struct PortAssignment {
    /// A node whose enrolled address could be given out.
    struct Node {
        let name: String
        let address: String
        var isReady = true
        /// The ports of its own programs and of its pods; `nil` until it has listed them.
        var used: Set<String>?
    }

    enum Verdict: Equatable {
        /// It has its ports, even while no node can serve it.
        case served(at: [String])
        case waiting(String)
    }

    let nodes: [Node]
    let apiPort: Int
    var nodePortRange: String?
    /// The nodes with a ready pod, by the names of the Services whose traffic policy is `Local`.
    var hosts: [String: [String]] = [:]

    /// By the Services' names; one that has a port keeps it, and otherwise the older one comes first.
    func verdicts(for services: [BalancedService]) -> [String: Verdict] {
        let ordered = services.sorted { ($0.created, $0.name) < ($1.created, $1.name) }
        var holders: [String: String] = [:]
        for service in ordered {
            for port in service.granted where holders[port] == nil { holders[port] = service.name }
        }
        var verdicts: [String: Verdict] = [:]
        for service in ordered {
            let verdict = verdict(for: service, holders: holders)
            verdicts[service.name] = verdict
            guard case .served = verdict else { continue }
            for port in service.ports { holders[port] = service.name }
        }
        return verdicts
    }

    /// Why a Service cannot have its `loadBalancerIP`; `nil` if it can, or names none.
    func unmetWish(of service: BalancedService) -> String? {
        guard let wish = service.wish, !nodes.contains(where: { $0.address == wish }) else { return nil }
        return "its loadBalancerIP \(wish) is not the address of a node that serves load balancers"
    }

    /// The nodes that may serve a Service while they and its pods are ready.
    func candidates(for service: BalancedService) -> [Node] {
        wanted(by: service).filter { $0.used?.isDisjoint(with: service.ports) == true }
    }

    private func wanted(by service: BalancedService) -> [Node] {
        nodes.first { $0.address == service.wish }.map { [$0] } ?? nodes
    }

    private func verdict(for service: BalancedService, holders: [String: String]) -> Verdict {
        // One that is served at other addresses already keeps them.
        if let reason = unmetWish(of: service), service.granted.isEmpty || service.addresses == [service.wish] {
            return .waiting(reason)
        }
        for port in service.ports {
            if let user = reservation(of: port) { return .waiting("the port \(port) is reserved for \(user)") }
            if let holder = holders[port], holder != service.name {
                return .waiting("the Service \(holder) has the port \(port)")
            }
        }
        // A program that starts later costs a Service only that node.
        let free = candidates(for: service)
        let doubted = free.isEmpty ? service.ports : service.ports.filter { !service.granted.contains($0) }
        for port in doubted {
            if let node = wanted(by: service).first(where: { $0.used?.contains(port) == true }) {
                return .waiting("a program or a pod on \(node.name) uses the port \(port)")
            }
        }
        guard !free.isEmpty else {
            return .waiting(
                "no node that serves load balancers has listed its ports yet; if this lasts, upgrade nodeup there"
            )
        }
        let ready = free.filter(\.isReady)
        let serving = (ready.isEmpty ? free : ready).filter {
            !service.isLocal || hosts[service.name]?.contains($0.name) == true
        }
        return .served(at: serving.map(\.address).sorted())
    }

    private func reservation(of port: String) -> String? {
        if port == "tcp/\(apiPort)" { return "the API" }
        let parts = port.split(separator: "/")
        guard parts.count == 2, let number = Int(parts[1]) else { return nil }
        return ReservedPorts.user(of: number, over: String(parts[0]), nodePortRange: nodePortRange)
    }
}
