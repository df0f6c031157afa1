// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// Empties nodes through the API that respects PodDisruptionBudgets, for the CLI and for protokube.
package struct PodEviction {
    let get: (String) async throws -> JSONValue
    private let create: (JSONValue, String) async throws -> Void
    /// The seconds that each pod gets; `nil` for its own grace period.
    package var gracePeriod: Int?

    /// - Parameters:
    ///   - get: Returns the document at a path, or `null` if there is none.
    ///   - create: Posts an object to a path.
    package init(
        get: @escaping (String) async throws -> JSONValue,
        create: @escaping (JSONValue, String) async throws -> Void
    ) {
        self.get = get
        self.create = create
    }

    /// The items of a collection; `nil` if this user may not list it.
    func permittedList(_ path: String) async throws -> [JSONValue]? {
        do { return try await get(path)["items"]?.array ?? [] } catch let error as KubeError where error.code == 403 {
            return nil
        }
    }

    /// All pods of a node.
    package func pods(on name: String) async throws -> [JSONValue] {
        try await get("/api/v1/pods?fieldSelector=spec.nodeName%3D\(name)")["items"]?.array ?? []
    }

    /// Asks the pods of a cordoned node to leave; returns why it is not empty yet, or `nil` if it is, or is gone.
    func evict(from name: String, sparingLastReplicas spares: Bool) async throws -> Drain.State? {
        let node = try await get("/api/v1/nodes/\(name)")
        guard node.object != nil else { return nil }
        var (refusals, spared, leaving) = ([String](), [String](), [String]())
        for pod in try await pods(on: name).map(DrainedPod.init) where pod.hasToLeave {
            let subject = "pod \(pod.namespace)/\(pod.name) on \(name)"
            if pod.isSpent, try await evict(pod) == nil { continue }
            if spares, try await isLastReplica(pod) {
                spared.append("\(subject) serves until another of its replicas is ready")
            } else if !pod.isTerminating, let refusal = try await evict(pod) {
                refusals.append("\(subject) cannot be evicted: \(refusal)")
            } else if node.isReady {
                // A kubelet that is down would never confirm that its pods have ended.
                leaving.append("\(subject) is terminating")
            }
        }
        return refusals.first.map(Drain.State.blocked) ?? spared.first.map(Drain.State.waiting)
            ?? leaving.first.map(Drain.State.blocked)
    }

    /// Whether a pod is the only ready one of several replicas, and another node could run the others.
    ///
    /// A drain gathers the replicas on the remaining nodes, so without a budget the next drain would end them all at once.
    private func isLastReplica(_ pod: DrainedPod) async throws -> Bool {
        guard pod.serves, let path = pod.replicasPath else { return false }
        let others = (try await permittedList(path) ?? []).map(DrainedPod.init).filter(pod.isSibling)
        guard !others.isEmpty, !others.contains(where: \.serves) else { return false }
        return try await permittedList("/api/v1/nodes")?.contains { $0.isReady && pod.fits($0) } == true
    }

    /// The paths of the DNS replicas of some nodes if no other node could run them, so that their budget would refuse for ever.
    package func strandedDNS(on names: [String], among nodes: () async throws -> [JSONValue]) async throws -> [String] {
        var replicas: [JSONValue] = []
        for name in names { replicas += try await pods(on: name).filter { DNSPlacement.isReplica($0) && $0.isLivePod } }
        guard !replicas.isEmpty,
            try await !nodes().contains(where: { !names.contains($0.objectName) && DNSPlacement.isSuitable($0) })
        else { return [] }
        return replicas.map { "/api/v1/namespaces/kube-system/pods/\($0.objectName)" }
    }

    /// Asks one pod to leave; returns why the API server has refused, if it has.
    package func evict(pod: JSONValue) async throws -> String? { try await evict(DrainedPod(object: pod)) }

    /// Evicts a pod, or deletes the object of a spent one; returns why the API server has refused, if it has.
    private func evict(_ pod: DrainedPod) async throws -> String? {
        let version = try await get("/version")["gitVersion"]?.string ?? ""
        let isBeta = version.hasPrefix("v1.20.") || version.hasPrefix("v1.21.")
        var eviction: JSONValue = [
            "apiVersion": isBeta ? "policy/v1beta1" : "policy/v1", "kind": "Eviction",
            "metadata": ["name": .string(pod.name), "namespace": .string(pod.namespace)],
        ]
        if let gracePeriod { eviction["deleteOptions"] = ["gracePeriodSeconds": .int(gracePeriod)] }
        if pod.isSpent { eviction["deleteOptions"] = ["gracePeriodSeconds": 0, "preconditions": ["uid": pod.uid]] }
        let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction"
        do {
            try await create(eviction, path)
            return nil
        } catch let error as KubeError {
            return error.code == 404 ? nil : String(error.message.trimmingPrefix("POST \(path): "))
        }
    }
}
