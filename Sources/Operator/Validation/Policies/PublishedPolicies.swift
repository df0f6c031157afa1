// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

extension Generation {
    /// Whether it has the machines enforce NetworkPolicies, whatever the spec says by now.
    func enforcesPolicies() async throws -> Bool { try await controlPlane()?.publishesPolicies == true }

    /// Whether it has the catalogue's enforcer.
    var hasPolicyAddon: Bool {
        manifest.objects[AddonIndex.objectName(of: Addon.Origin.catalogue.key(of: "kube-network-policies"))] != nil
    }
}

extension KubernetesAPI {
    /// The policies that isolate their pods but admit nothing, since protokube could not publish them.
    func oversizedPolicies() async throws -> [String] {
        let query = "fieldSelector=metadata.name%3D\(PolicyConfigMaps.oversizedName)"
        return try await items(at: "\(PolicyConfigMaps.collection)?\(query)").first.map(PolicyConfigMaps.content)
            ?? []
    }
}
