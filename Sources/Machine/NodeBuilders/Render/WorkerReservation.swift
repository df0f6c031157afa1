// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// The memory that a worker keeps from its pods, for the system, kubelet and the runtime.
///
/// The machine chooses the amount, since only it knows its size. Coarse steps keep kubelet from being restarted whenever
/// that size varies a little.
enum WorkerReservation {
    private static let steps: [(upToGiB: Int, mebibytes: Int)] = [(1, 128), (3, 256), (8, 512), (32, 1024)]
    /// The settings by which an operator decides about it; kubelet may enforce the amount as the limit of that cgroup.
    private static let decisions = [
        "system-reserved": "systemReserved", "system-reserved-cgroup": "systemReservedCgroup",
        "reserved-memory": "reservedMemory",
    ]

    /// The value of `--system-reserved`; `nil` if the machine gets no default.
    static func flag(for config: NodeConfig, memoryGiB: Int?) -> String? {
        let flags = config.flags["kubelet"] ?? [:]
        let document: [String: JSONValue] = config.kubeletConfiguration?.object ?? [:]
        guard config.reservesMemory == true, config.role == .node,
            !decisions.contains(where: { flags[$0.key] != nil || document.keys.contains($0.value) }),
            flags["kube-reserved"]?.contains("memory") != true,
            document["kubeReserved"]?.object?.keys.contains("memory") != true
        else { return nil }
        return "memory=\(steps.first { (memoryGiB ?? 0) <= $0.upToGiB }?.mebibytes ?? 2048)Mi"
    }
}
