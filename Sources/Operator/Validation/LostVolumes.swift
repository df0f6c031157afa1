// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI
import Machines
import NodeAPI

/// Finds claims whose volume was a directory on a machine that is gone, or that no longer has it.
///
/// A backup of etcd brings back the claim, but not the data, and its pods then never start.
struct LostVolumes {
    let cluster: String
    let api: any KubernetesAPI
    let nodes: [JSONValue]
    let pods: [JSONValue]

    func warnings() async throws -> [ValidationReport.Problem] {
        let all = try await api.items(at: "/api/v1/persistentvolumes")
        return try await all.compactMap(unfinishedMove)
            + losses(among: all.filter { $0["status"]?["phase"] == "Bound" && Self.path(of: $0) != nil })
    }

    private func unfinishedMove(of volume: JSONValue) -> ValidationReport.Problem? {
        let name = ["namespace", "name"].map { volume.member(at: "spec.claimRef.\($0)")?.string ?? "" }
        guard PinnedVolume(volume)?.isClosed == true,
            let claim = ClaimName(qualified: name.joined(separator: "/"), of: cluster)
        else { return nil }
        let message =
            "it is being moved, so no pod can start on it; if that was interrupted, repeat \(claim.moveCommand())"
        return .init(kind: "PersistentVolumeClaim", name: "\(claim)", message: message)
    }

    private func losses(among volumes: [JSONValue]) async throws -> [ValidationReport.Problem] {
        guard !volumes.isEmpty else { return [] }
        let hostnames = Set(nodes.map { $0["metadata"]?["labels"]?["kubernetes.io/hostname"]?.string ?? $0.objectName })
        let complaints = try await failedMounts()
        return volumes.compactMap { volume in
            let hosts = Self.hosts(of: volume)
            let place = "\(Self.path(of: volume) ?? "") on \(hosts.first ?? "its node")"
            if !hosts.isEmpty, hostnames.isDisjoint(with: hosts) {
                return warning(about: volume, "is in \(place), which is no longer a node", "bring that node back")
            }
            let isMissing = complaints.contains { message in
                message.contains("\"\(volume.objectName)\"")
                    && ["does not exist", "is not a directory"].contains { message.contains($0) }
            }
            return isMissing
                ? warning(about: volume, "was in \(place), which no longer exists", "put the data back there") : nil
        }
    }

    /// What kubelets say about the volumes of pods that still wait.
    private func failedMounts() async throws -> [String] {
        func name(_ object: JSONValue?) -> [String?] { [object?["namespace"]?.string, object?["name"]?.string] }
        let waiting = Set(pods.filter { $0.isLivePod && !$0.isReady }.map { name($0["metadata"]) })
        guard !waiting.isEmpty else { return [] }
        return try await api.items(at: "/api/v1/events?fieldSelector=reason%3DFailedMount")
            .filter { waiting.contains(name($0["involvedObject"])) }.compactMap { $0["message"]?.string }
    }

    private func warning(about volume: JSONValue, _ fate: String, _ remedy: String) -> ValidationReport.Problem {
        let namespace = volume.member(at: "spec.claimRef.namespace")?.string ?? ""
        let claim = volume.member(at: "spec.claimRef.name")?.string ?? ""
        let message =
            "its data \(fate), so its pods cannot start; \(remedy), or give the data up: run kubectl delete pvc"
            + " \(claim) --namespace \(namespace) --wait=false, delete its pods, and apply the claim again"
        return .init(kind: "PersistentVolumeClaim", name: "\(namespace)/\(claim)", message: message)
    }

    private static func path(of volume: JSONValue) -> String? {
        (volume.member(at: "spec.local.path") ?? volume.member(at: "spec.hostPath.path"))?.string
    }

    private static func hosts(of volume: JSONValue) -> [String] {
        let terms = volume.member(at: "spec.nodeAffinity.required.nodeSelectorTerms")?.array ?? []
        let demands: [JSONValue] = terms.flatMap { $0["matchExpressions"]?.array ?? [] }
        let named = demands.filter { $0["key"]?.string == "kubernetes.io/hostname" && $0["operator"]?.string == "In" }
        let values: [JSONValue] = named.flatMap { $0["values"]?.array ?? [] }
        return values.compactMap(\.string)
    }
}
