// SPDX-License-Identifier: Apache-2.0
package import CloudClients
package import Core
import HTTP
import NodeAPI
package import ObjectStores

/// Calls the services of one region of AWS; see <doc:0001-calls-without-shapes>.
///
/// A call is repeated if that is harmless. All errors are `Failure`s, and transient if the outcome is unknown.
package struct AWSClient: Sendable {
    typealias Headers = [(name: String, value: String)]

    package let region: String
    /// How often a call is tried.
    package var attempts = 8
    let context: StoreContext
    private let session: AWSSession

    static let formType = (name: "content-type", value: "application/x-www-form-urlencoded; charset=utf-8")

    package init(region: String, context: StoreContext) {
        self.region = region
        self.context = context
        session = AWSSession(context)
    }

    /// The client of an agent, which tries less often, since it comes back anyway.
    package init(ofMachineIn region: String) {
        self.init(region: region, context: .live)
        attempts = 2
    }

    package var calls: CloudClient { CloudClient(http: context.http, clock: clock, attempts: attempts) }

    package var clock: any Clock<Duration> { context.clock }

    /// Makes a call in the query protocol, and returns its result.
    @discardableResult
    package func call(_ service: AWSService, _ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        let body = Self.form(service, action, parameters)
        let response = try await send(service, action, body) { try await signed([Self.formType], body, for: service) }
        return try Self.result(of: action, service, in: response)
    }

    /// The members of a list in the result of a call, from all pages.
    package func list(
        _ name: String,
        _ service: AWSService,
        _ action: String,
        _ parameters: JSONValue
    ) async throws -> [AWSAnswer] {
        try await calls.list { token in
            var parameters = parameters
            if let token { parameters[service.paging.parameter] = .string(token) }
            let page = try await call(service, action, parameters)
            let next = page[service.paging.result]
            guard page.part(name).exists, page["IsTruncated"] != "true" || !next.isEmpty else {
                throw Self.unusable(action, service)
            }
            return (page.list(name), next)
        }
    }

    /// Makes a call to Secrets Manager.
    @discardableResult
    package func secrets(_ action: String, _ parameters: JSONValue) async throws -> JSONValue {
        try await json(.secrets, action, parameters)
    }

    /// Makes a call to a service that speaks JSON.
    @discardableResult
    package func json(_ service: AWSService, _ action: String, _ parameters: JSONValue) async throws -> JSONValue {
        let body = try parameters.encoded(pretty: false)
        let headers = [
            (name: "content-type", value: "application/x-amz-json-\(service.json.version)"),
            (name: "x-amz-target", value: "\(service.json.target).\(action)"),
        ]
        let response = try await send(service, action, body) { try await signed(headers, body, for: service) }
        let isBlank = response.body.isEmpty && !Self.isRead(action)
        guard let answer = isBlank ? [:] : (try? JSONValue(parsing: response.body))?.object,
            service.member(ofResultOf: action).map(answer.keys.contains) != false
        else { throw Self.unusable(action, service) }
        return .object(answer)
    }

    /// Makes a call to Route 53, which takes a query, or a document in XML; the path comes after the API's version.
    @discardableResult
    package func route53(
        _ action: String,
        _ path: String,
        query: [String: String] = [:],
        document: JSONValue? = nil
    ) async throws -> AWSAnswer {
        let (service, namespace) = (
            AWSService.route53, "https://route53.amazonaws.com/doc/\(AWSService.route53.version)/"
        )
        let xml = document.map { #"<\#(action)Request xmlns="\#(namespace)">\#($0.xml)</\#(action)Request>"# }
        let body = Array((xml ?? "").utf8)
        let route = AWSSession.Route(
            method: xml == nil ? "GET" : "POST",
            path: "/\(service.version)/\(path)",
            query: query
        )
        let response = try await send(service, action, body, by: route) {
            try await signed([("content-type", "application/xml")], body, for: service, by: route)
        }
        return try Self.result(of: action, service, in: response)
    }

    /// The result of some calls; `nil` if they are about something that does not exist.
    @discardableResult
    package func unlessAbsent<Value>(_ calls: (Self) async throws -> Value) async throws -> Value? {
        do { return try await calls(self) } catch let failure as Failure where failure.code == Failure.awsAbsence {
            return nil
        }
    }

    func signed(
        _ headers: Headers,
        _ body: [UInt8],
        for service: AWSService,
        by route: AWSSession.Route = .root
    ) async throws -> Headers {
        try await session.signed(
            headers,
            body: body,
            to: service.endpoint(in: region, environment: context.environment),
            by: route,
            service: service.name,
            region: service.signingRegion(for: region)
        )
    }

    func send(
        _ service: AWSService,
        _ action: String,
        _ body: [UInt8],
        by route: AWSSession.Route = .root,
        headers: () async throws -> Headers
    ) async throws -> HTTPResponse {
        var request = HTTPRequest(
            method: route.method,
            url: service.endpoint(in: region, environment: context.environment) + route.target,
            body: body,
            timeouts: Timeouts(total: .seconds(20))
        )
        let isRepeatable = Self.isRead(action) || ["Modify", "Put", "Update"].contains(where: action.hasPrefix)
        return try await calls.send {
            request.headers = try await headers()
            return request
        } judging: { outcome in
            let problem: AWSError
            switch outcome {
            case .success(let response) where response.status == 200: return .accept(response)
            case .success(let response): problem = AWSError(response, to: action, of: service)
            case .failure(let error): problem = AWSError(error, to: action, of: service)
            }
            return problem.isPremature || problem.isUncertain && isRepeatable
                ? .retry(problem.failure) : .fail(problem.failure)
        }
    }

    static func result(of action: String, _ service: AWSService, in response: HTTPResponse) throws -> AWSAnswer {
        let answer = AWSAnswer(parsing: response.body)
        let result = [.ec2, .route53].contains(service) ? answer : answer.part("\(action)Result")
        guard answer.isResponse, result.hasContent || !isRead(action) else { throw unusable(action, service) }
        return result
    }

    private static func isRead(_ action: String) -> Bool {
        ["Describe", "Get", "List", "Simulate"].contains(where: action.hasPrefix)
    }

    /// The failure of a call whose response has a good status, but is not its result.
    static func unusable(_ action: String, _ service: AWSService) -> Failure {
        AWSError(HTTPResponse(status: 200), to: action, of: service).failure
    }

    static func form(_ service: AWSService, _ action: String, _ parameters: JSONValue) -> [UInt8] {
        func flattened(_ value: JSONValue, at path: [String]) -> Headers {
            let name = path.joined(separator: ".")
            switch value {
            case .object(let members): return members.flatMap { flattened($1, at: path + [$0]) }
            case .array(let members):
                let list = service == .ec2 ? path : path + ["member"]
                return members.enumerated().flatMap { flattened($1, at: list + ["\($0 + 1)"]) }
            case .string, .int, .double, .bool: return [(name, value.scalarText ?? "")]
            case .null: return []
            }
        }
        let call: Headers = [("Action", action), ("Version", service.version)]
        return AWSSession.form(call + flattened(parameters, at: []))
    }
}

extension JSONValue {
    /// The content of an element: members become elements, and the members of a list follow each other in order.
    fileprivate var xml: String {
        switch self {
        case .object(let members): members.sorted { $0.key < $1.key }.map { "<\($0)>\($1.xml)</\($0)>" }.joined()
        case .array(let members): members.map(\.xml).joined()
        default: (scalarText ?? "").map { $0 == "&" ? "&amp;" : $0 == "<" ? "&lt;" : String($0) }.joined()
        }
    }
}
