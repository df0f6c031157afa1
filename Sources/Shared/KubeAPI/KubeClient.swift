// SPDX-License-Identifier: Apache-2.0
public import Core
public import HTTP

/// A client for a Kubernetes API server.
///
/// Every call throws ``KubeError`` if the server refuses the request and `FetchError` if it does not answer; both tell
/// whether another attempt may succeed. The client itself never retries.
public struct KubeClient: Sendable {
    /// What ``apply(_:fieldManager:force:)`` did.
    public enum ApplyResult: String, Sendable {
        /// The object did not exist.
        case created
        /// The object existed and was changed.
        case configured
        /// The object already had the requested state.
        case unchanged
    }

    /// The usual limits for one request.
    public static let timeouts = Timeouts(connect: .seconds(5), total: .seconds(30), stall: .seconds(15))

    private let endpoint: String
    package let address: String?
    private let identity: TLSIdentity
    let http: any HTTPClient
    private let timeouts: Timeouts
    private let discovery = Discovery()

    /// Makes a client without connecting.
    ///
    /// - Parameters:
    ///   - endpoint: The server's URL, such as `https://api.internal.example.com`, whose host name is verified.
    ///   - address: Where to connect instead of the address that the name resolves to, such as `127.0.0.1` or
    ///     `10.3.0.2:443`.
    ///   - identity: The trusted authorities and the client certificate.
    ///   - http: The HTTP client that sends the requests.
    ///   - timeouts: The limits for one request.
    public init(
        endpoint: String,
        address: String? = nil,
        identity: TLSIdentity,
        http: any HTTPClient,
        timeouts: Timeouts = KubeClient.timeouts
    ) {
        self.endpoint = endpoint.hasSuffix("/") ? String(endpoint.dropLast()) : endpoint
        self.address = address
        self.identity = identity
        self.http = http
        self.timeouts = timeouts
    }

    /// Returns if the server is ready (`/readyz`, or `/healthz` if that is not served).
    public func healthz() async throws {
        let ready = try await send("GET", "/readyz")
        let (path, answer) = ready.status == 404 ? ("/healthz", try await send("GET", "/healthz")) : ("/readyz", ready)
        try Self.check(answer, "GET", path)
        guard answer.body.starts(with: "ok".utf8) else { throw KubeError(unexpected: answer, to: "GET", path) }
    }

    /// The document at a path such as `/api/v1/nodes/a`; `nil` if there is none.
    public func get(_ path: String) async throws -> JSONValue? { try await get(path, fields: .all) }

    /// Some fields of the document at a path; `nil` if there is none.
    package func get(_ path: String, fields: FieldMask) async throws -> JSONValue? {
        let response = try await send("GET", path)
        return Self.isAbsence(response, at: path) ? nil : try Self.document(response, "GET", path, fields: fields)
    }

    /// The server's copy of an object; `nil` if there is none.
    public func get(_ object: ObjectReference) async throws -> JSONValue? { try await get(path(of: object)) }

    /// All items of a collection such as `/api/v1/nodes?labelSelector=…`, fetched in pages.
    ///
    /// Each item has `apiVersion` and `kind`, which the server omits in lists.
    public func list(_ path: String, pageSize: Int = 500) async throws -> [JSONValue] {
        do {
            return try await pages(path, pageSize: pageSize)
        } catch let error as KubeError where error.code == 410 {
            // The continue token has expired; the server's remedy is to fetch everything in one page.
            return try await pages(path, pageSize: nil)
        }
    }

    /// Creates an object that must not exist yet.
    ///
    /// - Parameters:
    ///   - object: The manifest.
    ///   - collection: The path for objects of its kind, such as `/api/v1/nodes`.
    /// - Returns: The server's copy.
    /// - Throws: ``KubeError``, with reason `AlreadyExists` if the object exists.
    @discardableResult
    public func create(_ object: JSONValue, in collection: String) async throws -> JSONValue {
        let response = try await send("POST", collection, object.encoded(pretty: false), type: "application/json")
        return try Self.document(response, "POST", collection)
    }

    /// Replaces an object, unless it has changed since `metadata.resourceVersion`.
    ///
    /// - Returns: The server's copy.
    /// - Throws: ``KubeError``, with reason `Conflict` if it has changed.
    @discardableResult
    public func replace(_ object: JSONValue, at path: String) async throws -> JSONValue {
        let response = try await send("PUT", path, object.encoded(pretty: false), type: "application/json")
        return try Self.document(response, "PUT", path)
    }

    /// Changes fields of an existing object (JSON merge patch, RFC 7386).
    ///
    /// - Returns: The changed object.
    @discardableResult
    public func merge(_ patch: JSONValue, into path: String) async throws -> JSONValue {
        let response = try await send("PATCH", path, patch.encoded(pretty: false), type: "application/merge-patch+json")
        return try Self.document(response, "PATCH", path)
    }

    /// Changes fields of an object, and merges lists such as its conditions by their keys.
    package func mergeStrategically(_ patch: JSONValue, into path: String) async throws {
        let type = "application/strategic-merge-patch+json"
        try Self.check(await send("PATCH", path, patch.encoded(pretty: false), type: type), "PATCH", path)
    }

    /// Deletes an object and, in the background, the objects it owns.
    ///
    /// - Returns: Whether it existed.
    @discardableResult
    public func delete(_ path: String) async throws -> Bool {
        let response = try await send("DELETE", path + "?propagationPolicy=Background")
        if Self.isAbsence(response, at: path) { return false }
        _ = try Self.document(response, "DELETE", path)
        return true
    }

    /// Deletes an object and, in the background, the objects it owns.
    ///
    /// - Returns: Whether it existed.
    @discardableResult
    public func delete(_ object: ObjectReference) async throws -> Bool { try await delete(path(of: object)) }

    /// Deletes an object as it was read; it fails with a conflict if the object has changed since.
    package func delete(_ object: JSONValue?, at path: String) async throws {
        let options: JSONValue = ["preconditions": ["resourceVersion": object?["metadata"]?["resourceVersion"] ?? ""]]
        try Self.check(await send("DELETE", path, options.encoded(), type: "application/json"), "DELETE", path)
    }

    /// The path of an object, such as `/apis/apps/v1/namespaces/kube-system/deployments/dns`.
    public func path(of object: ObjectReference) async throws -> String {
        let resource = try await resource(of: object)
        let scope = resource.isNamespaced ? "/namespaces/\(PathText.escaped(object.namespace ?? "default"))" : ""
        return "\(object.groupPath)\(scope)/\(PathText.escaped(resource.plural))/\(PathText.escaped(object.name))"
    }

    func resource(of object: ObjectReference) async throws -> Discovery.Resource {
        try await discovery.resource(of: object) { try await get($0) }
    }

    /// Passes on some fields of each item of a collection, so that no more than one page is in memory whole.
    ///
    /// - Returns: The collection's resource version.
    func list(_ path: String, fields: FieldMask, each: (JSONValue) -> Void) async throws -> String {
        var version = ""
        try await pages(path, pageSize: 250, fields: ["metadata": .all, "items": fields]) { page in
            version = page["metadata"]?["resourceVersion"]?.string ?? ""
            for item in page["items"]?.array ?? [] { each(item) }
        }
        return version
    }

    private func pages(_ path: String, pageSize: Int?) async throws -> [JSONValue] {
        var items: [JSONValue] = []
        try await pages(path, pageSize: pageSize, fields: .all) { items += Self.items(of: $0) }
        return items
    }

    private func pages(_ path: String, pageSize: Int?, fields: FieldMask, each: (JSONValue) -> Void) async throws {
        var token = ""
        let separator = path.contains("?") ? "&" : "?"
        repeat {
            var page = path + (pageSize.map { "\(separator)limit=\($0)" } ?? "")
            if !token.isEmpty { page += "&continue=\(PathText.escaped(token))" }
            let list = try Self.document(await send("GET", page), "GET", path, fields: fields)
            each(list)
            let next = list["metadata"]?["continue"]?.string ?? ""
            guard next.isEmpty || next != token else {
                throw KubeError(
                    code: 200,
                    reason: "BadAnswer",
                    message: "GET \(path): the server keeps returning the same page"
                )
            }
            token = next
        } while !token.isEmpty
    }

    private static func items(of list: JSONValue) -> [JSONValue] {
        let kind = list["kind"]?.string.map { $0.hasSuffix("List") ? String($0.dropLast(4)) : $0 }
        return (list["items"]?.array ?? []).map { item in
            var item = item
            // A comparison with nil would mean JSONValue's own null.
            if let kind, item["kind"]?.string == .none { item["kind"] = .string(kind) }
            if let version = list["apiVersion"], item["apiVersion"]?.string == .none { item["apiVersion"] = version }
            return item
        }
    }

    func send(
        _ method: String,
        _ path: String,
        _ body: [UInt8] = [],
        type: String? = nil,
        headers: [(name: String, value: String)] = [(name: "Accept", value: "application/json")]
    ) async throws -> HTTPResponse {
        var request = request(method, path)
        (request.headers, request.body) = (headers, body)
        if let type { request.headers.append((name: "Content-Type", value: type)) }
        return try await http.send(request)
    }

    func request(_ method: String, _ path: String) -> HTTPRequest {
        HTTPRequest(method: method, url: endpoint + path, identity: identity, timeouts: timeouts, address: address)
    }

    static func check(_ response: HTTPResponse, _ method: String, _ path: String) throws(KubeError) {
        guard (200..<300).contains(response.status) else { throw KubeError(response, method: method, path: path) }
    }

    static func document(
        _ response: HTTPResponse,
        _ method: String,
        _ path: String,
        fields: FieldMask = .all
    ) throws(KubeError) -> JSONValue {
        try check(response, method, path)
        guard let document = try? fields.parse(response.body), let members = document.object,
            method != "GET" || isExpected(members, at: path)
        else { throw KubeError(unexpected: response, to: method, path) }
        return document
    }

    /// Whether a document is of the sort that the shape of its path promises.
    private static func isExpected(_ members: [String: JSONValue], at path: String) -> Bool {
        let steps = path.prefix { $0 != "?" }.split(separator: "/")
        // Go encodes an empty list as `null`.
        func hasList(_ name: String) -> Bool { members[name].map { $0.array != nil || $0 == .null } ?? false }
        guard steps.count > 1, steps[0] == "api" || steps[0] == "apis" else { return true }
        if steps[0] == "apis", steps.count == 2 { return hasList("versions") }
        var rest = steps.dropFirst(steps[0] == "api" ? 2 : 3)
        if rest.count > 2, rest.first == "namespaces" { rest = rest.dropFirst(2) }
        if rest.count < 2 { return hasList(rest.isEmpty ? "resources" : "items") }
        // A subresource may be anything.
        return rest.count > 2 || members["metadata"]?.object != nil
    }

    private static func isAbsence(_ response: HTTPResponse, at path: String) -> Bool {
        response.status == 404 && KubeError(response, method: "GET", path: path).code == 404
    }
}
