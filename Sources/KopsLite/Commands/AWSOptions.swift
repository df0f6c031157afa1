// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Operations

/// The options of `create cluster` that only AWS has.
struct AWSOptions: ParsableArguments {
    @Option(help: "On AWS: the instance type of workers; defaults to t3.medium.")
    var nodeSize: String?
    @Option(
        name: [.customLong("control-plane-size"), .customLong("master-size")],
        help: "On AWS: the instance type of the control plane; defaults to t3.medium."
    )
    var controlPlaneSize: String?
    @Option(help: "On AWS: the networks allowed to reach the API server, comma-separated; defaults to 0.0.0.0/0.")
    var adminAccess: [String] = []
    @Option(help: "On AWS: the networks allowed to reach the machines by SSH, comma-separated; defaults to none.")
    var sshAccess: [String] = []

    func apply(to template: inout ClusterTemplate) throws {
        let given = [
            "--node-size": nodeSize, "--control-plane-size": controlPlaneSize,
            "--admin-access": adminAccess.commaSeparated, "--ssh-access": sshAccess.commaSeparated,
        ]
        guard try template.isAWS(given) else { return }
        template.machineTypes[.node] = nodeSize
        template.machineTypes[.controlPlane] = controlPlaneSize
        template.adminAccess = adminAccess.isEmpty ? ["0.0.0.0/0"] : adminAccess.items
        template.sshAccess = sshAccess.items
    }
}

extension CommandContext {
    /// Specs alone may go into any store, for instance to be reviewed; a cluster that is built at once is refused.
    func checkAWSStore(of repository: ClusterRepository, isBuilding: Bool) throws {
        do { try repository.requireAWSBucket() } catch let failure as CommandFailure where !isBuilding {
            console.note("warning: update cluster will refuse this cluster: \(failure)")
        }
    }
}

extension ClusterTemplate {
    /// Whether the cluster is for AWS; throws if it is not, and one of the options has a value.
    func isAWS(_ options: [String: String?]) throws -> Bool {
        guard cloud != .aws, let option = options.compactMapValues(\.self).keys.min() else { return cloud == .aws }
        throw CommandFailure("\(option) is only for AWS", remedy: "remove it, or add --cloud aws")
    }
}
