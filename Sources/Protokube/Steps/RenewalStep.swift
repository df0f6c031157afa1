// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeOS
import PKI
import Peers
import StateStore
import Turns

/// Gives a worker whose certificates have ended one to join with, if the key that its Node names has asked for it.
///
/// The store is asked only about a Node that is silent although its kubelet listens, so a dead worker costs no request.
struct RenewalStep: Step {
    let clusterName: String
    let nodes: @Sendable () async throws -> [JSONValue]
    /// Not the idle store, since workers cannot wake it.
    let open: @Sendable () throws -> any StateStore
    /// The addresses by machine, which no deleted machine has.
    let addresses: @Sendable () async throws -> [String: String]
    let authority: @Sendable () async throws -> Keyset?
    let decides: @Sendable () -> Bool
    var listening: @Sendable ([TrialNode.Endpoint]) async throws -> Set<TrialNode.Endpoint> = PortProbe.open
    var now: @Sendable () -> Date = { Date() }
    var uptime: @Sendable () -> Duration = { .sinceBoot }
    /// Since when each such kubelet listens, and when its request is looked for next.
    let looks = SharedValue<[String: (since: Duration, due: Duration)]>()

    let name = "renewals"
    let activity = "answering workers whose certificates have ended"
    let patience: Duration = .seconds(120)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    /// Per run, so that other steps get their turn.
    private static let limits = (probes: 200, requests: 20)
    /// For how long a machine is expected to ask at any moment, and the pause between two looks after that.
    private static let (boot, pause) = (Duration.seconds(300), Duration.seconds(120))

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let silent = try await nodes().filter {
            $0.readyCondition?["status"] == "Unknown" && $0.annotation(NodeAnnotation.renewalKey) != nil
        }
        let kubelets = silent.compactMap { TrialNode($0).kubelet }.shuffled().prefix(Self.limits.probes)
        let open = kubelets.isEmpty ? [] : try await listening(Array(kubelets))
        let running = silent.filter { TrialNode($0).kubelet.map(open.contains) == true }
        let (time, known) = (uptime(), looks.value ?? [:])
        var all = running.reduce(into: [:]) { $0[$1.objectName] = known[$1.objectName] ?? (since: time, due: time) }
        defer { looks.value = all }
        let due = running.filter { all[$0.objectName]?.due ?? time <= time }
        // In any order, so that a request that fails holds up no other for long.
        for node in due.shuffled().prefix(Self.limits.requests) {
            let since = all[node.objectName]?.since ?? time
            all[node.objectName] = (since, time - since < Self.boot ? time : time + Self.pause)
            await observer.progress("")
            try await answer(node)
        }
    }

    private func answer(_ node: JSONValue) async throws {
        let machine = node.objectName
        let renewal = try CertificateRenewal(of: machine, in: open(), layout: ClusterLayout(clusterName: clusterName))
        // Some pods may annotate every Node, so the request also has to show a certificate of this one.
        guard let request = try await renewal.request(signedBy: node.annotation(NodeAnnotation.renewalKey) ?? ""),
            let former = try? CertificateInspector.inspect(pem: request.certificate),
            former.commonName == "system:node:\(machine)",
            former.verifies(Array(request.possession), of: renewal.subject(of: request)),
            let authority = try await authority(), former.isIssued(byAnyOf: authority.bundle),
            try await addresses()[machine] != nil
        else { return }
        try await renewal.grant(to: request, at: now()) {
            try CertificateIssuer(keyset: authority).joinCertificate(of: machine, now: now())
        }
    }
}
