// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// How an autoscaling group chooses among instance types, and between on-demand and spot instances.
struct MixedInstances: Sendable {
    enum Option: String, CaseIterable {
        case onDemandStrategy = "OnDemandAllocationStrategy"
        case onDemandBase = "OnDemandBaseCapacity"
        case onDemandPercentage = "OnDemandPercentageAboveBaseCapacity"
        case spotStrategy = "SpotAllocationStrategy"
        case spotPools = "SpotInstancePools"
        case maxPrice = "SpotMaxPrice"
    }

    /// In the order of preference.
    let types: [String]
    private(set) var distribution = Options<Option>()

    /// States AWS' defaults too, since an update keeps whatever it does not mention.
    init?(of group: InstanceGroupSpec) {
        guard let policy = group.cloudSettings.part("mixedInstancesPolicy") else { return nil }
        types = group.mixedInstanceTypes.isEmpty ? [group.machineType ?? ""] : group.mixedInstanceTypes
        distribution.set(.onDemandStrategy, policy.text("onDemandAllocationStrategy") ?? "prioritized")
        distribution.set(.onDemandBase, policy.number("onDemandBase") ?? 0)
        distribution.set(.onDemandPercentage, policy.number("onDemandAboveBase") ?? 100)
        distribution.set(.spotStrategy, policy.text("spotAllocationStrategy") ?? "lowest-price")
        distribution.set(.spotPools, policy.number("spotInstancePools") ?? 2)
        distribution.set(.maxPrice, group.cloudSettings.text("maxPrice"))
        dropUnusedPools()
    }

    init?(_ found: AWSAnswer) {
        types = found.list("LaunchTemplate", "Overrides").map { $0["InstanceType"] }
        guard !types.isEmpty else { return nil }
        distribution = Options(found.part("InstancesDistribution"))
        dropUnusedPools()
    }

    private mutating func dropUnusedPools() {
        if distribution.text(.spotStrategy) != "lowest-price" { distribution.remove(.spotPools) }
    }

    var attribute: AttributeValue { .list(types.map(AttributeValue.text) + [distribution.attribute]) }

    /// The policy as calls and CloudFormation take it.
    func document(template: JSONValue, clearingPrice: Bool = false) -> JSONValue {
        var distribution = distribution
        if clearingPrice { distribution.set(.maxPrice, distribution.text(.maxPrice) ?? "") }
        let overrides = JSONValue.array(types.map { ["InstanceType": .string($0)] })
        return [
            "LaunchTemplate": ["LaunchTemplateSpecification": template, "Overrides": overrides],
            "InstancesDistribution": distribution.document,
        ]
    }
}
