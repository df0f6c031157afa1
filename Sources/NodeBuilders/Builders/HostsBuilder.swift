// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeTasks

/// The names that a node must resolve before there is any DNS: the API server's and its own.
struct HostsBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let host = context.network.apiHost
        // Without a shared address, a control-plane machine uses its own API server and need not wait for another.
        let addresses =
            context.network.apiAddress.map { [$0] }
            ?? (context.isControlPlane ? [context.boot.address] : context.inputs.apiAddresses)
        guard !addresses.isEmpty else {
            throw Failure(
                .waiting,
                code: "api-address-missing",
                "cannot build \(context.boot.instance): no control-plane machine has published its address",
                hint: "start a control-plane machine, which publishes its address in the store when it boots"
            )
        }
        var names = Dictionary(addresses.map { ($0, [host]) }, uniquingKeysWith: { first, _ in first })
        names[context.boot.address, default: []].append(context.boot.instance)
        return [Declare.hosts(names)]
    }
}
