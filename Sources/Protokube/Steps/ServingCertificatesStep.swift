// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

/// Approves kubelets' serving certificates for their machines' own names and addresses, and denies all others.
struct ServingCertificatesStep: Step {
    let client: @Sendable () async throws -> KubeClient
    /// The requests that may be pending.
    let requests: @Sendable () async throws -> [JSONValue]
    let clusterName: String
    /// The addresses that operators have recorded, by machine.
    let addresses: @Sendable () async throws -> [String: String]
    /// Whether this machine is the one that decides.
    let decides: @Sendable () -> Bool

    static let name = "serving-certificates"
    var name: String { Self.name }
    let activity = "approving kubelets' serving certificates"
    let patience: Duration = .seconds(120)
    /// Short, because `kubectl logs` and `kubectl exec` do not work on a new node until then.
    let cadence: Duration = .seconds(3)
    let isEssential = false

    /// Per run, so that a node that floods the API server delays neither other nodes nor other steps for long.
    private static let limit = 50

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let pending = Dictionary(grouping: try await requests().compactMap(ServingRequest.init), by: \.machine)
        guard !pending.isEmpty else { return }
        let (client, addresses) = (try await client(), try await addresses())
        for (machine, address) in addresses.filter({ pending[$0.key] != nil }).prefix(Self.limit) {
            for request in pending[machine, default: []].prefix(3) {
                let decided = request.decided(for: address)
                do {
                    try await client.replace(decided, at: client.path(of: ObjectReference(decided)) + "/approval")
                } catch let error as KubeError where [400, 404, 409, 422].contains(error.code) {
                    // The request is malformed or was decided meanwhile, which must not hold up the others.
                }
            }
        }
        guard let unknown = pending.keys.filter({ addresses[$0] == nil }).min() else { return }
        throw Failure(
            .waiting,
            code: "machine-address-unknown",
            "the kubelet of \(unknown) gets no serving certificate, because the state store does not have its address",
            hint: "run kopslite update cluster \(clusterName) --yes; for a machine that no cloud has launched, run"
                + " kopslite toolbox machine-key \(clusterName) --machine \(unknown) --address ADDRESS"
        )
    }
}
