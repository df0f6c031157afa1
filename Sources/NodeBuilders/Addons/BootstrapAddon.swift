// SPDX-License-Identifier: Apache-2.0
import Core

/// The permissions with which a machine that has the bootstrap token becomes a node.
///
/// - Source: Kubernetes' documentation, "TLS bootstrapping"; the roles are built into the API server.
/// - Note: protokube creates the Secret with the token, which must not appear in an add-on's objects.
enum BootstrapAddon {
    private static let bootstrappers = "system:bootstrappers"
    private static let requests = "system:certificates.k8s.io:certificatesigningrequests"

    static var objects: [JSONValue] {
        [
            Manifest.clusterRoleBinding(
                "kopslite:create-csrs-for-bootstrapping",
                role: "system:node-bootstrapper",
                subject: Manifest.group(bootstrappers)
            ),
            Manifest.clusterRoleBinding(
                "kopslite:approve-bootstrap-csrs",
                role: "\(requests):nodeclient",
                subject: Manifest.group(bootstrappers)
            ),
            Manifest.clusterRoleBinding(
                "kopslite:approve-renewal-csrs",
                role: "\(requests):selfnodeclient",
                subject: Manifest.group("system:nodes")
            ),
            // Lets the API server access kubelet for logs, exec and port forwarding.
            Manifest.clusterRoleBinding(
                "kopslite:kubelet-api",
                role: "system:kubelet-api-admin",
                subject: Manifest.user(APIServerBuilder.kubeletClientName)
            ),
        ]
    }
}
