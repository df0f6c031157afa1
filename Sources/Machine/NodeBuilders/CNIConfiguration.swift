// SPDX-License-Identifier: Apache-2.0
package import Core
package import NodeTasks
package import SystemPackage

/// What the container runtime reads to connect a node's pods to its bridge; a node is not ready without it.
///
/// - Source: the CNI plugins `bridge`, `host-local` and `portmap`, v1.1.1.
package enum CNIConfiguration {
    package static let bridge = "cni0"
    /// host-local's leases: a file for each address, which starts with the ID of the pod's sandbox.
    package static let leases: FilePath = "/var/lib/cni/networks/kopslite"
    package static let path = NodePaths.cniConfiguration.appending("10-kopslite.conflist")
    /// The plugin that isolates a new pod, and the folder that it shares with `nodeup network`.
    package static let policyPlugin = "kopslite-policies"
    package static let policyFolder: FilePath = "/run/kopslite/policies"

    /// The file for a node whose pods have these addresses.
    package static func file(for podCIDR: IPv4CIDR, mtu: Int? = nil, enforcesPolicies: Bool = false) throws -> FileTask
    {
        let addresses: JSONValue = [
            "type": "host-local", "ranges": [[["subnet": .string("\(podCIDR)")]]], "routes": [["dst": "0.0.0.0/0"]],
        ]
        var bridge: JSONValue = [
            "type": "bridge", "bridge": .string(Self.bridge), "isGateway": true, "hairpinMode": true, "ipam": addresses,
        ]
        if let mtu { bridge["mtu"] = .int(mtu) }
        let ports: JSONValue = ["type": "portmap", "capabilities": ["portMappings": true]]
        let plugins = [bridge, ports] + (enforcesPolicies ? [["type": .string(policyPlugin)]] : [])
        let document: JSONValue = ["cniVersion": "0.4.0", "name": "kopslite", "plugins": .array(plugins)]
        return FileTask(path, content: .bytes(try document.encoded()), attributes: Attributes(mode: 0o600))
    }
}
