// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The limits of an autoscaling group's warm pool.
struct WarmPoolSize: Sendable, Equatable {
    let minSize: Int
    /// For the pool and the group's machines together; `nil` for the group's own maximum.
    let maxSize: Int?
    /// The state in which its instances wait.
    var state = "Stopped"

    var attribute: AttributeValue {
        let size = maxSize.map { "\(minSize) to \($0)" } ?? "at least \(minSize)"
        return .text(state == "Stopped" ? size : "\(size), \(state)")
    }

    /// What the call and CloudFormation spell alike, other than the group; -1 takes an earlier maximum away.
    var definition: JSONValue {
        ["MinSize": .int(minSize), "MaxGroupPreparedCapacity": .int(maxSize ?? -1), "PoolState": "Stopped"]
    }

    var terraform: HCL {
        .block([
            "min_size": .number(minSize), "max_group_prepared_capacity": .number(maxSize ?? -1),
            "pool_state": "Stopped",
        ])
    }

    /// It comes after the hooks, which would otherwise miss its first instances.
    func cloudFormation(of group: String, after hooks: [CloudFormationResource]) -> CloudFormationResource {
        var properties = definition
        properties["AutoScalingGroupName"] = CloudFormationResource.reference("AutoScaling::AutoScalingGroup", group)
        return CloudFormationResource("AutoScaling::WarmPool", group, after: hooks.map(\.name), properties)
    }
}

extension WarmPoolSize {
    /// The pool of a listed group; `nil` if it has none, or that is being deleted.
    init?(of group: AWSAnswer) {
        let pool = group.part("WarmPoolConfiguration")
        guard group.hasWarmPool, pool["Status"] != "PendingDelete" else { return nil }
        let most = Int(pool["MaxGroupPreparedCapacity"]) ?? -1
        self.init(minSize: Int(pool["MinSize"]) ?? 0, maxSize: most < 0 ? nil : most)
        if !pool["PoolState"].isEmpty { state = pool["PoolState"] }
    }
}

extension AWSAnswer {
    /// Whether this listed group has a warm pool, even one that is being deleted.
    var hasWarmPool: Bool { !list("WarmPoolConfiguration").isEmpty }
}

extension AutoscalingGroup {
    /// Comes last, since AWS refuses a pool beside mixed instances, and the hooks have to see its first instances.
    func putWarmPool(over found: Self?, _ account: AWSAccount) async throws {
        guard let warmPool, warmPool != found?.warmPool else { return }
        try await call("PutWarmPool", warmPool.definition, account)
    }

    /// Comes first, for the same reasons.
    func removeSurplusWarmPool(of found: Self, _ account: AWSAccount) async throws {
        guard warmPool == nil, found.warmPool != nil else { return }
        try await call("DeleteWarmPool", ["ForceDelete": true], account)
    }
}

extension AWSClient {
    /// The IDs of the instances that wait in the pools of some groups; EC2 lists them like any other.
    func warmedInstances(of groups: [String]) async throws -> Set<String> {
        var all: Set<String> = []
        for group in groups {
            let query: JSONValue = ["AutoScalingGroupName": .string(group)]
            let listed = try await unlessAbsent {
                try await $0.list("Instances", .autoscaling, "DescribeWarmPool", query)
            }
            all.formUnion((listed ?? []).filter { $0["LifecycleState"].hasPrefix("Warmed:") }.map { $0["InstanceId"] })
        }
        return all
    }
}
