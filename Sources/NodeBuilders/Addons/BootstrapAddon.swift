// SPDX-License-Identifier: Apache-2.0
import Core

/// The permissions with which a node gets client certificates, but only for its own name.
///
/// - Source: Kubernetes' documentation, "TLS bootstrapping"; the roles are built into the API server.
enum BootstrapAddon {
    private static let requests = "system:certificates.k8s.io:certificatesigningrequests"

    static var objects: [JSONValue] {
        [
            // Bound to nobody, which revokes the token that the workers of older releases share.
            Manifest.clusterRoleBinding(
                "kopslite:create-csrs-for-bootstrapping",
                role: "system:node-bootstrapper",
                subject: nil
            ),
            Manifest.clusterRoleBinding(
                "kopslite:approve-bootstrap-csrs",
                role: "\(requests):nodeclient",
                subject: nil
            ),
            Manifest.clusterRoleBinding(
                "kopslite:approve-renewal-csrs",
                role: "\(requests):selfnodeclient",
                subject: Manifest.group("system:nodes")
            ),
            // Lets a machine see whether another has tried new kubelet settings; from 1.32 on it only sees itself.
            Manifest.clusterRole("kopslite:list-nodes", rules: [Manifest.rule(["nodes"], ["list"])]),
            Manifest.clusterRoleBinding(
                "kopslite:list-nodes",
                role: "kopslite:list-nodes",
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
