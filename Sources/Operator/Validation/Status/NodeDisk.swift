// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI
import NodeAPI

/// The room on the file system of a node's kubelet, in bytes.
///
/// - Source: `node.fs` of kubelet's Summary API, which is also what its evictions for `nodefs` go by.
package struct NodeDisk: Sendable, Equatable {
    /// How many kubelets are asked, at most.
    private static let limit = 32

    package let free, size: Int

    /// Asks kubelets, first those under pressure and the control planes'; one that does not tell has no entry.
    static func all(in observation: ClusterObservation, through api: any KubernetesAPI) async -> [String: NodeDisk] {
        func rank(_ node: JSONValue) -> (Int, String) {
            let needsCare = node.trueCondition("DiskPressure") != nil || node.isCordoned || !node.isWorking
            return (needsCare ? 0 : node.isControlPlane ? 1 : 2, node.objectName)
        }
        let alive = (observation.nodes ?? []).filter { ObservedNode($0, in: observation).isAlive }
        let api = api.limitingReads(to: observation.patience)
        return await withTaskGroup(of: (String, NodeDisk?).self) { group in
            for (_, name) in alive.map(rank).sorted(by: <).prefix(limit) {
                group.addTask { (name, await forHint { try await read(name, through: api) }) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private static func read(_ node: String, through api: any KubernetesAPI) async throws -> NodeDisk? {
        let found = try await api.get("/api/v1/nodes/\(node)/proxy/stats/summary").member(at: "node.fs")
        guard let free = found?["availableBytes"]?.wholeNumber, let size = found?["capacityBytes"]?.wholeNumber,
            size > 0, (0...size).contains(free)
        else { return nil }
        return NodeDisk(free: free, size: size)
    }
}
