// SPDX-License-Identifier: Apache-2.0
import Core
import CryptoExtras
import FoundationEssentials
import HTTP
import StateStore

/// A file with a user's login, the key of a service account, or the way to a token of another identity provider.
///
/// - Source: RFC 7523 for service accounts, and Google's AIP-4117 with RFC 8693 for external accounts.
struct GoogleCredentialFile {
    typealias Token = GoogleTokens.Token

    let path: String
    /// What the token is needed for.
    let url: String
    let context: StoreContext

    /// Returns `nil` if the file cannot be read.
    func token(for scope: String) async throws -> Token? {
        guard let data = try? Data(contentsOf: URL(filePath: path)) else { return nil }
        guard let document = try? JSONValue(parsing: Array(data)), document["type"]?.string != nil else {
            throw unusable("\(path) is not valid JSON of credentials", "download it again")
        }
        var token = try await token(by: document, for: scope)
        token.quotaProject = document["quota_project_id"]?.string
        return token
    }

    func unusable(_ reason: String, _ hint: String) -> StoreError {
        .refused(StoreRefusal(code: "credentials-unusable", url: url, reason: reason, hint: hint))
    }

    private func token(by document: JSONValue, for scope: String) async throws -> Token {
        let endpoint = document["token_uri"]?.string ?? "https://oauth2.googleapis.com/token"
        let impersonation = document["service_account_impersonation_url"]?.string
        switch document["type"]?.string ?? "" {
        case "service_account":
            guard let assertion = try? assertion(of: document, for: scope, to: endpoint) else {
                throw unusable("\(path) does not contain the key of a service account", "download it again")
            }
            return try await post(
                ["grant_type": "urn:ietf:params:oauth:grant-type:jwt-bearer", "assertion": assertion],
                to: endpoint
            )
        case "authorized_user":
            guard let id = document["client_id"]?.string, let secret = document["client_secret"]?.string,
                let token = document["refresh_token"]?.string
            else {
                throw unusable("\(path) does not contain a refresh token", "run gcloud auth application-default login")
            }
            return try await post(
                ["grant_type": "refresh_token", "client_id": id, "client_secret": secret, "refresh_token": token],
                to: endpoint
            )
        case "external_account":
            let token = try await exchange(by: document, for: impersonation == nil ? scope : GoogleTokens.everything)
            guard let impersonation else { return token }
            return try await impersonate(at: impersonation, with: token, for: scope)
        case "impersonated_service_account":
            let source = try await token(by: document["source_credentials"] ?? .null, for: GoogleTokens.everything)
            return try await impersonate(at: impersonation ?? "", with: source, for: scope)
        case let type:
            throw unusable(
                "\(path) has the unsupported type \(type)",
                "use a service account, a user login or an external account"
            )
        }
    }

    private func exchange(by document: JSONValue, for scope: String) async throws -> Token {
        let form: KeyValuePairs<String, String> = [
            "grant_type": "urn:ietf:params:oauth:grant-type:token-exchange",
            "audience": document["audience"]?.string ?? "", "scope": scope,
            "requested_token_type": "urn:ietf:params:oauth:token-type:access_token",
            "subject_token": try await subject(from: document["credential_source"] ?? .null),
            "subject_token_type": document["subject_token_type"]?.string ?? "",
        ]
        return try await post(form, to: document["token_url"]?.string ?? "https://sts.googleapis.com/v1/token")
    }

    /// The other provider's token.
    private func subject(from source: JSONValue) async throws -> String {
        var bytes: [UInt8]?
        if let file = source["file"]?.string {
            bytes = (try? Data(contentsOf: URL(filePath: file))).map(Array.init)
        } else if let address = source["url"]?.string, source["environment_id"] == nil {
            let headers = (source["headers"]?.object ?? [:]).map { (name: $0.key, value: $0.value.string ?? "") }
            let response = try await context.http.send(
                HTTPRequest(url: address, headers: headers, followsRedirects: false)
            )
            bytes = response.status == 200 ? response.body : nil
        } else {
            throw unusable(
                "\(path) has a credential_source that is neither a file nor a URL",
                "export CLOUDSDK_AUTH_ACCESS_TOKEN with the output of gcloud auth application-default print-access-token"
            )
        }
        var text = String(decoding: bytes ?? [], as: UTF8.self).split(whereSeparator: \.isNewline).joined()
        if source["format"]?["type"] == "json" {
            text =
                (try? JSONValue(parsing: bytes ?? []))?[source["format"]?["subject_token_field_name"]?.string ?? ""]?
                .string ?? ""
        }
        guard !text.isEmpty else {
            throw unusable("the credential_source of \(path) has no token", "sign in with the identity provider again")
        }
        return text
    }

    private func impersonate(at endpoint: String, with token: Token, for scope: String) async throws -> Token {
        let body: JSONValue = ["scope": [.string(scope)], "lifetime": "3600s"]
        let headers = [
            (name: "Authorization", value: "Bearer \(token.text)"), (name: "Content-Type", value: "application/json"),
        ]
        let response = try await context.http.send(
            HTTPRequest(method: "POST", url: endpoint, headers: headers, body: body.encoded(pretty: false))
        )
        guard response.status == 200, let text = (try? JSONValue(parsing: response.body))?["accessToken"]?.string else {
            throw unusable(
                "\(FetchError.shown(endpoint)) returned no token for \(path) (status \(response.status))",
                "give the identity roles/iam.workloadIdentityUser or roles/iam.serviceAccountTokenCreator on that service account"
            )
        }
        return Token(text: text, expires: context.now().addingTimeInterval(3600))
    }

    private func post(_ form: KeyValuePairs<String, String>, to endpoint: String) async throws -> Token {
        let body = form.map { "\($0.key)=\(PercentEncoding.encode($0.value))" }.joined(separator: "&")
        let headers = [(name: "Content-Type", value: "application/x-www-form-urlencoded")]
        let response = try await context.http.send(
            HTTPRequest(method: "POST", url: endpoint, headers: headers, body: Array(body.utf8))
        )
        guard let token = Token(in: response, at: context.now()) else {
            throw unusable(
                "\(FetchError.shown(endpoint)) returned no token for \(path) (status \(response.status))",
                "check that the key or login is still valid, and this machine's clock"
            )
        }
        return token
    }

    /// A JSON Web Token signed with the account's key (RS256, RFC 7518); `nil` if the document names no account.
    private func assertion(of document: JSONValue, for scope: String, to audience: String) throws -> String? {
        guard let email = document["client_email"], let pem = document["private_key"]?.string else { return nil }
        let start = Int(context.now().timeIntervalSince1970)
        var header: JSONValue = ["alg": "RS256", "typ": "JWT"]
        header["kid"] = document["private_key_id"]
        let claims: JSONValue = [
            "iss": email, "scope": .string(scope), "aud": .string(audience), "iat": .int(start),
            "exp": .int(start + 3600),
        ]
        let text = try [header, claims].map { Data(try $0.encoded(pretty: false)).base64URL }.joined(separator: ".")
        let signature = try _RSA.Signing.PrivateKey(pemRepresentation: pem).signature(
            for: Array(text.utf8),
            padding: .insecurePKCS1v1_5
        )
        return "\(text).\(signature.rawRepresentation.base64URL)"
    }
}
