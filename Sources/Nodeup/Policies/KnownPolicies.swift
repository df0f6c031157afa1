// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// What control planes had published for this machine when it last saw the API server.
struct KnownPolicies: Equatable, Codable, Sendable {
    /// Exists once they have been read since the boot.
    static let current = CNIConfiguration.policyFolder.appending("known.json")
    /// Serves after a boot, while the API server does not answer.
    static let kept: FilePath = "/var/lib/cni/kopslite-policies-1.json"

    var namespaces: IsolatingNamespaces = [:]
    var machine = MachinePolicies()

    var isEmpty: Bool { self == Self() }

    /// The newer of the two; `nil` if this machine has never read any.
    static func path(on node: any NodeReader) async throws -> FilePath? {
        for path in [current, kept] where try await node.status(of: path) != nil { return path }
        return nil
    }

    static func stored(on node: any NodeReader) async throws -> Self? {
        guard let path = try await path(on: node) else { return nil }
        return try JSONDecoder().decode(Self.self, from: Data(await node.read(path)))
    }
}

extension KnownPolicies {
    /// Reads the ConfigMaps, by their names.
    init(published: [String: JSONValue], for node: String) throws {
        namespaces = try published[PolicyConfigMaps.namespacesName].map(PolicyConfigMaps.content) ?? [:]
        machine = try published[PolicyConfigMaps.name(for: node)].map(PolicyConfigMaps.content) ?? MachinePolicies()
    }
}
