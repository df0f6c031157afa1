// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
package import HTTP
import NodeAPI
import Processes
package import SystemPackage

/// Makes a client from one of kubectl's configuration files.
package struct KubeconfigReader {
    private let path: FilePath
    private let http: any HTTPClient
    private let parse: (_ text: String, _ file: String) throws -> [JSONValue]

    /// `parse` returns the documents of a YAML text; the CLI and the agents each have a parser of their own.
    package init(
        path: FilePath,
        http: any HTTPClient,
        parse: @escaping (_ text: String, _ file: String) throws -> [JSONValue]
    ) {
        (self.path, self.http, self.parse) = (path, http, parse)
    }

    /// A client for a context, or for the current one.
    package func client(context wanted: String?) async throws -> KubeClient {
        let document = try parse(text(at: path.string), path.string).first ?? [:]
        func part(_ kind: String, _ name: String?) -> JSONValue? {
            document["\(kind)s"]?.array?.first { $0["name"]?.string == name }?[kind]
        }
        guard let chosen = wanted ?? document["current-context"]?.string, !chosen.isEmpty else {
            throw refusal("has no current context", "set one with kubectl config use-context, or name another file")
        }
        let context = part("context", chosen)
        guard let cluster = part("cluster", context?["cluster"]?.string), let server = cluster["server"]?.string,
            var url = URLComponents(string: server), let host = url.host
        else {
            throw refusal(
                "has no such context, or its cluster has no server",
                "choose one of those that kubectl config get-contexts lists"
            )
        }
        let user: JSONValue = part("user", context?["user"]?.string) ?? [:]
        if let field = ["as", "as-groups", "as-uid", "auth-provider", "username"].first(where: { user[$0] != nil }) {
            throw refusal("has a user with \"\(field)\", which is not supported", "use a certificate, a token or exec")
        }
        let issued: JSONValue = try await credentials(from: user["exec"])
        let authorities = try material("certificate-authority", of: cluster)
        var identity = TLSIdentity(
            authorities: authorities ?? "",
            certificate: try issued["clientCertificateData"]?.string ?? material("client-certificate", of: user),
            privateKey: try issued["clientKeyData"]?.string ?? material("client-key", of: user)
        )
        identity.usesSystemAuthorities = authorities == nil
        identity.skipsVerification = cluster["insecure-skip-tls-verify"] == .bool(true)
        let token = try issued["token"]?.string ?? user["token"]?.string ?? user["tokenFile"]?.string.map(text)
        let name = cluster["tls-server-name"]?.string
        url.host = name ?? host
        return KubeClient(
            endpoint: url.string ?? server,
            address: name.map { _ in host },
            identity: identity,
            http: BearerClient(base: http, token: token?.filter { !$0.isWhitespace })
        )
    }

    /// The `status` that a credential plugin prints; empty if there is no plugin.
    private func credentials(from plugin: JSONValue?) async throws -> JSONValue {
        guard let plugin, let program = plugin["command"]?.string else { return [:] }
        let request: JSONValue = [
            "apiVersion": plugin["apiVersion"] ?? "", "kind": "ExecCredential", "spec": ["interactive": false],
        ]
        var environment = ["KUBERNETES_EXEC_INFO": String(decoding: try request.encoded(pretty: false), as: UTF8.self)]
        for variable in plugin["env"]?.array ?? [] {
            environment[variable["name"]?.string ?? ""] = variable["value"]?.string
        }
        var command = Command(
            program.contains("/") ? resolved(program) : program,
            plugin["args"]?.array?.compactMap(\.scalarText) ?? [],
            environment: environment
        )
        command.isConfidential = true
        let result = try await SubprocessRunner().result(of: command)
        guard result.code == 0, let status = (try? JSONValue(parsing: result.output))?["status"] else {
            throw refusal(
                "has a plugin that gives no credentials: \(program)",
                "check that kubectl works with this file"
            )
        }
        return status
    }

    /// A certificate or a key, which is embedded or in a file of its own.
    private func material(_ field: String, of part: JSONValue) throws -> String? {
        guard let embedded = part["\(field)-data"]?.string else { return try part[field]?.string.map(text) }
        guard let data = Data(base64Encoded: embedded) else {
            throw refusal("has no Base64 in \(field)-data", "export it again")
        }
        return String(decoding: data, as: UTF8.self)
    }

    private func resolved(_ file: String) -> String { path.removingLastComponent().pushing(FilePath(file)).string }

    private func text(at file: String) throws -> String {
        guard let data = FileManager.default.contents(atPath: resolved(file)) else {
            let fault = FileManager.default.fileExists(atPath: resolved(file)) ? "cannot be read" : "does not exist"
            throw refusal(file == path.string ? fault : "names \(file), which \(fault)", "check --kubeconfig")
        }
        return String(decoding: data, as: UTF8.self)
    }

    private func refusal(_ reason: String, _ hint: String) -> Failure {
        Failure(.permanent, code: "kubeconfig-unusable", "the kubeconfig \(path) \(reason)", hint: hint)
    }
}

/// Sends a token with every request.
private struct BearerClient: HTTPClient {
    let base: any HTTPClient
    let token: String?

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        var request = request
        if let token { request.headers.append((name: "Authorization", value: "Bearer \(token)")) }
        request.followsRedirects = false
        return try await base.send(request)
    }
}
