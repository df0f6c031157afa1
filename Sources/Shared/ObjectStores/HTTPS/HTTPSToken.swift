// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP

/// A client's bearer token (RFC 6750) for one store.
///
/// - Shape: a section of the credentials file that is named after the store's URL, so that no other server gets the
///   token, with `token` and optionally `authorities`: the certificates to trust, as PEM in base64.
struct HTTPSToken {
    static let remedy =
        "get a valid token for this URL on the store's host, and put it into the file $KOPSLITE_CREDENTIALS, or"
        + " /etc/kopslite/credentials on a machine"

    private var token: String?
    /// Whether the file names authorities that cannot be used, so that no server is trusted.
    private(set) var isDamaged = false
    private var authorities: String?
    /// Where the token is from, or why there is none; a public store needs none, so this is told only with a refusal.
    private(set) var origin: String

    var exists: Bool { token != nil }

    /// Reads the token; there is none if the connection would not be encrypted.
    init(for url: String, in context: StoreContext) {
        origin = "no token is sent without TLS"
        guard url.hasPrefix("https://") else { return }
        let path = MachineCredentialFile.path(in: context)
        let unset = context.variable("KOPSLITE_CREDENTIALS") == nil ? "$KOPSLITE_CREDENTIALS is not set, and " : ""
        let lack = "there is no token for it, because \(unset)"
        do {
            let values = try MachineCredentialFile.read(in: context).sections[url] ?? [:]
            origin = "\(lack)the credentials file \(path) has no section [\(url)] with one"
            guard let token = values["token"] else { return }
            if let encoded = values["authorities"] {
                authorities = Self.certificates(in: encoded)
                origin = "the credentials file \(path) has damaged authorities; they must be on one line"
                isDamaged = authorities == nil
                guard !isDamaged else { return }
            }
            (self.token, origin) = (token, "its credentials are taken from \(path)")
        } catch {
            origin = "\(lack)the credentials file \(path) cannot be read: \(error)"
        }
    }

    /// The PEM in a value of `authorities`; `nil` if that is damaged or cut off.
    static func certificates(in encoded: String) -> String? {
        let text = String(decoding: Data(base64Encoded: encoded) ?? Data(), as: UTF8.self)
        return text.split(whereSeparator: \.isNewline).contains { $0.hasPrefix("-----END CERTIFICATE") } ? text : nil
    }

    func authorize(_ request: inout HTTPRequest) {
        guard let token else { return }
        request.headers.append(("Authorization", "Bearer \(token)"))
        request.followsRedirects = false
        request.identity = authorities.map { TLSIdentity(authorities: $0) }
    }
}
