// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI

/// The namespace that holds everything that one run of `validate cluster --deep` creates.
struct ProbeNamespace: Sendable {
    static let label = TrafficOptions.namespaceLabel
    static let prefix = "kopslite-validate-"

    let api: any KubernetesAPI
    let world: any World
    /// It is also the text that the probes serve, so that no other server passes for one of them.
    let name = Self.prefix + (0..<4).map { _ in UInt8.random(in: 0 ... .max) }.hex

    var path: String { "/api/v1/namespaces/\(name)" }

    /// Creates it, and begins to remove those that interrupted runs have left.
    func create() async throws {
        try await deleteAll { _ in true }
        let labels: JSONValue = [Self.label: "true", "pod-security.kubernetes.io/enforce": "baseline"]
        try await api.create(
            ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name), "labels": labels]],
            in: "/api/v1/namespaces"
        )
        // A controller adds the default account only after a while.
        try await add("ServiceAccount", named: "probe", ["automountServiceAccountToken": false])
    }

    /// Creates an object of the core group.
    func add(_ kind: String, named name: String, labels: JSONValue = [:], _ fields: JSONValue) async throws {
        var object = fields
        (object["apiVersion"], object["kind"]) = ("v1", .string(kind))
        object["metadata"] = ["name": .string(name), "labels": labels]
        try await api.create(object, in: "\(path)/\(kind.lowercased())s")
    }

    /// Creates a Service for the pods that serve, and returns its address.
    @discardableResult
    func addService(named name: String, type: String, port: Int) async throws -> String {
        let ports: JSONValue = [["port": .int(port), "targetPort": 8080]]
        try await add(
            "Service",
            named: name,
            ["spec": ["type": .string(type), "selector": ["role": "serve"], "ports": ports]]
        )
        return try await api.get("\(path)/services/\(name)")["spec"]?["clusterIP"]?.string ?? ""
    }

    /// Throws if somebody has deleted it, and with it the pods that should have answered.
    func confirmIntact() async throws {
        guard try await !api.get(path).isActiveNamespace else { return }
        throw CommandFailure(
            "the namespace \(name) was deleted during the checks, probably by another validate --deep",
            remedy: "run one at a time"
        )
    }

    /// The last warning about an object, as the end of a sentence; empty if there is none.
    func lastWarning(about object: String) async -> String {
        let query = "fieldSelector=involvedObject.name%3D\(object),type%3DWarning"
        let events = await forHint { try await api.items(at: "\(path)/events?\(query)") }
        return events?.last?["message"]?.string.map { ": \($0)" } ?? ""
    }

    /// Asks again and again until there is a value; `nil` if the time is up first.
    func poll<Value>(for limit: Duration, _ ask: () async throws -> Value?) async throws -> Value? {
        let elapsed = world.stopwatch()
        while true {
            if let value = try await ask() { return value }
            guard elapsed() < limit else { return nil }
            try await world.clock.sleep(for: elapsed() < .seconds(20) ? .milliseconds(400) : .seconds(2))
        }
    }

    /// Deletes it, and waits until it is gone, along with those of earlier runs.
    func remove(within limit: Duration) async throws {
        try await deleteAll { $0 == name }
        var left: [JSONValue] = []
        _ = try await poll(for: limit) {
            left = try await all().filter { !$0.isActiveNamespace }
            return left.isEmpty ? true : nil
        }
        guard let first = left.first else { return }
        let conditions = first["status"]?["conditions"]?.array?.filter { $0["status"]?.string == "True" } ?? []
        throw CommandFailure(
            "the namespace \(first.objectName) is still being deleted"
                + conditions.compactMap { $0["message"]?.string }.map { ": \($0)" }.joined(),
            remedy: "see kubectl describe namespace \(first.objectName)"
        )
    }

    private func all() async throws -> [JSONValue] {
        let all = try await api.items(at: "/api/v1/namespaces?labelSelector=\(Self.label)")
        return all.filter { $0.objectName.hasPrefix(Self.prefix) }
    }

    private func deleteAll(where isChosen: (String) -> Bool) async throws {
        for namespace in try await all() where namespace.isActiveNamespace && isChosen(namespace.objectName) {
            let path = "/api/v1/namespaces/\(namespace.objectName)"
            let kept = try await releaseVolumes(in: path)
            try await api.delete(path)
            if let kept { throw kept }
        }
    }

    /// A StorageClass may retain volumes, but one that was made for a probe's claim holds nothing and costs money.
    ///
    /// - Returns: What to say if a volume may stay.
    /// - Throws: If the claims cannot be listed; the namespace then has to stay for the next run.
    private func releaseVolumes(in path: String) async throws -> CommandFailure? {
        for claim in try await api.items(at: "\(path)/persistentvolumeclaims") {
            guard let volume = claim["spec"]?["volumeName"]?.string, let uid = claim["metadata"]?["uid"]?.string,
                volume.hasSuffix(uid)
            else { continue }
            let patch: JSONValue = ["spec": ["persistentVolumeReclaimPolicy": "Delete"]]
            do {
                try await api.merge(patch, into: "/api/v1/persistentvolumes/\(volume)")
            } catch {
                return CommandFailure(
                    "the volume \(volume) stays if its class retains volumes (\(error))",
                    remedy: "delete it if it does"
                )
            }
        }
        return nil
    }
}

extension JSONValue {
    fileprivate var isActiveNamespace: Bool { self["status"]?["phase"]?.string == "Active" }
}
