// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// What a control plane that runs ordinary pods keeps for etcd, which is no pod, so that kubelet does not count it.
///
/// The amounts do not follow etcd's requests: kubelet does not start if more is reserved than its machine has, and one
/// core still has to hold the control plane's own pods and the cluster's DNS.
enum ControlPlaneReservation {
    private static let amounts = ["cpu": "100m", "memory": "384Mi"]
    /// The settings by which an operator reserves a resource in another way, which kubelet adds up or compares.
    private static let alternatives = [
        "cpu": (flag: "reserved-cpus", key: "reservedSystemCPUs"),
        "memory": (flag: "reserved-memory", key: "reservedMemory"),
    ]

    /// Adds to kubelet's `systemReserved` the resources of which the spec reserves nothing.
    static func reserve(in config: inout NodeConfig) {
        let flags = config.flags["kubelet"] ?? [:]
        let document: [String: JSONValue] = config.kubeletConfiguration?.object ?? [:]
        func stated(_ flag: String, _ key: String) -> [String: String] {
            guard let text = flags[flag] else { return document[key]?.object?.compactMapValues(\.scalarText) ?? [:] }
            var pairs: [String: String] = [:]
            for pair in text.filter({ $0 != " " }).split(separator: ",") {
                pairs[String(pair.prefix { $0 != "=" })] = String(pair.drop { $0 != "=" }.dropFirst())
            }
            return pairs
        }
        let system = stated("system-reserved", "systemReserved")
        let kube = stated("kube-reserved", "kubeReserved")
        var all = system
        for (resource, other) in alternatives where system[resource] == nil && kube[resource] == nil {
            if flags[other.flag] == nil, !document.keys.contains(other.key) { all[resource] = amounts[resource] }
        }
        if all != system { config.flags["kubelet", default: [:]]["system-reserved"] = FlagValue.map(all).argument }
    }

    /// An etcd cluster with a request for memory, which also gives its unit a weight of its own beside all pods.
    static func protecting(_ etcd: EtcdClusterConfig) -> EtcdClusterConfig {
        var etcd = etcd
        if etcd.memoryBytes == nil { etcd.memoryBytes = 128 << 20 }
        return etcd
    }
}
