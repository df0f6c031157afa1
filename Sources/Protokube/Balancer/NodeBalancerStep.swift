// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import FoundationEssentials
import KubeAPI
import NodeAPI

/// Writes the nodes' enrolled addresses into the status of LoadBalancers, and removes them when that is switched off.
struct NodeBalancerStep: Step {
    static let name = "load-balancers"

    let config: @Sendable () async throws -> NodeConfig
    let client: @Sendable () async throws -> KubeClient
    let watches: ClusterWatches
    /// The enrolled addresses, by machine; a node could claim any other.
    let addresses: @Sendable () async throws -> [String: String]
    /// Whether this machine is the one that decides; several that do so come to the same result.
    let decides: @Sendable () -> Bool
    let isWithdrawn = SharedValue<Bool>()
    /// Services are still guarded while the store is down.
    let lastAddresses = SharedValue<[String: String]>()
    let grace = SharedValue<AddressGrace>()

    var name: String { Self.name }
    let activity = "giving LoadBalancers the nodes' addresses"
    let patience: Duration = .seconds(120)
    let isEssential = false
    var cadence: Duration { .seconds(isWithdrawn.value == true ? 20 : 5) }

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let config = try await config()
        guard config.hasNodeBalancer == true else {
            guard isWithdrawn.value != true else { return }
            for object in try await watches.services.informer.list().objects.values {
                try await withdraw(from: BalancedService(object: object))
            }
            isWithdrawn.value = true
            return
        }
        isWithdrawn.value = false
        let all = try await watches.services.all().map(BalancedService.init)
        for service in all where !service.isOurs { try await withdraw(from: service) }
        let services = all.filter(\.isOurs)
        guard !services.isEmpty else { return }
        let assignment = PortAssignment(
            nodes: try await nodes(),
            apiPort: config.network.apiPort,
            nodePortRange: config.flags["kube-apiserver"]?["service-node-port-range"],
            hosts: services.contains(where: \.isLocal) ? try await hosts() : [:]
        )
        var next = grace.value ?? AddressGrace()
        let verdicts = next.verdicts(of: assignment, for: services, at: Date())
        grace.value = next
        for service in services {
            guard let verdict = verdicts[service.name] else { continue }
            try await write(
                BalancerStatus(verdict, of: service, unmetWish: assignment.unmetWish(of: service)),
                to: service
            )
        }
    }

    /// The nodes with a ready pod, by Service.
    private func hosts() async throws -> [String: [String]] {
        try await watches.endpoints.all().reduce(into: [:]) { hosts, endpoints in
            hosts["\(endpoints["metadata"]?["namespace"]?.string ?? "")/\(endpoints.objectName)"] = endpoints.readyHosts
        }
    }

    private func nodes() async throws -> [PortAssignment.Node] {
        // A drained node keeps its address, since nothing would send its clients to another.
        let nodes = try await watches.nodes.all().filter { !Drain.isExcludedByOperator($0) }
        let enrolled = try await enrolledAddresses(of: nodes)
        let pods = Dictionary(grouping: try await watches.hostPortPods.all()) { $0.podNode }
        return nodes.sorted { $0.objectName < $1.objectName }.compactMap { node in
            let name = node.objectName
            guard let address = enrolled[name] else { return nil }
            let used = node.annotation(ListeningPorts.annotation).map { listed in
                Set(listed.split(separator: ",").map(String.init) + (pods[name] ?? []).flatMap(Self.hostPorts))
            }
            return PortAssignment.Node(name: name, address: address, isReady: node.isReady, used: used)
        }
    }

    /// The store is asked only when the nodes change, or one of them reports another address.
    private func enrolledAddresses(of nodes: [JSONValue]) async throws -> [String: String] {
        let names = nodes.map(\.objectName)
        if let last = lastAddresses.value, Set(last.keys) == Set(names) {
            let areCurrent = nodes.allSatisfy { node in
                node["status"]?["addresses"]?.array?.contains { $0["address"]?.string == last[node.objectName] } ?? true
            }
            if areCurrent { return last }
        }
        do {
            lastAddresses.value = try await addresses().filter { names.contains($0.key) }
        } catch {
            guard lastAddresses.value != nil else { throw error }
        }
        return lastAddresses.value ?? [:]
    }

    /// The ports that a pod takes on its node, which no socket there shows.
    static func hostPorts(of pod: JSONValue) -> [String] {
        (pod["spec"]?["containers"]?.array ?? []).flatMap { $0["ports"]?.array ?? [] }.compactMap { port in
            port["hostPort"]?.scalarText.map { "\((port["protocol"]?.string ?? "TCP").lowercased())/\($0)" }
        }
    }

    private func write(_ status: BalancerStatus, to service: BalancedService) async throws {
        let isNews = service.condition?["message"]?.string != status.message
        guard isNews || status.addresses != service.addresses else { return }
        let now = Date()
        guard try await patch(service, status: status.document(at: now)), isNews, let warning = status.warning else {
            return
        }
        try await client().warn(
            about: service.object,
            kind: "Service",
            warning.reason,
            warning.message,
            from: "protokube",
            at: now
        )
    }

    private func withdraw(from service: BalancedService) async throws {
        guard let condition = service.condition else { return }
        var status: JSONValue = ["conditions": [["type": .string(BalancedService.conditionType), "$patch": "delete"]]]
        // MetalLB may have put its own address there already.
        if condition["status"] == "True", !service.addresses.isEmpty {
            let enrolled = Set(try await addresses().values)
            if service.addresses.contains(where: enrolled.contains) { status["loadBalancer"] = ["ingress": []] }
        }
        guard try await patch(service, status: status) else {
            throw Failure(.transient, code: "service-changed", "the Service \(service.name) has changed meanwhile")
        }
    }

    /// Returns `false` if the Service has changed since it was read; its new ports then need a new verdict.
    private func patch(_ service: BalancedService, status: JSONValue) async throws -> Bool {
        let version = service.object["metadata"]?["resourceVersion"] ?? .null
        let path = "/api/v1/namespaces/\(service.namespace)/services/\(service.object.objectName)/status"
        do {
            try await client().mergeStrategically(
                ["metadata": ["resourceVersion": version], "status": status],
                into: path
            )
            return true
        } catch let error as KubeError where error.code == 404 || error.code == 409 {
            return false
        }
    }
}
