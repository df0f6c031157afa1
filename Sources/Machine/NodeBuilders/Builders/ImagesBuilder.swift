// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks

/// Container images from archives; an image without an asset is pulled from its registry when a pod needs it.
struct ImagesBuilder: NodeBuilder {
    /// In the order in which a machine needs them: the API server first, then what makes the node ready.
    private static let controlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    private static let everywhere = ["kube-proxy", "kube-dns"]

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let assets = context.config.assets
        let named = (context.isControlPlane ? Self.controlPlane : []) + Self.everywhere
        // A worker's first pods need the operator's images as soon as kube-proxy needs its own.
        return [(lane: "preloads", names: Self.preloads(context)), (lane: "images", names: named)].flatMap {
            lane,
            names in
            names.compactMap { name in assets[name].map { Declare.image(name, $0, lane: lane, in: context) } }
        }
    }

    /// The sandbox image, and those that the operator wants to have on the machine before any pod needs them.
    static func preloads(_ context: NodeContext) -> [String] {
        let own = ["pause"] + controlPlane + everywhere
        return ["pause"] + context.config.assets.filter { $1.image != nil && !own.contains($0) }.keys.sorted()
    }

    /// The image tasks that a pod's manifest has to wait for: without the image kubelet would try a registry, and after
    /// a failure wait for at least 10 s.
    static func imports(_ names: [String], in context: NodeContext) -> [TaskID] {
        names.filter { context.config.assets[$0] != nil }.map { .image($0) }
    }
}
