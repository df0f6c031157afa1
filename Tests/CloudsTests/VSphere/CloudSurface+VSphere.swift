// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting

extension CloudSurface {
    static let vSphere = CloudSurface(
        cluster: [
            "cloudConfig": ["vSphereDatacenter": "dc", "vSphereDatastore": "store", "vSphereResourcePool": "pool"]
        ],
        group: ["image": "debian-12"],
        values: [
            "cloudProvider": "azure", "machineType": "4cpu-8gb", "subnets.[].zone": "b", "zones": ["b"],
        ],
        fixed: ["cloudProvider", "zones"],
        // These say where the client goes, or which addresses a launch waits for.
        invisible: ticketsInvisible.union([
            "cloudConfig.vSphereDatacenter", "cloudConfig.vSphereDatastore", "cloudConfig.vSphereServer",
            "networkCIDR", "subnets.[].name",
        ]),
        resources: { cluster, _ in
            try lines(of: cluster) { model in
                model.volumes.map { Resource(kind: "volume", name: $0.name, attributes: ["size": .number($0.size)]) }
            }
        }
    )
}
