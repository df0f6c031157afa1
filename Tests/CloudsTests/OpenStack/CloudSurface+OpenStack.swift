// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import OpenStackProvider

extension CloudSurface {
    private static let existingNetwork: [String: JSONValue] = [
        "networkID": "a", "subnets": [["name": "a", "zone": "nova", "id": "a"]],
    ]

    static let openStack = CloudSurface(
        group: ["image": "debian-12"],
        values: [
            "cloudProvider": "azure",
            "cloudConfig.openstack.blockStorage.bs-version": "v3",
            "cloudConfig.openstack.loadbalancer.method": "SOURCE_IP",
            "cloudConfig.openstack.monitor.delay": "7s", "cloudConfig.openstack.monitor.timeout": "7s",
            "cloudConfig.openstack.router.dnsServers": "192.0.2.53",
            "subnets.[].zone": "b", "zones": ["b"],
        ],
        needs: [
            "api.loadBalancer.": ["api.loadBalancer.class": "Network"],
            "cloudConfig.openstack.": ["api.loadBalancer.type": "Public"],
            "networkID": existingNetwork, "subnets.[].id": existingNetwork,
        ],
        fixed: ["cloudProvider", "zones"],
        // These are looked up in the cloud, steer the client or an add-on, or state what is so anyway.
        invisible: Set(
            [
                "blockStorage.bs-version", "blockStorage.clusterName", "blockStorage.createStorageClass",
                "insecureSkipVerify",
                "loadbalancer.floatingNetwork", "loadbalancer.floatingNetworkID",
                "loadbalancer.floatingSubnet", "loadbalancer.subnetID", "loadbalancer.useOctavia",
                "router.externalNetwork", "router.externalSubnet",
            ].map { "cloudConfig.openstack.\($0)" }
        ).union(ticketsInvisible).union(["networkID", "subnets.[].id", "topology.masters", "topology.nodes"]),
        resources: { cluster, _ in
            try lines(of: cluster) {
                OpenStackModel(model: $0, borrowed: .init(network: "public", balancerNetwork: "public"), store: "")
                    .objects
            }
        }
    )
}
