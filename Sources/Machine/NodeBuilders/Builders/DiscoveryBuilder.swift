// SPDX-License-Identifier: Apache-2.0
import Discovery
import NodeAPI
import NodeTasks
package import SystemPackage

/// The service that keeps the local API address, and the gossip agent from which it may learn.
struct DiscoveryBuilder: NodeBuilder {
    static let service = "nodeup-discovery.service"
    private static let gossip = "nodeup-gossip.service"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let follower = Declare.service(
            Self.service,
            definition: String(decoding: PackageResources.nodeup_discovery_service, as: UTF8.self),
            after: ["iproute2", "iptables"].map { .package($0) },
            restartOn: []
        )
        guard let secret = context.inputs.gossipSecret else {
            let stop = ServiceTask(Self.gossip, running: false, enabled: false, id: .service(Self.gossip))
            return context.facts.hasGossipAgent == true ? [follower, stop] : [follower]
        }
        let configuration = try Gossip.configuration(
            of: context.boot.instance,
            at: context.boot.address,
            secret: secret,
            directory: NodePaths.gossipInbox,
            snapshot: "/var/lib/kopslite-gossip/peers"
        )
        return [
            follower,
            // The package starts an agent of its own, as root and without a key.
            ServiceTask(
                "serf.service",
                running: false,
                enabled: false,
                id: .service("serf.service"),
                after: [.package("serf")]
            ),
            Declare.secretFile(NodePaths.gossipConfiguration, bytes: configuration),
            Declare.service(
                Self.gossip,
                definition: String(decoding: PackageResources.nodeup_gossip_service, as: UTF8.self),
                after: [.package("serf")],
                restartOn: [.file(NodePaths.gossipConfiguration)]
            ),
        ]
    }
}

extension NodePaths {
    /// What the machine knows of the API servers.
    package static let knownEndpoints: FilePath = "/var/lib/kopslite/endpoints.json"
    /// Where the gossip agent leaves the records that it receives.
    package static let gossipInbox: FilePath = "/run/kopslite-gossip"
    /// It has the key, and the agent does not start without it.
    package static let gossipConfiguration: FilePath = "/etc/kopslite/gossip.json"
}

extension NodeInputs {
    /// The key of gossip; `nil` if the cluster has none.
    package var gossipSecret: [UInt8]? { config.usesGossip == true ? secrets[NodeConfig.gossipSecret] : nil }
}
