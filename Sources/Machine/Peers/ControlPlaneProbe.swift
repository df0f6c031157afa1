// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import HTTP
package import KubeAPI
package import NodeAPI
import NodeBuilders
package import NodeProtocols
import SystemPackage
package import Turns

/// The live check that a control plane makes of all control planes.
package struct ControlPlaneProbe: Sendable {
    /// A kind of connection between this control plane and any other.
    package struct Link: Codable, Sendable, Hashable {
        package let service: ControlPlaneSurvey.Service
        /// Whether the service is this machine's.
        package let isInbound: Bool

        package init(to service: ControlPlaneSurvey.Service, isInbound: Bool) {
            self.service = service
            self.isInbound = isInbound
        }
    }

    private static let timeouts = Timeouts(connect: .seconds(3), total: .seconds(6), stall: .seconds(6))

    private let config: NodeConfig
    private let node: any NodeReader
    private let http: any HTTPClient

    package init(of config: NodeConfig, on node: any NodeReader, http: any HTTPClient) {
        self.config = config
        self.node = node
        self.http = http
    }

    private var etcdClusters: [EtcdClusterConfig] { config.controlPlane?.etcdClusters ?? [] }

    /// Asks every member whose address is known; `nil` if there is no other one.
    package func survey() async throws -> ControlPlaneSurvey? {
        let parked = config.controlPlane?.parkedMembers ?? []
        let members = try await addresses().filter { !parked.contains($0.key) }
        guard members.count + parked.count > 1 else { return nil }
        var ports: [ControlPlaneSurvey.Service: [Int]] = [.apiServer: [config.network.apiPort]]
        for etcd in etcdClusters { ports[.etcd(etcd.name)] = [etcd.clientPort, etcd.peerPort] }
        let open = try await PortProbe.open(
            among: members.values.flatMap { address in ports.values.joined().map { .init(address: address, port: $0) } }
        )
        let serving = try await withThrowingTaskGroup(of: (String, ControlPlaneSurvey.Service)?.self) { group in
            for (member, address) in members {
                for (service, numbers) in ports
                where numbers.allSatisfy({ open.contains(.init(address: address, port: $0)) }) {
                    group.addTask { try await serves(service, at: address) ? (member, service) : nil }
                }
            }
            var serving: [String: Set<ControlPlaneSurvey.Service>] = [:]
            for try await case (let member, let service)? in group { serving[member, default: []].insert(service) }
            return serving
        }
        var machines = members.sorted(by: <).map {
            ControlPlaneSurvey.Machine(member: $0, address: $1, serving: serving[$0] ?? [])
        }
        for member in parked {
            var machine = ControlPlaneSurvey.Machine(member: member, address: "", serving: [])
            machine.isParked = true
            machines.append(machine)
        }
        return ControlPlaneSurvey(services: ports.keys.sorted(), machines: machines)
    }

    /// Whether each kind of connection works with at least one other control plane, so that a dead one changes nothing.
    ///
    /// The inbound ones are left out if no other protokube answers.
    package func links(of address: String) async throws -> [Link: Bool] {
        guard let own = try await survey() else { return [:] }
        let others = own.machines.filter { $0.address != address && $0.isParked != true }
        let seen = await withTaskGroup(of: Set<ControlPlaneSurvey.Service>?.self) { group in
            for other in others {
                group.addTask { try? await survey(by: other.address).machine(at: address)?.serving }
            }
            var seen: Set<ControlPlaneSurvey.Service>?
            for await case let serving? in group { seen = serving.union(seen ?? []) }
            return seen
        }
        var links: [Link: Bool] = [:]
        for service in own.services {
            links[Link(to: service, isInbound: false)] = others.contains { $0.serving.contains(service) }
            links[Link(to: service, isInbound: true)] = seen?.contains(service)
        }
        return links
    }

    /// An administrator's client for the API server at an address, or for the one that the cluster's name leads to.
    package func client(at address: String?) async throws -> KubeClient {
        KubeClient(
            endpoint: "https://\(config.network.apiHost):\(config.network.apiPort)",
            address: address,
            identity: try await identity(NodePaths.authority, NodePaths.adminPKI.appending("admin")),
            http: http,
            timeouts: Self.timeouts
        )
    }

    /// Clients for the API servers of all control planes that are not parked.
    package func clients(beginningWith own: String) async throws -> [KubeClient] {
        let parked = config.controlPlane?.parkedMembers ?? []
        let others = try await addresses().filter { !parked.contains($0) && $1 != own }.values.sorted()
        var clients: [KubeClient] = []
        for address in [own] + others { clients.append(try await client(at: address)) }
        return clients
    }

    private func survey(by address: String) async throws -> ControlPlaneSurvey {
        var request = HTTPRequest(
            url: "http://\(address):\(ControlPlaneSurvey.port)\(ControlPlaneSurvey.path)",
            bodyLimit: 64 << 10,
            followsRedirects: false,
            timeouts: Timeouts(connect: .seconds(3), total: .seconds(20), stall: .seconds(20))
        )
        request.isDirect = true
        return try await JSONDecoder().decodeBounded(ControlPlaneSurvey.self, from: http.send(request).body)
    }

    /// Whatever keeps a service from answering, it cannot be counted on; a machine that cannot ask it throws.
    private func serves(_ service: ControlPlaneSurvey.Service, at address: String) async throws -> Bool {
        guard case .etcd(let name) = service, let etcd = config.controlPlane?.etcd(name) else {
            let client = try await client(at: address)
            return (try? await client.healthz()) != nil
        }
        let pki = NodePaths.etcdPKI(of: name)
        var request = HTTPRequest(
            method: "POST",
            url: "https://\(address):\(etcd.clientPort)/v3/maintenance/status",
            identity: try await identity(pki.appending("ca.crt"), pki.appending("client")),
            timeouts: Self.timeouts
        )
        request.body = Array("{}".utf8)
        request.isDirect = true
        guard let status = try? await JSONValue(parsing: http.send(request).body) else { return false }
        // etcd's gateway leaves out what is zero or false.
        return status["leader"]?.string ?? "0" != "0" && status["isLearner"] != .bool(true)
    }

    /// By member, from the names that protokube keeps in the hosts file.
    private func addresses() async throws -> [String: String] {
        guard let etcd = etcdClusters.first, etcd.members.count > 1 else { return [:] }
        let hosts = String(decoding: try await node.read("/etc/hosts"), as: UTF8.self)
        let lines = hosts.split(whereSeparator: \.isNewline).map { $0.split(whereSeparator: \.isWhitespace) }
        var addresses: [String: String] = [:]
        for member in etcd.members {
            let name = etcd.peerHost(of: member, in: config.clusterName)
            let line = lines.first { $0.dropFirst().contains(name[...]) && IPv4Address(String($0[0])) != nil }
            addresses[member] = line.map { String($0[0]) }
        }
        return addresses
    }

    private func identity(_ authority: FilePath, _ pair: FilePath) async throws -> TLSIdentity {
        func text(_ path: FilePath) async throws -> String {
            String(decoding: try await node.read(path), as: UTF8.self)
        }
        return try await TLSIdentity(
            authorities: text(authority),
            certificate: text(FilePath(pair.string + ".crt")),
            privateKey: text(FilePath(pair.string + ".key"))
        )
    }
}
