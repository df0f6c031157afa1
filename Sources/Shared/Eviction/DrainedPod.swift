// SPDX-License-Identifier: Apache-2.0
import Core

/// A pod on a node that is being drained.
struct DrainedPod {
    /// The kinds of volumes that no other node waits for.
    private static let localVolumes: Set = ["configMap", "downwardAPI", "emptyDir", "hostPath", "projected", "secret"]

    let object: JSONValue

    var name: String { metadata["name"]?.string ?? "" }
    var namespace: String { metadata["namespace"]?.string ?? "" }
    var uid: JSONValue { metadata["uid"] ?? .null }
    var isTerminating: Bool { metadata["deletionTimestamp"]?.string != .none }

    /// DaemonSets would put their pods back, and static pods belong to kubelet.
    var stays: Bool {
        isOwned(by: "DaemonSet") || metadata["annotations"]?["kubernetes.io/config.mirror"]?.string != .none
    }

    /// The names of its PersistentVolumeClaims, with those that Kubernetes makes for ephemeral volumes.
    var claims: [String] {
        (object["spec"]?["volumes"]?.array ?? []).compactMap { volume in
            if volume["ephemeral"]?.object != nil { return "\(name)-\(volume["name"]?.string ?? "")" }
            return volume["persistentVolumeClaim"]?["claimName"]?.string
        }
    }

    /// Whether the drain waits for it.
    ///
    /// An evicted pod ends before kubelet has unmounted its volumes. One that a finalizer keeps after that has no grace
    /// period left.
    var hasToLeave: Bool {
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

    private var metadata: JSONValue { object["metadata"] ?? [:] }

    private func isOwned(by kind: String) -> Bool {
        metadata["ownerReferences"]?.array?.contains { $0["kind"]?.string == kind } == true
    }
}
