// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI

/// The change of an add-on's workload to another kind, such as from a Deployment to a DaemonSet.
///
/// No controller rolls from one to the other. So the former stays until the pods of its successor are ready, and until
/// then no Service takes the traffic policy `Local`, with which a node without a pod would drop its requests.
struct Succession {
    private static let kinds = ["DaemonSet", "Deployment"]

    let cluster: any AddonCluster

    /// Whether two objects are one workload in different kinds.
    static func links(_ former: ObjectReference, to next: ObjectReference) -> Bool {
        former.name == next.name && former.namespace == next.namespace && former.kind != next.kind
            && kinds.contains(former.kind) && kinds.contains(next.kind)
    }

    /// Why a workload that an add-on has dropped has to stay; `nil` if none has to.
    func obstacle(to addon: Addon, after recorded: [ObjectReference]) async throws -> String? {
        let declared = addon.references
        for former in recorded where !declared.contains(former) {
            guard let index = addon.objects.firstIndex(where: { Self.succeeds(former, $0) }),
                let live = try await cluster.find(former),
                // A successor could not start beside the pod that has its ports.
                !(Self.usesHostPorts(live) && Self.usesHostPorts(addon.objects[index]))
            else { continue }
            let next = try ObjectReference(addon.objects[index])
            if let problem = try await problem(of: next) { return "\(former) stays, since \(next) \(problem)" }
        }
        return nil
    }

    /// The objects as they are applied while there is an obstacle.
    func holdingPolicies(of objects: [JSONValue]) async throws -> [JSONValue] {
        var held = objects
        for (index, object) in objects.enumerated() where object.isLocalService {
            if try await cluster.find(ObjectReference(object))?.isLocalService != true {
                held[index] = object.withoutPolicy
            }
        }
        return held
    }

    private static func succeeds(_ former: ObjectReference, _ object: JSONValue) -> Bool {
        (try? ObjectReference(object)).map { links(former, to: $0) } == true
    }

    private static func usesHostPorts(_ workload: JSONValue) -> Bool {
        let pod: JSONValue = workload.member(at: "spec.template.spec") ?? [:]
        let ports = (pod["containers"]?.array ?? []).flatMap { $0["ports"]?.array ?? [] }
        return pod["hostNetwork"] == .bool(true) || ports.contains { $0["hostPort"]?.wholeNumber != nil }
    }

    /// A DaemonSet's status also counts the pods of nodes that are down, which serve nobody either way.
    private func problem(of workload: ObjectReference) async throws -> String? {
        guard let live = try await cluster.find(workload) else { return "is about to be created" }
        let problem = ObjectHealth.problem(of: live)
        guard workload.kind == "DaemonSet" else { return problem }
        let labels = (live.member(at: "spec.selector.matchLabels")?.object ?? [:]).map { "\($0)=\($1.string ?? "")" }
        let selectors = ["labelSelector": labels.sorted().joined(separator: ",")]
        let rule = PruneRule(
            group: "",
            kind: "Pod",
            namespaces: [workload.namespace ?? "default"],
            selectors: selectors
        )
        let pods = try await cluster.objects(matching: rule).filter { pod in
            let owners: [JSONValue] = pod["metadata"]?["ownerReferences"]?.array ?? []
            return pod.isLivePod && owners.contains { $0["kind"] == "DaemonSet" && $0["name"]?.string == workload.name }
        }
        let wanted = live.member(at: "status.desiredNumberScheduled")?.wholeNumber ?? 0
        guard wanted > 0, pods.count >= wanted, pods.contains(where: \.isReady) else {
            return problem ?? "has no ready pod"
        }
        let nodes = try await cluster.objects(
            matching: PruneRule(group: "", kind: "Node", namespaces: [], selectors: [:])
        )
        let down = nodes.filter { !$0.isReady }.map(\.objectName)
        return pods.first { !$0.isReady && !down.contains($0.podNode ?? "") }.map { pod in
            "has the pod \(pod.objectName), which is not ready"
        }
    }
}

extension JSONValue {
    var isLocalService: Bool { self["kind"] == "Service" && self["spec"]?["externalTrafficPolicy"] == "Local" }

    var withoutPolicy: JSONValue {
        var service = self
        service["spec"]?["externalTrafficPolicy"] = .none
        return service
    }
}
