// SPDX-License-Identifier: Apache-2.0
import Core

/// The releases of etcd that may have written a member's data last.
///
/// This is a range because a start may fail: the data is only known to be from one release once an etcd of that release
/// has responded.
public struct ReleaseRange: Codable, Sendable, Equatable {
    /// The oldest possible release, such as `3.4.23`.
    public var oldest: String
    /// The newest possible release.
    public var newest: String

    /// Creates the range for data that one release has served.
    public init(_ release: String) {
        oldest = release
        newest = release
    }

    /// Whether a new minor has been started on the data, and has not been seen to serve.
    package var spansMinors: Bool { Self.minor(of: oldest) != Self.minor(of: newest) }

    /// Adds a release that is about to take over the data; going back does not undo what a newer minor has written.
    package mutating func add(_ release: String) {
        if Self.minor(of: release) >= Self.minor(of: newest) { newest = release }
    }

    private static func minor(of release: String) -> Int { EtcdVersion(reported: release)?.minor ?? 0 }
}
