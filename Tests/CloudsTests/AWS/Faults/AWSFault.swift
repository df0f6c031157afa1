// SPDX-License-Identifier: Apache-2.0
import NodeTesting

@testable import CommandTesting

/// A call by its action, since concurrent ones come in any order.
struct AWSCall: Comparable {
    let service: String
    let action: String
    /// Among those of this action, from 1: a read within its run, a write within all runs of the command.
    let number: Int

    var permission: String { "\(service):\(action)" }
    var isWrite: Bool { AWSWire.isWrite(action) }
    /// Whether it may belong to the check of permissions and quotas, or to the search for a new cluster's zone.
    /// Both are skipped when they are denied.
    var mayBeOptional: Bool {
        ["GetCallerIdentity", "SimulatePrincipalPolicy", "ListHostedZonesByName"].contains(action)
            || ["GetServiceQuota", "ListUserPolicies"].contains(action)
            || ["DescribeVpcs", "DescribeAddresses", "DescribeInstances", "DescribeInstanceTypes"].contains(action)
                && number == 2
    }

    static func < (left: Self, right: Self) -> Bool {
        (left.permission, left.number) < (right.permission, right.number)
    }
}

struct AWSFault: Equatable, CustomStringConvertible {
    enum Kind: CaseIterable {
        case throttling
        /// Before the call's effect.
        case serverError
        /// After its effect.
        case lostResponse
        case denial
        /// After its effect, the CLI does nothing more.
        case kill

        var hasEffect: Bool { self == .lostResponse || self == .kill }
        var endsTheRun: Bool { self == .denial || self == .kill }
    }

    let kind: Kind
    let call: AWSCall

    /// Every fault, shuffled; a sample from the front has each kind of write whose outcome is unknown, before all else.
    static func ranked(at calls: [AWSCall], using random: inout Seeded) -> [Self] {
        var seen: Set<String> = []
        let faults = calls.sorted().flatMap { call in Kind.allCases.map { Self(kind: $0, call: call) } }
        let ranked = faults.shuffled(using: &random).map { fault -> (rank: Int, fault: Self) in
            let isUncertain = fault.call.isWrite && fault.kind.hasEffect
            let isNew = seen.insert("\(fault.kind) \(fault.call.permission)").inserted
            return ((isNew ? 0 : 2) + (isUncertain ? 0 : 1), fault)
        }
        return ranked.sorted { $0.rank < $1.rank }.map(\.fault)
    }

    var description: String { "\(kind) at call \(call.number) of \(call.permission)" }
}
