// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import SystemPackage
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

extension CloudSurface {
    static let gce = CloudSurface(
        cluster: ["project": "demo-project", "subnets": [["name": "a", "region": "us-central1"]]],
        group: ["zones": ["us-central1-a"]],
        values: [
            "cloudConfig.gceServiceAccount": "default", "etcdClusters.[].etcdMembers.[].volumeSize": 30,
            "etcdClusters.[].etcdMembers.[].volumeType": "pd-balanced",
            "gcpProvisioningModel": "SPOT", "image": "a/b", "cloudProvider": "azure", "rootVolumeType": "pd-ssd",
            "subnets.[].zone": "us-central1-a", "zones": ["us-central1-b"],
        ],
        needs: ["api.loadBalancer.": ["api.loadBalancer.class": "Network"], "subnets.[].id": ["networkID": "a"]],
        // Groups name the one subnet, and zones of its region.
        fixed: ["cloudProvider", "subnets", "subnets.[].region"],
        // The load balancer always spans the zones of the one subnet, `maxSize` only limits a size that is found, and a zone and a network are looked up in the project.
        invisible: [
            "api.loadBalancer.class", "api.loadBalancer.crossZoneLoadBalancing", "api.loadBalancer.subnets.[].name",
            "dnsZone", "maxSize", "networkID", "subnets.[].id",
        ],
        resources: { cluster, userData in
            try gceObjects(of: cluster, userData).map { "\($0.reference) \(AttributeValue.map($0.attributes))" }
        }
    )

    static func gceObjects(of cluster: ResolvedCluster, _ userData: [String: String]) throws -> [Resource] {
        let (names, requests) = (GCENames(cluster.name), StoreContext(http: RepositoryHTTP(), environment: [:]))
        let settings = cluster.cluster.spec.cloudSettings
        let client = GoogleClient(
            project: settings.text("project") ?? "",
            region: "",
            context: requests,
            tokens: GoogleTokens(requests)
        )
        let model = GCEModel(
            launch: GroupLaunch(cluster: cluster, userData: userData, keys: nil),
            project: GCEProject(
                client: client,
                names: names,
                region: "",
                bucket: nil,
                sharedAccount: settings.sharedAccount,
                quotas: [],
                zones: [],
                hasOSLogin: false,
                networkProject: client.project
            ),
            context: CloudContext(
                requests: requests,
                store: MemoryStore(),
                shell: TestShell(),
                cache: "/",
                spec: { _ in ClusterSpec() },
                declared: { _ in [] }
            ),
            images: cluster.groups.reduce(into: [:]) {
                $0[$1.spec.image ?? ""] = Image(path: $1.spec.image ?? "", size: 0)
            },
            sizes: GroupSizes(names: names)
        )
        return try model.objects()
    }
}
