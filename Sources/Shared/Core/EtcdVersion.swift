// SPDX-License-Identifier: Apache-2.0

/// An etcd release, such as `3.4.23`.
public struct EtcdVersion: Sendable, Hashable, Comparable, CustomStringConvertible {
    /// The first number; 3 for all supported releases.
    public let major: Int
    /// The second number, which determines the data format.
    public let minor: Int
    /// The third number.
    public let patch: Int

    /// Parses `major.minor.patch`; `nil` for anything else.
    public init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { part in Int(part).flatMap { String($0) == part && $0 >= 0 ? $0 : nil } }
        guard parts.count == 3, numbers.count == 3 else { return nil }
        (major, minor, patch) = (numbers[0], numbers[1], numbers[2])
    }

    /// `major.minor.patch`.
    public var description: String { "\(major).\(minor).\(patch)" }

    /// Whether machines can run it.
    public var isSupported: Bool { major == 3 && (4...7).contains(minor) }

    /// The minimum patch release of a minor one before an upgrade to the next.
    ///
    /// - Source: etcd's upgrade guides, and its issues 19557, 20793 and 20967. 3.5.1 to 3.5.19 do not record
    ///   promoted learners in the store that 3.6 reads, so 3.6 finds too many learners; before 3.5.26, that store may
    ///   still contain removed members. Later releases of 3.5 repair both when they start.
    private static let leastPatches = [5: 26, 6: 11]

    /// The release to which members must be upgraded before this one; `nil` if none is needed.
    ///
    /// `old` must be of the same minor release or the one before.
    public func stop(after old: Self) -> Self? { stop(after: old, among: Self.leastPatches) }

    /// The release that etcd's upgrade guide asks for before this one, which may be later than the one that is needed.
    package func advisedStop(after old: Self) -> Self? { stop(after: old, among: [5: 32]) }

    private func stop(after old: Self, among patches: [Int: Int]) -> Self? {
        guard major == 3, old.major == 3, minor == old.minor + 1, let least = patches[old.minor], old.patch < least
        else { return nil }
        return Self(major: 3, minor: old.minor, patch: least)
    }

    /// The patch release to run instead of this one on data from the minor before; `nil` if this one will do.
    ///
    /// - Source: etcd's pull request 22804. Before 3.7.4, 3.7 panics on entries that 3.5 has left in the log.
    package func substitute(after old: Self) -> Self? {
        let least = Self(major: 3, minor: 7, patch: 4)
        return minor == least.minor && old.minor < minor && self < least ? least : nil
    }

    private init(major: Int, minor: Int, patch: Int) {
        (self.major, self.minor, self.patch) = (major, minor, patch)
    }

    /// Parses the release that an etcd binary reports, which may have a suffix, as in `3.5.21-k3s1`.
    public init?(reported text: String) { self.init(String(text.prefix { $0 != "-" && $0 != "+" })) }

    /// Why data cannot be passed on from another release; `nil` if it can.
    ///
    /// - Source: etcd's documentation: upgrade by one minor release at a time, and never downgrade.
    public func refusal(after old: Self) -> (message: String, remedy: String)? {
        if self < old {
            return ("\(self) is older than \(old), which wrote the data", "use \(old) or a later release")
        }
        let next = "\(old.major).\(old.minor + 1)"
        if major != old.major || minor > old.minor + 1 {
            return ("an upgrade from \(old) to \(self) skips a minor release", "upgrade to \(next) first")
        }
        guard let needed = stop(after: old) else {
            return substitute(after: old).map {
                ("\(self) may be unable to replay the log of \(old)", "use \($0) or a later release")
            }
        }
        let stop = advisedStop(after: old) ?? needed
        return (
            "\(self) may treat members as learners, or removed members as current, if the data is from \(old)",
            "upgrade every member to \(stop) or a later \(stop.major).\(stop.minor) release first"
        )
    }

    /// Compares the numbers.
    public static func < (left: Self, right: Self) -> Bool {
        (left.major, left.minor, left.patch) < (right.major, right.minor, right.patch)
    }
}
