// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// Signs requests to other services of AWS, with the credentials that S3 would use.
package struct AWSSession: Sendable {
    private let context: StoreContext
    private let credentials: CredentialChain

    package init(_ context: StoreContext) {
        self.context = context
        credentials = CredentialChain(context)
    }

    /// The headers of a `POST` to the root of an endpoint, including its signature.
    package func signed(
        _ headers: [(name: String, value: String)],
        body: [UInt8],
        to endpoint: String,
        service: String,
        region: String
    ) async throws -> [(name: String, value: String)] {
        try context.requireTLS(of: endpoint, in: endpoint)
        let signer = SigV4Signer(
            credentials: try await credentials.current(for: endpoint, region: region),
            region: region,
            service: service,
            addsPayloadHeader: false
        )
        let host = String(endpoint.split(separator: "/").last ?? "")
        let request = SigV4Signer.Request(method: "POST", host: host, path: "/", headers: headers, payload: body.sha256)
        return headers + signer.headers(for: request, at: context.now())
    }

    /// A text without its percent-encoding; `nil` if that is invalid.
    package static func decoded(_ text: String) -> String? { PercentEncoding.decode(text) }

    /// Parameters as the body of a form.
    package static func form(_ parameters: [(name: String, value: String)]) -> [UInt8] {
        Array(SigV4Signer.canonicalQuery(parameters).utf8)
    }
}
