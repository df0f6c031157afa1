// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Foundation
import NodeBuilders

/// Keeps our defaults for the API server beside an operator's own admission and authentication, or says that it cannot.
struct APIServerHardening {
    private static let section = "spec.kubeAPIServer"

    /// Those of the spec, with the changes.
    private(set) var flags: [String: String]
    private(set) var files: [NodeFile]
    private(set) var warnings: [String] = []

    init(of group: InstanceGroup, in cluster: ResolvedCluster) throws {
        flags = cluster.flags(for: group)[Component.apiServer.rawValue] ?? [:]
        files = cluster.files(for: group)
        guard group.spec.role.role == .controlPlane else { return }
        try limitEvents()
        let release = try KubernetesRelease(cluster.servedVersion.description)
        if flags["anonymous-auth"] == nil, let standard = APIServerDefaults.authentication(in: release) {
            try limitAnonymousRequests(as: standard)
        }
        if flags["audit-policy-file"] != nil {
            warnings.append(
                "\(Self.section).auditPolicyFile replaces the default audit policy, so it alone decides what is recorded"
            )
        }
    }

    private mutating func limitEvents() throws {
        let (flag, name) = ("admission-control-config-file", "EventRateLimit")
        guard let path = flags[flag], flags["disable-admission-plugins"]?.contains(name) != true,
            flags["enable-admission-plugins"]?.contains(name) != true
        else { return }
        guard var document = document(at: path) else {
            return warn(
                of: "admissionControlConfigFile",
                "turns EventRateLimit off",
                since: "it is no YAML file of spec.fileAssets"
            )
        }
        let plugins = document["plugins"]?.array ?? []
        if !plugins.contains(where: { $0["name"]?.string == name }) {
            document["plugins"] = .array(plugins + [APIServerDefaults.eventLimit])
            try replace(flag, by: document, at: path + ".kopslite.json")
        }
        flags["enable-admission-plugins"] = [name, flags["enable-admission-plugins"]].compactMap(\.self).joined(
            separator: ","
        )
    }

    private mutating func limitAnonymousRequests(as standard: JSONValue) throws {
        let (flag, effect) = ("authentication-config", "admits anonymous requests")
        if let path = flags[flag] {
            guard let own = document(at: path) else {
                return warn(
                    of: "authenticationConfigFile",
                    "\(effect) unless it limits them",
                    since: "it is no YAML file of spec.fileAssets"
                )
            }
            guard own.object?["anonymous"] == .none else { return }
            return try replace(
                flag,
                by: own.overlaid(with: ["anonymous": standard["anonymous"] ?? [:]]),
                at: path + ".kopslite.json"
            )
        }
        guard let url = flags["oidc-issuer-url"], let client = flags["oidc-client-id"] else { return }
        var issuer: JSONValue = ["url": .string(url), "audiences": [.string(client)]]
        if let path = flags["oidc-ca-file"] {
            guard let text = text(at: path) else {
                return warn(of: "oidcCAFile", effect, since: "it is no file of spec.fileAssets")
            }
            issuer["certificateAuthority"] = .string(text)
        }
        if flags["oidc-signing-algs"] != nil {
            warnings.append(
                "\(Self.section).extraArgs.oidc-signing-algs no longer narrows the algorithms: any asymmetric one with a key of"
                    + " the issuer's is accepted; to keep that flag in force, set anonymousAuth"
            )
        }
        let document = standard.overlaid(with: ["jwt": [claims(from: url).overlaid(with: ["issuer": issuer])]])
        flags = flags.filter { !$0.key.hasPrefix("oidc-") }
        try replace(flag, by: document, at: "/srv/kubernetes/kopslite-oidc.json")
    }

    /// What the flags for OIDC make of a token.
    ///
    /// - Source: `ToAuthenticationConfig` in Kubernetes' `pkg/kubeapiserver/options/authentication.go`.
    private func claims(from issuer: String) -> JSONValue {
        let claim = flags["oidc-username-claim"] ?? "sub"
        var prefix = flags["oidc-username-prefix"] ?? ""
        if prefix.isEmpty, claim != "email" { prefix = issuer + "#" }
        var mappings: JSONValue = [
            "username": ["claim": .string(claim), "prefix": .string(prefix == "-" ? "" : prefix)]
        ]
        if let groups = flags["oidc-groups-claim"], !groups.isEmpty {
            mappings["groups"] = ["claim": .string(groups), "prefix": .string(flags["oidc-groups-prefix"] ?? "")]
        }
        // As with the flag, the last value of a claim counts.
        var required: [String: String] = [:]
        for pair in (flags["oidc-required-claim"] ?? "").split(separator: "\n") {
            let name = pair.prefix { $0 != "=" }
            required[name.trimmingCharacters(in: .whitespaces)] = pair.dropFirst(name.count + 1).trimmingCharacters(
                in: .whitespaces
            )
        }
        let rules = required.sorted(by: <).map { ["claim": .string($0), "requiredValue": .string($1)] as JSONValue }
        return ["claimMappings": mappings, "claimValidationRules": .array(rules)]
    }

    private func text(at path: String) -> String? {
        files.last { $0.path == path }.map { String(decoding: $0.contents, as: UTF8.self) }
    }

    /// `nil` also for what only the API server may be able to read.
    private func document(at path: String) -> JSONValue? {
        guard let text = text(at: path),
            case .success(let all) = Result(catching: { try YamlDocument.manifest(text, file: path) }),
            all.count == 1
        else { return .none }
        return all[0]
    }

    /// A copy stays in the original's folder, against which the paths in it are resolved.
    private mutating func replace(_ flag: String, by document: JSONValue, at path: String) throws {
        files.append(NodeFile(path: path, mode: 0o600, contents: Data(try document.encoded())))
        flags[flag] = path
    }

    private mutating func warn(of field: String, _ effect: String, since cause: String) {
        warnings.append(
            "\(Self.section).\(field) \(effect), because \(cause)"
                + (effect.contains("anonymous") ? "; anonymousAuth: false keeps them all out" : "")
        )
    }
}
