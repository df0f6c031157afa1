// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import CloudObjects
package import ClusterAPI
import Core
package import FoundationEssentials

/// What a cluster needs of a cloud that launches with tickets, beside what has been found there.
package struct LaunchModel {
    package let cluster: ResolvedCluster
    /// The machines that have to exist afterwards.
    package let orders: [MachineOrder]
    package let volumes: [DesiredVolume]
    private let existing: [ResourceReference: Resource]

    package var spec: ClusterSpec { cluster.cluster.spec }

    /// Takes the time from `now` when a ticket is issued.
    package init(_ desired: DesiredCloud, beside found: [Resource], now: @escaping @Sendable () -> Date) throws {
        guard case .withTickets(let launch) = desired.launch else {
            throw Failure.cloudRefused("\(desired.clusterName) is not declared for this cloud")
        }
        cluster = launch.cluster
        volumes = desired.volumes
        existing = Dictionary(found.map { ($0.reference, $0) }) { first, _ in first }
        orders = desired.machines.compactMap { machine in
            launch.cluster.groups.first { $0.metadata.name == machine.instanceGroup }.map { group in
                MachineOrder(
                    machine: machine,
                    group: group,
                    volumes: desired.volumes.filter { $0.machine == machine.name },
                    launch: launch,
                    now: now
                )
            }
        }
    }

    /// An object as it was found; the cluster's own come first.
    package func found<Kind: CloudKind>(_ kind: Kind.Type, _ name: String) -> Resource? {
        existing[ResourceReference(kind: Kind.schema.kind, name: name)]
    }

    /// The cluster's own objects of a kind, as they were found.
    package func all<Kind: CloudKind>(_ kind: Kind.Type) -> [Resource] {
        existing.values.filter { $0.kind == Kind.schema.kind && $0.isOwn }.sorted { $0.name < $1.name }
    }

    /// Throws if a machine that has been launched with a volume would get a blank one, since its own is not listed.
    func requireVolumesOfLaunchedMachines() throws {
        for order in orders {
            guard let old = found(machine: order.machine.name)?.machine, !["launching", "failed"].contains(old.state)
            else { continue }
            // The digest covers the names of a machine's volumes, and every control plane has the main one.
            let hadAll = old.launchDigest[.disk] == order.machine.launchDigest[.disk]
            let lost = order.volumes.first {
                existing[ResourceReference(kind: "volume", name: $0.name)] == nil
                    && (hadAll || $0.name.hasSuffix(".etcd-main"))
            }
            guard let lost else { continue }
            throw Failure.cloudRefused(
                "the cloud does not list the volume \(lost.name), although its machine \(old.name) exists, and a new one would be blank",
                hint:
                    "try again later, or put the volume back where it was; if it is really lost, first run kopslite delete instance \(old.name) --name \(cluster.name)"
            )
        }
    }

    /// The control planes that exist afterwards; a rolling update orders only the one that it replaces.
    package var controlPlanes: [ResolvedMachine] {
        cluster.machines.filter { machine in
            machine.role == .controlPlane
                && (orders.contains { $0.machine.name == machine.name } || found(machine: machine.name) != nil)
        }
    }

    /// Whether a machine has yet to be launched.
    package func isNew(_ machine: String) -> Bool {
        found(machine: machine).map { $0.launchedMachine?.state == .failed } ?? true
    }

    /// The machines as objects, with the cloud's own attributes; what they were launched from is left to rolling updates.
    package func machines(
        after others: [Resource] = [],
        _ attributes: (MachineOrder) throws -> [String: AttributeValue]
    ) rethrows -> [Resource] {
        let ordered = try orders.map { order in
            let old = found(machine: order.machine.name)
            var machine = Resource(
                kind: LaunchedMachine.kind,
                name: order.machine.name,
                attributes: try attributes(order)
            )
            // Declaring that it has not failed is what replaces one that has.
            if old?.launchedMachine?.state == .failed { machine.attributes["failed"] = .flag(false) }
            machine.attributes["launched"] = .flag(true)
            if !order.volumes.isEmpty {
                // No volume is taken from a machine that runs.
                let attached = isNew(machine.name) ? [] : old?.attributes["volumes"]?.referenced ?? []
                machine.attributes["volumes"] = .references(
                    order.volumes.map { .reference(ResourceReference(kind: "volume", name: $0.name)) } + attached
                )
            }
            machine.prerequisites = others.map(\.reference)
            return machine
        }
        let staying = controlPlanes.filter { plane in !ordered.contains { $0.name == plane.name } }
        return ordered + staying.map { Resource(kind: LaunchedMachine.kind, name: $0.name) }
    }

    /// The name of the API in the cloud's DNS; `nil` if it has none there.
    package var publicName: String? {
        spec.dnsZone == nil || cluster.cluster.dnsServer != nil ? nil : spec.masterPublicName
    }

    /// What the machines of a role admit; workers reach all but etcd, since pods on either may serve pods on the other.
    package func firewall(of role: InstanceRole) -> [FirewallRule] {
        let network = cluster.networkCIDR.description
        var rules = spec.sshAccess.map { FirewallRule("tcp", 22...22, from: $0) }
        rules += cluster.neededProtocols.map { FirewallRule("\($0)", from: network) }
        if role == .node || spec.schedulesOnControlPlanes {
            let ends =
                spec.kubeAPIServer["serviceNodePortRange"]?.argument.split(separator: "-").compactMap { Int($0) } ?? []
            let ports = (ends.min() ?? 30000)...(ends.max() ?? 32767)
            rules += spec.nodePortAccess.flatMap { source in
                ["tcp", "udp"].map { FirewallRule($0, ports, from: source) }
            }
        }
        guard role == .controlPlane else {
            return rules + ["tcp", "udp", "icmp"].map { FirewallRule($0, from: network) }
        }
        let etcd = cluster.etcdClusters.flatMap { [$0.clientPort, $0.peerPort] }
        let first = etcd.min() ?? 2
        let last = etcd.max() ?? 2
        let api = cluster.network.apiPort
        rules += spec.kubernetesApiAccess.map { FirewallRule("tcp", api...api, from: $0) }
        rules += cluster.portsOpenToWorkers(besides: first...last).map { FirewallRule("tcp", $0, from: network) }
        let peers = ControlPlaneConfig.peerPort
        return rules + [
            FirewallRule("tcp", first...last, from: nil), FirewallRule("tcp", peers...peers, from: nil),
            FirewallRule("udp", from: network), FirewallRule("icmp", from: network),
        ]
    }

    private func found(machine: String) -> Resource? {
        existing[ResourceReference(kind: LaunchedMachine.kind, name: machine)]
    }
}

/// Traffic that a firewall admits.
package struct FirewallRule: Sendable {
    /// `tcp`, `udp`, `icmp`, or the number of a protocol of IP.
    package let transport: String
    /// `nil` for all.
    package let ports: ClosedRange<Int>?
    /// A network; `nil` for the machines behind the same firewall.
    package let source: String?

    package init(_ transport: String, _ ports: ClosedRange<Int>? = nil, from source: String?) {
        (self.transport, self.ports, self.source) = (transport, ports, source)
    }
}
