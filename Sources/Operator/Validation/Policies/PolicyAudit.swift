// SPDX-License-Identifier: Apache-2.0
import Catalogue
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import Machines
import StateStore

/// Finds the NetworkPolicies that are not in force, and the machines that do not enforce them.
struct PolicyAudit {
    /// Words in the images of enforcers that an operator may have installed.
    private static let enforcers = [
        "kube-network-policies", "kube-router", "calico/node", "cilium:", "cilium@", "antrea",
    ]
    /// The ``FeatureLevel`` from which nodeup enforces policies.
    private static let firstLevel = 9
    /// How long a new policy or a new machine may take to show on a Node.
    private static let patience = Duration.seconds(3)

    let cluster: ResolvedCluster
    let observation: ClusterObservation
    let api: any KubernetesAPI
    let generation: Generation
    /// `nil` if they could not be read.
    let pods: [JSONValue]?
    let clock: any Clock<Duration>

    private var isOurNetwork: Bool { cluster.network.hasExternalCNI != true }

    func findings() async throws -> Findings {
        let network = Catalogue.standard.addons(of: cluster) { _ in false }.first(where: \.isPodNetwork)
        // Nothing is known about a pod network of the operator's own.
        guard isOurNetwork || network != nil && network?.name != provider else { return Findings() }
        var unchecked = UncheckedParts(of: cluster.name)
        let found = try await unchecked.checking("the NetworkPolicies") { () -> Findings? in
            let policies = try await policies()
            guard !policies.isEmpty else { return Findings() }
            if try await generation.enforcesPolicies() {
                return try await Findings(problems: machines() + oversized(among: policies))
            }
            return unenforced(policies, on: network?.name, field: network?.field)
        }
        return found ?? Findings(problems: unchecked.problems)
    }

    private var provider: String? { Catalogue.standard.provider(of: .policies, in: cluster) { _ in false } }

    /// The policy of `validate --deep` has a check of its own.
    private func policies() async throws -> [String] {
        try await api.itemsIfServed(at: NetworkPolicy.collection).map { NetworkPolicy($0).name }
            .filter { !$0.hasPrefix(ProbeNamespace.prefix) }
    }

    private func unenforced(_ policies: [String], on network: String?, field: SpecPath?) -> Findings {
        guard !generation.hasPolicyAddon, let pods else { return Findings() }
        let others = Self.enforcers.filter { $0 != network }
        let isEnforced = pods.flatMap { $0["spec"]?["containers"]?.array ?? [] }.contains { container in
            others.contains { container["image"]?.string?.contains($0) == true }
                || container["args"]?.array?.contains("--enable-network-policy=true") == true
        }
        guard !isEnforced else { return Findings() }
        func problem(_ remedy: String) -> [ValidationReport.Problem] {
            [Self.problem(of: policies, "has no effect, since nothing enforces policies; \(remedy)")]
        }
        if let network, let field, Catalogue.standard.offers(.policies, in: network) {
            return Findings(warnings: problem("switch them on in \(field)"))
        }
        let choose = "set spec.networkPolicies.enabled to true"
        let update = "run kopslite update cluster \(cluster.name) --yes"
        let override = cluster.cluster.spec.override(of: ClusterSpec.policyAddon)
        switch cluster.cluster.spec.statedPolicyEnforcement {
        case false?: return Findings(warnings: problem("to enforce them, \(choose)"))
        case _ where override?.managed == false:
            return Findings(problems: problem("install your own kube-network-policies, or remove its managed: false"))
        case true?: return Findings(problems: problem(update))
        case nil:
            let found = problem("\(choose) to enforce them, or to false to accept that, and \(update)")
            return isOurNetwork || network == "flannel" ? Findings(problems: found) : Findings(warnings: found)
        }
    }

    private func oversized(among policies: [String]) async throws -> [ValidationReport.Problem] {
        let names = try await api.oversizedPolicies().filter(policies.contains)
        let message =
            "is too large to publish, so it isolates its pods and admits nothing; give it fewer peers or ports"
        return names.isEmpty ? [] : [Self.problem(of: names, message)]
    }

    /// One line for all machines with the same reason; one that is down or still joins is named elsewhere.
    private func machines() async throws -> [ValidationReport.Problem] {
        var nodes = (observation.nodes ?? []).filter { ObservedNode($0, in: observation).isAlive && gap(of: $0) != nil }
        guard !nodes.isEmpty else { return [] }
        let suspects = Set(nodes.map(\.objectName))
        try await clock.sleep(for: Self.patience)
        nodes = try await api.items(at: "/api/v1/nodes", keeping: ObservedFields.node)
        // The Nodes are idle again once the last policy is gone.
        guard try await !policies().isEmpty else { return [] }
        var names: [String: [String]] = [:]
        for node in nodes where suspects.contains(node.objectName) {
            if let reason = gap(of: node) { names[reason, default: []].append(node.objectName) }
        }
        return names.sorted { $0.key < $1.key }.map { reason, names in
            let name = TrafficCheck.listing(names.sorted())
            return .init(kind: "Machine", name: name, message: "does not enforce NetworkPolicies: \(reason)")
        }
    }

    /// Why a Node does not enforce policies; `nil` if it does.
    private func gap(of node: JSONValue) -> String? {
        // After a revert, the annotation of a newer nodeup is still there.
        if let report = observation.board.report(of: "nodeup", on: node.objectName),
            report.featureLevel ?? 0 < Self.firstLevel
        {
            return "its nodeup is too old; run kopslite update cluster \(cluster.name) --yes, or upgrade its package"
        }
        return switch Enforcement(of: node) {
        case .enforcing?: nil
        case .idle?: "it has received none; see journalctl -u protokube on the control planes"
        case .failed(let reason)?: String(reason.prefix(400)).onOneLine
        case nil: "it has not begun to; if it has applied the last update, see journalctl -u nodeup-network on it"
        }
    }

    private static func problem(of policies: [String], _ message: String) -> ValidationReport.Problem {
        .init(kind: "NetworkPolicy", name: TrafficCheck.listing(policies), message: message, needsOperator: true)
    }
}
