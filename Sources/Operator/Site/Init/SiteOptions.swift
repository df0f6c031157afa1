// SPDX-License-Identifier: Apache-2.0
package import Update

/// What an operator has chosen for the machine that becomes a whole cluster.
package struct SiteOptions {
    /// The fields that ``hasAddons`` stands for; only the last cannot be set in a running cluster.
    package static let addonFields = [
        "localPathProvisioner.enabled=true", "nodeLoadBalancer.enabled=true", "traefik.enabled=true",
        "metricsServer.enabled=true", "kubeAPIServer.securePort=6443",
    ]

    /// Each is `nil` for the default.
    package var clusterName, address, machine: String?
    /// By etcd cluster.
    package var etcdVolumes: [String: String] = [:]
    /// The codes of the host's findings that stop nothing.
    package var ignored: [String] = []
    package var hasAddons = false
    package var update = UpdateOptions()

    package init() {}
}
