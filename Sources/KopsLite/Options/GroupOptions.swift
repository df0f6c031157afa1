// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState

/// Limits a command to some instance groups.
struct GroupOptions: ParsableArguments {
    @Option(name: .customLong("instance-group"), help: "Only these instance groups, separated by commas.")
    var groups: [String] = []
    @Option(name: .customLong("instance-group-roles"), help: "Only these roles: control-plane, node.")
    var roles: [String] = []

    func validate() throws {
        if (groups + roles).contains(where: { $0.split(separator: ",").isEmpty }) {
            throw ValidationError("--instance-group and --instance-group-roles cannot be empty")
        }
    }

    /// The names of the groups that both options admit.
    func select(from cluster: ResolvedCluster) throws -> Set<String> {
        let all = cluster.groups + cluster.bastions
        let named = groups.isEmpty ? all : try groups.items.map { try all.named($0, in: cluster.name) }
        let chosen = try SpecRole.all(named: roles.items)
        return Set(named.filter { roles.isEmpty || chosen.contains($0.spec.role) }.map(\.metadata.name))
    }
}

extension SpecRole {
    /// The roles on a command line; scripts also name that of kops' API servers, which no group has here.
    static func all(named names: [String]) throws -> [SpecRole] {
        try names.compactMap { name in
            switch name.lowercased() {
            case "control-plane", "controlplane", "master": SpecRole(.controlPlane)
            case "node": SpecRole(.node)
            case "bastion": .bastion
            case "apiserver": nil
            default: throw CommandFailure("\"\(name)\" is not a role", remedy: "use control-plane or node")
            }
        }
    }
}
