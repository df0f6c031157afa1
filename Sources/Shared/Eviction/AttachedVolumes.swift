// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

/// The volumes that evicted pods have left on a node.
///
/// If the machine goes before kubelet has reported them unmounted, the controller manager waits six minutes for that.
struct AttachedVolumes {
    let eviction: PodEviction

    /// The names that a Node has for its volumes, such as `kubernetes.io/csi/DRIVER^HANDLE`.
    static func reported(by node: JSONValue) -> Set<String> {
        let mounted = (node["status"]?["volumesInUse"]?.array ?? []).compactMap(\.string)
        return Set(mounted + (node["status"]?["volumesAttached"]?.array ?? []).compactMap { $0["name"]?.string })
    }

    /// The names of the PersistentVolumes where they are known, and otherwise the Node's names.
    ///
    /// A Node stops listing a volume when its detachment begins, and its VolumeAttachment stays until that has ended.
    func names(on name: String, _ node: JSONValue, _ record: DrainRecord) async throws -> [String] {
        let reported = Self.reported(by: node)
        guard record.hadVolumes || !reported.isEmpty else { return [] }
        let kept = try await volumesOfStayingPods(on: name)
        let attachments = try await eviction.permittedList("/apis/storage.k8s.io/v1/volumeattachments") ?? []
        let attached = attachments.filter { $0["spec"]?["nodeName"]?.string == name }
            .compactMap { $0["spec"]?["source"]?["persistentVolumeName"]?.string }
            .filter { volume in !kept.contains { $0.objectName == volume } }
        guard attached.isEmpty else { return attached.sorted() }
        let handles = kept.compactMap { $0["spec"]?["csi"]?["volumeHandle"]?.string }
        return reported.filter { volume in !handles.contains { volume.hasSuffix("^\($0)") } }.sorted()
    }

    /// Those of DaemonSets' pods, which no drain detaches.
    private func volumesOfStayingPods(on name: String) async throws -> [JSONValue] {
        var volumes: [JSONValue] = []
        for pod in try await eviction.pods(on: name).map(DrainedPod.init) where pod.stays {
            for claim in pod.claims {
                let found = try await eviction.get(
                    "/api/v1/namespaces/\(pod.namespace)/persistentvolumeclaims/\(claim)"
                )
                guard let volume = found["spec"]?["volumeName"]?.string else { continue }
                volumes.append(try await eviction.get("/api/v1/persistentvolumes/\(volume)"))
            }
        }
        return volumes
    }
}
