// SPDX-License-Identifier: Apache-2.0
import Convergence
package import NodeAPI
import NodeTasks

/// Programs that kubelet and protokube call.
///
/// - Source: kubelet uses conntrack, ethtool, iptables and mount; `kubectl port-forward` needs socat on dockershim;
///   protokube formats etcd's volume with e2fsprogs.
package struct PackagesBuilder: NodeBuilder {
    package static let everywhere = ["conntrack", "ebtables", "ethtool", "iproute2", "iptables", "socat"]

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let needed = Self.needed(by: context.config, gossips: context.inputs.gossipSecret != nil)
        let runtime = try RuntimeBuilder.packages(context)
        // A package may be written as `jq=1.6-2.1`.
        let stated = context.config.packages.map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        let versions = Dictionary(stated.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
        let formatters = context.config.volumePackages
        let names = Set(needed + stated.compactMap(\.first)).subtracting(runtime).sorted()
        // The node's own can share one transaction, since a second one costs seconds; see also `DeferredTasks`. The
        // operator's come after the runtime's, so that one which fails leaves a working node.
        let early = RuntimeBuilder.preparations(context) + context.config.tasks(.beforeRuntime)
        let first = (runtime.isEmpty ? ["iptables"] : runtime).map { TaskID.package($0) }
        return names.map { name in
            let after = Self.own.contains(name) ? early : first
            return Declare.package(name, version: versions[name], after: formatters.contains(name) ? [] : after)
        }
    }

    /// The packages besides the runtime's and the operator's.
    package static func needed(by config: NodeConfig, gossips: Bool) -> [String] {
        everywhere + (config.role == .controlPlane ? ["e2fsprogs"] : []) + (gossips ? ["serf"] : [])
            + (config.controlPlane?.names?.server == nil ? [] : ["bind9-dnsutils"]) + config.volumePackages
    }

    private static let own = everywhere + ["e2fsprogs"]
}
