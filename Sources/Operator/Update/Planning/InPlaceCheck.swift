// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core

/// Refuses changes that existing machines cannot apply, not even in a rolling update, or that etcd's data contradicts.
struct InPlaceCheck {
    let cluster: ResolvedCluster
    let inForce: CurrentConfiguration
    /// The existing machines by instance group.
    let machines: [String: [String]]
    /// The addresses of the machines in their network.
    var addresses: [String] = []
    /// Whether etcd has data, which outlives the machines on its volumes and in its backups.
    var hasData = false
    let commands: UpdateCommands

    private var undo: String { commands.undo(current: inForce.number) }

    /// Compares the machines' current configuration with the specs.
    ///
    /// - Throws: ``CommandFailure`` that explains what to do instead.
    func run() throws {
        if let old = inForce.nodes.values.first?.cloud, inForce.number != nil, old != cluster.cluster.spec.cloudProvider
        {
            throw CommandFailure("spec.cloudProvider of \(cluster.name) cannot be changed from \(old)", remedy: undo)
        }
        for group in cluster.groups {
            guard let old = inForce.nodes[group.metadata.name], machines[group.metadata.name] != nil else { continue }
            try refuseNetwork(from: old.network)
            try refuseRole(of: group, from: old.role)
            try refuseBootstrapper(from: old.bootstrapper ?? .nodeup)
            if old.role == .controlPlane { try IssuerCheck(of: cluster).refuseIssuerChange(from: old.tokenIssuers) }
        }
        if hasData, let old = inForce.nodes.values.first?.network {
            try refuseRanges(from: old, because: "because the Nodes and Services in etcd keep their addresses")
        }
        if hasData || !machines.isEmpty, let old = inForce.nodes.values.first?.network,
            old.podNetworkName != cluster.network.podNetworkName
        {
            throw CommandFailure(
                "spec.networking of \(cluster.name) cannot be changed from \(old.podNetworkName),"
                    + " because pods of one network cannot reach those of the other",
                remedy: undo
            )
        }
        if let address = addresses.first(where: isOutsideOfNetworks) {
            let change =
                cluster.rules.support.cluster["additionalNetworkCIDRs"] != nil
                ? "spec.networkCIDR and spec.additionalNetworkCIDRs of \(cluster.name) cannot lose a network"
                : "spec.networkCIDR of \(cluster.name) cannot be changed to \(cluster.networkCIDR)"
            throw CommandFailure("\(change), because a machine has the address \(address)", remedy: undo)
        }
    }

    private func isOutsideOfNetworks(_ text: String) -> Bool {
        guard let address = IPv4Address(text) else { return false }
        let networks = [cluster.networkCIDR] + cluster.cluster.spec.additionalNetworks
        return !networks.contains { $0.contains(address) }
    }

    private func refuseNetwork(from old: NetworkConfig) throws {
        let new = cluster.network
        if cluster.facts.apiAddress == .declared, let address = new.apiAddress,
            address != old.apiAddress ?? address || addresses.contains(address)
        {
            let reason = old.apiAddress.map { "machines use \($0)" } ?? "a machine has it"
            throw CommandFailure("\(address) cannot become the API address of \(cluster.name): \(reason)", remedy: undo)
        }
        guard new.apiPort == old.apiPort else {
            throw CommandFailure(
                "spec.kubeAPIServer.securePort of \(cluster.name) cannot be changed from \(old.apiPort) while machines use it",
                remedy:
                    "\(undo); beside an API on 443, Traefik serves HTTPS on 8443, or on 443 with an address of spec.metalLB"
            )
        }
        try refuseRanges(from: old, because: "while machines use it")
    }

    private func refuseRanges(from old: NetworkConfig, because reason: String) throws {
        let new = cluster.network
        for (field, before, after) in [
            ("podCIDR", old.podCIDR, new.podCIDR), ("serviceClusterIPRange", old.serviceCIDR, new.serviceCIDR),
        ] where before != after {
            throw CommandFailure(
                "spec.\(field) of \(cluster.name) cannot be changed from \(before) to \(after) \(reason)",
                remedy: undo
            )
        }
    }

    private func refuseBootstrapper(from old: Bootstrapper) throws {
        guard old != cluster.bootstrapper else { return }
        throw CommandFailure(
            "spec.bootstrapper of \(cluster.name) cannot be changed from \(old.rawValue) while it has machines",
            remedy: undo
        )
    }

    private func refuseRole(of group: InstanceGroup, from old: InstanceRole) throws {
        let (name, new) = (group.metadata.name, group.spec.role.role)
        guard new != old else { return }
        throw CommandFailure(
            "instance group \(name) of \(cluster.name) has machines, so its role cannot be changed from \(old.rawValue)"
                + " to \(new.rawValue)",
            remedy: "create another group, and \(undo)"
        )
    }
}
