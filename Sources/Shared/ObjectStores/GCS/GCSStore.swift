// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import NodeAPI
public import StateStore

/// A store in a Google Cloud Storage bucket.
///
/// Versions are the objects' generations, and writes use the service's own conditions (`ifGenerationMatch`).
///
/// - Source: "JSON API reference" of Cloud Storage, v1: objects.get, insert, delete, list.
public struct GCSStore: StateStore {
    /// The complete URL, including options from the environment.
    public let url: String
    let location: GCSLocation
    private let context: StoreContext
    /// `nil` for an emulator.
    private let credentials: GoogleTokens?
    private let retries: Retries

    /// Creates a store without accessing it.
    ///
    /// - Throws: ``StoreError/badURL(_:reason:)``.
    public init(url: String, context: StoreContext = .live) throws(StoreError) {
        location = try GCSLocation(url, context)
        self.url = location.url
        self.context = context
        credentials =
            location.endpoint == nil
            ? GoogleTokens(context, scope: "https://www.googleapis.com/auth/devstorage.read_write") : nil
        retries = Retries(clock: context.clock)
    }

    /// An object's bytes and version; `nil` if it does not exist.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        let address = location.object(key) + "?alt=media"
        return try await retries.run { _ in
            try await outcome("GET", address, permission: "storage.objects.get on \(key)") { response in
                switch response.status {
                case 200:
                    return try await version(of: key, response).map {
                        .done(StoredObject(bytes: response.body, version: $0))
                    }
                case 404: return try await isAboutObject(response) ? .done(nil) : nil
                default: return nil
                }
            }
        }
    }

    /// The keys below a prefix, sorted, at any depth.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try await names(after: start(of: prefix), isShallow: false)
            .compactMap { StoreKey(objectName: $0, below: location.prefix) }.sorted()
    }

    /// What is directly below a prefix.
    public func children(of prefix: StoreKey) async throws -> StoreChildren {
        StoreChildren(names: try await names(after: start(of: prefix), isShallow: true), after: start(of: prefix))
    }

    private func start(of prefix: StoreKey) -> String { (location.prefix + prefix.parts).map { $0 + "/" }.joined() }

    private func names(after start: String, isShallow: Bool) async throws -> [String] {
        var names: [String] = []
        var token: String?
        repeat {
            let page = try await page(start, token, isShallow: isShallow)
            names += (page.items ?? []).map(\.name) + (page.prefixes ?? [])
            token = page.nextPageToken
        } while token != nil
        return names
    }

    private struct Page: Decodable, Sendable {
        struct Item: Decodable { let name: String }
        /// All that an empty page has.
        let kind: String
        let items: [Item]?
        let prefixes: [String]?
        let nextPageToken: String?
    }

    private func page(_ prefix: String, _ token: String?, isShallow: Bool) async throws -> Page {
        var address =
            "\(location.bucketURL)/o?fields=kind,items(name),prefixes,nextPageToken&prefix=\(PercentEncoding.encode(prefix))"
        if isShallow { address += "&delimiter=%2F" }
        if let token { address += "&pageToken=\(PercentEncoding.encode(token))" }
        return try await retries.run { _ in
            try await outcome("GET", address, permission: "storage.objects.list below \(prefix)") { response in
                guard response.status == 200,
                    let page = try? JSONDecoder().decode(Page.self, from: Data(response.body)),
                    page.kind == "storage#objects"
                else { return nil }
                return .done(page)
            }
        }
    }

    /// Writes an object atomically if the condition holds.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        guard !key.parts.isEmpty else { throw StoreError.badKey("") }
        let address = location.upload(key) + (try Self.query(condition).map { "&\($0)" } ?? "")
        return try await retries.run { mayHaveHappened in
            try await outcome("POST", address, bytes, permission: "storage.objects.create on \(key)") { response in
                switch response.status {
                case 200..<300:
                    return Self.version(of: bytes, in: response).map { .done($0) }
                case 412:
                    let found = try await read(key)
                    // A lost response to an earlier attempt: this write has succeeded.
                    if mayHaveHappened, let found, found.bytes == bytes { return .done(found.version) }
                    throw condition.conflict(at: key, found: found?.version)
                default: return nil
                }
            }
        }
    }

    /// Removes an object if the condition holds; a missing object is not an error.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        if condition == .absent {
            guard let found = try await read(key) else { return }
            throw condition.conflict(at: key, found: found.version)
        }
        let address = location.object(key) + (try Self.query(condition).map { "?\($0)" } ?? "")
        try await retries.run { _ in
            try await outcome("DELETE", address, permission: "storage.objects.delete on \(key)") { response in
                switch response.status {
                case 204,
                    200 where location.endpoint != nil && response.body.isEmpty:
                    return .done(())
                case 404: return try await isAboutObject(response) ? .done(()) : nil
                case 412:
                    guard let found = try await read(key) else { return .done(()) }
                    throw condition.conflict(at: key, found: found.version)
                default: return nil
                }
            }
        }
    }

    /// The generation of the object that was read; emulators do not send it in a header.
    private func version(of key: StoreKey, _ response: HTTPResponse) async throws -> ObjectVersion? {
        if let header = response.headers.last(where: { $0.name == "x-goog-generation" }) {
            return ObjectVersion(header.value)
        }
        return Self.version(of: response.body, in: try await send("GET", location.object(key), []))
    }

    /// The generation in an object's metadata; `nil` unless that is the metadata of these bytes.
    private static func version(of bytes: [UInt8], in metadata: HTTPResponse) -> ObjectVersion? {
        guard let found = try? JSONValue(parsing: metadata.body), found["size"]?.scalarText == "\(bytes.count)" else {
            return nil
        }
        return found["generation"]?.string.map(ObjectVersion.init)
    }

    /// Whether a 404 refers to the object, and neither to the bucket nor to a gateway's route.
    private func isAboutObject(_ answer: HTTPResponse) async throws -> Bool {
        // Machines may not ask for the bucket, and each denial is an entry in the audit log.
        if String(decoding: answer.body, as: UTF8.self).contains("No such object") { return true }
        // Only an emulator does not say so.
        guard location.endpoint != nil, !answer.isPage else { return false }
        return try await send("GET", location.bucketURL + "?fields=name", []).status == 200
    }

    private func send(_ method: String, _ address: String, _ body: [UInt8]) async throws -> HTTPResponse {
        var headers = try await credentials?.headers(for: location.shown) ?? []
        if method == "POST" { headers.append(("Content-Type", "application/octet-stream")) }
        return try await context.http.send(
            HTTPRequest(
                method: method,
                url: address,
                headers: headers,
                body: body,
                bodyLimit: StoredObject.sizeLimit,
                followsRedirects: false,
                timeouts: .sending(body.count)
            )
        )
    }

    /// Runs an attempt: `take` handles the response, or returns `nil` to turn it into an error.
    private func outcome<Value: Sendable>(
        _ method: String,
        _ address: String,
        _ body: [UInt8] = [],
        permission: String,
        _ take: (HTTPResponse) async throws -> Retries.Outcome<Value>?
    ) async throws -> Retries.Outcome<Value> {
        let response: HTTPResponse
        do {
            response = try await send(method, address, body)
            if let outcome = try await take(response) { return outcome }
        } catch let error as FetchError {
            guard error.code != "answer-too-large" else {
                throw refusal("object-too-large", "an object is too large for a state store", "check who wrote it")
            }
            let failure = StoreError.unavailable(url: location.shown, reason: error.message)
            guard error.isTransient else { throw failure }
            return .passing(failure, after: nil, mayHaveHappened: error.mayHaveArrived)
        }
        let said =
            "\(method) returned status \(response.status)\(Self.message(in: response).map { " (\($0))" } ?? "")"
        if response.status < 300 || response.status == 404 && response.isPage {
            let reason = "\(said), but not the answer of Cloud Storage"
            return .passing(.unavailable(url: location.shown, reason: reason), after: nil, mayHaveHappened: true)
        }
        if response.status >= 500 || [408, 429].contains(response.status) {
            let asked = response.headers.last { $0.name == "retry-after" }.flatMap { UInt32($0.value) }
            return .passing(
                .unavailable(url: location.shown, reason: said),
                after: asked.map { .seconds(Int64($0)) },
                mayHaveHappened: response.status >= 500
            )
        }
        switch response.status {
        case 401: throw refusal("credentials-refused", said, "log in again: gcloud auth application-default login")
        case 403: throw refusal("store-denied", said, "grant these credentials \(permission)")
        case 404:
            throw refusal(
                "bucket-missing",
                "bucket \(location.bucket) does not exist",
                "create it, or correct the store's URL"
            )
        default: throw refusal("store-refused", said, "check the bucket's settings")
        }
    }

    private static func message(in response: HTTPResponse) -> String? {
        struct Document: Decodable {
            struct Reason: Decodable { let message: String }
            let error: Reason
        }
        return try? JSONDecoder().decode(Document.self, from: Data(response.body)).error.message
    }

    private static func query(_ condition: WriteCondition) throws -> String? {
        switch condition {
        case .always: nil
        case .absent: "ifGenerationMatch=0"
        case .version(let version): "ifGenerationMatch=\(PercentEncoding.encode(version.text))"
        }
    }

    private func refusal(_ code: String, _ reason: String, _ hint: String) -> StoreError {
        .refused(StoreRefusal(code: code, url: location.shown, reason: reason, hint: hint))
    }
}
