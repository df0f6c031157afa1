// SPDX-License-Identifier: Apache-2.0
import Synchronization
public import SystemPackage

/// An HTTP client that can also copy `file://` URLs; see ``CurlClient``.
public protocol HTTPClient: Sendable {
    /// Sends a request and returns the complete response, whatever its status.
    ///
    /// Only `GET` and `HEAD` are sent again if a connection has died.
    ///
    /// - Throws: ``FetchError`` if there is no response.
    func send(_ request: HTTPRequest) async throws -> HTTPResponse
    /// Sends a request whose response goes on for a long time, and passes on its body as it arrives.
    ///
    /// `receive` is called with no bytes when a response with a status of 2xx begins, and then with each part of it.
    /// Any other response is returned whole. The connection is probed after `keepAlive` of silence, and ends once
    /// two probes are lost.
    ///
    /// - Throws: ``FetchError`` if there is no response, or if it breaks off.
    func stream(
        _ request: HTTPRequest,
        keepAlive: Duration,
        to receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws -> HTTPResponse

    /// Downloads a URL into a file, resuming after the bytes that the file already has if the source supports it.
    ///
    /// - Throws: ``FetchError`` if there is no response, its status is not 2xx, or the size is not as expected.
    func download(_ download: Download) async throws
    /// Uploads a file with `PUT` and returns the complete response, whatever its status.
    ///
    /// - Throws: ``FetchError`` if the file cannot be read or there is no response.
    func upload(
        _ file: FilePath,
        to url: String,
        headers: [(name: String, value: String)],
        timeouts: Timeouts
    ) async throws -> HTTPResponse
}

extension HTTPClient {
    /// Passes on the body once it is complete; for clients that only support requests.
    public func stream(
        _ request: HTTPRequest,
        keepAlive: Duration,
        to receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws -> HTTPResponse {
        let response = try await send(request)
        guard (200..<300).contains(response.status) else { return response }
        receive([])
        receive(response.body)
        return HTTPResponse(status: response.status, headers: response.headers)
    }

    /// Throws; for clients that only support requests.
    public func download(_ download: Download) async throws {
        throw Self.unsupported("GET", download.url)
    }

    /// Throws; for clients that only support requests.
    public func upload(
        _ file: FilePath,
        to url: String,
        headers: [(name: String, value: String)] = [],
        timeouts: Timeouts = Timeouts()
    ) async throws -> HTTPResponse {
        throw Self.unsupported("PUT", url)
    }

    private static func unsupported(_ method: String, _ url: String) -> FetchError {
        FetchError(
            .permanent,
            code: "client-unsupported",
            "\(method) \(FetchError.shown(url)): this client cannot transfer files",
            hint: "use another client, such as CurlClient"
        )
    }
}

/// An HTTP request.
public struct HTTPRequest: Sendable {
    /// The method, such as `GET` or `PATCH`.
    public var method: String
    /// The absolute URL.
    public var url: String
    /// The headers, in order.
    public var headers: [(name: String, value: String)]
    /// The body, which may be empty.
    public var body: [UInt8]
    /// The maximum size of the response's body in bytes; a larger one causes a permanent `answer-too-large`.
    public var bodyLimit: Int
    /// Whether `GET` and `HEAD` follow redirects; otherwise the 3xx response is returned.
    public var followsRedirects: Bool
    /// Whether to decompress a response that the server compressed unasked (RFC 9110, Content-Encoding).
    public var decompresses: Bool
    /// The trusted CAs and the client certificate; `nil` for the system's CAs and no client certificate.
    public var identity: TLSIdentity?
    /// The time limits.
    public var timeouts: Timeouts
    /// The address to connect to instead of resolving the URL's host, such as `10.3.0.2`; the name is still verified.
    public var address: String?
    /// Whether it never goes to a proxy; that also holds for any request with an ``address`` or a client certificate.
    public var isDirect = false
    /// The Unix socket of a gRPC server, which is spoken to in HTTP/2 without TLS.
    package var socket: String?

    /// Creates a request from its parts.
    public init(
        method: String = "GET",
        url: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        bodyLimit: Int = 64 << 20,
        followsRedirects: Bool = true,
        decompresses: Bool = false,
        identity: TLSIdentity? = nil,
        timeouts: Timeouts = Timeouts(),
        address: String? = nil
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.bodyLimit = bodyLimit
        self.followsRedirects = followsRedirects
        self.decompresses = decompresses
        self.identity = identity
        self.timeouts = timeouts
        self.address = address
    }
}

/// The trusted CAs, and optionally a client certificate, in PEM.
public struct TLSIdentity: Sendable, CustomStringConvertible {
    /// The CAs that may have issued the server's certificate.
    public var authorities: String
    /// The client certificate.
    public var certificate: String?
    /// The client's private key.
    public var privateKey: String?
    /// Whether any server is believed, as a kubeconfig may ask; otherwise empty ``authorities`` trust nobody.
    package var skipsVerification = false
    /// Whether the system's CAs take the place of the ``authorities``.
    package var usesSystemAuthorities = false

    private static let chosen = Mutex<String?>(nil)

    /// The CAs that this process has in place of the system's, in PEM.
    package static var processAuthorities: String? {
        get { chosen.withLock { $0 } }
        set { chosen.withLock { $0 = newValue } }
    }

    /// Creates an identity from its parts.
    public init(authorities: String, certificate: String? = nil, privateKey: String? = nil) {
        self.authorities = authorities
        self.certificate = certificate
        self.privateKey = privateKey
    }

    /// Never contains the key.
    public var description: String { certificate == nil ? "<authorities>" : "<client certificate>" }
}

/// The time limits of a request.
public struct Timeouts: Sendable {
    /// The limit for establishing the connection.
    public var connect: Duration
    /// The limit for the whole request.
    public var total: Duration
    /// The request fails after less than 1 kB/s for this long.
    public var stall: Duration

    /// Creates limits from their parts.
    public init(connect: Duration = .seconds(5), total: Duration = .seconds(60), stall: Duration = .seconds(15)) {
        self.connect = connect
        self.total = total
        self.stall = stall
    }
}

/// An HTTP response.
public struct HTTPResponse: Sendable {
    /// The status code.
    public var status: Int
    /// The headers in order, with names in lower case.
    public var headers: [(name: String, value: String)]
    /// The body.
    public var body: [UInt8]

    /// Whether the body is HTML, as gateways send it in a service's place.
    package var isPage: Bool {
        let start = body.drop { $0 <= 0x20 }.prefix(512)
        guard start.first == UInt8(ascii: "<") else { return false }
        return ["<html", "<!doctype html"].contains(where: String(decoding: start, as: UTF8.self).lowercased().contains)
    }

    /// Creates a response from its parts.
    public init(status: Int, headers: [(name: String, value: String)] = [], body: [UInt8] = []) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}
