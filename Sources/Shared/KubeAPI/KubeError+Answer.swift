// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP

extension KubeError {
    private struct Status: Decodable {
        struct Details: Decodable {
            struct Cause: Decodable {
                let reason: String?
                let message: String?
            }
            let retryAfterSeconds: Int?
            let causes: [Cause]?
        }
        let kind: String?
        let message: String?
        let reason: String?
        let details: Details?
    }

    /// The error for a response with a status other than 2xx.
    init(_ response: HTTPResponse, method: String, path: String) {
        let status = try? JSONDecoder().decode(Status.self, from: Data(response.body))
        let text = status?.kind == "Status" ? status?.message : nil
        // API servers leave an unknown group to Go's own handler, and so does a kubelet behind their proxy.
        let isUnserved =
            (path.hasPrefix("/apis/") || path.contains("/proxy/"))
            && response.body.starts(with: "404 page not found".utf8)
        if response.status == 404, status?.kind != "Status", !isUnserved {
            self.init(unexpected: response, to: method, path)
            return
        }
        // The message of a refused eviction does not say which budget has refused it.
        let budget = status?.details?.causes?.first { $0.reason == "DisruptionBudget" }?.message
        self.init(
            code: response.status,
            reason: status?.reason ?? Self.reason(of: response.status),
            message: "\(method) \(path): " + (budget ?? text ?? "the server answered \(response.status)"),
            retryAfter: status?.details?.retryAfterSeconds.map { .seconds($0) }
        )
    }

    /// The error for a response that no API server would send, such as a gateway's page.
    init(unexpected response: HTTPResponse, to method: String, _ path: String) {
        let message = "\(method) \(path): the answer (\(response.status)) is no API server's; check its load balancer"
        self.init(code: response.status == 404 ? 0 : response.status, reason: "BadAnswer", message: message)
    }

    /// The reason for responses without a `Status`, such as those of a proxy.
    private static func reason(of status: Int) -> String {
        switch status {
        case 401: "Unauthorized"
        case 403: "Forbidden"
        case 404: "NotFound"
        case 409: "Conflict"
        case 410: "Expired"
        case 429: "TooManyRequests"
        case 503: "ServiceUnavailable"
        case 504: "Timeout"
        case 500...: "InternalError"
        default: "Unknown"
        }
    }
}
