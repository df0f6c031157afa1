// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials
import KubeAPI

/// The Lease that holds the ``TurnState``, as it was read at one time.
package struct TurnLease {
    package static let name = "kopslite-turn"

    package var state: TurnState
    private let stored: TurnState
    private let version: String?
    private let api: any TurnAPI

    /// - Throws: ``Failure`` `turn-damaged`, and the API's errors.
    package init(in api: any TurnAPI) async throws {
        let lease = try await api.object(at: LeasePath.of(Self.name))
        do {
            stored = try lease?.annotation(LeasePath.note).map { try AnnotationCoding.value(in: $0) } ?? TurnState()
        } catch {
            throw Failure(
                .permanent,
                code: "turn-damaged",
                "the Lease \(Self.name) in kube-system cannot be read",
                hint: "delete it: kubectl -n kube-system delete lease \(Self.name)"
            )
        }
        state = stored
        version = lease?["metadata"]?["resourceVersion"]?.string
        self.api = api
    }

    /// Makes a write that leaves the state as it is, to show that an API server takes writes.
    package static func touch(in api: any TurnAPI, at now: Date) async throws {
        let annotations: JSONValue = ["kopslite.io/written": .string(now.formatted(.iso8601))]
        var lease: JSONValue = ["metadata": ["name": .string(name), "annotations": annotations]]
        do {
            try await api.patch(LeasePath.of(name), with: lease)
        } catch let error as KubeError where error.code == 404 {
            lease["apiVersion"] = "coordination.k8s.io/v1"
            lease["kind"] = "Lease"
            try await api.post(lease, to: LeasePath.collection)
        }
    }

    /// Stores a changed state, and returns `false` if somebody else has been faster.
    func write(rules: Set<TurnRule>) async throws -> Bool {
        guard state != stored else { return true }
        return try await api.writeLease(
            Self.name,
            note: AnnotationCoding.text(of: state),
            spec: ["holderIdentity": .string(state.turns.first?.machine ?? "")],
            ifAt: rules.contains(.compareAndSwap) ? version : TurnLease(in: api).version
        )
    }
}
