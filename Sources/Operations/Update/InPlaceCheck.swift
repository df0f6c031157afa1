// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Refuses changes that existing machines cannot apply in place.
struct InPlaceCheck {
    let cluster: ResolvedCluster
    let inForce: CurrentConfiguration
    /// The existing machines by instance group.
    let machines: [String: [String]]
    /// The addresses of the machines in their network.
    var addresses: [String] = []
    /// Whether machines will be replaced one at a time, and stay unchanged until then.
    let isByReplacement: Bool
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
        }
        if let address = addresses.first(where: { IPv4Address($0).map { !cluster.networkCIDR.contains($0) } ?? false })
        {
            throw CommandFailure(
                "spec.networkCIDR of \(cluster.name) cannot be changed to \(cluster.networkCIDR), because a machine has"
                    + " the address \(address)",
                remedy: undo
            )
        }
        try refuseRuntime()
    }

    private func refuseNetwork(from old: NetworkConfig) throws {
        let new = cluster.network
        if cluster.isMetal, let address = new.apiAddress,
            address != old.apiAddress ?? address || addresses.contains(address)
        {
            let reason = old.apiAddress.map { "machines use \($0)" } ?? "a machine has it"
            throw CommandFailure("\(address) cannot become the API address of \(cluster.name): \(reason)", remedy: undo)
        }
        for (field, before, after) in [
            ("podCIDR", old.podCIDR, new.podCIDR), ("serviceClusterIPRange", old.serviceCIDR, new.serviceCIDR),
        ] where before != after {
            throw CommandFailure(
                "spec.\(field) of \(cluster.name) cannot be changed from \(before) to \(after) while machines use it",
                remedy: undo
            )
        }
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

    /// The old runtime's containers would keep running next to those of the new one.
    private func refuseRuntime() throws {
        let new = cluster.containerRuntime
        let groups = cluster.groups.compactMap { inForce.nodes[$0.metadata.name] }.filter { config in
            config.containerRuntime != new && machines[config.instanceGroup] != nil
        }
        guard let old = groups.first else { return }
        let names = groups.sorted { ($0.role.rawValue, $0.instanceGroup) < ($1.role.rawValue, $1.instanceGroup) }
            .flatMap { machines[$0.instanceGroup] ?? [] }
        let reason =
            "these machines of \(cluster.name) run \(old.containerRuntime.rawValue) and cannot change to"
            + " \(new.rawValue) in place, because each would run every workload twice:"
            + " \(names.joined(separator: ", "))"
        guard KubernetesVersion(old.kubernetesVersion)?.minor == cluster.kubernetesVersion.minor else {
            throw CommandFailure(
                reason,
                remedy:
                    "make one change at a time: set \(firstStep(from: old)), and change the rest once every machine has"
                    + " applied that; or \(undo)"
            )
        }
        guard !isByReplacement else { return }
        let details = [
            "replace them one at a time instead. First publish the change, which leaves existing machines as they are:"
                + " \(commands.byReplacement)",
            "then, for each machine in the order above: \(replacement(of: names[0]))",
        ]
        throw CommandFailure(reasons: [reason], details: details)
    }

    /// How to replace a machine and wait for the new one.
    private func replacement(of machine: String) -> String {
        let name = cluster.name
        let wait = "kopslite validate cluster \(name) --wait 10m, which then names only machines still to be replaced"
        if cluster.isMetal {
            return
                "kopslite delete instance \(machine) --name \(name) --yes; run nodeup reset on it, and enroll it again; \(wait)"
        }
        guard !commands.leavesMachines else { return "set up its operating system again; \(wait)" }
        return "kopslite delete instance \(machine) --name \(name) --yes; \(commands.update); \(wait)"
    }

    /// If both the release and the runtime change, the one that has to change first, since only old releases support
    /// docker.
    private func firstStep(from old: NodeConfig) -> String {
        let (release, runtime) =
            cluster.containerRuntime == .docker
            ? (cluster.kubernetesVersion.description, old.containerRuntime)
            : (old.kubernetesVersion, cluster.containerRuntime)
        return "kubernetesVersion \(release) and containerRuntime \(runtime.rawValue)"
    }
}
