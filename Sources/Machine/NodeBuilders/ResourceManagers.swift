// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// The settings by which kubelet has placed the running containers, so that changing one costs a drain.
///
/// - Source: Kubernetes `pkg/kubelet/cm`; the CPU and memory managers do not start on a checkpoint of other settings.
struct ResourceManagers {
    private static let table: [(flag: String, key: String, standard: String)] = [
        ("cgroup-root", "cgroupRoot", "/"),
        ("cgroups-per-qos", "cgroupsPerQOS", "true"),
        ("cpu-manager-policy", "cpuManagerPolicy", "none"),
        ("cpu-manager-policy-options", "cpuManagerPolicyOptions", ""),
        ("memory-manager-policy", "memoryManagerPolicy", "None"),
        ("reserved-cpus", "reservedSystemCPUs", ""),
        ("reserved-memory", "reservedMemory", ""),
        ("topology-manager-policy", "topologyManagerPolicy", "none"),
        ("topology-manager-policy-options", "topologyManagerPolicyOptions", ""),
        ("topology-manager-scope", "topologyManagerScope", "container"),
    ]
    private static let reservations = ["kube-reserved": "kubeReserved", "system-reserved": "systemReserved"]
    /// Has the digest of the settings that kubelet has last been started with.
    private static let stamp = "/var/lib/kubelet/kopslite-managers"

    /// Those that differ from kubelet's defaults, by their keys in its configuration.
    private(set) var settings: [String: [String]] = [:]

    init(_ config: NodeConfig) {
        func parts(_ flag: String, _ key: String) -> [String] {
            let text = config.flags["kubelet"]?[flag] ?? Self.argument(config.kubeletConfiguration?[key] ?? "")
            return text.filter { $0 != " " }.split(separator: ",").map(String.init).sorted()
        }
        for row in Self.table { settings[row.key] = parts(row.flag, row.key).filter { $0 != row.standard } }
        let managed = ["cpu", "memory"].filter { settings["\($0)ManagerPolicy"] != [] }
        for (flag, key) in Self.reservations {
            settings[key] = parts(flag, key).filter { managed.contains(String($0.prefix { $0 != "=" })) }
        }
        settings = settings.filter { !$1.isEmpty }
    }

    private static func argument(_ value: JSONValue) -> String {
        let members = value.object?.sorted { $0.key < $1.key }.map { "\($0)=\(argument($1))" }
        let elements = value.array?.map { argument($0).replacing(",", with: ":") }
        return (members ?? elements)?.joined(separator: ",") ?? value.scalarText ?? ""
    }

    /// The first setting that differs; `nil` if none does.
    func difference(from other: Self) -> String? {
        Set(settings.keys).union(other.settings.keys).filter { settings[$0] != other.settings[$0] }.min()
    }

    /// The line of kubelet's unit that deletes the checkpoints of other settings, at a time when no kubelet writes them.
    var clearing: String {
        let lines = settings.map { "\($0)=\($1.joined(separator: ","))" }.sorted()
        let digest = lines.joined(separator: "\n").utf8.sha256.prefix(16)
        let removal = "rm -f \(NodePaths.managerCheckpoints.joined(separator: " "))"
        return "ExecStartPre=-sh -c 'grep -qsvx \(digest) \(Self.stamp) && \(removal); echo \(digest) > \(Self.stamp)'"
    }
}
