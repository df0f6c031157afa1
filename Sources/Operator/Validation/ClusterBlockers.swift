// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI

/// Finds the webhooks, policies, quotas and aggregated APIs that block a cluster, whoever has installed them.
///
/// Rules and selectors are not interpreted: the API server is asked, by dry runs of writes that every cluster needs.
struct ClusterBlockers {
    private struct Webhook {
        let kind: String
        let configuration: String
        let spec: JSONValue

        var name: String { spec["name"]?.string ?? "" }
    }

    let cluster: String
    let api: any KubernetesAPI
    let nodes: [JSONValue]

    private static let admission = "/apis/admissionregistration.k8s.io/v1"
    private static let webhookKinds = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"]

    func find() async throws -> Findings {
        var findings = Findings()
        let audits: [(String, () async throws -> Findings)] = [
            ("webhooks and admission policies", admission), ("aggregated APIs", aggregatedAPIs), ("quotas", quotas),
        ]
        var unchecked = UncheckedParts(of: cluster)
        for (subject, audit) in audits {
            guard let found = try await unchecked.checking(subject, audit) else { continue }
            findings.problems += found.problems
            findings.warnings += found.warnings
        }
        findings.problems += unchecked.problems
        return findings
    }

    private func admission() async throws -> Findings {
        var webhooks: [Webhook] = []
        for kind in Self.webhookKinds {
            for object in try await api.itemsIfServed(at: "\(Self.admission)/\(kind.lowercased())s") {
                webhooks += (object["webhooks"]?.array ?? []).map {
                    Webhook(kind: kind, configuration: object.objectName, spec: $0)
                }
            }
        }
        let bindings = try await api.itemsIfServed(at: "\(Self.admission)/validatingadmissionpolicybindings").map(
            \.objectName
        )
        guard !webhooks.isEmpty || !bindings.isEmpty else { return Findings() }
        var findings = Findings()
        for (what, message) in try await refusals() {
            let webhook = webhooks.first { message.contains("webhook \"\($0.name)\"") }
            guard let name = webhook?.configuration ?? bindings.first(where: { message.contains("binding '\($0)'") }),
                !findings.problems.contains(where: { $0.name == name })
            else { continue }
            let kind = webhook?.kind ?? "ValidatingAdmissionPolicyBinding"
            let text = "blocks \(what); \(Self.remedy(kind, name)); the API server says: \(message)"
            findings.problems.append(.init(kind: kind, name: name, message: text))
        }
        for webhook in webhooks where webhook.spec["failurePolicy"]?.string != "Ignore" {
            guard !(findings.problems + findings.warnings).contains(where: { $0.name == webhook.configuration }),
                let service = try await emptyService(webhook.spec["clientConfig"]?["service"])
            else { continue }
            let text =
                "webhook \(webhook.name) refuses every request that it matches, because its Service \(service) has no"
                + " ready pod; \(Self.remedy(webhook.kind, webhook.configuration))"
            findings.warnings.append(.init(kind: webhook.kind, name: webhook.configuration, message: text))
        }
        return findings
    }

    /// The server's words for each write that it refuses.
    private func refusals() async throws -> [(what: String, message: String)] {
        let patch: JSONValue = ["metadata": ["annotations": ["kopslite.io/dry-run": "true"]]]
        let leases = "/apis/coordination.k8s.io/v1/namespaces"
        var paths = [("the leases of controllers", "\(leases)/kube-system/leases/kube-controller-manager")]
        if let node = nodes.first?.objectName {
            paths += [
                ("the heartbeats of nodes", "\(leases)/kube-node-lease/leases/\(node)"),
                ("changes of Nodes", "/api/v1/nodes/\(node)"),
            ]
        }
        var refusals: [(what: String, message: String)] = []
        for (what, path) in paths {
            do { try await api.merge(patch, into: path + "?dryRun=All&timeout=10s") } catch let error as KubeError
                where !Self.isBusy(error)
            {
                refusals.append((what, error.message))
            }
        }
        let pod: JSONValue = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "kopslite-dry-run"],
            "spec": ["containers": [["name": "pause", "image": "registry.k8s.io/pause:3.10"]]],
        ]
        do {
            try await api.create(pod, in: "/api/v1/namespaces/kube-system/pods?dryRun=All&timeout=10s")
        } catch let error as KubeError where !Self.isBusy(error) {
            // A policy has every right to deny a pod that nobody has declared.
            if error.message.contains("failed calling webhook") {
                refusals.append(("pods in kube-system", error.message))
            }
        }
        return refusals
    }

    /// Whether the server has not tried the write at all.
    private static func isBusy(_ error: KubeError) -> Bool {
        [429, 503].contains(error.code) && !error.message.contains("webhook")
    }

    /// The name of a Service that has no ready endpoint; `nil` if it has one, or none is named.
    private func emptyService(_ reference: JSONValue?) async throws -> String? {
        guard let namespace = reference?["namespace"]?.string, let name = reference?["name"]?.string else { return nil }
        let path = "/api/v1/namespaces/\(namespace)"
        let subsets = try await api.get("\(path)/endpoints/\(name)")["subsets"]?.array ?? []
        guard !subsets.contains(where: { $0["addresses"]?.array?.isEmpty == false }),
            try await api.get("\(path)/services/\(name)")["spec"]?["type"]?.string != "ExternalName"
        else { return nil }
        return "\(namespace)/\(name)"
    }

    private func aggregatedAPIs() async throws -> Findings {
        var findings = Findings()
        for service in try await api.itemsIfServed(at: "/apis/apiregistration.k8s.io/v1/apiservices") {
            let condition = service["status"]?["conditions"]?.array?.first { $0["type"]?.string == "Available" }
            guard condition?["status"]?.string == "False" else { continue }
            let text =
                "is not available, so no namespace can be deleted: \(condition?["message"]?.string ?? "no reason is given");"
                + " \(Self.remedy("APIService", service.objectName))"
            findings.warnings.append(.init(kind: "APIService", name: service.objectName, message: text))
        }
        return findings
    }

    private func quotas() async throws -> Findings {
        var findings = Findings()
        let quotas = try await api.items(at: "/api/v1/namespaces/kube-system/resourcequotas")
        guard !quotas.isEmpty else { return findings }
        let refusals = try await api.items(
            at: "/api/v1/namespaces/kube-system/events?fieldSelector=reason%3DFailedCreate"
        )
        .compactMap { $0["message"]?.string }
        for name in quotas.map(\.objectName) {
            let mentions = ["exceeded quota: \(name),", "failed quota: \(name):"]
            guard let refusal = refusals.last(where: { text in mentions.contains { text.contains($0) } }) else {
                continue
            }
            let text =
                "has kept a pod of kube-system from being created: \(refusal); raise it, or run kubectl -n kube-system"
                + " delete resourcequota \(name)"
            findings.warnings.append(.init(kind: "ResourceQuota", name: name, message: text))
        }
        return findings
    }

    private static func remedy(_ kind: String, _ name: String) -> String {
        "mend it, or run kubectl delete \(kind.lowercased()) \(name)"
    }
}
