// SPDX-License-Identifier: Apache-2.0
/// The ports that a cluster's machines use for the cluster itself, besides the API's.
package enum ReservedPorts {
    /// The port of a store that kopslite serves, unless the operator chooses another.
    package static let store = 3980
    /// Where kube-apiserver takes node ports from, unless the spec says otherwise.
    private static let nodePorts = 30000...32767

    private static let table: [(user: String, protocols: [String], ports: ClosedRange<Int>)] = [
        ("ssh", ["tcp"], 22...22),
        ("etcd", ["tcp"], 2379...2383),
        ("the state store", ["tcp"], store...store),
        ("protokube", ["tcp"], ControlPlaneConfig.peerPort...ControlPlaneConfig.peerPort),
        ("gossip", ["tcp", "udp"], 3999...4000),
        ("the pods' tunnel", ["udp"], 8472...8472),
        ("kubelet and the other programs of Kubernetes", ["tcp"], 10248...10259),
    ]

    /// What uses a port; `nodePortRange` is the API server's flag, such as `30000-32767`.
    package static func user(of port: Int, over transport: String, nodePortRange: String?) -> String? {
        let ends = (nodePortRange ?? "").split(separator: "-").compactMap { Int($0) }.sorted()
        if (ends.count == 2 ? ends[0]...ends[1] : nodePorts).contains(port) { return "node ports" }
        return table.first { $0.protocols.contains(transport) && $0.ports.contains(port) }?.user
    }
}
