// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeTasks

/// Programs that kubelet and protokube call.
///
/// - Source: kubelet uses conntrack, ethtool, iptables and mount; `kubectl port-forward` needs socat on dockershim;
///   protokube formats etcd's volume with e2fsprogs.
struct PackagesBuilder: NodeBuilder {
    static let everywhere = ["conntrack", "ebtables", "ethtool", "iproute2", "iptables", "socat"]

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let needed =
            Self.everywhere + (context.isControlPlane ? ["e2fsprogs"] : [])
            + (context.inputs.gossipSecret == nil ? [] : ["serf"])
            + (context.config.controlPlane?.names?.server == nil ? [] : ["bind9-dnsutils"])
        let runtime = RuntimeBuilder.packages(context)
        // A package may be written as `jq=1.6-2.1`.
        let stated = context.config.packages.map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        let versions = Dictionary(stated.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
        let names = Set(needed + stated.compactMap(\.first)).subtracting(runtime).sorted()
        // kubelet starts without these, so they are installed after the runtime, in a separate transaction. e2fsprogs,
        // which protokube needs, is installed together with the runtime.
        return names.map { name in
            Declare.package(
                name,
                version: versions[name],
                after: name == "e2fsprogs" ? RuntimeBuilder.preparations(context) : runtime.map { .package($0) }
            )
        }
    }
}
