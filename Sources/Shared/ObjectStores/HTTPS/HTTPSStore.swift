// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
public import StateStore

/// A store on a web server: read-only, such as the directory of a bundle, unless there is a token for it.
///
/// HTTP cannot list directories, so each one needs an `index.json` with an array of relative keys. TLS is required
/// except on private networks, since an attacker on the path could serve an old generation. For writes, see
/// <doc:0003-writable-https>.
public struct HTTPSStore: StateStore {
    /// The URL without a trailing slash.
    public let url: String
    private let context: StoreContext
    private let retries: Retries

    /// The name of a directory's listing.
    package static let index = "index.json"

    /// Creates a store without accessing it.
    ///
    /// - Throws: ``StoreError/badURL(_:reason:)``.
    public init(url: String, context: StoreContext = .live) throws(StoreError) {
        let parts = try StoreURL(url, options: [])
        guard parts.scheme == "https" || Self.isInPrivateNetwork(parts.authority) else {
            throw .badURL(url, reason: "is not encrypted and not in a private network; use https://")
        }
        self.url = StoreURL.canonical(scheme: parts.scheme, authority: parts.authority, path: parts.path, query: [:])
        self.context = context
        retries = Retries(clock: context.clock)
    }

    /// An object's bytes and version; `nil` if it does not exist.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        let response = try await send("GET", key).response
        guard response.status == 200 else { return nil }
        return StoredObject(bytes: response.body, version: Self.version(in: response) ?? .digest(of: response.body))
    }

    /// The keys below a prefix, sorted, according to its `index.json`.
    ///
    /// - Throws: ``StoreError/refused(_:)`` `store-unlistable` if there is none.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        guard let object = try await read(StoreKey(parts: prefix.parts + [Self.index])) else {
            throw refusal(
                "store-unlistable",
                "there is no \(Self.index) below \(prefix), and HTTP cannot list directories",
                "write a JSON array of the keys to \(Self.index) in each directory, or use a store that supports"
                    + " listing"
            )
        }
        guard let names = try? JSONDecoder().decode([String].self, from: Data(object.bytes)) else {
            throw StoreError.unavailable(url: url, reason: "\(prefix)/\(Self.index) is not a JSON array of keys")
        }
        return try names.map { try StoreKey(parts: prefix.parts + StoreKey($0).parts) }.sorted()
    }

    /// Writes an object atomically if the condition holds.
    ///
    /// - Throws: ``StoreError/refused(_:)`` `store-read-only` if there is no token for this store.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        let (response, wasLost) = try await send("PUT", key, bytes, when: condition)
        let found = Self.version(in: response)
        // After a lost response, the conflict may be with this very write.
        if response.status == 412, !(wasLost && found?.text == "\"\(bytes.sha256)\"") {
            throw condition.conflict(at: key, found: found)
        }
        guard let found else {
            throw StoreError.unavailable(url: url, reason: "the server did not return the version (ETag) of \(key)")
        }
        return found
    }

    /// Removes an object if the condition holds; a missing object is not an error.
    ///
    /// - Throws: As ``write(_:to:when:)``.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        let response = try await send("DELETE", key, when: condition).response
        if response.status == 412 { throw condition.conflict(at: key, found: Self.version(in: response)) }
    }

    private static func version(in response: HTTPResponse) -> ObjectVersion? {
        response.headers.last { $0.name == "etag" }.map { ObjectVersion($0.value) }
    }

    private typealias Answer = (response: HTTPResponse, wasLost: Bool)

    private func send(
        _ method: String,
        _ key: StoreKey,
        _ body: [UInt8] = [],
        when condition: WriteCondition = .always
    ) async throws -> Answer {
        var request = HTTPRequest(
            method: method,
            url: ([url] + key.parts.map(PercentEncoding.encode)).joined(separator: "/"),
            headers: condition.headers,
            body: body,
            bodyLimit: StoredObject.sizeLimit,
            decompresses: true,
            timeouts: .sending(body.count)
        )
        let token = HTTPSToken(for: url, in: context)
        if token.isDamaged { throw refusal("credentials-unusable", token.origin, HTTPSToken.remedy) }
        guard token.exists || method == "GET" else {
            throw refusal("store-read-only", "cannot write \(key); \(token.origin)", HTTPSToken.remedy)
        }
        token.authorize(&request)
        return try await retries.run { try await attempt(request, key, with: token, wasLost: $0) }
    }

    private func attempt(
        _ request: HTTPRequest,
        _ key: StoreKey,
        with token: HTTPSToken,
        wasLost: Bool
    ) async throws -> Retries.Outcome<Answer> {
        let failure: FetchError
        do {
            let response = try await context.http.send(request)
            let (method, status) = (request.method, response.status)
            if (method == "GET" ? [200, 404, 410] : [200, 201, 204, 412]).contains(status) {
                if Self.isOfStore(response, to: request) { return .done((response, wasLost)) }
                let reason = "\(method) \(key) returned status \(status), but not the answer of a state store"
                return .passing(.unavailable(url: url, reason: reason), after: nil, mayHaveHappened: true)
            }
            if let refusal = refusal(of: method, key, status: status, token.origin) { throw refusal }
            if status == 507 {
                let reason = "its host cannot write \(key): No space left on device"
                return .passing(.unavailable(url: url, reason: reason), after: nil, mayHaveHappened: false)
            }
            failure = .status(status, method: method, url: request.url, headers: response.headers)
        } catch let error as FetchError {
            guard error.code != "answer-too-large" else {
                throw refusal("object-too-large", "\(key) is too large for a state store", "check who wrote it")
            }
            guard !["tls-untrusted", "tls-identity-invalid"].contains(error.code) else {
                throw StoreError.unavailable(url: url, reason: "\(token.origin); \(error.message)")
            }
            failure = error
        }
        let error = StoreError.unavailable(url: url, reason: failure.message)
        guard failure.isTransient else { throw error }
        let isInDoubt = failure.mayHaveArrived && !failure.code.hasPrefix("http-4")
        return .passing(error, after: failure.retryAfter, mayHaveHappened: isInDoubt)
    }

    /// A store that takes tokens sends no pages, and each object with its version; a web server has a page for 404.
    private static func isOfStore(_ response: HTTPResponse, to request: HTTPRequest) -> Bool {
        let isServed = request.headers.contains { $0.name.lowercased() == "authorization" }
        guard response.status == 200 else { return !isServed || !response.isPage }
        if response.isPage { return version(in: response)?.text.contains(response.body.sha256) == true }
        return !isServed || version(in: response) != nil || request.url.hasSuffix("/\(index)")
    }

    private func refusal(of method: String, _ key: StoreKey, status: Int, _ origin: String) -> StoreError? {
        let said = "\(method) \(key) returned status \(status)"
        return switch status {
        case 401: refusal("credentials-refused", "\(said); \(origin)", HTTPSToken.remedy)
        case 403: refusal("store-denied", said, "allow it on the web server, or use this machine's own token")
        case 409: .corrupt(key: key.description, reason: "the server has something other than a file there")
        case 413: refusal("object-too-large", said, "let the web server accept requests of 17 MiB")
        default: nil
        }
    }

    private func refusal(_ code: String, _ reason: String, _ hint: String) -> StoreError {
        .refused(StoreRefusal(code: code, url: url, reason: reason, hint: hint))
    }

    /// Whether an address is on this machine or in a private network (RFC 1918).
    static func isInPrivateNetwork(_ authority: String) -> Bool {
        let host = authority.prefix { $0 != ":" }
        if host == "localhost" || authority.hasPrefix("[::1]") { return true }
        guard IPv4Address(String(host)) != nil, !authority.contains("@") else { return false }
        let octets = host.split(separator: ".").compactMap { UInt8($0) }
        switch (octets[0], octets[1]) {
        case (10, _), (127, _), (192, 168): return true
        case (172, 16...31): return true
        default: return false
        }
    }
}
