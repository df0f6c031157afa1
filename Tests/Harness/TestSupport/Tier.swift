// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeTesting
public import Testing

/// The command that runs a test which needs a server, root or much time.
///
/// A test without a tier runs in plain `swift test`. `TEST_TIERS` lists the further tiers to run, with commas between
/// them, and `TEST_THOROUGH=1` runs all.
public enum Tier: String, CaseIterable, Sendable {
    /// Servers that need no root, and suites that run hundreds of commands; `make test`.
    case integration
    /// The areas of `make e2e` that have Swift tests.
    case addons, aws, etcd, gce, guides, host, network, store, takeover, tasks, tickets
    /// What only a release needs; `make soak`.
    case soak

    private static let chosen = (ProcessInfo.processInfo.environment["TEST_TIERS"] ?? "").split(separator: ",")

    /// Whether the running test or its suite has a tier.
    static var isStated: Bool {
        Test.current?.traits.flatMap(\.comments).contains(where: allCases.map(\.skipReason).contains) == true
    }

    fileprivate var isChosen: Bool { Seeded.isThorough || Self.chosen.contains(rawValue[...]) }

    fileprivate var skipReason: Comment {
        switch self {
        case .integration: "on request: make test"
        case .soak: "on request: make soak"
        default: "on request: make e2e AREA=\(rawValue)"
        }
    }
}

extension Trait where Self == ConditionTrait {
    /// Leaves a test or a suite to a later tier; write it before any other condition.
    public static func tier(_ tier: Tier) -> Self { .enabled(if: tier.isChosen, tier.skipReason) }
}
