// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
import HTTP
import NodeAPI
import StateStore
import Synchronization

/// Sends signed requests to a bucket in any region.
final class S3Client: Sendable {
    /// A request that is not addressed and signed yet.
    struct Call: Sendable {
        var method: String
        /// The key in the bucket; empty for the bucket itself.
        var key: String
        var query: [(name: String, value: String)]
        var headers: [(name: String, value: String)]
        var body: [UInt8]
        /// The maximum size of the response in bytes.
        var limit: Int

        init(
            _ method: String,
            _ key: String,
            query: [(name: String, value: String)] = [],
            headers: [(name: String, value: String)] = [],
            body: [UInt8] = [],
            limit: Int = 1 << 20
        ) {
            self.method = method
            self.key = key
            self.query = query
            self.headers = headers
            self.body = body
            self.limit = limit
        }
    }

    /// A response, with the parsed error document if there is one.
    struct Answer: Sendable {
        var response: HTTPResponse
        /// The error code, such as `NoSuchKey`; `nil` if there is none.
        var code: String?
        var message: String?
        var serverTime: String?

        init(_ response: HTTPResponse) {
            self.response = response
            guard response.status >= 300, let error = XMLElement(parsing: response.body)?.first("Error") else { return }
            code = error["Code"]
            message = error["Message"].map(Secrets.withoutEcho)
            serverTime = error["ServerTime"]
        }

        /// Whether a 404 refers to the object, and neither to the bucket nor to a gateway's route.
        var isAboutObject: Bool { code == "NoSuchKey" }

        /// Whether it is a gateway's page, and not one that somebody has stored as an object.
        var isOfGateway: Bool {
            response.isPage && !response.headers.contains { $0.name.hasPrefix("x-amz") }
                && version?.text != "\"\(Insecure.MD5.hash(data: response.body).hex)\""
        }

        var version: ObjectVersion? { header("etag").map(ObjectVersion.init) }

        func header(_ name: String) -> String? { response.headers.last { $0.name == name }?.value }
    }

    private let location: S3Location
    private let context: StoreContext
    private let credentials: CredentialChain
    /// The bucket's region, once it is known.
    private let region: Mutex<String?>

    init(location: S3Location, context: StoreContext) {
        self.location = location
        self.context = context
        credentials = CredentialChain(context)
        region = Mutex(location.region)
    }

    /// Sends a request, and repeats it if the bucket is in a different region.
    ///
    /// - Throws: ``FetchError``, ``StoreError``.
    func send(_ call: Call) async throws -> Answer {
        let asked = region.withLock { $0 } ?? Self.firstRegion
        let answer = try await send(call, region: asked)
        guard [301, 307, 400].contains(answer.response.status), location.endpoint == nil,
            let found = answer.header("x-amz-bucket-region"), found != asked
        else { return answer }
        // Do not override the URL's region: machines get the same one and cannot look for another.
        guard location.isRegionDefault else { return answer }
        region.withLock { $0 = found }
        return try await send(call, region: found)
    }

    /// The complete URL, in which the bucket's region has replaced the caller's default once it is known.
    var url: String {
        var location = location
        if location.region != nil { location.region = region.withLock { $0 } }
        return location.url
    }

    /// Notes the bucket's region, unless the URL names one.
    func note(region found: String) {
        if location.isRegionDefault { region.withLock { $0 = found } }
    }

    /// Can be asked about any bucket, and returns the bucket's region.
    private static let firstRegion = "us-east-1"

    private func send(_ call: Call, region: String) async throws -> Answer {
        let address = location.address(of: call.key, region: region)
        let signer = SigV4Signer(
            credentials: try await credentials.current(for: location.shown, region: region),
            region: region,
            service: "s3"
        )
        var headers = call.headers
        if location.requesterPays { headers.append(("x-amz-request-payer", "requester")) }
        if let owner = location.owner { headers.append(("x-amz-expected-bucket-owner", owner)) }
        let signed = signer.headers(
            for: SigV4Signer.Request(
                method: call.method,
                host: address.host,
                path: address.path,
                query: call.query,
                headers: headers,
                payload: call.body.sha256
            ),
            at: context.now()
        )
        let query = SigV4Signer.canonicalQuery(call.query)
        return Answer(
            try await context.http.send(
                HTTPRequest(
                    method: call.method,
                    url: address.url + (query.isEmpty ? "" : "?" + query),
                    headers: headers + signed,
                    body: call.body,
                    bodyLimit: call.limit,
                    followsRedirects: false,
                    timeouts: .sending(call.body.count)
                )
            )
        )
    }
}
