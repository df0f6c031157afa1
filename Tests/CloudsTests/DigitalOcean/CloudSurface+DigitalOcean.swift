// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import DigitalOceanProvider

extension CloudSurface {
    static let digitalOcean = CloudSurface(
        values: ["subnets.[].zone": "fra1", "zones": ["nyc1"]],
        needs: ["api.loadBalancer.": ["api.loadBalancer.class": "Network"]],
        fixed: ["cloudProvider", "networking.calico", "networking.calico.encapsulationMode", "networking.kuberouter"],
        // All subnets are the one VPC. Labels and the size of the disk only get a warning.
        invisible: ticketsInvisible.union(["subnets", "subnets.[].name", "zones", "cloudLabels", "rootVolumeSize"]),
        resources: { cluster, _ in try lines(of: cluster) { DigitalOceanModel(model: $0, store: "").objects } }
    )
}
