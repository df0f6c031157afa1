// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Specs

/// The options of `create cluster` for a cloud's project, machine types and firewall.
struct CloudOptions: ParsableArguments {
    @Option(help: "In a cloud with projects: the project of the cluster.")
    var project: String?

    @Option(help: "In a public cloud: the machine type of workers; defaults to one with 2 CPUs and 4 GiB.")
    var nodeSize: String?

    @Option(
        name: [.customLong("control-plane-size"), .customLong("master-size")],
        help: "In a public cloud: the machine type of the control plane; defaults to one with 2 CPUs and 4 GiB."
    )
    var controlPlaneSize: String?

    @Option(
        help: "In a public cloud: the networks allowed to reach the API server, comma-separated; defaults to 0.0.0.0/0."
    )
    var adminAccess: [String] = []

    @Option(
        help: "In a public cloud: the networks allowed to reach the machines by SSH, comma-separated; defaults to none."
    )
    var sshAccess: [String] = []

    func apply(to draft: inout ClusterDraft) throws {
        try draft.require(
            .firewall,
            for: ["--admin-access": adminAccess.commaSeparated, "--ssh-access": sshAccess.commaSeparated]
        )
        try draft.require(.machineTypes, for: ["--node-size": nodeSize, "--control-plane-size": controlPlaneSize])
        draft.machines.cluster.values["project"] = project.map(JSONValue.string)
        for (role, sizes) in [InstanceRole.node: nodeSize, .controlPlane: controlPlaneSize].compactMapValues(\.self) {
            let types = [sizes].items
            draft.machineTypes[role] = types.first ?? sizes
            if types.count > 1 {
                draft.machines.groups[role]?.values["mixedInstancesPolicy"] = [
                    "instances": .array(types.map(JSONValue.string))
                ]
            }
        }
        guard draft.cloud.has(.firewall) else { return }
        draft.adminAccess = adminAccess.isEmpty ? ["0.0.0.0/0"] : adminAccess.items
        draft.sshAccess = sshAccess.items
    }
}

extension CommandContext {
    /// Specs alone may go into any store, for instance to be reviewed; a cluster that is built at once is refused.
    func checkStore(of repository: ClusterRepository, for cloud: any CloudRules, isBuilding: Bool) throws {
        do {
            try repository.requireStore(for: cloud)
        } catch let failure as CommandFailure where !isBuilding {
            console.note("warning: update cluster will refuse this cluster: \(failure)")
        }
    }
}

extension ClusterDraft {
    /// Throws if one of the options has a value although the cluster's cloud lacks the feature.
    func require(_ feature: FieldSupport.Feature, for options: [String: String?]) throws {
        guard !cloud.has(feature), let option = options.compactMapValues(\.self).keys.min() else { return }
        let clouds = KnownClouds.supported
        let choices = clouds.all(with: feature).map { "--cloud \($0.name)" }.joined(separator: " or ")
        throw CommandFailure(
            "\(option) is only for \(clouds.titles(with: feature))",
            remedy: "remove it, or add \(choices)"
        )
    }
}
