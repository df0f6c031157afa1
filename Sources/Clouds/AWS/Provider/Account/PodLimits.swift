// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
package import ClusterAPI
import Core

/// - Source: Amazon VPC CNI's `misc/eni-max-pods.txt`. Each interface keeps one address, and two pods use the machine's.
extension AWSCloud: PodLimiting {
    package func podLimits(of cluster: ResolvedCluster) async throws -> [String: Int] {
        let types = cluster.groups.reduce(into: [String: [String]]()) { types, group in
            let mixed = group.spec.mixedInstanceTypes
            types[group.metadata.name] = mixed.isEmpty ? [group.spec.machineType ?? ""] : mixed
        }
        let filters = JSONValue.ec2Filters(["instance-type": Set(types.values.joined()).sorted()])
        var limits: [String: Int] = [:]
        for type in try await client(cluster.name).list("instanceTypeSet", .ec2, "DescribeInstanceTypes", filters) {
            guard let interfaces = Int(type["networkInfo", "maximumNetworkInterfaces"]),
                let addresses = Int(type["networkInfo", "ipv4AddressesPerInterface"])
            else { continue }
            limits[type["instanceType"]] = min(110, interfaces * (addresses - 1) + 2)
        }
        return types.compactMapValues { names in
            names.allSatisfy(limits.keys.contains) ? names.compactMap { limits[$0] }.min() : nil
        }
    }
}
