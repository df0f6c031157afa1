// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// Checks flags that are valid by themselves against other fields.
    func relationProblems() -> [SpecProblem] {
        var kubelet: [SpecProblem] = []
        for problem in groups.flatMap({ KubeletLayers(of: $0, in: cluster).problems(ofGroup: false) })
        where !kubelet.contains(problem) {
            kubelet.append(problem)
        }
        let all: [[SpecProblem]] = [
            kubelet, maskProblems(), proxyModeProblems(), oidcProblems(), admissionProblems(), webhookProblems(),
            cluster.spec.resourceProblems, cluster.spec.omittedProxyProblems,
        ]
        return all.flatMap { $0 }
    }

    /// The controller manager cuts each node's network from the pods', into at most 2^16 parts.
    private func maskProblems() -> [SpecProblem] {
        guard let pods = full.podCIDR else { return [] }
        let prefix = Int(pods.prefix)
        guard case .int(let size)? = cluster.spec.kubeControllerManager["nodeCIDRMaskSize"] else {
            guard prefix < 8 else { return [] }
            let remedy = "use a prefix length of 8 or more"
            return [SpecProblem(SpecPath("spec", "podCIDR"), "\(pods) has too many /24 networks", remedy: remedy)]
        }
        // Two nodes need two networks, and a network needs room for a gateway and a pod.
        let (least, most) = (prefix + 1, min(prefix + 16, 30))
        guard (1...32).contains(size), size < least || size > most else { return [] }
        return [
            SpecProblem(
                SpecPath("spec", "kubeControllerManager", "nodeCIDRMaskSize"),
                mustBe: "between \(least) and \(most) for podCIDR \(pods)",
                found: "\(size)"
            )
        ]
    }

    private func proxyModeProblems() -> [SpecProblem] {
        let version = cluster.emulatedVersion ?? full.kubernetesVersion
        guard let mode = cluster.spec.kubeProxy["proxyMode"]?.argument else { return [] }
        let isGated = cluster.spec.kubeProxy["featureGates"]?.argument.split(separator: ",")
            .contains("NFTablesProxyMode=true")
        let isEarly = mode == "nftables" && version.minor < (isGated == true ? 29 : 31)
        guard isEarly || mode == "userspace" && version.minor > 25 else { return [] }
        return [
            SpecProblem(
                SpecPath("spec", "kubeProxy", "proxyMode"),
                "Kubernetes \(version) has no mode \(mode)",
                remedy: "use iptables or ipvs"
            )
        ]
    }

    private var serverFlags: [String: String] { FlagTable.apiServer.arguments(cluster.spec.kubeAPIServer) }

    private func oidcProblems() -> [SpecProblem] {
        let (fields, flags, path) = (cluster.spec.kubeAPIServer, serverFlags, SpecPath("spec", "kubeAPIServer"))
        var problems = [("oidcIssuerURL", "oidcClientID"), ("oidcClientID", "oidcIssuerURL")]
            .filter { fields[$0.0] != nil && flags[FlagTable.apiServer.setting(ofField: $0.1)?.flag ?? ""] == nil }
            .map { SpecProblem(path.key($0.0), "needs \($0.1) as well") }
        if fields["authenticationConfigFile"] != nil, flags.keys.contains(where: { $0.hasPrefix("oidc-") }) {
            let remedy = "describe the issuer in that file, and remove the fields"
            problems.append(
                SpecProblem(path.key("authenticationConfigFile"), "excludes the fields for OIDC", remedy: remedy)
            )
        }
        return problems
    }

    private func admissionProblems() -> [SpecProblem] {
        let enabled = serverFlags["enable-admission-plugins"]?.split(separator: ",").map(String.init) ?? []
        let disabled = cluster.spec.kubeAPIServer["disableAdmissionPlugins"]?.elements ?? []
        let path = SpecPath("spec", "kubeAPIServer", "disableAdmissionPlugins")
        return disabled.filter(enabled.contains).map { SpecProblem(path, "\($0) is also in enableAdmissionPlugins") }
    }

    /// The API server refuses the mode without the file, and the file without the mode.
    private func webhookProblems() -> [SpecProblem] {
        let hasMode = serverFlags["authorization-mode"]?.contains("Webhook") == true
        guard hasMode != (serverFlags["authorization-webhook-config-file"] != nil) else { return [] }
        let path = SpecPath("spec", "kubeAPIServer", hasMode ? "authorizationMode" : "authorizationWebhookConfigFile")
        return [
            SpecProblem(
                path,
                "needs \(hasMode ? "authorizationWebhookConfigFile" : "Webhook in authorizationMode") as well"
            )
        ]
    }
}
