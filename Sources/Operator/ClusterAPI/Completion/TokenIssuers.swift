// SPDX-License-Identifier: Apache-2.0
import Core

extension Cluster {
    fileprivate var additionalIssuers: [String] {
        guard case .list(let issuers)? = spec.kubeAPIServer["additionalServiceAccountIssuers"] else { return [] }
        return issuers
    }

    /// The issuer that the spec wants in new tokens.
    fileprivate var statedIssuer: String? { spec.kubeAPIServer["serviceAccountIssuer"]?.argument }
}

extension ResolvedCluster {
    /// The issuers whose tokens API servers accept, starting with the one that they put into new tokens.
    ///
    /// The cluster's internal one is always among them, so that pods keep their access when discovery is turned on.
    package var tokenIssuers: [String] {
        let all = [cluster.statedIssuer, publicIssuer, internalIssuer].compactMap(\.self)
        return (all + cluster.additionalIssuers).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    package var internalIssuer: String { "https://kubernetes.default.svc.\(network.dnsDomain)" }

    /// The API server's flags for these, as far as they differ from its defaults.
    ///
    /// Without any audiences the issuers are the audiences, so they stay among them: the tokens in use name them.
    var issuerFlags: [String: String] {
        let issuers = tokenIssuers
        let stated = cluster.spec.kubeAPIServer["apiAudiences"]?.elements ?? []
        // The first one is that of the pods' tokens.
        let audiences = stated.isEmpty && cluster.hasKopsDefaults ? issuers + ["kubernetes.svc.default"] : stated
        let flags: [String: String?] = [
            "service-account-issuer": issuers.count > 1 ? issuers.joined(separator: "\n") : nil,
            "service-account-jwks-uri": publicIssuer.map { "\($0)/openid/v1/jwks" },
            "api-audiences": audiences.isEmpty
                ? nil : (audiences + issuers.filter { !audiences.contains($0) }).joined(separator: ","),
        ]
        return flags.compactMapValues(\.self)
    }

    /// The issuer that others can look up; `nil` if there is none.
    package var publicIssuer: String? { rules.issuer(of: cluster) }
}

extension ClusterCheck {
    /// The first minor release whose API server takes several issuers.
    private static let firstMinorWithIssuers = 22

    func issuerProblems() -> [SpecProblem] {
        let path = SpecPath("spec", "kubeAPIServer")
        var problems =
            cluster.additionalIssuers.isEmpty
            ? [] : secondIssuerProblems(at: path.key("additionalServiceAccountIssuers"))
        guard let stated = cluster.statedIssuer else { return problems }
        if let published = rules.issuer(of: cluster), published != stated {
            let message = "differs from \(published), whose keys are published"
            problems.append(SpecProblem.unsupported(path.key("serviceAccountIssuer"), message, remedy: "remove it"))
        } else if stated != "https://kubernetes.default.svc.\(full.clusterDNSDomain ?? "")" {
            problems += secondIssuerProblems(at: path.key("serviceAccountIssuer"))
        }
        return problems
    }

    /// What keeps API servers from accepting the issuer in a field besides their own.
    package func secondIssuerProblems(at path: SpecPath) -> [SpecProblem] {
        if cluster.spec.bootstrapper == .kubeadm {
            return [
                SpecProblem.unsupported(
                    path,
                    "is not supported with bootstrapper kubeadm",
                    remedy: "use bootstrapper nodeup"
                )
            ]
        }
        guard full.kubernetesVersion.minor < Self.firstMinorWithIssuers else { return [] }
        let message = "is not supported with Kubernetes \(full.kubernetesVersion), which accepts only one issuer"
        return [SpecProblem(path, message, remedy: "upgrade to 1.\(Self.firstMinorWithIssuers) first")]
    }
}
