// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core

/// What Kubernetes accepts, but leaves to an add-on.
package enum Capability: String, Sendable {
    case policies, loadBalancers, claims
}

extension Catalogue {
    /// The name of a cluster's add-on that has a capability; `keepsDefault` says whether it has one that its spec is silent about.
    package func provider(
        of capability: Capability,
        in cluster: ResolvedCluster,
        keepsDefault: (String) -> Bool
    ) -> String? {
        let spec = cluster.cluster.spec
        if capability == .loadBalancers, spec.hasNodeBalancer { return "protokube" }
        if capability == .policies, spec.suitsOwnEnforcer { return cluster.enforcesPolicies ? "nodeup" : nil }
        return entries(with: capability, for: cluster).first {
            $0.isChosen(in: spec.document, spec.override(of: $0.name)) ?? ($0.isDefault && keepsDefault($0.name))
        }?.name
    }

    /// The fields with which a running cluster could get a capability.
    package func fields(for capability: Capability, in cluster: ResolvedCluster) -> [String] {
        let isOwn = capability == .loadBalancers && cluster.launching.keepsAddresses
        return (isOwn ? ["spec.nodeLoadBalancer.enabled"] : [])
            + entries(with: capability, for: cluster).filter { !$0.isPodNetwork }.map {
                "spec.\($0.field)\($0.defaults["enabled"] == nil ? "" : ".enabled")"
            }
    }

    /// Whether an add-on has a capability with its default settings.
    package func offers(_ capability: Capability, in name: String) -> Bool {
        entries.contains { $0.name == name && $0.provides(capability, in: [:]) }
    }

    private func entries(with capability: Capability, for cluster: ResolvedCluster) -> [CatalogueEntry] {
        let spec = cluster.cluster.spec.document
        return entries.filter { $0.suits(cloud: cluster.rules.name) && $0.provides(capability, in: spec) }
    }
}

extension CatalogueEntry {
    fileprivate func provides(_ capability: Capability, in spec: JSONValue) -> Bool {
        Interpolator(parameters: ["settings": settings(in: spec)]).filled(document["provides"])?.array?.contains(
            .string(capability.rawValue)
        ) == true
    }
}
