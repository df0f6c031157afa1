// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI
import NodeTasks
import SystemPackage

/// The defaults that also go into an operator's own files for the API server.
package enum APIServerDefaults {
    /// The admission plugin that keeps one client from filling etcd with events.
    package static let eventLimit: JSONValue = [
        "name": "EventRateLimit",
        "configuration": [
            "apiVersion": "eventratelimit.admission.k8s.io/v1alpha1", "kind": "Configuration",
            "limits": [["type": "User", "qps": 100, "burst": 1000]],
        ],
    ]

    /// Allows anonymous requests only for kubelet's probes; `nil` if a release cannot do that.
    package static func authentication(in release: KubernetesRelease) -> JSONValue? {
        guard let api = release.authenticationAPI else { return .none }
        let paths: JSONValue = [["path": "/healthz"], ["path": "/livez"], ["path": "/readyz"]]
        return [
            "apiVersion": .string(api), "kind": "AuthenticationConfiguration",
            "anonymous": ["enabled": true, "conditions": paths],
        ]
    }
}

/// The files and flags that harden the API server: audit, admission, anonymous requests and encryption at rest.
///
/// - Source: the CIS Kubernetes Benchmark, section 1.2; see <doc:CISBenchmark>.
struct APIServerPolicies {
    let context: NodeContext

    /// The suites of TLS 1.2 with forward secrecy and authenticated encryption.
    static let cipherSuites = ["ECDSA", "RSA"].flatMap { key in
        ["AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305"].map { "TLS_ECDHE_\(key)_WITH_\($0)" }
    }

    private var declared: [String: String] { context.config.flags["kube-apiserver"] ?? [:] }
    private static func path(_ name: String) -> FilePath { NodePaths.apiServer.appending(name) }

    func files() throws -> [any NodeTask] {
        try documents.map { Declare.file(Self.path($0.file), json: try $0.contents.encoded(), mode: 0o600) }
            + (encryption().map { [Declare.secretFile(Self.path("encryption.yaml"), bytes: $0)] } ?? [])
    }

    /// The flags, including those that the spec declares.
    func flags() throws -> [String: String] {
        var flags = [
            "audit-log-maxage": "30",
            "audit-log-maxbackup": "10",
            "audit-log-maxsize": "100",
            "audit-log-path": NodePaths.auditLog.string,
            "profiling": "false",
            "service-account-extend-token-expiration": "false",
            "tls-cipher-suites": Self.cipherSuites.joined(separator: ","),
        ]
        for document in documents { flags[document.flag] = Self.path(document.file).string }
        if try encryption() != nil { flags["encryption-provider-config"] = Self.path("encryption.yaml").string }
        if context.release.hasInsecurePortFlag { flags["insecure-port"] = "0" }
        if context.config.hasMachineKeys == true {
            flags["kubelet-certificate-authority"] = Self.path("kubelet-ca.crt").string
        }
        flags.merge(declared) { $1 }
        flags["enable-admission-plugins"] = admissionPlugins.joined(separator: ",")
        return flags
    }

    /// Declared plugins add to the defaults: without NodeRestriction, one worker could change every node and pod.
    private var admissionPlugins: [String] {
        func list(_ flag: String) -> [String] { declared[flag]?.split(separator: ",").map(String.init) ?? [] }
        let enabled = list("enable-admission-plugins")
        let named = enabled + list("disable-admission-plugins")
        // That plugin does not start without its settings, which the operator's own file is unlikely to have.
        let limits = declared["admission-control-config-file"] == nil ? ["EventRateLimit"] : []
        return (limits + ["NodeRestriction"]).filter { !named.contains($0) } + enabled
    }

    private var documents: [(flag: String, file: String, contents: JSONValue)] {
        [
            ("audit-policy-file", "audit-policy.json", audit),
            ("admission-control-config-file", "admission.json", Self.admission),
        ]
            + (authentication.map { [("authentication-config", "authentication.json", $0)] } ?? [])
    }

    /// Records who did what, but never an object's contents, and not the routine of the cluster's own components.
    private var audit: JSONValue {
        let reads: JSONValue = ["get", "list", "watch"]
        let agent = JSONValue.string(AdminBuilder.agent(on: context.boot.instance))
        let components: JSONValue = [
            "system:apiserver", "system:kube-controller-manager", "system:kube-scheduler", agent,
        ]
        let rules: [JSONValue] = [
            ["level": "Metadata", "resources": [["group": "", "resources": ["secrets"]]]],
            ["level": "None", "nonResourceURLs": ["/healthz*", "/livez*", "/readyz*", "/version"]],
            ["level": "None", "resources": [["group": "coordination.k8s.io"]], "verbs": ["get", "update"]],
            ["level": "None", "resources": [["group": "", "resources": ["events"]], ["group": "events.k8s.io"]]],
            ["level": "None", "resources": [["group": "certificates.k8s.io"]], "verbs": reads],
            ["level": "None", "userGroups": ["system:nodes"], "verbs": reads],
            ["level": "None", "users": components, "verbs": reads],
            ["level": "Metadata"],
        ]
        return [
            "apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
            "rules": .array(rules),
        ]
    }

    private static let admission: JSONValue = [
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration",
        "plugins": [APIServerDefaults.eventLimit],
    ]

    /// The API server refuses this file beside the older flags.
    private var authentication: JSONValue? {
        if declared.keys.contains(where: { $0 == "anonymous-auth" || $0.hasPrefix("oidc-") }) { return .none }
        return APIServerDefaults.authentication(in: context.release)
    }

    /// The first provider writes and all of them read, so encryption can be turned on and off one API server at a time.
    private func encryption() throws -> [UInt8]? {
        // Only this file reads what the cluster has stored under kops.
        if let imported = context.inputs.secrets[WellKnownName.kopsEncryptionSecret] { return imported }
        guard let key = context.inputs.encryptionKey else { return nil }
        // So it is with keys. None is ever left out, since a restored backup may need it.
        let (later, writer) = (context.inputs.laterEncryptionKeys ?? [:], context.config.readerKeys?.first)
        func entry(_ name: String, _ secret: String) -> JSONValue {
            ["name": .string(name), "secret": .string(secret)]
        }
        var keys = [entry("kopslite", key)]
        for name in later.keys.sorted() {
            keys.insert(entry(name, later[name] ?? ""), at: name == writer ? 0 : keys.count)
        }
        var providers: [JSONValue] = [["secretbox": ["keys": .array(keys)]], ["identity": [:]]]
        if context.config.controlPlane?.encryptsSecrets != true { providers.reverse() }
        let document: JSONValue = [
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
            "resources": [["resources": ["secrets"], "providers": .array(providers)]],
        ]
        return try document.encoded()
    }
}
