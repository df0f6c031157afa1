// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// The address of a Kubernetes API server and the credentials to use it.
///
/// - Shape: `kind: Config` in JSON, which kubelet, kubectl and client-go read as YAML.
public struct Kubeconfig: Codable, Sendable, Equatable, CustomStringConvertible {
    /// The CAs that may have issued the server's certificate.
    public enum Authority: Codable, Sendable, Equatable {
        /// An absolute path.
        case file(String)
        /// Embedded PEM.
        case data(String)
    }

    /// How the user is authenticated.
    public enum Credential: Codable, Sendable, Equatable {
        /// The absolute paths of a client certificate and its key, which can be the same file.
        case files(certificate: String, privateKey: String)
        /// Embedded PEM.
        case data(certificate: String, privateKey: String)
    }

    /// The name of both the cluster and the context.
    public var cluster: String
    /// The server's URL, such as `https://api.internal.example.com`.
    public var server: String
    /// The trusted CAs.
    public var authority: Authority
    /// The name in the server's certificate, if it is not the one in the URL.
    public var serverName: String?
    /// The user's name in the file.
    public var user: String
    /// The user's credentials.
    public var credential: Credential

    /// Creates a configuration from its parts.
    public init(
        cluster: String,
        server: String,
        authority: Authority,
        serverName: String? = nil,
        user: String,
        credential: Credential
    ) {
        self.cluster = cluster
        self.server = server
        self.authority = authority
        self.serverName = serverName
        self.user = user
        self.credential = credential
    }

    /// The file's content: JSON with sorted keys, so that equal values give equal text.
    public func text() throws -> String {
        String(decoding: try JSONEncoder.sorted(pretty: true).encode(File(self)), as: UTF8.self) + "\n"
    }

    /// Never contains the credentials.
    public var description: String { "kubeconfig of \(user) for \(cluster) at \(server)" }
}

/// The file format of client-go (`k8s.io/client-go/tools/clientcmd/api/v1`).
private struct File: Encodable {
    struct Named<Value: Encodable>: Encodable {
        let name: String
        let value: Value
        let key: String

        func encode(to encoder: any Encoder) throws {
            var container = encoder.container(keyedBy: AnyKey.self)
            try container.encode(name, forKey: AnyKey("name"))
            try container.encode(value, forKey: AnyKey(key))
        }
    }

    let apiVersion = "v1"
    let kind = "Config"
    let preferences: [String: String] = [:]
    let clusters: [Named<[String: String]>]
    let users: [Named<[String: String]>]
    let contexts: [Named<[String: String]>]
    let currentContext: String

    enum CodingKeys: String, CodingKey {
        case apiVersion
        case kind
        case preferences
        case clusters
        case users
        case contexts
        case currentContext = "current-context"
    }

    init(_ config: Kubeconfig) {
        var cluster = ["server": config.server]
        switch config.authority {
        case .file(let path): cluster["certificate-authority"] = path
        case .data(let pem): cluster["certificate-authority-data"] = base64(pem)
        }
        cluster["tls-server-name"] = config.serverName
        var user: [String: String] = [:]
        switch config.credential {
        case .files(let certificate, let privateKey):
            user = ["client-certificate": certificate, "client-key": privateKey]
        case .data(let certificate, let privateKey):
            user = ["client-certificate-data": base64(certificate), "client-key-data": base64(privateKey)]
        }
        clusters = [Named(name: config.cluster, value: cluster, key: "cluster")]
        users = [Named(name: config.user, value: user, key: "user")]
        contexts = [
            Named(name: config.cluster, value: ["cluster": config.cluster, "user": config.user], key: "context")
        ]
        currentContext = config.cluster
    }
}

private struct AnyKey: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }
    init(_ name: String) { stringValue = name }
    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
}

private func base64(_ text: String) -> String { Data(text.utf8).base64EncodedString() }
