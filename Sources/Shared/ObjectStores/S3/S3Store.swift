// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
import FoundationEssentials
import HTTP
public import StateStore
import Synchronization

/// A store in an S3 bucket, or on a compatible service.
///
/// Versions are ETags, and writes use the server's own conditions (`If-None-Match: *`, `If-Match`) without locks.
///
/// - Source: "Amazon S3 API Reference": GetObject, PutObject, DeleteObject, ListObjectsV2.
public struct S3Store: StateStore {
    /// The complete URL, including options from the environment.
    public var url: String { client.url }
    let location: S3Location
    private let client: S3Client
    private let retries: Retries
    /// Whether the server has turned out to want `If-Match` without quotes, as Ceph and Spaces do.
    private let quirk = BareETags()

    /// Creates a store without accessing it; with an `owner`, S3 denies its requests unless that account has the bucket.
    ///
    /// - Throws: ``StoreError/badURL(_:reason:)``.
    public init(url: String, owner: String? = nil, context: StoreContext = .live) throws(StoreError) {
        var location = try S3Location(url, context)
        location.owner = owner
        self.location = location
        client = S3Client(location: location, context: context)
        retries = Retries(clock: context.clock)
    }

    /// An object's bytes and version; `nil` if it does not exist.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        do {
            return try await get(key)
        } catch StoreError.refused(let refusal) where refusal.code == "store-denied" && location.endpoint != nil {
            // Ceph denies a missing object to whoever may list only some prefixes; the key itself would be listed first.
            let name = location.key(key)
            do {
                if try await !page(name, nil).keys.contains(where: { Self.decoded($0) == name }) { return nil }
            } catch StoreError.refused {}
            throw StoreError.refused(refusal)
        }
    }

    private static func decoded(_ name: String) -> String? { PercentEncoding.decode(name.replacing("+", with: " ")) }

    private func get(_ key: StoreKey) async throws -> StoredObject? {
        try await retries.run { _ in
            try await outcome(of: S3Client.Call("GET", location.key(key), limit: StoredObject.sizeLimit)) { answer in
                if answer.response.status == 404, answer.isAboutObject { return .done(nil) }
                guard answer.response.status == 200, let version = answer.version else { return nil }
                return .done(StoredObject(bytes: answer.response.body, version: version))
            }
        }
    }

    package func read(_ key: StoreKey, from offset: Int, count: Int) async throws -> [UInt8]? {
        let range = [(name: "range", value: "bytes=\(offset)-\(offset + count - 1)")]
        return try await retries.run { _ in
            try await outcome(of: S3Client.Call("GET", location.key(key), headers: range, limit: count)) { answer in
                switch answer.response.status {
                case 206,
                    200 where offset == 0:
                    answer.version.map { _ in .done(answer.response.body) }
                case 416: .done([])
                case 404 where answer.isAboutObject: .done(nil)
                default: nil
                }
            }
        }
    }

    /// Where an object is served, if the bucket is in a region.
    package func address(of key: StoreKey, in region: String) -> String {
        location.address(of: location.key(key), region: region).url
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
            for name in page.keys {
                guard let name = Self.decoded(name) else {
                    throw StoreError.corrupt(key: start, reason: "the server returned an invalid name")
                }
                names.append(name)
            }
            token = page.next
        } while token != nil
        return names
    }

    private func page(
        _ prefix: String,
        _ token: String?,
        isShallow: Bool = false
    ) async throws -> (keys: [String], next: String?) {
        var query = [(name: "list-type", value: "2"), ("encoding-type", "url")]
        if isShallow { query.append(("delimiter", "/")) }
        if !prefix.isEmpty { query.append(("prefix", prefix)) }
        if let token { query.append(("continuation-token", token)) }
        return try await retries.run { _ in
            try await outcome(of: S3Client.Call("GET", "", query: query, limit: StoredObject.sizeLimit)) { answer in
                guard answer.response.status == 200, let list = XMLElement(parsing: answer.response.body),
                    list.name == "ListBucketResult"
                else { return nil }
                let next = list["IsTruncated"] == "true" ? list["NextContinuationToken"] : nil
                guard list["IsTruncated"] == "false" || next?.isEmpty == false else { return nil }
                let folders = list.all("CommonPrefixes").compactMap { $0["Prefix"] }
                return .done((list.all("Contents").compactMap { $0["Key"] } + folders, next))
            }
        }
    }

    /// Writes an object atomically if the condition holds.
    @discardableResult
    public func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        guard !key.parts.isEmpty else { throw StoreError.badKey("") }
        let isBare = wantsBareETags
        do { return try await put(bytes, to: key, when: condition, isBare: isBare) } catch StoreError.conflict(
            _,
            let expected,
            let found
        ) where !isBare && expected == found && found.hasPrefix("\"") {
            // The object has the very version that was refused.
            let version = try await put(bytes, to: key, when: condition, isBare: true)
            quirk.isKnown.store(true, ordering: .relaxed)
            return version
        }
    }

    private var wantsBareETags: Bool { location.scheme == "do" || quirk.isKnown.load(ordering: .relaxed) }

    private func put(
        _ bytes: [UInt8],
        to key: StoreKey,
        when condition: WriteCondition,
        isBare: Bool
    ) async throws -> ObjectVersion {
        // A bucket with Object Lock refuses an object without a checksum.
        let checksum = (name: "content-md5", value: Data(Insecure.MD5.hash(data: bytes)).base64EncodedString())
        let call = S3Client.Call(
            "PUT",
            location.key(key),
            headers: condition.headers(isBare: isBare) + location.writeHeaders + [checksum],
            body: bytes
        )
        return try await retries.run { mayHaveHappened in
            try await outcome(of: call, isConditional: condition != .always) { answer in
                switch answer.response.status {
                case 200..<300: return answer.version.map { .done($0) }
                case 412,
                    409 where answer.code == "ConditionalRequestConflict",
                    404 where condition != .always && answer.isAboutObject:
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
        if condition != .always {
            // Some servers ignore conditions on DELETE.
            guard let found = try await read(key) else { return }
            guard case .version(found.version) = condition else {
                throw condition.conflict(at: key, found: found.version)
            }
        }
        let call = S3Client.Call("DELETE", location.key(key), headers: condition.headers(isBare: wantsBareETags))
        try await retries.run { _ in
            try await outcome(of: call, isConditional: condition != .always) { answer in
                switch answer.response.status {
                case 204,
                    200 where answer.header("x-amz-request-id") != nil,
                    404 where answer.isAboutObject:
                    return .done(())
                case 412:
                    guard let found = try await read(key) else { return .done(()) }
                    throw condition.conflict(at: key, found: found.version)
                default: return nil
                }
            }
        }
    }

    /// S3 names the region even when it denies the request.
    package func bucketRegion() async throws -> String {
        let region: String = try await retries.run { _ in
            try await outcome(of: S3Client.Call("HEAD", "")) { answer in
                if let region = answer.header("x-amz-bucket-region") { return .done(region) }
                return answer.response.status == 200 ? .done(location.region ?? "us-east-1") : nil
            }
        }
        client.note(region: region)
        return region
    }

    /// Runs an attempt: `take` handles the response, or returns `nil` to turn it into an error.
    private func outcome<Value: Sendable>(
        of call: S3Client.Call,
        isConditional: Bool = false,
        _ take: (S3Client.Answer) async throws -> Retries.Outcome<Value>?
    ) async throws -> Retries.Outcome<Value> {
        let answer: S3Client.Answer
        do {
            answer = try await client.send(call)
        } catch let error as FetchError {
            guard error.code != "answer-too-large" else { throw tooLarge(call) }
            let failure = StoreError.unavailable(url: location.shown, reason: error.message)
            guard error.isTransient else { throw failure }
            return .passing(failure, after: nil, mayHaveHappened: error.mayHaveArrived)
        }
        if !answer.isOfGateway, let outcome = try await take(answer) { return outcome }
        return try S3Refusal(answer, call, location, isConditional: isConditional).outcome()
    }

    private func tooLarge(_ call: S3Client.Call) -> StoreError {
        .refused(
            StoreRefusal(
                code: "object-too-large",
                url: location.shown,
                reason:
                    "\(call.key) is larger than \(StoredObject.sizeLimit >> 20) MiB, which is too large for a state store",
                hint: "check who wrote it, then remove it"
            )
        )
    }
}

extension S3Store: LargeObjectReading {}

extension S3Location {
    /// The headers for all written objects.
    var writeHeaders: [(name: String, value: String)] {
        var headers: [(name: String, value: String)] = []
        if let encryption { headers.append(("x-amz-server-side-encryption", encryption)) }
        if let kmsKey { headers.append(("x-amz-server-side-encryption-aws-kms-key-id", kmsKey)) }
        if let acl { headers.append(("x-amz-acl", acl)) }
        return headers
    }
}

private final class BareETags: Sendable {
    let isKnown = Atomic(false)
}
