// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import Peers
import Turns

/// Asks during a trial whether the machine still reaches the API and its peers, and whether they reach it.
struct Reachability {
    /// The code of a machine that is cut off.
    static let code = "cut-off"
    /// Longer than an API server takes to restart, which the same change may cause.
    private static let apiTimeout = Duration.seconds(150)
    private static let timeout = Duration.seconds(60)

    let gate: ChangeGate
    /// Whether each link of a control plane works, on new connections.
    var links: (NodeInputs) async throws -> [ControlPlaneProbe.Link: Bool] = { _ in [:] }

    /// The symptoms of one look, with what the machine has lost since `fallback` was taken.
    func amend(_ symptoms: [Symptom], of inputs: NodeInputs, since fallback: Fallback) async -> [Symptom] {
        let api = KubeletProbe.Subject.api
        var all = symptoms.map { symptom in
            guard symptom.subject == api, !fallback.earlierSymptoms.contains(api) else { return symptom }
            return Self.loss(of: api, "it does not reach the API", after: Self.apiTimeout, cause: symptom.failure.cause)
        }
        do {
            all += try await inputs.config.role == .node ? kubelet(of: inputs) : peers(of: inputs, since: fallback)
        } catch {
            let failure = Failure(.waiting, code: "check-failed", "nodeup cannot check its connections", cause: error)
            all.append(Symptom(.unknown, of: "connections", failure))
        }
        return all
    }

    private func peers(of inputs: NodeInputs, since fallback: Fallback) async throws -> [Symptom] {
        guard let former = fallback.links, !former.isEmpty else { return [] }
        let present = try await links(inputs)
        return former.filter { present[$0] == false }.map { link in
            let message =
                link.isInbound
                ? "no other control plane reaches \(link.service) on this machine"
                : "it reaches \(link.service) on no other control plane"
            return Self.loss(of: message, message, after: link.service == .apiServer ? Self.apiTimeout : Self.timeout)
        }
    }

    /// A control plane connects to a worker's kubelet, and notes the result in its grant.
    private func kubelet(of inputs: NodeInputs) async throws -> [Symptom] {
        let admission = gate.admission
        guard let grant = try await admission.turn.state().grants[admission.machine], grant.wasReached == true
        else { return [] }
        let hasAsked = try await admission.turn.api.node(admission.machine)?.trial?.phase == .checking
        if !hasAsked { try await admission.noteApplied(Trial(.checking, of: inputs, since: admission.turn.now())) }
        guard hasAsked, let isReached = grant.isReached else {
            let failure = Failure(
                .waiting,
                code: "kubelet-unchecked",
                "no control plane has tried to reach kubelet yet"
            )
            return [Symptom(.starting, of: "connections", failure)]
        }
        return isReached
            ? [] : [Self.loss(of: "kubelet's port", "no control plane reaches kubelet", after: Self.timeout)]
    }

    private static func loss(
        of subject: String,
        _ message: String,
        after timeout: Duration,
        cause: (any Error)? = nil
    ) -> Symptom {
        let failure = Failure(
            .transient,
            code: Self.code,
            message,
            hint: "check what the change does to the machine's firewall and routes",
            cause: cause
        )
        return Symptom(.fault(after: timeout), of: subject, failure, concernsSettings: true)
    }
}
