// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import ClusterAPI
import Core

extension AWSModel {
    /// Former ones get the current keys too, so that a distrusted key is good nowhere.
    var discoveryStores: [DiscoveryStore] {
        var locations = formerIssuers.locations
        if let location = cluster.cluster.discoveryLocation { locations.append(location) }
        return locations.map { DiscoveryStore(location: $0, secret: names.keys, documents: documents(at: $0)) }
    }

    var oidcProviders: [OIDCProvider] {
        guard let location = cluster.cluster.discoveryLocation, let audiences = cluster.cluster.oidcAudiences else {
            return formerIssuers.providers
        }
        let provider = OIDCProvider(
            name: OIDCProvider.name(for: location, in: region),
            location: location,
            audiences: audiences,
            tags: tags(cluster.name).adding([AWSAccount.regionTag: region])
        )
        return formerIssuers.providers + [provider]
    }

    /// - Source: OpenID Connect Discovery 1.0, section 3, and RFC 7517.
    private func documents(at location: DiscoveryLocation) -> [String: [UInt8]] {
        guard !declaration.tokenKeys.isEmpty else { return [:] }
        let issuer = location.issuer(in: region)
        let algorithms = Set(declaration.tokenKeys.compactMap { $0["alg"]?.string }).sorted()
        var configuration: JSONValue = [
            "issuer": .string(issuer), "jwks_uri": .string("\(issuer)/\(DiscoveryStore.keysName)"),
            // Required, although nobody logs in.
            "authorization_endpoint": "urn:kubernetes:programmatic_authorization",
            "response_types_supported": ["id_token"], "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": .array(algorithms.map(JSONValue.string)),
            "claims_supported": ["sub", "iss"],
        ]
        configuration[DiscoveryStore.ownerMember] = .string(DiscoveryStore.mark(of: names.cluster, in: region))
        let keys: JSONValue = ["keys": .array(declaration.tokenKeys)]
        return [
            DiscoveryStore.configurationName: Array(configuration.line.utf8),
            DiscoveryStore.keysName: Array(keys.line.utf8),
        ]
    }
}
