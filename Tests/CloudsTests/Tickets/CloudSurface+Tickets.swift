// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import Machines

extension CloudSurface {
    /// A load balancer is of one class and spans all zones, `maxSize` only limits `minSize`, and user-data is made at a launch.
    static let ticketsInvisible: Set<String> = [
        "api.loadBalancer.class", "api.loadBalancer.crossZoneLoadBalancing",
        "cloudConfig.manageStorageClasses", "compressUserData", "maxSize",
    ]

    /// What such a cloud would create, with what each machine would be launched from.
    static func lines(of cluster: ResolvedCluster, _ objects: (LaunchModel) -> [Resource]) throws -> [String] {
        let bench = Bench()
        let nodeup = AssetLock.Entry(
            name: AssetInventory.agent,
            sha256: "",
            size: nil,
            path: "",
            sources: [],
            roles: []
        )
        let renderer = MachineRenderer(cluster, AssetLock(assets: [nodeup]), nil, in: bench.repository, bench)
        let machines = try TicketLauncher().machines(cluster.machines, from: renderer)
        var desired = try DesiredCloud(cluster, machines: machines, in: bench.repository, bench)
        desired.launch = .withTickets(TicketLaunch(of: cluster))
        return try desired.machines.map(LaunchedMachine.mark)
            + objects(LaunchModel(desired, beside: [], now: { Date() })).map { resource in
                let details = try JSONValue.object(resource.creationMembers).encoded()
                return "\(resource.reference) \(AttributeValue.map(resource.attributes)) \(details.sha256)"
            }
    }
}
