// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import ClusterState
import Core
import Foundation
import KubeAPI
import Machines
import StateStore

/// Finds the LoadBalancers and claims that nothing serves.
struct UnservedObjects {
    /// How long something that is there to serve an object may take, in seconds.
    private static let patience: TimeInterval = 300

    let cluster: ResolvedCluster
    let api: any KubernetesAPI
    let generation: Generation?
    /// Like the pods, `nil` if they could not be read.
    var nodes: [JSONValue]? = []
    let pods: [JSONValue]?
    let now: Date

    func warnings() async throws -> [ValidationReport.Problem] {
        var warnings = try await UncheckedParts.warnings("the Services", of: cluster.name, loadBalancers)
        warnings += try await UncheckedParts.warnings("the PersistentVolumeClaims", of: cluster.name, claims)
        guard let nodes else { return warnings }
        let volumes = LostVolumes(cluster: cluster.name, api: api, nodes: nodes, pods: pods ?? [])
        return try await warnings + UncheckedParts.warnings("the PersistentVolumes", of: cluster.name, volumes.warnings)
    }

    private func provider(of capability: Capability) -> String? {
        Catalogue.standard.provider(of: capability, in: cluster) { name in
            cluster.canReturnToKops
                || generation?.manifest.objects[AddonIndex.objectName(of: Addon.Origin.catalogue.key(of: name))] != nil
        }
    }

    private func remedy(_ capability: Capability) -> String {
        "set " + Catalogue.standard.fields(for: capability, in: cluster).joined(separator: " or ")
    }

    private func isOverdue(_ object: JSONValue) -> Bool {
        let created = object["metadata"]?["creationTimestamp"]?.string.flatMap { try? Date($0, strategy: .iso8601) }
        return now.timeIntervalSince(created ?? .distantPast) >= Self.patience
    }

    /// One line for all objects with the same trouble.
    private func warning(
        _ kind: String,
        _ objects: [JSONValue],
        _ message: @autoclosure () -> String
    ) -> [ValidationReport.Problem] {
        let names = objects.map { "\($0["metadata"]?["namespace"]?.string ?? "")/\($0.objectName)" }
        return names.isEmpty ? [] : [.init(kind: kind, name: TrafficCheck.listing(names), message: message())]
    }

    private func loadBalancers() async throws -> [ValidationReport.Problem] {
        let all = try await api.items(at: "/api/v1/services").filter { $0["spec"]?["type"] == "LoadBalancer" }
        let waiting = all.filter { $0.member(at: "status.loadBalancer.ingress")?.array?.isEmpty != false }
        guard !waiting.isEmpty else { return [] }
        let isServed = waiting.count < all.count || provider(of: .loadBalancers) != nil
        let isOrphan = { (service: JSONValue) in !isServed && service.member(at: "spec.loadBalancerClass") == nil }
        let refused = Dictionary(grouping: waiting) { service in
            let conditions = service["status"]?["conditions"]?.array ?? []
            return conditions.first { $0["type"]?.string == ListeningPorts.serviceCondition }?["message"]?.string ?? ""
        }
        let explained = refused.filter { !$0.key.isEmpty }.sorted { $0.key < $1.key }
        return explained.flatMap { warning("Service", $0.value, "gets no address, since \($0.key)") }
            + warning(
                "Service",
                (refused[""] ?? []).filter(isOrphan),
                "has no address, and no add-on of the cluster serves LoadBalancers; \(remedy(.loadBalancers))"
            )
            + warning(
                "Service",
                (refused[""] ?? []).filter { !isOrphan($0) && isOverdue($0) },
                "has got no address; its controller may be missing or have none left, so see kubectl describe service"
            )
    }

    private func claims() async throws -> [ValidationReport.Problem] {
        let waiting = try await api.items(at: "/api/v1/persistentvolumeclaims").filter {
            $0["status"]?["phase"] == "Pending"
        }
        guard !waiting.isEmpty else { return [] }
        let classes = try await api.items(at: StorageClasses.collection).map(\.objectName)
        let isOrphan = { (claim: JSONValue) in !classes.contains(claim["spec"]?["storageClassName"]?.string ?? "") }
        let choice = classes.isEmpty ? [] : ["name one of \(classes.joined(separator: ", "))"]
        let remedies = choice + (provider(of: .claims) == nil || classes.isEmpty ? [remedy(.claims)] : [])
        // A claim that waits for its first pod has not been passed to a provisioner yet.
        let unanswered = waiting.filter {
            !isOrphan($0) && isOverdue($0) && $0.annotation("volume.beta.kubernetes.io/storage-provisioner") != nil
        }
        return warning(
            "PersistentVolumeClaim",
            waiting.filter(isOrphan),
            "gets no volume, since it has no StorageClass that exists; \(remedies.joined(separator: ", or "))"
        )
            + warning(
                "PersistentVolumeClaim",
                unanswered,
                "has got no volume from the provisioner of its class; "
                    + (provider(of: .claims) == nil ? remedy(.claims) : "see kubectl describe pvc")
            )
    }
}
