// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import CryptoExtras
import FoundationEssentials
import HTTP
import ObjectStores

/// Verifies the tokens with which the metadata server vouches for its machine.
///
/// - Source: "Verify VM identity" in Compute Engine's documentation.
struct IdentityTokens: Sendable {
    private let context: StoreContext
    private let keys = Memo<[JSONValue]>()

    init(context: StoreContext) { self.context = context }

    /// A token is good for nothing but one request for keys.
    static func audience(of subject: String) -> String { "kopslite-admission-\(subject)" }

    /// What a token says of its machine; `nil` unless Google has signed it for a subject, and it is still valid.
    func machine(in token: String, for subject: String) async throws -> JSONValue? {
        let parts = token.split(separator: ".", omittingEmptySubsequences: false)
        let decoded = parts.compactMap { Data(base64URL: $0) }
        guard parts.count == 3, decoded.count == 3, let header = try? JSONValue(parsing: Array(decoded[0])),
            let claims = try? JSONValue(parsing: Array(decoded[1])), header["alg"] == "RS256",
            claims["iss"] == "https://accounts.google.com", claims.text("aud") == Self.audience(of: subject),
            Double(claims.number("exp")) > context.now().timeIntervalSince1970,
            let key = try await key(header.text("kid"))
        else { return .none }
        let signature = _RSA.Signing.RSASignature(rawRepresentation: decoded[2])
        let isSigned = key.isValidSignature(
            signature,
            for: Data("\(parts[0]).\(parts[1])".utf8),
            padding: .insecurePKCS1v1_5
        )
        return isSigned ? claims["google"]?["compute_engine"] : .none
    }

    /// Google rotates its keys, so they are read again for one that is not known.
    private func key(_ id: String) async throws -> _RSA.Signing.PublicKey? {
        var found = try await keys.value(published).first { $0.text("kid") == id }
        if found == .none {
            await keys.forget()
            found = try await keys.value(published).first { $0.text("kid") == id }
        }
        guard let found, let modulus = Data(base64URL: found.text("n")), let exponent = Data(base64URL: found.text("e"))
        else { return nil }
        return try? .init(n: modulus, e: exponent)
    }

    @Sendable private func published() async throws -> [JSONValue] {
        let base = context.variable("CLOUDSDK_API_ENDPOINT_OVERRIDES_OAUTH2") ?? "https://www.googleapis.com/oauth2/"
        let client = RESTClient(http: context.http, clock: context.clock, trustHint: "install ca-certificates")
        let response = try await client.send(HTTPRequest(url: "\(base)v3/certs"))
        guard response.status == 200 else {
            throw Failure.cloudUnavailable("Google's public keys cannot be read: status \(response.status)")
        }
        return response.document.list("keys")
    }
}
