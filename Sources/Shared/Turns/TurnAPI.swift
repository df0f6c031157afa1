// SPDX-License-Identifier: Apache-2.0
package import Core
import HTTP
package import KubeAPI

/// The requests to the API server that turns and waves need.
package protocol TurnAPI: Sendable {
    /// `nil` if there is none.
    func object(at path: String) async throws -> JSONValue?
    func nodes(at path: String) async throws -> [JSONValue]
    /// Applies a JSON merge patch, which fails with 409 if it names an outdated resource version.
    func patch(_ path: String, with patch: JSONValue) async throws
    func post(_ object: JSONValue, to collection: String) async throws
}

extension TurnAPI {
    package func node(_ name: String) async throws -> TrialNode? {
        try await object(at: "/api/v1/nodes/\(name)").map(TrialNode.init)
    }

    package func controlPlanes() async throws -> [TrialNode] {
        try await nodes(at: "/api/v1/nodes?labelSelector=node-role.kubernetes.io%2Fcontrol-plane").map(TrialNode.init)
    }

    /// Whether the API serves reads, whatever it does with writes.
    package func answers(about machine: String) async -> Bool {
        do {
            _ = try await node(machine)
            return true
        } catch {
            return false
        }
    }

    /// Sets annotations of a Node, and returns `false` if it is no longer of `version`.
    @discardableResult
    package func annotate(
        _ machine: String,
        with annotations: [String: JSONValue],
        ifAt version: String? = nil
    ) async throws -> Bool {
        var metadata: JSONValue = ["annotations": .object(annotations)]
        if let version { metadata["resourceVersion"] = .string(version) }
        return try await unlessContended { try await patch("/api/v1/nodes/\(machine)", with: ["metadata": metadata]) }
    }

    /// Writes a Lease of `kube-system` that was read at `version`, and returns `false` if it has changed since.
    func writeLease(_ name: String, note: String?, spec: JSONValue, ifAt version: String?) async throws -> Bool {
        let annotations = JSONValue.object([LeasePath.note: note.map(JSONValue.string) ?? .null])
        var lease: JSONValue = ["metadata": ["name": .string(name), "annotations": annotations], "spec": spec]
        guard let version else {
            lease["apiVersion"] = "coordination.k8s.io/v1"
            lease["kind"] = "Lease"
            return try await unlessContended { try await post(lease, to: LeasePath.collection) }
        }
        lease["metadata"]?["resourceVersion"] = .string(version)
        return try await unlessContended { try await patch(LeasePath.of(name), with: lease) }
    }

    private func unlessContended(_ write: () async throws -> Void) async throws -> Bool {
        do {
            try await write()
            return true
        } catch let error as KubeError where error.code == 409 {
            return false
        }
    }
}

enum LeasePath {
    static let collection = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    /// The annotation with what changes together with the holder.
    static let note = "kopslite.io/state"

    static func of(_ name: String) -> String { "\(collection)/\(name)" }
}

/// An agent's API servers, of which the first that serves is used.
package struct AgentTurnAPI: TurnAPI {
    private let first: @Sendable () async throws -> KubeClient
    private let others: @Sendable () async throws -> [KubeClient]

    package init(
        _ first: @escaping @Sendable () async throws -> KubeClient,
        or others: @escaping @Sendable () async throws -> [KubeClient] = { [] }
    ) {
        self.first = first
        self.others = others
    }

    package func object(at path: String) async throws -> JSONValue? {
        if let object = try await asking({ try await $0.get(path) }) { return object }
        guard path == LeasePath.of(TurnLease.name) else { return .none }
        // A server that does not serve Leases says that there is none.
        for client in try await others() {
            do { if let object = try await client.get(path) { return object } } catch {
                // A dead control plane must not keep the Lease from being created, which fails if it exists.
            }
        }
        return .none
    }

    package func nodes(at path: String) async throws -> [JSONValue] {
        try await asking { client in
            Array(try await Informer(path, fields: TrialNode.fields, client: { client }).list().objects.values)
        }
    }

    package func patch(_ path: String, with patch: JSONValue) async throws {
        _ = try await asking { try await $0.merge(patch, into: path) }
    }

    package func post(_ object: JSONValue, to collection: String) async throws {
        _ = try await asking { try await $0.create(object, in: collection) }
    }

    private func asking<Value>(_ request: (KubeClient) async throws -> Value) async throws -> Value {
        // A server with wrong settings refuses what the others would do.
        func mayBeOwnFault(_ error: any Error) -> Bool {
            error is FetchError || (error as? KubeError).map { $0.code != 409 && !$0.isEtcdFull } == true
        }
        do {
            return try await request(first())
        } catch let error where mayBeOwnFault(error) {
            for client in try await others() {
                do { return try await request(client) } catch let error where mayBeOwnFault(error) {}
            }
            throw error
        }
    }
}
