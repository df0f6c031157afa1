// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import NodeAPI

/// A PersistentVolumeClaim of a cluster.
package struct ClaimName: Sendable, CustomStringConvertible {
    let namespace: String
    let name: String
    package let cluster: String

    /// Throws unless Kubernetes allows these names.
    package init(_ name: String, in namespace: String, of cluster: String) throws {
        guard DNSName.isLabel(namespace), DNSName.isSubdomain(name) else {
            throw CommandFailure(
                "no claim can be called \"\(name)\" in a namespace \"\(namespace)\"",
                remedy: "see kubectl get pvc --all-namespaces"
            )
        }
        (self.namespace, self.name, self.cluster) = (namespace, name, cluster)
    }

    /// Reads `NAMESPACE/NAME`, as the API has given it.
    package init?(qualified: String, of cluster: String) {
        let parts = qualified.split(separator: "/").map(String.init)
        guard parts.count == 2 else { return nil }
        (namespace, name, self.cluster) = (parts[0], parts[1], cluster)
    }

    package var description: String { "\(namespace)/\(name)" }

    var path: String { "/api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(name)" }

    /// The name of whatever a move of it makes, which is short enough for objects and directories.
    var moveName: String { "kopslite-move-" + Array(description.utf8).sha256.prefix(16) }

    /// The command that shows a move of it.
    package func moveCommand(to machine: String = "MACHINE") -> String {
        "kopslite toolbox move-claim \(name) --namespace \(namespace) --to \(machine) --name \(cluster)"
    }
}
