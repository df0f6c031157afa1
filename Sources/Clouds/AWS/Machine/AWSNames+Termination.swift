// SPDX-License-Identifier: Apache-2.0
import CloudClients

/// The names of what announces that AWS is about to take a machine away.
///
/// - Source: kops `pkg/model/awsmodel/nodeterminationhandler.go`.
extension AWSNames {
    package var terminationQueue: String { Self.shortened(Self.withoutDots(cluster), to: 75) + "-nth" }

    /// What the names of the rules in EventBridge start with.
    package var eventRulePrefix: String { Self.shortened(cluster, to: 40) + "-" }

    /// The name of the lifecycle hook that holds up an instance group's machines until they are drained.
    package static func terminationHook(of group: String) -> String { withoutDots(group) + "-NTHLifecycleHook" }

    private static func withoutDots(_ name: String) -> String { String(name.map { $0 == "." ? "-" : $0 }) }

    private static func shortened(_ name: String, to limit: Int) -> String {
        name.count <= limit ? name : "\(name.prefix(limit - 7))-\(name.shortHash)"
    }
}
