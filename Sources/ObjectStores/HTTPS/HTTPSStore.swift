// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
public import StateStore

/// A read-only store on a web server, such as the directory of a bundle or a public bucket.
///
/// HTTP cannot list directories, so each one needs an `index.json` with an array of relative keys. TLS is required
/// except on private networks, since an attacker on the path could serve an old generation.
public struct HTTPSStore: StateStore {
    /// The URL without a trailing slash.
    public let url: String
    private let base: String
    private let context: StoreContext
    private let retries: Retries

    static let index = "index.json"

    /// Creates a store without accessing it.
    ///
    /// - Throws: ``StoreError/badURL(_:reason:)``.
    public init(url: String, context: StoreContext = .live) throws(StoreError) {
        let parts = try StoreURL(url, options: [])
        guard parts.scheme == "https" || Self.isInPrivateNetwork(parts.authority) else {
            throw .badURL(url, reason: "is not encrypted and not in a private network; use https://")
        }
        base = StoreURL.canonical(scheme: parts.scheme, authority: parts.authority, path: parts.path, query: [:])
        self.url = base
        self.context = context
        retries = Retries(clock: context.clock)
    }

    /// An object's bytes and version; `nil` if it does not exist.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        let address = ([base] + key.parts.map(PercentEncoding.encode)).joined(separator: "/")
        return try await retries.run { _ in try await attempt(address, key) }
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
            throw StoreError.corrupt(key: "\(prefix)/\(Self.index)", reason: "not a JSON array of keys")
        }
        return try names.map { try StoreKey(parts: prefix.parts + StoreKey($0).parts) }.sorted()
    }

    /// Always throws, since the store is read-only.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        throw readOnly(key)
    }

    /// Always throws, since the store is read-only.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws { throw readOnly(key) }

    private func attempt(_ address: String, _ key: StoreKey) async throws -> Retries.Outcome<StoredObject?> {
        let response: HTTPResponse
        do {
            response = try await context.http.send(
                HTTPRequest(
                    url: address,
                    bodyLimit: StoredObject.sizeLimit,
                    decompresses: true,
                    timeouts: .sending(0)
                )
            )
        } catch let error as FetchError {
            guard error.code != "answer-too-large" else {
                throw refusal("object-too-large", "\(key) is too large for a state store", "check who wrote it")
            }
            let failure = StoreError.unavailable(url: url, reason: error.message)
            guard error.isTransient else { throw failure }
            return .passing(failure, after: nil)
        }
        switch response.status {
        case 200:
            let tag = response.headers.last { $0.name == "etag" }?.value
            let version = tag.map { ObjectVersion($0) } ?? .digest(of: response.body)
            return .done(StoredObject(bytes: response.body, version: version))
        case 404, 410: return .done(nil)
        case 401, 403:
            throw refusal(
                "store-denied",
                "GET \(key) returned status \(response.status)",
                "allow this machine to read it on the web server"
            )
        default:
            let error = FetchError.status(response.status, method: "GET", url: address, headers: response.headers)
            let failure = StoreError.unavailable(url: url, reason: error.message)
            guard error.isTransient else { throw failure }
            return .passing(failure, after: error.retryAfter)
        }
    }

    private func readOnly(_ key: StoreKey) -> StoreError {
        refusal(
            "store-read-only",
            "cannot write \(key): stores on web servers are read-only",
            "write to the directory or bucket that the web server publishes"
        )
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
