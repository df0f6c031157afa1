// SPDX-License-Identifier: Apache-2.0
import Core

/// A versioned object store with conditional writes, as every backend offers it.
public protocol StateStore: Sendable {
    /// The store's URL without a trailing slash, for messages.
    var url: String { get }
    /// An object's bytes and version; `nil` if it does not exist.
    func read(_ key: StoreKey) async throws -> StoredObject?
    /// The keys below a prefix, sorted, at any depth.
    func list(_ prefix: StoreKey) async throws -> [StoreKey]
    /// What is directly below a prefix, however much is further down.
    func children(of prefix: StoreKey) async throws -> StoreChildren
    /// Writes an object atomically if the condition holds.
    ///
    /// - Returns: The new version.
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if it does not; then nothing is written.
    @discardableResult
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    /// Removes an object if the condition holds; a missing object is not an error.
    func remove(_ key: StoreKey, when condition: WriteCondition) async throws
}

/// An object's name inside a store: relative, `/`-separated, without `.`, `..` or empty parts.
public struct StoreKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The parts between slashes.
    public let parts: [String]

    /// Creates a key from its parts.
    ///
    /// - Throws: ``StoreError/badKey(_:)`` when a part is empty, `.`, `..`, or contains NUL or a slash.
    public init(parts: [String]) throws(StoreError) {
        for part in parts
        where part.isEmpty || part == "." || part == ".."
            || part.utf8.contains(where: { $0 == 0 || $0 == UInt8(ascii: "/") })
        {
            throw .badKey(parts.joined(separator: "/"))
        }
        self.parts = parts
    }

    /// Creates a key from its text.
    public init(_ text: String) throws(StoreError) {
        try self.init(parts: text.split(separator: "/", omittingEmptySubsequences: false).map(String.init))
    }

    /// The key as text.
    public var description: String { parts.joined(separator: "/") }
    /// Compares the texts.
    public static func < (left: Self, right: Self) -> Bool { left.description < right.description }
}

/// Identifies one state of an object; equal versions mean equal bytes.
///
/// Opaque: a digest, an ETag, a generation number.
public struct ObjectVersion: Hashable, Sendable, CustomStringConvertible {
    /// The backend's text.
    public let text: String

    /// Creates a version from a backend's text.
    public init(_ text: String) { self.text = text }
    /// The backend's text.
    public var description: String { text }
}

/// An object in a store.
public struct StoredObject: Sendable, Equatable {
    /// The size of the largest object that every store reads, in bytes.
    public static let sizeLimit = 17 << 20

    /// The object's bytes.
    public let bytes: [UInt8]
    /// The version of these bytes.
    public let version: ObjectVersion
    /// Whether an ``AuthenticatedStore`` has withheld the bytes.
    public private(set) var isRejected = false
    /// The generation that was current when an operator wrote it; `nil` if it does not say.
    public internal(set) var writtenAfter: Int?
    /// Orders the versions of an authenticated object, see ``StoreWitness``; 0 if it has none.
    public internal(set) var stamp = 0
    /// Whether it is a report that was written with a worker's key, whatever it says of itself.
    package internal(set) var isFromWorker = false

    /// Why an object was rejected, for messages.
    public static let rejection = "it was not written with this cluster's keyring"

    init(rejected version: ObjectVersion) {
        self.init(bytes: [], version: version)
        isRejected = true
    }

    /// Creates an object from its parts.
    public init(bytes: [UInt8], version: ObjectVersion) {
        self.bytes = bytes
        self.version = version
    }
}

/// The condition of a write.
public enum WriteCondition: Sendable, Equatable {
    /// None. Only for keys with a single writer: status reports and leases.
    case always
    /// The object must not exist.
    case absent
    /// The object must have this version.
    case version(ObjectVersion)
}

/// An error of a state store.
public enum StoreError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The key would leave the store, or is not valid on every backend.
    case badKey(String)
    /// Someone else changed the object in the meantime.
    case conflict(key: String, expected: String, found: String)
    /// The store, or an object in it, cannot be reached or read at the moment; a retry may help.
    case unavailable(url: String, reason: String)
    /// The store refuses, and will keep refusing until a permission or a setting is changed.
    case refused(StoreRefusal)
    /// No backend supports the URL.
    case badURL(String, reason: String)
    /// The object exists but its content is invalid.
    case corrupt(key: String, reason: String)

    /// A stable identifier in kebab case.
    public var code: String {
        switch self {
        case .badKey: "store-key-invalid"
        case .conflict: "store-conflict"
        case .unavailable: "store-unreadable"
        case .refused(let refusal): refusal.code
        case .badURL: "store-url-invalid"
        case .corrupt: "store-object-damaged"
        }
    }

    /// The remedy, where it is known.
    public var hint: String? {
        switch self {
        case .conflict: "check what changed, then run the command again"
        case .refused(let refusal): refusal.hint
        case .unavailable(_, let reason) where reason.hasSuffix("No space left on device"):
            "the store's disk is full; free space on it"
        case .unavailable: "check that the store exists and that this machine can reach it"
        case .badKey, .badURL, .corrupt: nil
        }
    }

    /// One line for a person, without the remedy.
    public var description: String {
        switch self {
        case .badKey(let key): "invalid store key \"\(key)\": a part is empty, `.`, `..` or unprintable"
        case .conflict(let key, let expected, let found):
            "\(key) was changed by someone else: expected \(expected), found \(found)"
        case .unavailable(let url, let reason): "state store \(url) cannot be used: \(reason)"
        case .refused(let refusal): "state store \(refusal.url): \(refusal.reason)"
        case .badURL(let url, let reason): "state store URL \"\(url)\" \(reason)"
        case .corrupt(let key, let reason): "\(key) in the state store is damaged: \(reason)"
        }
    }
}

/// A refusal that a retry does not change: a permission or a setting is missing.
public struct StoreRefusal: Error, Sendable, Equatable {
    /// A stable identifier in kebab case, such as `bucket-missing`, `bucket-elsewhere`, `store-denied`, `clock-skewed`,
    /// `store-read-only`, `object-too-large`, `credentials-missing`, `credentials-expired`, `store-unconditional`.
    public var code: String
    /// The store's URL, without credentials and query.
    public var url: String
    /// What was attempted, on what, and why it was refused.
    public var reason: String
    /// Which permission or setting is missing, and how to fix it.
    public var hint: String

    /// Creates a refusal from its parts.
    public init(code: String, url: String, reason: String, hint: String) {
        self.code = code
        self.url = url
        self.reason = reason
        self.hint = hint
    }
}

extension StoreError: PossibleDamage {
    package var isDamage: Bool { ["store-object-damaged", "object-too-large"].contains(code) }
}
