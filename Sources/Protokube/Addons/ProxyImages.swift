// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import KubeAPI
import NodeAPI
import NodeOS

/// The images that kube-proxy changes to, one for each architecture, and whether the nodes have them.
struct ProxyImages: Codable, Sendable, Equatable {
    /// kubelet lists only that many, beginning with the largest.
    private static let listed = 50

    let names: [String]

    /// `nil` if the DaemonSets keep their images, or get one from a patch, which no machine fetches beforehand.
    init?(in objects: [JSONValue], after former: [JSONValue], of config: NodeConfig) {
        func images(in objects: [JSONValue]) -> [String] {
            objects.flatMap { $0.member(at: "spec.template.spec.containers")?.array ?? [] }.compactMap {
                $0["image"]?.string
            }
        }
        let own = config.ofNewMachines
        names = images(in: objects)
        guard let given = own.images?["kube-proxy"] ?? own.assets["kube-proxy"]?.image, names.contains(given),
            !former.isEmpty, !images(in: former).contains(given)
        else { return nil }
    }

    /// Whether every ready node has one of them, or one that has cannot start the former pod, as when it is new.
    func areDue(in cluster: any TrialCluster) async throws -> Bool {
        let status: FieldMask = [
            "images": ["names": .all], "conditions": ["type": .all, "status": .all],
            "nodeInfo": ["kubeletVersion": .all],
        ]
        let nodes = try await cluster.items(
            at: "/api/v1/nodes?timeoutSeconds=30",
            fields: ["metadata": ["name": .all], "status": status]
        )
        let ready = nodes.filter {
            $0["status"]?["conditions"]?.array?.contains(["type": "Ready", "status": "True"]) == true
        }
        if ready.allSatisfy(are) { return true }
        let equipped = Set(nodes.filter(are).compactMap { $0["metadata"]?["name"]?.string })
        return try await cluster.items(
            at: "/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-proxy",
            fields: ["spec": ["nodeName": .all], "status": ["containerStatuses": ["state": .all]]]
        ).contains { pod in
            let state = pod["status"]?["containerStatuses"]?.array?.first
            return equipped.contains(pod["spec"]?["nodeName"]?.string ?? "")
                && state?.member(at: "state.waiting.reason")?.string?.contains("Image") == true
        }
    }

    private func are(on node: JSONValue) -> Bool {
        let images = node["status"]?["images"]?.array ?? []
        let found = images.flatMap { $0["names"]?.array ?? [] }.compactMap(\.string)
        if names.map({ ImageName($0).text }).contains(where: found.contains) { return true }
        // A full list may have left it out. It comes with kubelet at the latest.
        let release = node.member(at: "status.nodeInfo.kubeletVersion")?.string ?? ""
        return images.count >= Self.listed && names.contains { $0.hasSuffix(":\(release)") }
    }
}
