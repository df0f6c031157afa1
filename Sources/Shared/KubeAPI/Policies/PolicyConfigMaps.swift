// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials

/// What control planes publish about NetworkPolicies: ConfigMaps beside the routes, and none while there is no policy.
///
/// - Shape: each has JSON under ``key``, and its own name as the value of ``label``, by which a machine selects
///   ``namespacesName`` and its own ``name(for:)``.
package enum PolicyConfigMaps {
    package static let collection = "/api/v1/namespaces/kopslite-routes/configmaps"
    package static let label = "kopslite.io/policies"
    /// Another format gets another key.
    package static let key = "v1"
    /// Holds the ``IsolatingNamespaces``.
    package static let namespacesName = "policies"
    /// Lists the policies that are too large to publish, if there are any.
    package static let oversizedName = "policies-oversized"

    package static func name(for node: String) -> String { "policies-" + MachinePolicies.digest(of: node) }

    /// The content of one of the ConfigMaps.
    package static func content<Content: Decodable>(of configMap: JSONValue) throws -> Content {
        try JSONDecoder().decode(Content.self, from: Data((configMap["data"]?[key]?.string ?? "").utf8))
    }
}
