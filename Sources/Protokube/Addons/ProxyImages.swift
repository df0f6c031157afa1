import Addons
import Core
import KubeAPI
// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeProtocols

/// The images of kube-proxy's DaemonSets, one for each architecture, and whether the nodes have them.
struct ProxyImages: Codable, Sendable, Equatable {
    /// kubelet lists only that many, beginning with the largest.
    private static let listed = 50

    private let names: [String]

    init(in objects: [JSONValue]) {
        names = objects.compactMap { $0.member(at: "spec.template.spec.containers")?.array?.first?["image"]?.string }
    }

    /// Whether the pods can change to these images, or have to, because a new node lacks the former ones.
    func canReplace(_ former: ProxyImages, in cluster: any TrialCluster) async throws -> Bool {
        guard !former.names.isEmpty, !Set(names).isSubset(of: former.names) else { return true }
        let nodes = try await cluster.items(
            at: "/api/v1/nodes?timeoutSeconds=30",
            fields: [
                "status": [
                    "images": ["names": .all], "conditions": ["type": .all, "status": .all],
                    "nodeInfo": ["kubeletVersion": .all],
                ]
            ]
        )
        if nodes.contains(where: { are(on: $0) == true && former.are(on: $0) == false }) { return true }
        return nodes.allSatisfy { node in
            let isReady = node["status"]?["conditions"]?.array?.contains(["type": "Ready", "status": "True"]) == true
            let release = node.member(at: "status.nodeInfo.kubeletVersion")?.string ?? ""
            // The image comes with kubelet at the latest.
            return !isReady || are(on: node) ?? names.contains { $0.hasSuffix(":\(release)") }
        }
    }

    /// Whether a node has one of them; `nil` if its list may have left it out.
    private func are(on node: JSONValue) -> Bool? {
        let images = node["status"]?["images"]?.array ?? []
        let found = images.flatMap { $0["names"]?.array ?? [] }.compactMap(\.string)
        if names.map({ ImageName($0).text }).contains(where: found.contains) { return true }
        return images.count < Self.listed ? false : nil
    }
}
