// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

struct ConfigBaseTests {
    @Test("configBase names a place in the store, without the options of the store's URL") func options() throws {
        let document = Sample.changed(Sample.cluster, ["spec", "configBase"], to: "s3://state/demo.example.com")
        let cluster = try Cluster(document: document)
        let groups = try Sample.groups.map { try InstanceGroup(document: $0) }
        #expect(ClusterCheck(cluster: cluster, groups: groups, store: "s3://state?region=us-east-1").warnings().isEmpty)
        #expect(
            !ClusterCheck(cluster: cluster, groups: groups, store: "s3://other?region=us-east-1").warnings().isEmpty
        )
    }
}
