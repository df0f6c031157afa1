// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// Signs requests to other services of AWS, with the credentials that S3 would use.
package struct AWSSession: Sendable {
    /// Where at an endpoint a request goes.
    package struct Route: Sendable {
        package static let root = Self(method: "POST", path: "/", query: [:])

        package let method: String
        let path: String
        let query: [(name: String, value: String)]

        package init(method: String, path: String, query: [String: String]) {
            (self.method, self.path, self.query) = (method, path, query.map { ($0, $1) })
        }

        /// The path with its query.
        package var target: String { query.isEmpty ? path : "\(path)?\(SigV4Signer.canonicalQuery(query))" }
    }

    private let context: StoreContext
    private let chain: CredentialChain

    package init(_ context: StoreContext) {
        self.context = context
        chain = CredentialChain(context)
    }

    /// The headers of a request, including its signature.
    package func signed(
        _ headers: [(name: String, value: String)],
        body: [UInt8],
        to endpoint: String,
        by route: Route,
        service: String,
        region: String
    ) async throws -> [(name: String, value: String)] {
        let signer = SigV4Signer(
            credentials: try await credentials(for: endpoint, region: region),
            region: region,
            service: service,
            addsPayloadHeader: false
        )
        let host = String(endpoint.split(separator: "/").last ?? "")
        let request = SigV4Signer.Request(
            method: route.method,
            host: host,
            path: route.path,
            query: route.query,
            headers: headers,
            payload: body.sha256
        )
        return headers + signer.headers(for: request, at: context.now())
    }

    /// The checks are those of a store, whose errors would call the endpoint one.
    private func credentials(for endpoint: String, region: String) async throws -> AWSCredentials {
        do {
            try context.requireTLS(of: endpoint, in: endpoint)
            return try await chain.current(for: endpoint, region: region)
        } catch StoreError.refused(let refusal) {
            // A machine's metadata service may have them in a moment.
            let message = "cannot call AWS at \(endpoint): \(refusal.reason)"
            throw Failure(.transient, code: refusal.code, message, hint: refusal.hint)
        } catch StoreError.badURL {
            throw Failure(
                .permanent,
                code: "aws-endpoint-insecure",
                "cannot call AWS at \(endpoint): anybody on the network could read and change the calls",
                hint: "use https in AWS_ENDPOINT_URL, or export KOPSLITE_ALLOW_HTTP=1"
            )
        }
    }

    /// A text without its percent-encoding; `nil` if that is invalid.
    package static func decoded(_ text: String) -> String? { PercentEncoding.decode(text) }

    /// Parameters as the body of a form.
    package static func form(_ parameters: [(name: String, value: String)]) -> [UInt8] {
        Array(SigV4Signer.canonicalQuery(parameters).utf8)
    }
}
