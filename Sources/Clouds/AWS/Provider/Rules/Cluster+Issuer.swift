// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension Cluster {
    fileprivate var discoverySettings: CloudSettings? { spec.cloudSettings.part("serviceAccountIssuerDiscovery") }

    /// Where the keys of service accounts are published; `nil` if they are not.
    var discoveryLocation: DiscoveryLocation? {
        discoverySettings?.text("discoveryStore").flatMap { DiscoveryLocation($0) }
    }

    /// The audiences of the tokens that IAM accepts; `nil` if it is not to know the cluster.
    ///
    /// - Source: kops `pkg/model/awsmodel/oidc_provider.go`.
    var oidcAudiences: Set<String>? {
        guard let settings = discoverySettings, settings.flag("enableAWSOIDCProvider") == true else { return nil }
        return Set(["amazonaws.com"] + settings.texts("additionalAudiences"))
    }
}

extension ClusterCheck {
    func discoveryProblems() -> [SpecProblem] {
        let (settings, path) = (cluster.discoverySettings, SpecPath("spec", "serviceAccountIssuerDiscovery"))
        var problems: [SpecProblem] = []
        if settings?.text("discoveryStore") != nil {
            problems += secondIssuerProblems(at: path.key("discoveryStore"))
        } else if cluster.oidcAudiences != nil {
            problems.append(SpecProblem(path.key("enableAWSOIDCProvider"), "needs discoveryStore as well"))
        }
        if cluster.oidcAudiences == nil, settings?.texts("additionalAudiences").isEmpty == false {
            problems.append(SpecProblem(path.key("additionalAudiences"), "needs enableAWSOIDCProvider: true"))
        }
        return problems
    }
}
