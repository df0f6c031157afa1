// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import KubeAPI

/// Has the API server connect to kubelets, as it does for `kubectl logs` and `exec`.
///
/// A Node stays ready without that way, since its kubelet reports by a connection of its own.
struct KubeletReach: Sendable {
    /// How many kubelets are tried, at most.
    private static let limit = 32
    /// For how many seconds a kubelet that has become ready may still wait for its serving certificate.
    private static let grace: TimeInterval = 60
    private static let timeouts = (first: Duration.seconds(3), second: Duration.seconds(6))
    /// The seconds between two looks at a Lease.
    private static let pause = 2

    private enum Outcome: Equatable {
        case reached
        case unreached(reason: String)
        case unknown(reason: String)
        /// There is no time to tell a firewall from a reboot.
        case undecided(reason: String)
    }

    let cluster: ResolvedCluster
    let observation: ClusterObservation
    let api: any KubernetesAPI
    let clock: any Clock<Duration>

    func findings() async throws -> Findings {
        let candidates = candidates()
        let sample = NodeSample(of: candidates, in: cluster).nodes.map(\.name).prefix(Self.limit)
        let outcomes = try await withThrowingTaskGroup(of: (String, Outcome).self) { group in
            for node in sample { group.addTask { (node, try await outcome(of: node)) } }
            return try await group.reduce(into: [String: Outcome]()) { $0[$1.0] = $1.1 }
        }
        var unreached: [(node: String, reason: String)] = []
        var unknown: [(node: String, reason: String)] = []
        for node in sample {
            if case .unreached(let reason)? = outcomes[node] { unreached.append((node, reason)) }
            if case .unknown(let reason)? = outcomes[node] { unknown.append((node, reason)) }
        }
        var findings = Findings()
        findings.doubts = sample.compactMap { node in
            guard case .undecided(let reason)? = outcomes[node] else { return nil }
            let message =
                "the API server does not reach its kubelet just now: \(reason); to find out whether that lasts, run"
                + " kopslite validate cluster \(cluster.name)"
            return .init(kind: "Node", name: node, message: message)
        }
        if let first = unknown.first {
            let nodes = TrafficCheck.listing(unknown.map(\.node))
            let message = "the way from the API server to kubelet could not be checked on \(nodes): \(first.reason)"
            findings.warnings = [.init(kind: "Cluster", name: cluster.name, message: message)]
        }
        // An API server reaches the kubelet beside it past every firewall.
        let reachesWorker = candidates.contains { outcomes[$0.objectName] == .reached && !$0.isControlPlane }
        let hasLostWorkers = candidates.contains { node in
            !node.isControlPlane && unreached.contains { $0.node == node.objectName }
        }
        let isOfControlPlane = !reachesWorker && (hasLostWorkers || !outcomes.values.contains(.reached))
        findings.problems =
            unreached.count > 1 && isOfControlPlane ? [problem(ofAll: unreached)] : unreached.map(problem)
        return findings
    }

    /// The Nodes whose kubelets should answer now; one that is not ready is named elsewhere.
    private func candidates() -> [JSONValue] {
        let closed = Set(cluster.groups.filter { !servesAPI($0) }.map(\.metadata.name))
        return (observation.nodes ?? []).filter { node in
            let name = node.objectName
            guard let renewed = observation.renewals[name], ObservedNode(node, in: observation).row.isReady,
                let report = observation.board.report(of: "nodeup", on: name)
            else { return false }
            let isNew = node.readinessChanged.map { abs(renewed.timeIntervalSince($0)) < Self.grace } ?? false
            return report.phase == .converged && !isNew && !node.isCordonedByUs
                && !closed.contains(report.instanceGroup)
        }
    }

    /// A spec may switch kubelet's server off, or keep it to the machine.
    private func servesAPI(_ group: InstanceGroup) -> Bool {
        let stated: JSONValue = cluster.components(of: group)[.kubelet]?.configuration ?? [:]
        let address = stated["address"]?.string ?? ""
        return stated["enableServer"] != .bool(false) && !address.hasPrefix("127.") && address != "::1"
    }

    /// Only a kubelet that goes on reporting is unreached; any other restarts, or its machine does.
    private func outcome(of node: String) async throws -> Outcome {
        do {
            let limit = observation.patience ?? Self.timeouts.first
            guard let reason = try await obstacle(to: node, within: limit) else { return .reached }
            guard observation.patience == nil else { return .undecided(reason: reason) }
            guard try await renewsLease(node) else {
                return .unknown(reason: "it neither answers nor renews its Lease, as during a reboot")
            }
            return try await obstacle(to: node, within: Self.timeouts.second).map { .unreached(reason: $0) } ?? .reached
        } catch let error where !(error is CancellationError) {
            return .unknown(reason: CommandFailure.reason(of: error))
        }
    }

    /// Why the API server gets no connection; `nil` if it does.
    ///
    /// - Throws: If the server has not tried.
    private func obstacle(to node: String, within limit: Duration) async throws -> String? {
        do {
            return try await api.reachesKubelet(of: node, within: limit)
                ? nil : "no answer within \(limit.components.seconds) s"
        } catch let error as KubeError {
            // The second text is that for a request from which a gateway has taken the upgrade.
            let words = error.message.firstMatch(of: /(?:error dialing backend|error trying to reach service): (.+)/)
            guard let words else { throw error }
            return String(words.1).onOneLine
        }
    }

    /// Waits for the next renewal, which is due after a quarter of the Lease.
    private func renewsLease(_ node: String) async throws -> Bool {
        func renewal() async throws -> JSONValue? {
            try await api.get("\(ClusterObservation.leases)/\(node)").member(at: "spec.renewTime")
        }
        let before = try await renewal()
        let interval = min(60, max(40, observation.leaseDurations[node] ?? 0) / 4)
        for _ in 0...interval / Self.pause {
            try await clock.sleep(for: .seconds(Self.pause))
            if try await renewal() != before { return true }
        }
        return false
    }

    private func problem(of node: String, _ reason: String) -> ValidationReport.Problem {
        let warnings = observation.board.report(of: "nodeup", on: node)?.health?.warnings
        let cause = warnings?.first { $0.code == AgentFailure.kubeletPortCode }.map { "\($0.message); " } ?? ""
        let message =
            "the API server cannot reach the kubelet of \"\(node)\", so kubectl logs and exec fail there: \(reason); \(cause)"
            + remedy(for: reason, on: "that machine")
        return .init(kind: "Node", name: node, message: message, unreadyNode: node)
    }

    private func problem(ofAll unreached: [(node: String, reason: String)]) -> ValidationReport.Problem {
        let message =
            "the control plane's way to kubelets is broken, so kubectl logs and exec fail on"
            + " \(TrafficCheck.listing(unreached.map(\.node))): \(unreached[0].reason); "
            + remedy(for: unreached[0].reason, on: "the control plane and on these machines")
        return .init(kind: "Cluster", name: cluster.name, message: message)
    }

    private func remedy(for reason: String, on machines: String) -> String {
        reason.contains("tls: ") || reason.contains("x509: ")
            ? "kubelet needs an approved serving certificate for its address, so see kubectl get csr"
            : "every firewall must admit TCP port 10250 from the control plane, so check the rules and policies of"
                + " iptables and nftables on \(machines), and the network between them"
    }
}
