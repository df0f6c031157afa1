// SPDX-License-Identifier: Apache-2.0
import CCurl

/// X509_V_ERR_CERT_NOT_YET_VALID from OpenSSL's x509_vfy.h.
private let certificateNotYetValid = 9

extension FetchError {
    /// The error for a libcurl result (libcurl-errors(3)).
    ///
    /// `detail` is the content of `CURLOPT_ERRORBUFFER`, `status` the last HTTP status or 0, and `verification`
    /// OpenSSL's result for the server's certificate.
    static func curl(
        _ code: CURLcode,
        detail: String,
        request: HTTPRequest,
        status: Int,
        verification: Int
    ) -> FetchError {
        let reason = detail.isEmpty ? String(cString: curl_easy_strerror(code)) : detail
        func make(_ kind: Class, _ code: String, hint: String? = nil) -> FetchError {
            let place = request.address.map { " (at \($0))" } ?? ""
            return FetchError(
                kind,
                code: code,
                "\(request.method) \(shown(request.url))\(place): \(reason)",
                hint: hint
            )
        }
        switch code {
        case CURLE_URL_MALFORMAT: return make(.permanent, "url-invalid", hint: urlHint)
        case CURLE_UNSUPPORTED_PROTOCOL where (300..<400).contains(status):
            return make(.permanent, "redirect-refused", hint: "the server redirects from https to another protocol")
        case CURLE_UNSUPPORTED_PROTOCOL where detail.contains("HTTP/0.9"):
            return make(.permanent, "not-http", hint: "check the port; the service there does not speak HTTP")
        case CURLE_UNSUPPORTED_PROTOCOL: return make(.permanent, "url-invalid", hint: urlHint)
        case CURLE_TOO_MANY_REDIRECTS:
            return make(.permanent, "redirect-loop", hint: "fix the redirects on the server, or use the final address")
        case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY:
            return make(.transient, "name-not-resolved", hint: "check the name and this machine's /etc/resolv.conf")
        case CURLE_COULDNT_CONNECT:
            return make(
                .transient,
                "connection-refused",
                hint: "check the port, any firewalls, and whether the server is running"
            )
        case CURLE_OPERATION_TIMEDOUT:
            return make(.transient, "timeout", hint: "check the network, or use a closer source")
        case CURLE_PEER_FAILED_VERIFICATION where verification == certificateNotYetValid:
            return make(.transient, "tls-not-yet-valid", hint: "check this machine's clock")
        case CURLE_PEER_FAILED_VERIFICATION where request.identity != nil:
            return make(.permanent, "tls-untrusted", hint: "trust the CA that issued the server's certificate")
        case CURLE_PEER_FAILED_VERIFICATION:
            return make(
                .permanent,
                "tls-untrusted",
                hint:
                    "trust the CA that issued the server's certificate: kopslite reads SSL_CERT_FILE, and machines read spec.additionalTrustBundle"
            )
        case CURLE_SSL_CERTPROBLEM,
            CURLE_SSL_CACERT_BADFILE where request.identity != nil:
            return make(.permanent, "tls-identity-invalid", hint: "replace the client certificate and key")
        case CURLE_SSL_CACERT_BADFILE:
            return make(.permanent, "tls-identity-invalid", hint: "name a file of PEM certificates in SSL_CERT_FILE")
        case CURLE_OUT_OF_MEMORY: return make(.transient, "out-of-memory", hint: "free memory (free -m)")
        default:
            return make(.transient, "connection-broken", hint: "check the network and the server's log")
        }
    }

    private static let urlHint = "use an address such as https://host/path or file:///path"
}
