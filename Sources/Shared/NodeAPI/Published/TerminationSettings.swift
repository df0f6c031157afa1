// SPDX-License-Identifier: Apache-2.0
/// How control planes treat a machine that its cloud is about to take away.
package struct TerminationSettings: Codable, Sendable, Equatable {
    /// Whether advice to move away only cordons the node, instead of draining it.
    package var cordonsOnAdvice = false
    /// Whether a node that is only cordoned also leaves the load balancers, as every drained one does.
    package var leavesLoadBalancers = false
    /// The seconds that each pod gets; `nil` for its own grace period.
    package var podGracePeriod: Int?

    package init() {}
}
