// SPDX-License-Identifier: Apache-2.0

/// A Kubernetes release, such as `1.20.2` or `1.36.0-rc.1`; a leading `v` is accepted and dropped.
public struct KubernetesVersion: Sendable, Hashable, Comparable, CustomStringConvertible {
    /// The first number; always 1 so far.
    public let major: Int
    /// The second number, which determines flags and API versions.
    public let minor: Int
    /// The third number.
    public let patch: Int
    /// A pre-release's index in `stages`; a release comes after all of them.
    private var stage = KubernetesVersion.stages.count
    /// A pre-release's number within its stage.
    private var number = 0

    /// The only kinds of pre-releases that Kubernetes publishes, in the order of semantic versioning.
    private static let stages = ["alpha", "beta", "rc"]

    /// The default release of `create cluster`, which is also the newest of the channel `stable`.
    public static let standard = Self(major: 1, minor: 37, patch: 3)
    /// The supported minor releases.
    public static let supportedMinors = 20...38
    /// The first minor release without dockershim, which requires containerd.
    public static let firstMinorWithoutDocker = 24

    /// Creates a version from its numbers.
    public init(major: Int, minor: Int, patch: Int) {
        self.major = major
        self.minor = minor
        self.patch = patch
    }

    /// Parses `[v]major.minor.patch`, with or without `-alpha.N`, `-beta.N` or `-rc.N`; `nil` for anything else.
    public init?(_ text: String) {
        let digits = text.hasPrefix("v") ? text.dropFirst() : text[...]
        let parts = digits.split(omittingEmptySubsequences: false) { $0 == "." || $0 == "-" }
        let numbers = parts.compactMap { Int($0) }
        guard numbers.count >= 3 else { return nil }
        self.init(major: numbers[0], minor: numbers[1], patch: numbers[2])
        if numbers.count == 4, let found = Self.stages.firstIndex(of: String(parts[3])) {
            stage = found
            number = numbers[3]
        }
        // This rules out signs, leading zeros, and anything left over.
        guard description == digits else { return nil }
    }

    /// `major.minor.patch`, followed by the pre-release if it is one.
    public var description: String {
        "\(major).\(minor).\(patch)" + (isPrerelease ? "-\(Self.stages[stage]).\(number)" : "")
    }

    /// Whether it is an alpha, a beta or a release candidate.
    public var isPrerelease: Bool { stage < Self.stages.count }

    /// The release that a pre-release leads to; a release is its own.
    public var release: Self { Self(major: major, minor: minor, patch: patch) }

    /// Whether nodes can run it.
    public var isSupported: Bool { major == 1 && Self.supportedMinors.contains(minor) }

    /// Compares as semantic versioning does: a pre-release precedes its release.
    public static func < (left: Self, right: Self) -> Bool {
        (left.major, left.minor, left.patch, left.stage, left.number)
            < (right.major, right.minor, right.patch, right.stage, right.number)
    }
}

extension KubernetesVersion {
    /// Parses what a component reports, without a build's suffix as in `v1.20.2+dirty`; `nil` unless it is plausible.
    package init?(reported text: String) {
        let (whole, numbers) = (text.prefix { $0 != "+" }, text.prefix { $0 != "-" && $0 != "+" })
        guard let version = KubernetesVersion(String(whole)) ?? KubernetesVersion(String(numbers)), version.minor < 1000
        else { return nil }
        self = version
    }
}
