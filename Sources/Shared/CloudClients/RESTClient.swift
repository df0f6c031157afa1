// SPDX-License-Identifier: Apache-2.0
package import Core
package import HTTP

/// Calls an API that speaks JSON and has no idempotency keys, so that a `POST` is never repeated if it may have had an effect.
package struct RESTClient: Sendable {
    package let calls: CloudClient
    private let clock: any Clock<Duration>
    /// What to do about a certificate that is not trusted.
    private let trustHint: String
    /// `nil` if the API states no limit.
    package var pace: RequestPace?

    package init(http: any HTTPClient, clock: any Clock<Duration>, trustHint: String) {
        calls = CloudClient(http: http, clock: clock, attempts: 6)
        self.clock = clock
        self.trustHint = trustHint
    }

    /// The response to a request, unless it is a server's error; a rate limit is waited out for up to ten minutes.
    package func send(_ request: HTTPRequest, isRepeatable: Bool? = nil) async throws -> HTTPResponse {
        var request = request
        request.followsRedirects = false
        let pauses = Wait(on: clock)
        let call = "\(request.method) \(FetchError.shown(request.url))"
        let isRepeatable = isRepeatable ?? (request.method != "POST")
        var waited = 0
        while true {
            let response = try await calls.send {
                try await pace?.admit()
                return request
            } judging: { outcome in
                let failure: Failure
                switch outcome {
                case .success(let response) where response.isFinal: return .accept(response)
                case .success(let response):
                    let reason = response.reason.map { ": \($0)" } ?? ""
                    failure = .cloudUnavailable("\(call) failed with status \(response.status)\(reason)")
                case .failure(let error) where error.isTransient: failure = .cloudUnavailable(error.message)
                case .failure(let error):
                    return .fail(
                        .cloudRefused(
                            error.message,
                            hint: error.code.contains("tls") ? trustHint : "check the cloud's address"
                        )
                    )
                }
                return isRepeatable ? .retry(failure) : .fail(failure)
            }
            guard response.status == 429 else { return response }
            let pause = min(max(response.header("retry-after").flatMap { Int($0) } ?? 10, 1), 60)
            waited += pause
            guard waited <= 600 else {
                throw Failure.cloudRefused(
                    "\(call) has exceeded the rate limit for ten minutes",
                    hint: "try again later"
                )
            }
            try await pauses.pause(
                for: .seconds(pause),
                because: "\(call) has exceeded the rate limit" + (response.reason.map { ": \($0)" } ?? "")
            )
        }
    }
}

extension HTTPResponse {
    package func header(_ name: String) -> String? { headers.last { $0.name == name }?.value }

    /// The body, for messages; an empty object if it is not JSON.
    package var document: JSONValue { (try? JSONValue(parsing: body)) ?? [:] }

    /// The body; throws if it would pass for a result, an absence or a denial, but is not a service's document.
    package func answer(to method: String, _ path: String) throws -> JSONValue {
        let answer = document
        let needsBody = [200, 401, 403, 404].contains(status) || status < 300 && (method == "GET" || isPage)
        guard needsBody, answer.object?.isEmpty != false else { return answer }
        throw Failure.cloudUnexpected("\(method) \(path.prefix { $0 != "?" })", status: status)
    }

    /// What the service says went wrong; each wraps its message in another way.
    package var reason: String? {
        let parts = [document] + (document.object ?? [:]).values
        return parts.lazy.compactMap { $0["message"]?.string ?? $0["faultstring"]?.string }.first
    }

    /// Whether another attempt would get the same answer; SOAP gives every refusal the status 500, and 501 means "not supported".
    fileprivate var isFinal: Bool {
        status < 500 || status == 501 || status == 500 && body.contains("faultstring>".utf8)
    }
}

extension JSONValue {
    /// The text of a member; empty if there is none.
    package func text(_ name: String) -> String { self[name]?.string ?? "" }

    /// The elements of a member; none if there is no such list.
    package func list(_ name: String) -> [JSONValue] { self[name]?.array ?? [] }

    /// A member that every answer of its kind has.
    package func member(_ name: String) throws -> JSONValue {
        if let member = self[name], member != .null { return member }
        throw Failure.cloudUnavailable("the cloud has answered without \(name)")
    }

    /// The elements of a list that every answer of its kind has.
    package func members(_ name: String) throws -> [JSONValue] {
        if let members = self[name]?.array { return members }
        throw Failure.cloudUnavailable("the cloud has answered without a list of \(name)")
    }

    package func number(_ name: String) -> Int { if case .int(let number)? = self[name] { number } else { 0 } }
}

extension String {
    /// This URL with some parameters.
    package func querying(_ query: [String: String]) -> String {
        let parameters = query.sorted { $0.key < $1.key }.map { "\($0.key)=\(PercentEncoding.encode($0.value))" }
        return query.isEmpty ? self : "\(self)?\(parameters.joined(separator: "&"))"
    }
}
