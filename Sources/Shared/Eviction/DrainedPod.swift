// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// A pod on a node that is being drained.
package struct DrainedPod {
    /// The kinds of volumes that no other node waits for.
    private static let localVolumes: Set = ["configMap", "downwardAPI", "emptyDir", "hostPath", "projected", "secret"]

    let object: JSONValue

    package init(object: JSONValue) { self.object = object }

    package var name: String { metadata["name"]?.string ?? "" }
    package var namespace: String { metadata["namespace"]?.string ?? "" }
    var uid: JSONValue { metadata["uid"] ?? .null }
    var isTerminating: Bool { metadata["deletionTimestamp"]?.string != .none }

    /// DaemonSets would put their pods back, and static pods belong to kubelet.
    var stays: Bool {
        isOwned(by: "DaemonSet") || metadata["annotations"]?["kubernetes.io/config.mirror"]?.string != .none
    }

    /// The names of its PersistentVolumeClaims, with those that Kubernetes makes for ephemeral volumes.
    package var claims: [String] {
        (object["spec"]?["volumes"]?.array ?? []).compactMap { volume in
            if volume["ephemeral"]?.object != nil { return "\(name)-\(volume["name"]?.string ?? "")" }
            return volume["persistentVolumeClaim"]?["claimName"]?.string
        }
    }

    /// Whether the drain waits for it.
    ///
    /// An evicted pod ends before kubelet has unmounted its volumes. One that a finalizer keeps after that has no grace
    /// period left.
    package var hasToLeave: Bool {
        guard !stays else { return false }
        if isTerminating { return metadata["deletionGracePeriodSeconds"] != 0 }
        return !["Succeeded", "Failed"].contains(object["status"]?["phase"]?.string)
    }

    /// Whether nothing is left of it but its object, which older kubelets take up to a minute to delete.
    ///
    /// Only a ReplicaSet's pod counts, since others may have a successor that relies on kubelet's word.
    var isSpent: Bool {
        let containers = ["initContainerStatuses", "containerStatuses"].flatMap { object["status"]?[$0]?.array ?? [] }
        let volumes = (object["spec"]?["volumes"]?.array ?? []).map { ($0.object ?? [:]).keys }
        return isTerminating && isOwned(by: "ReplicaSet") && !containers.isEmpty
            && containers.allSatisfy { $0["state"]?["running"]?.object == nil }
            && volumes.allSatisfy { $0.contains(where: Self.localVolumes.contains) }
    }

    /// Whether nothing would start a successor.
    package var hasNoController: Bool { metadata["ownerReferences"]?.array?.isEmpty != false }

    /// Whether its Services send it requests.
    var serves: Bool { object.isReady && !isTerminating }

    /// The path of a list with all its replicas; `nil` unless it belongs to a ReplicaSet or a StatefulSet.
    var replicasPath: String? {
        guard isOwned(by: "ReplicaSet") || isOwned(by: "StatefulSet"), controller != nil else { return nil }
        let hash = metadata["labels"]?["pod-template-hash"]?.string
        let query = hash.map { "?labelSelector=pod-template-hash%3D\($0)" } ?? ""
        return "/api/v1/namespaces/\(namespace)/pods\(query)"
    }

    /// Whether another pod has the same controller, and has not ended long ago.
    func isSibling(_ other: Self) -> Bool {
        other.name != name && other.controller == controller && (other.isTerminating || other.object.isLivePod)
    }

    /// Whether the scheduler may put such a pod on a node, as far as cordons, labels and taints decide that.
    package func fits(_ node: JSONValue) -> Bool { NodeChoice(of: object).admits(node) }

    private var controller: String? {
        metadata["ownerReferences"]?.array?.first { $0["controller"] == .bool(true) }?["uid"]?.string
    }

    private var metadata: JSONValue { object["metadata"] ?? [:] }

    private func isOwned(by kind: String) -> Bool {
        metadata["ownerReferences"]?.array?.contains { $0["kind"]?.string == kind } == true
    }
}
