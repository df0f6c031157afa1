// SPDX-License-Identifier: Apache-2.0

/// A range of keys to read, in byte order.
///
/// - Source: etcd v3.4 `etcdserverpb/rpc.proto`, `RangeRequest`.
public struct EtcdRange: Sendable, Equatable {
    /// The first key.
    public var key: [UInt8]
    /// The key after the last one; `nil` for `key` alone, `[0]` for no end.
    public var end: [UInt8]?
    /// The maximum number of keys; 0 for no limit.
    public var limit: Int64
    /// The revision to read at; 0 for the newest.
    public var revision: Int64
    /// Whether to return only the number of keys.
    public var isCountOnly: Bool
    /// Whether to omit the values.
    public var isKeysOnly: Bool
    /// Whether the member may answer without a quorum, possibly with slightly old data.
    public var isLocal: Bool

    /// Creates a range.
    public init(
        key: [UInt8],
        end: [UInt8]? = nil,
        limit: Int64 = 0,
        revision: Int64 = 0,
        isCountOnly: Bool = false,
        isKeysOnly: Bool = false,
        isLocal: Bool = false
    ) {
        self.key = key
        self.end = end
        self.limit = limit
        self.revision = revision
        self.isCountOnly = isCountOnly
        self.isKeysOnly = isKeysOnly
        self.isLocal = isLocal
    }

    /// All keys.
    public static let all = EtcdRange(key: [0], end: [0])

    /// The keys with a prefix; all keys if it is empty.
    public static func prefix(_ prefix: [UInt8]) -> EtcdRange {
        guard !prefix.isEmpty else { return all }
        return EtcdRange(key: prefix, end: end(ofPrefix: prefix))
    }

    /// The first key after all with this prefix; `[0]`, meaning no end, if there is none.
    private static func end(ofPrefix prefix: [UInt8]) -> [UInt8] {
        var end = prefix
        while let last = end.popLast() {
            if last < 0xFF { return end + [last + 1] }
        }
        return [0]
    }
}

/// A key and its value.
public struct EtcdKeyValue: Sendable, Equatable {
    /// The key.
    public var key: [UInt8]
    /// The value; empty if only keys were requested.
    public var value: [UInt8]
    /// The revision that created the key.
    public var createRevision: Int64
    /// The revision that last changed the key.
    public var modRevision: Int64
    /// The ID of the key's lease; 0 if it has none.
    public var lease: Int64 = 0
}

/// The response to a range request.
public struct EtcdPage: Sendable, Equatable {
    /// The current revision.
    public var revision: Int64
    /// The keys, up to the limit.
    public var pairs: [EtcdKeyValue]
    /// The number of keys in the whole range.
    public var count: Int64
    /// Whether there are more keys than the limit.
    public var hasMore: Bool
}
