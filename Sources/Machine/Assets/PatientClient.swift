// SPDX-License-Identifier: Apache-2.0
import Core
package import HTTP

/// Repeats a request to a download site after a 429, a 5xx or a transfer that breaks off.
package struct PatientClient: HTTPClient {
    /// How often a request is made at most.
    package static let attempts = 4
    private static let backoff = Backoff(first: .seconds(1), longest: .seconds(30))

    private let base: any HTTPClient
    private let clock: any Clock<Duration>

    package init(_ base: any HTTPClient, on clock: any Clock<Duration>) {
        self.base = base
        self.clock = clock
    }

    /// The first response that another attempt would not improve, or else the last one.
    ///
    /// A site that cannot be reached gets one more attempt without a pause, so that nobody waits who is offline.
    ///
    /// - Throws: ``FetchError``, which ``FetchError/isUnreachable`` only if no attempt has reached the site.
    package func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        let pauses = Wait(on: clock)
        var fault: FetchError?
        var attempt = 0
        while true {
            attempt += 1
            do {
                let response = try await base.send(request)
                let answer = FetchError.status(
                    response.status,
                    method: request.method,
                    url: request.url,
                    headers: response.headers
                )
                guard answer.isTransient, attempt < Self.attempts else { return response }
                fault = answer
            } catch let error as FetchError where error.isTransient {
                if !error.isUnreachable { fault = error }
                guard attempt < (fault == nil ? 2 : Self.attempts) else { throw fault ?? error }
            }
            guard let reason = fault else { continue }
            let asked = min(reason.retryAfter ?? .zero, Self.backoff.longest)
            try await pauses.pause(for: max(Self.backoff.wait(after: attempt), asked), because: reason.message)
        }
    }
}

extension FetchError {
    /// Whether there was no connection to the site at all, as without a way to the internet.
    package var isUnreachable: Bool {
        // Only libcurl's words tell these from the failures of a transfer that has begun.
        let whileConnecting = ["Resolving timed out", "Failed to connect", "Connection time", "SSL connection time"]
        let isStoppedByProxy = message.contains(" CONNECT")
        switch code {
        case "name-not-resolved", "connection-refused", "tls-untrusted": return true
        case "timeout": return isStoppedByProxy || whileConnecting.contains(where: { message.contains($0) })
        default: return isStoppedByProxy
        }
    }
}
